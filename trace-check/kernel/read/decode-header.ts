/** Checks the form of a header, as decode.ts checks that of a line. */

import { decodeStores } from "./decode-stored.ts";
import * as form from "./forms.ts";
import { malformed } from "./forms.ts";
import { canonical, type Fields, nameOf } from "./json.ts";

export const HANDLER_FORMAT = "lockstep-raft-handlers";
export const WIRE_FORMAT = "lockstep-raft-wire";

const serverList =
  (name: form.Form<string>): form.Form<readonly string[]> =>
  (value, servers) => {
    const names = form.listOf("the servers", name)(value, servers);
    if (names.length === 0) malformed("", "the list is empty", "List the first voters");
    if (new Set(names).size < names.length)
      malformed("", "a server is listed twice", "List each once");
    return names;
  };

/** Any other value is a field of the user's own, such as the first index of a store. */
const firstIndex: form.Form<0 | 1 | undefined> = (value) =>
  ([0, 1] as const).find((index) => canonical(value).replaceAll('"', "") === String(index));

const headerForm = form.objectOf(
  "the header",
  {
    format: String,
    servers: serverList(form.server),
    voters: serverList(form.member),
    witnesses: form.listOf("the witnesses", form.member),
    goesByApplied: form.boolean,
    commitQuorum: form.integerFrom(1),
    reads: form.oneOf(
      ["quorum", "lease"],
      "a kind of reads",
      'Write "lease" if reads rest on clocks, and otherwise "quorum"',
    ),
    allow: form.listOf("the rules", String),
    firstIndex,
    startIndex: form.integerFrom(-1),
    lateStart: form.boolean,
    votersChange: form.boolean,
    stores: decodeStores,
    server: form.server,
    execution: String,
    replay: String,
  },
  "servers",
);

export type DecodedHeader = ReturnType<typeof headerForm>;

/** @throws FormatError */
export function decodeHeader(logged: Fields): DecodedHeader {
  if (nameOf(logged.version) !== "1")
    malformed(
      "version",
      `version ${canonical(logged.version)} is not known, this reads version 1`,
      'Write "version":1',
    );
  const header = headerForm(logged, headerForm({ servers: logged.servers }).servers);
  const { length } = header.voters ?? header.servers;
  if ((header.commitQuorum ?? 0) > length)
    malformed("commitQuorum", `there are only ${length} voters`, `Write at most ${length}`);
  return header;
}
