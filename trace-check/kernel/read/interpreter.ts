/**
 * Applies a mapping to the lines of a trace. Each value goes into the canonical line, or into the
 * list of ignored values. A part that is canonical already is not copied. A value of the wrong form
 * stays as it is, and its reader rejects it.
 */

import { Recent } from "../recent.ts";
import type { Place } from "./canonical.ts";
import { isPartOfLog } from "./decode.ts";
import { convertItems, type Fields, hasOnly, isObject, nameOf, replace } from "./json.ts";
import type { Mapping } from "./mapping.ts";
import { NO_TYPE } from "./notation.ts";
import type { Plan } from "./plan.ts";
import { type Ignored, Renaming } from "./rename.ts";

export type { Ignored };

type End = "from" | "to";

/** At least so many recent requests can be found by the ids of their replies. */
const KEPT_REQUESTS = 100_000;

/** Walks through the objects of a line. `rename.ts` does the work on each. */
export class Interpreter {
  /** What the last line has lost. */
  ignored: Ignored[] | undefined;
  protected readonly mapping: Mapping;
  /** The canonical request that the current message answers, if the mapping needs it. */
  protected request: Fields | undefined;
  readonly #isWire: boolean;
  #server: unknown;
  readonly #requests = new Recent<string, Fields>(KEPT_REQUESTS);

  constructor(mapping: Mapping, isWire: boolean) {
    this.mapping = mapping;
    this.#isWire = isWire;
  }

