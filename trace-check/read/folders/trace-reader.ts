/** Reads a record of a doubtful file as some traces are read, to see whether it is a line of them. */
import { isObject } from "../../../src/support/unknown.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { decodeLine } from "../../kernel/read/decode.ts";
import {
  type DecodedHeader,
  HANDLER_FORMAT,
  WIRE_FORMAT,
} from "../../kernel/read/decode-header.ts";
import { Interpreter } from "../../kernel/read/interpreter.ts";
import { Rejection } from "../../kernel/verdict.ts";
import { type Fields, fieldsOf } from "../files/fields.ts";
import { fieldNamed } from "../lenient/spelling.ts";
import { openMapping } from "../mapping/canonical.ts";
import { Layout } from "./layout.ts";

/** A name may be in a field of a message, which may be in a list. */
const MAX_NAME_DEPTH = 3;

/** Stands for the key of a line's server, if the header or an inner object names that server. */
const NO_KEY = "";

const STEP_FORMAT = "lockstep-raft-trace";

/** The names of some servers. */
export class ServerNames {
  readonly #names = new Set<string>();

  get all(): readonly string[] {
    return [...this.#names];
  }

  /** Takes the names of a header. */
  addListed({ servers, server }: Fields): void {
    for (const name of [servers, server].flat()) this.add(name);
  }

  add(name: unknown): void {
    if (typeof name === "string" || typeof name === "number") this.#names.add(String(name));
  }

  /** Whether a value is the name of one of the servers, or has one. */
  isNamedIn(value: unknown, depth = 0): boolean {
    if (typeof value !== "object" || value === null) return this.#names.has(String(value));
    if (depth === MAX_NAME_DEPTH) return false;
    return Object.values(value).some((inner) => this.isNamedIn(inner, depth + 1));
  }

  /** The keys under which a line has one of the names. */
  listKeys(line: Fields): readonly string[] {
    const keys = Object.keys(line).filter((key) => this.isNamedIn(line[key], MAX_NAME_DEPTH));
    return keys.length > 0 ? keys : [NO_KEY];
  }
}

/** Stands for all traces of a folder that have one format and one mapping. */
export class TraceReader {
  readonly #format: string;
  readonly #servers: ServerNames;
  readonly #interpreter: Interpreter;
  readonly #layout = new Layout();
  /** The keys under which the lines name their own server, such as `server`. */
  readonly #serverKeys = new Set<string>();
  /** The server of a header that names one. Its lines need not. */
  #ownServer: unknown;
  /** The variables that each line of a handler trace has. Undefined before the first line. */
  #stateFields: readonly string[] | undefined;

  /** @param entries those of the header and of the user */
  constructor(header: Fields, entries: readonly string[], servers: ServerNames) {
    this.#format = String(header.format);
    this.#servers = servers;
    const mapping = openMapping(header, entries, { mode: "lenient" });
    this.#interpreter = new Interpreter(mapping, this.#format === WIRE_FORMAT);
  }

