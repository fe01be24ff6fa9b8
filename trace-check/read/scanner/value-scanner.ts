/**
 * Reads the values in a usual line as values of the spec, with the checks of src/trace/values.ts.
 */
import { isUtf8 } from "node:buffer";
import { EMPTY_TUPLE, record, setOf, tuple } from "../../../src/tla/engine/runtime.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import type { Domain } from "../../../src/trace/protocol/index.ts";
import type { ServerProgress, TraceForm } from "../../../src/trace/trace-form.ts";
import { CONFIGURATION, ENTRY, shapeOfPeers } from "../steps/event-records.ts";
import { type Names, NIL } from "../steps/names.ts";
import { Cursor, type Words, words } from "./cursor.ts";
import { BYTE, ROLE_WORDS, TEXT } from "./grammar.ts";

export interface ScannedServer {
  readonly name: string;
  readonly inSpec: string;
  readonly progress: ServerProgress;
}

/** A command is repeated for each server, soon after its first line. So few need to be cached. */
const MAX_CACHED_CHARACTERS = 256 * 1024;

export class ValueScanner extends Cursor {
  /** How many values were read. As in `UnreadValues`, an empty list counts as one. */
  count = 0;
  readonly #names: Names;
  readonly #servers: Words<ScannedServer>;
  /** The numbers of recent commands, by their bytes as Latin-1. */
  #commands = new Map<string, number>();
  #cachedCharacters = 0;

  constructor(names: Names, form: TraceForm) {
    super();
    this.#names = names;
    // A name may begin with a shorter one, so the longest is tried first.
    const servers = [...form.progress].sort(([one], [other]) => other.length - one.length);
    this.#servers = words(
      servers.map(([name, progress]) => [name, { name, inSpec: names.server(name), progress }]),
    );
  }

  /** The name of a server, without quotes. */
  server(): ScannedServer | undefined {
    return this.word(this.#servers);
  }

  /** A value of a variable or of a message. For "server", the caller must check which it is. */
  value(domain: Domain): Value {
    if (domain === "entries") return this.entries();
    if (domain === "servers") return setOf(this.#serverList());
    this.count++;
    switch (domain) {
      case "natural":
        return this.integer(0);
      case "positive":
        return this.integer(1);
      case "server":
        return this.#quotedServer();
      case "vote":
        return this.skip(TEXT.null) ? NIL : this.#quotedServer();
      case "role":
        this.expectByte(BYTE.quote);
        return this.word(ROLE_WORDS) ?? "";
      case "true":
        this.expect(TEXT.true);
        return true;
      case "false":
        this.expect(TEXT.false);
        return false;
      case "boolean":
        if (this.skip(TEXT.true)) return true;
        this.expect(TEXT.false);
        return false;
    }
  }

  /** Whether a list or an object has another element. Otherwise this reads its end. */
  hasMore(end: number): boolean {
    if (this.skipByte(BYTE.comma)) return !this.hasFailed;
    this.expectByte(end);
    return false;
  }

  entries() {
    if (this.#isEmptyList()) return EMPTY_TUPLE;
    const entries: Value[] = [];
    do {
      this.expect(TEXT.term);
      const term = this.value("positive");
      this.expect(TEXT.command);
      entries.push(record(ENTRY, [this.commandOrNull(), term]));
      this.expectByte(BYTE.closeObject);
    } while (this.hasMore(BYTE.closeList));
    return tuple(entries);
  }

  commandOrNull(): number {
    if (!this.skip(TEXT.null)) return this.command();
    this.count++;
    return this.#names.command(null);
  }

  /** The number of a command in the spec. */
  command(): number {
    const start = this.at;
    this.count++;
    this.skipString();
    if (this.hasFailed) return 0;
    const written = this.bytes.toString("latin1", start, this.at);
    return this.#commands.get(written) ?? this.#newCommand(written, start);
  }

  #newCommand(written: string, start: number): number {
    const bytes = this.bytes.subarray(start, this.at);
    const command = isUtf8(bytes) ? stringIn(bytes.toString()) : null;
    const number = this.#names.command(command);
    this.require(command !== null);
    if (this.hasFailed) return number;
    if (this.#cachedCharacters > MAX_CACHED_CHARACTERS) {
      this.#commands = new Map();
      this.#cachedCharacters = 0;
    }
    this.#cachedCharacters += written.length;
    this.#commands.set(written, number);
    return number;
  }

  /** An index for some peers of a server. */
  indexes(domain: Domain, own: ScannedServer): Value {
    const peers: string[] = [];
    const indexes: Value[] = [];
    this.expectByte(BYTE.openObject);
    do {
      const peer = this.#quotedServer();
      this.require(peer !== own.inSpec && !peers.includes(peer));
      this.expectByte(BYTE.colon);
      peers.push(peer);
      indexes.push(this.value(domain));
    } while (this.hasMore(BYTE.closeObject));
    return this.hasFailed ? EMPTY_TUPLE : record(shapeOfPeers(peers), indexes);
  }

  configuration(): Value {
    this.expect(TEXT.voters);
    const voters = this.#serverList();
    this.expect(TEXT.newVoters);
    const newVoters = this.#serverList();
    this.expect(TEXT.learners);
    const learners = this.#serverList();
    this.expectByte(BYTE.closeObject);
    const lasting = newVoters.length === 0 ? voters : newVoters;
    this.require(voters.length > 0 && !learners.some((learner) => lasting.includes(learner)));
    return record(CONFIGURATION, [setOf(learners), setOf(newVoters), setOf(voters)]);
  }

  #serverList(): readonly string[] {
    const servers: string[] = [];
    if (this.#isEmptyList()) return servers;
    do {
      const server = this.#quotedServer();
      this.require(!servers.includes(server));
      this.count++;
      servers.push(server);
    } while (this.hasMore(BYTE.closeList));
    return servers;
  }

  /** Reads the beginning of a list, and its end if it has no element. */
  #isEmptyList(): boolean {
    this.expectByte(BYTE.openList);
    if (!this.skipByte(BYTE.closeList)) return false;
    this.count++;
    return true;
  }

  /** The spec's name of a server. */
  #quotedServer(): string {
    this.expectByte(BYTE.quote);
    const server = this.server();
    this.expectByte(BYTE.quote);
    return server === undefined ? "" : server.inSpec;
  }
}

/** The value of a string in JSON. Null if it has an invalid escape. */
function stringIn(json: string): string | null {
  try {
    return JSON.parse(json);
  } catch {
    return null;
  }
}