  /** Gives the canonical form of the next line of a file. @throws Rejection */
  readLine(logged: unknown): unknown {
    this.ignored = undefined;
    if (!isObject(logged)) return logged;

    const type = this.mapping.typeRules.line[0]?.source.read(logged);
    let line = this.readObject("line", logged, type === undefined ? undefined : nameOf(type));
    this.#server = line.server;

    line = convertEach(line, "received", this.#readReceived);
    line = convertEach(line, "sent", this.#readSent);
    line = convertEach(line, "state", this.#readState);
    line = convertEach(line, "applied", this.#readApplied);
    line = this.#dropEmptyData(line);
    line = convertEach(line, "asked", this.#readAsked);
    return convertEach(line, "answered", this.#readAnswered);
  }

  /** Renames the fields of an object that is not a message. It does not look into their values. */
  readObject(place: Place, logged: Fields, type?: string): Fields {
    let object: Fields | undefined;
    while (object === undefined)
      object = this.apply(this.mapping.findPlan(place, type), logged, type);
    return object;
  }

  /** Renames the fields of one object. Undefined if the mapping has grown, so the plan is old. */
  protected apply(plan: Plan, logged: Fields, type?: string): Fields | undefined {
    const { kind, plainKeys } = plan;
    const hasOwnType = kind === undefined || kind === logged.type;
    if (hasOwnType && plainKeys !== undefined && hasOnly(logged, plainKeys)) return logged;

    const renaming = new Renaming(this.mapping, plan, logged);
    const object = renaming.run(type, this.request);
    if (object !== undefined) for (const each of renaming.ignored) this.#ignore(each);
    return object;
  }

  #ignore(value: Ignored): void {
    this.ignored ??= [];
    this.ignored.push(value);
  }

  readonly #readReceived = (logged: Fields) => this.readMessage(logged, "to");
  readonly #readSent = (logged: Fields) => this.readMessage(logged, "from");
  readonly #readAsked = (logged: Fields) => this.readObject("asked", logged);
  readonly #readAnswered = (logged: Fields) => this.readObject("answered", logged);
  readonly #readMembers = (logged: Fields) => this.readObject("configuration", logged);

  // Messages.

  /** @param end which end of the message its server is */
  readMessage(logged: Fields, end: End): Fields {
    const type = this.#readType(logged);
    const peer = end === "to" ? "from" : "to";
    const exchange = this.mapping.needsRequests ? this.#identifyExchange(logged, peer) : undefined;
    this.request = exchange === undefined ? undefined : this.#requests.get(`${peer} ${exchange}`);

    const asked = this.request?.type as string | undefined;
    let message: Fields | undefined;
    while (message === undefined)
      message = this.apply(this.mapping.findMessagePlan(type, logged, asked), logged, type);
    if (exchange !== undefined) this.#remember(`${end} ${exchange}`, message);

    return convertEach(this.#readSentEntries(message, type), "configuration", this.#readMembers);
  }

  /** The user's entry comes before the field `type`, and that before a spelling. */
  #readType(logged: Fields): string {
    const { mapping } = this;
    for (const rule of mapping.typeRules.message) {
      const type = rule.source.read(logged) ?? null;
      if (type !== null && (logged.type === undefined || mapping.stated.has(rule)))
        return nameOf(type);
    }
    if ((logged.type ?? null) !== null) return nameOf(logged.type);

    const hasLearned = mapping.learn(mapping.speller?.spellTypeField?.(logged));
    return hasLearned ? this.#readType(logged) : NO_TYPE;
  }

  /** The server, the peer and the id. The kind is not known yet, so only the envelope is read. */
  #identifyExchange(logged: Fields, peer: End): string | undefined {
    // The message is read again, so what this reading ignores does not count.
    const { ignored } = this;
    this.ignored = undefined;
    let envelope: Fields | undefined;
    while (envelope === undefined)
      envelope = this.apply(this.mapping.findMessagePlan("Other", logged), logged);
    this.ignored = ignored;

    if ((envelope.id ?? null) === null) return undefined;
    return [this.#server, envelope[peer], envelope.id].map(nameOf).join(" ");
  }

  #remember(key: string, { type, term, preVote }: Fields): void {
    if (String(type).endsWith("Response")) return;
    this.#requests.set(key, { type: preVote === true ? "PreVote" : type, term });
  }

  #readSentEntries(message: Fields, type: string): Fields {
    if (message.entries === undefined) return message;

    // Some programs send one entry without a list.
    const list = isObject(message.entries) ? [message.entries] : message.entries;
    const entries = this.#readEntries(list, type);

    // A log may begin with a placeholder at index 0. No request can append it behind that index.
    if (message.prevLogIndex === 0 && Array.isArray(entries) && isPlaceholder(entries[0])) {
      this.#ignore(["message", ["entries", "0"], entries[0]]);
      return { ...message, entries: entries.slice(1) };
    }
    return replace(message, "entries", entries);
  }

  // States and entries.

  readonly #readState = (logged: Fields) => {
    let state = this.readObject("state", logged);
    const { role = null, log } = state;
    if (role !== null) state = replace(state, "role", this.mapping.findRole(nameOf(role)) ?? role);

    if (!isPartOfLog(log)) return replace(state, "log", this.#readEntries(log));
    const entries = this.#readEntries(log[1]);
    return entries === log[1] ? state : { ...state, log: [log[0], entries] };
  };

  /** An entry may be a tuple, if the mapping names its places. */
  #readEntries(all: unknown, type?: string): unknown {
    if (!Array.isArray(all)) return all;
    return convertItems(all, (it) => {
      if (Array.isArray(it)) return this.readEntry({ ...(it as object) }, type);
      return isObject(it) ? this.readEntry(it, type) : it;
    });
  }

  /** @param type that of the message which has the entry */
  readEntry(logged: Fields, type?: string): Fields {
    const renamed = this.readObject("entry", logged, type);
    const entry = convertEach(renamed, "configuration", this.#readMembers);
    if (!this.#isEmpty(logged)) return entry;

    const { term, index, configuration, ...others } = entry;
    for (const [key, value] of Object.entries(others)) this.#ignore(["entry", [key], value]);
    return { term, index, command: null, configuration };
  }

  /** An entry may lack the data of `entry.empty=!data` because it has a command in another field. */
  #isEmpty(logged: Fields): boolean {
    for (const { source } of this.mapping.emptyRules) {
      const isEmpty = source.read(logged) ?? (source.fallback && !this.#hasCommand(logged));
      if (isEmpty === true) return true;
    }
    return false;
  }

  #hasCommand(logged: Fields): boolean {
    const names = ["command", "Command", ...this.mapping.payloads];
    return names.some((name) => (logged[name] ?? null) !== null);
  }

  // What a state machine gets.

  /** A handler trace has the commands themselves, unless the user says where they are. */
  readonly #readApplied = (logged: Fields): unknown => {
    if (this.#isWire)
      return convertEach(this.readObject("applied", logged), "command", this.#readIfEntry);

    const isWrapped = this.mapping.findPlan("applied").rules.some(({ text }) => text !== "");
    return isWrapped ? this.readObject("applied", logged).command : this.#readIfEntry(logged);
  };

  /** A state machine may get a whole entry. It has a term, and a command or a payload. */
  readonly #readIfEntry = (logged: Fields) => {
    const { rules } = this.mapping.findPlan("entry");
    const has = (name: string) =>
      rules.some(({ field, source }) => field === name && source.read(logged) !== undefined);
    if (!has("term")) return this.#readCommand(logged);

    const hasPayload = this.mapping.payloads.some((name) => name in logged);
    const isEntry = has("command") || hasPayload || this.#isEmpty(logged);
    return isEntry ? this.readEntry(logged) : this.#readCommand(logged);
  };

  /** The mapping takes the same parts out of an applied command as out of its entry. */
  #readCommand(logged: Fields): unknown {
    const name = this.mapping.findPlan("entry").splitCommand;
    if (name === undefined || name in logged) return logged;

    const entry = this.readObject("entry", { [name]: logged });
    const { configuration, [name]: command } = convertEach(
      entry,
      "configuration",
      this.#readMembers,
    );
    if (configuration === undefined) return command ?? null;
    return command === undefined ? { configuration } : { configuration, [name]: command };
  }

  /** With `entry.empty=!data`, a state machine that gets an empty entry may log its empty data. */
  #dropEmptyData(line: Fields): Fields {
    const { applied } = line;
    if (!applied || !this.mapping.emptyRules.some(({ source }) => source.fallback)) return line;

    if (this.#isWire)
      return convertEach(line, "applied", (it) => replace(it, "command", nullIfEmpty(it.command)));
    return Array.isArray(applied) ? { ...line, applied: applied.map(nullIfEmpty) } : line;
  }
}

function isPlaceholder(entry: unknown): boolean {
  return isObject(entry) && entry.index === 0 && entry.term === 0;
}

function nullIfEmpty(data: unknown): unknown {
  return data === "" || (Array.isArray(data) && data.length === 0) ? null : data;
}

/** Converts the object in a field, or each object of its list. */
function convertEach(object: Fields, field: string, convert: (it: Fields) => unknown): Fields {
  const value = object[field];
  if (typeof value !== "object" || value === null) return object;
  if (!Array.isArray(value)) return replace(object, field, convert(value as Fields));

  const items = convertItems(value, (it) => (isObject(it) ? convert(it) : it));
  return replace(object, field, items);
}