  /** Takes the header of one of the traces. */
  addHeader(logged: Fields): void {
    const header = unlessInvalid(() => this.#interpreter.readObject("header", logged)) ?? logged;
    this.#servers.addListed(header);
    this.#ownServer ??= header.server;
  }

  /** Takes a line of one of the traces. A server that joins later need not be in the header. */
  addLine(line: Fields): void {
    this.#servers.add(line.server);
    this.#layout.add(line);
    for (const key of this.#servers.listKeys(line)) this.#serverKeys.add(key);
    if (this.#format !== HANDLER_FORMAT || this.#stateFields?.length === 0) return;

    const state = fieldsOf(fieldsOf(unlessInvalid(() => this.#interpreter.readLine(line))).state);
    this.#stateFields = this.#stateFields?.filter((it) => it in state) ?? Object.keys(state);
  }

  /** Whether the record could be a later line of one of the traces. It need not be a valid one. */
  isLine(record: Fields): boolean {
    if (!this.#hasServerKey(record)) return false;
    const isOfServer = this.#servers.isNamedIn(record) || this.#lacksAnyName(record);
    if (!isOfServer) return false;
    if (this.#layout.fits(record)) return true;
    if (this.#format === STEP_FORMAT && isStep(record)) return true;

    const line = fieldsOf(unlessInvalid(() => this.#interpreter.readLine(record)));
    return hasMessage(line) || this.#isOtherEvent(record, line);
  }

  /** False if a line has only what a harness logs too: a restart, a command or a client's request. */
  isOfProtocol(record: Fields): boolean {
    const line = fieldsOf(unlessInvalid(() => this.#interpreter.readLine(record)));
    const hasAny = (...keys: string[]) => keys.some((key) => line[key] !== undefined);
    if (this.#format === STEP_FORMAT || hasAny("sent", "received", "state")) return true;
    return !hasAny("restarted", "applied", "asked", "answered");
  }

  /** Whether a line has nothing but a restart. */
  isOnlyRestart(record: Fields): boolean {
    const { applied, asked, answered } = fieldsOf(
      unlessInvalid(() => this.#interpreter.readLine(record)),
    );
    return !this.isOfProtocol(record) && (applied ?? asked ?? answered) === undefined;
  }

  /** A program's own log may name the server too, but seldom under the key of its trace. */
  #hasServerKey(record: Fields): boolean {
    const keys = this.#serverKeys;
    if (keys.size === 0) return true;
    if (Object.keys(record).some((key) => key !== NO_KEY && keys.has(key))) return true;
    return keys.has(NO_KEY) && this.#servers.listKeys(record).includes(NO_KEY);
  }

  /** In the file of one server, a line such as `{"restarted":true}` names nobody. */
  #lacksAnyName(record: Fields): boolean {
    if (this.#ownServer === undefined || record.server !== undefined) return false;
    return this.#serverKeys.size === 0 || this.#serverKeys.has(NO_KEY);
  }

  /**
   * A state, a restart, an applied command or a client's request. A program's own log has such words
   * too. So the line must be valid, and have the further keys of the traces' lines and no others.
   */
  #isOtherEvent(record: Fields, line: Fields): boolean {
    if (!this.#hasEvent(line) || !this.#layout.hasEnvelope(record)) return false;

    const layout = this.#layout;
    const hasOtherKeys = (this.#interpreter.ignored ?? []).some(
      ([place, [key]]) => place === "line" && !layout.isEmpty && !layout.keys.has(String(key)),
    );
    const header = { format: this.#format, server: this.#ownServer, servers: this.#servers.all };
    const decode = () => decodeLine(line, header as DecodedHeader);
    return !hasOtherKeys && unlessInvalid(decode) !== undefined;
  }

  #hasEvent({ state, restarted, applied, asked, answered }: Fields): boolean {
    if (restarted === true || (asked ?? answered) !== undefined) return true;
    if (this.#format === WIRE_FORMAT) return applied !== undefined;
    // A dump of a server's status has less than its trace.
    if (!isObject(state)) return applied !== undefined && this.#stateFields?.length === 0;
    return Object.keys(state).length > 0 && (this.#stateFields ?? []).every((it) => it in state);
  }
}

function isStep(record: Fields): boolean {
  const [action, seq, changed] = ["action", "seq", "changed"].map((it) => fieldNamed(record, it));
  return typeof action === "string" && (seq ?? changed) !== undefined;
}

/** Whether a canonical line has a message of Raft. One of an unknown type must name its peer. */
function hasMessage({ sent, received }: Fields): boolean {
  return [sent, received]
    .flat()
    .filter(isObject)
    .some(
      ({ type, term, from, to }) =>
        term !== undefined && (type !== "Other" || (from ?? to) !== undefined),
    );
}

function unlessInvalid<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof FormatError || error instanceof Rejection) return undefined;
    throw error;
  }
}
