/**
 * A header needs only the first voters, so a vote may name a server that has appeared since. Any
 * other vote stays invalid: "None" is more likely a word for nobody than a server.
 */

import { decodeLine } from "../../kernel/read/decode.ts";
import { type DecodedHeader, WIRE_FORMAT } from "../../kernel/read/decode-header.ts";
import * as form from "../../kernel/read/forms.ts";
import { isObject, nameOf, toList } from "../../kernel/read/json.ts";

/** No check takes more servers, and this bounds the memory until it says so. */
const MAX_SERVERS = 1000;

/** Decodes the lines of one file, in their order. */
export class SeenServers {
  /** The header, with the servers that have logged a line or sent a message so far. */
  #header: DecodedHeader | undefined;

  /** @throws FormatError */
  decode(line: unknown, header: DecodedHeader): ReturnType<typeof decodeLine> {
    if (header.format === WIRE_FORMAT || !isObject(line)) return decodeLine(line, header);

    this.#header ??= header;
    this.#add(line.server ?? header.server);
    for (const message of toList(line.received as unknown))
      if (isObject(message)) this.#add(message.from);
    return decodeLine(line, this.#header);
  }

  #add(value: unknown): void {
    const header = this.#header as DecodedHeader;
    const { servers } = header;
    if (value === undefined || servers.includes(nameOf(value))) return;
    // The decoder reports an invalid name.
    if (servers.length < MAX_SERVERS && form.isServerName(value))
      this.#header = { ...header, servers: [...servers, nameOf(value)] };
  }
}
