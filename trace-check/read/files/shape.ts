/** What the lines of some traces look like, so that a part without a header can be recognized. */
import { isObject } from "../../../src/support/unknown.ts";
import type { LoggedRecord } from "./records.ts";

type Fields = LoggedRecord["fields"];

/** The fields that say what happened. An earlier part of a trace need not have each of them. */
const EVENT_KEY = /^(sent|received|applied|restarted|asked|answered)$/i;

/** A name may be in a field of a message, which may be in a list. */
const MAX_NAME_DEPTH = 3;

/** A program may use keys without end, such as its commands. */
const MAX_INNER_KEYS = 1000;

/** The keys and the servers of some traces. Those may be a program's own names. */
export class Shape {
  readonly #servers = new Set<string>();
  /** The keys of the lines, each with the keys of the objects that it has held. */
  readonly #keys = new Map<string, Set<string>>();
  #hasPrefix = false;
  /** The file of one server may have that name only in its header. */
  #omitsNames = false;
  /** The keys under which the lines name their own server, such as `server`. */
  readonly #ownerKeys = new Set<string>();

  /** False until a line was added. */
  get hasLines(): boolean {
    return this.#keys.size > 0;
  }

  addHeader({ fields, hasPrefix }: LoggedRecord): void {
    for (const name of [fields.servers ?? [], fields.server ?? []].flat())
      this.#servers.add(String(name));
    this.#hasPrefix ||= hasPrefix;
  }

  addLine({ fields, hasPrefix }: LoggedRecord): void {
    this.#hasPrefix ||= hasPrefix;
    // A server that joins later need not be in the header.
    if (typeof fields.server === "string") this.#servers.add(fields.server);
    const owners = this.#listOwnerKeys(fields);
    this.#omitsNames ||= owners.length === 0;
    for (const key of owners) this.#ownerKeys.add(key);
    for (const [key, value] of Object.entries(fields)) {
      const inner = this.#keys.get(key) ?? new Set();
      this.#keys.set(key, inner);
      if (inner.size < MAX_INNER_KEYS) for (const each of listInnerKeys(value)) inner.add(each);
    }
  }

  /** Whether a value is the name of one of the servers, or has one. */
  namesServer(value: unknown, depth = 0): boolean {
    if (typeof value !== "object" || value === null) return this.#servers.has(String(value));
    if (depth === MAX_NAME_DEPTH) return false;
    return Object.values(value).some((inner) => this.namesServer(inner, depth + 1));
  }

  /** Whether one of the traces could have this line. */
  fits({ fields, hasPrefix }: LoggedRecord): boolean {
    if (hasPrefix && !this.#hasPrefix) return false;
    if (!Object.keys(fields).every((key) => this.#keys.has(key) || EVENT_KEY.test(key)))
      return false;
    return this.#hasContent(fields) && (this.#omitsNames || this.#namesOwner(fields));
  }

  /** Whether one of the servers sends or receives a message of Raft in this line. */
  hasMessage(fields: Fields): boolean {
    const isOfRaft = (value: unknown) =>
      isObject(value) &&
      typeof (value.type ?? value.Type) === "string" &&
      typeof (value.term ?? value.Term) === "number";
    return [fields.sent, fields.received].flat().some(isOfRaft) && this.#namesOwner(fields);
  }

  /** A vote or an address in a line names a server too, so a name at the top comes first. */
  #listOwnerKeys(fields: Fields): readonly string[] {
    const keys = Object.keys(fields).filter((key) => this.namesServer(fields[key], 1));
    const direct = keys.filter((key) => typeof fields[key] !== "object");
    return direct.length > 0 ? direct : keys;
  }

  /** Whether the line names a server where the lines of the traces do. */
  #namesOwner(fields: Fields): boolean {
    if (this.#ownerKeys.size === 0) return this.namesServer(fields);
    return this.#listOwnerKeys(fields).some((key) => this.#ownerKeys.has(key));
  }

  /** The trace and the program's other records may share a logger, and so most of their keys. */
  #hasContent(fields: Fields): boolean {
    return Object.entries(fields).some(([key, value]) => {
      const inner = listInnerKeys(value);
      if (EVENT_KEY.test(key)) return inner.length > 0 || value === true || Array.isArray(value);
      return inner.length > 0 && inner.every((each) => this.#keys.get(key)?.has(each));
    });
  }
}

function listInnerKeys(value: unknown): readonly string[] {
  return [value].flat().filter(isObject).flatMap(Object.keys);
}
