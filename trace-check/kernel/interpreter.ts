/**
 * Applies a mapping to the lines of a trace. Each value goes into the canonical line, or into the
 * list of ignored values. A part that is canonical already is not copied. A value of the wrong form
 * stays as it is, and its reader rejects it.
 */

import { findValueType, type Place } from "./canonical.ts";
import { isOutsideRaft, isPartOfLog } from "./decode.ts";
import { convertItems, type Fields, hasOnly, isObject, nameOf, replace } from "./json.ts";
import { MAX_NAMES, type Mapping, type Node, openNode, type Plan } from "./mapping.ts";
import { NO_TYPE, type Path, REQUEST_TERM, REST, type Rule, readPath } from "./notation.ts";
import { Recent } from "./recent.ts";
import { reject } from "./verdict.ts";

/** A value that is not in the canonical line. */
export type Ignored = readonly [place: Place, path: Path, value: unknown];

type Kept = [name: string, value: unknown][];
type End = "from" | "to";

/** At least so many recent requests can be found by the ids of their replies. */
const KEPT_REQUESTS = 100_000;

/** How protobuf writes the index -1 of a uint64. */
const UNSIGNED_MINUS_ONE = "18446744073709551615";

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
    // A state machine that gets an empty entry may log its empty data.
    if (line.applied && this.mapping.emptyRules.some(({ source }) => source.fallback))
      line = { ...line, applied: nullEmptyData(line.applied, this.#isWire) };
    line = convertEach(line, "asked", this.#readAsked);
    return convertEach(line, "answered", this.#readAnswered);
  }

  /** @param type that of the message which has the entry */
  readEntry(logged: Fields, type?: string): Fields {
    const entry = convertEach(
      this.readObject("entry", logged, type),
      "configuration",
      this.#readMembers,
    );
    if (!this.#isEmpty(logged)) return entry;
    const { term, index, configuration, ...others } = entry;
    const lost = Object.entries(others).map(([key, value]): Ignored => ["entry", [key], value]);
    this.ignored = append(this.ignored ?? [], lost);
    return { term, index, command: null, configuration };
  }

  /** An entry may lack the data of `entry.empty=!data` because it has a command in another field. */
  #hasOtherData(logged: Fields): boolean {
    return ["command", "Command", ...this.mapping.payloads].some(
      (name) => (logged[name] ?? null) !== null,
    );
  }

  #isEmpty(logged: Fields): boolean {
    return this.mapping.emptyRules.some(
      ({ source }) =>
        (source.read(logged) ?? (source.fallback && !this.#hasOtherData(logged))) === true,
    );
  }

  readObject(place: Place, logged: Fields, type?: string): Fields {
    for (;;) {
      const object = this.apply(this.mapping.findPlan(place, type), logged, type);
      if (object !== undefined) return object;
    }
  }

  readonly #readReceived = (logged: Fields) => this.readMessage(logged, "to");
  readonly #readSent = (logged: Fields) => this.readMessage(logged, "from");
  readonly #readAsked = (logged: Fields) => this.readObject("asked", logged);
  readonly #readAnswered = (logged: Fields) => this.readObject("answered", logged);
  readonly #readMembers = (logged: Fields) => this.readObject("configuration", logged);

  readonly #readState = (logged: Fields) => {
    let state = this.readObject("state", logged);
    const { role = null, log } = state;
    if (role !== null) state = replace(state, "role", this.mapping.findRole(nameOf(role)) ?? role);
    if (!Array.isArray(log)) return state;
    const isPart = isPartOfLog(log);
    const before = isPart ? log[1] : log;
    const entries = this.#readEntries(before);
    return entries === before ? state : { ...state, log: isPart ? [log[0], entries] : entries };
  };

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
    const isEntry =
      has("term") &&
      (has("command") ||
        this.#isEmpty(logged) ||
        this.mapping.payloads.some((name) => name in logged));
    return isEntry ? this.readEntry(logged) : logged;
  };

  /** An entry may be a tuple, if the mapping names its places. */
  #readEntries(all: unknown, type?: string): unknown {
    if (!Array.isArray(all)) return all;
    return convertItems(all, (it) => {
      if (Array.isArray(it)) return this.readEntry({ ...(it as object) }, type);
      return isObject(it) ? this.readEntry(it, type) : it;
    });
  }

  /** @param end which end of the message its server is */
  readMessage(logged: Fields, end: End): Fields {
    const { mapping } = this;
    const name = this.#readType(logged);
    const other = end === "to" ? "from" : "to";
    const key = mapping.needsRequests ? this.#identifyExchange(logged, other) : undefined;
    const asked = key && `${other} ${key}`;
    this.request = asked ? this.#requests.get(asked) : undefined;
    let message: Fields | undefined;
    while (message === undefined) {
      const plan = mapping.findMessagePlan(name, logged, this.request?.type as string | undefined);
      message = this.apply(plan, logged, name);
    }
    if (key !== undefined) this.#remember(`${end} ${key}`, message);
    const { entries } = message;
    // Some programs send one entry without a list.
    if (entries !== undefined)
      message = replace(
        message,
        "entries",
        this.#readEntries(isObject(entries) ? [entries] : entries, name),
      );
    // A log may begin with a placeholder at index 0. No request can append it behind that index.
    const [first, ...others] =
      message.prevLogIndex === 0 && Array.isArray(message.entries) ? message.entries : [];
    if (first?.index === 0 && first.term === 0) {
      this.ignored = append(this.ignored ?? [], [["message", ["entries", "0"], first]]);
      message = { ...message, entries: others };
    }
    return convertEach(message, "configuration", this.#readMembers);
  }

  #readType(logged: Fields): string {
    const { mapping } = this;
    for (const rule of mapping.typeRules.message) {
      const type = rule.source.read(logged) ?? null;
      if (type !== null && (logged.type === undefined || mapping.stated.has(rule)))
        return nameOf(type);
    }
    if ((logged.type ?? null) !== null) return nameOf(logged.type);
    return mapping.learn(mapping.speller?.spellTypeField?.(logged))
      ? this.#readType(logged)
      : NO_TYPE;
  }

  /** The server, the peer and the id. The kind is not known yet, so only the envelope is read. */
  #identifyExchange(logged: Fields, peer: End): string | undefined {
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

  /** Renames the fields of one object. Undefined if the mapping has grown, so the plan is old. */
  protected apply(plan: Plan, logged: Fields, type?: string): Fields | undefined {
    const { place, kind, plainKeys } = plan;
    const hasOwnType = kind === undefined || kind === logged.type;
    if (hasOwnType && plainKeys !== undefined && hasOnly(logged, plainKeys)) return logged;
    const kept: Kept = [];
    const ignored: Ignored[] = [];
    if (!this.#sort(plan, logged, { node: plan.root, value: logged, path: [] }, kept, ignored))
      return undefined;
    const object: Record<string, unknown> = kind === undefined ? {} : { type: kind };
    for (const rule of plan.rules) {
      const { field, inner, right, source } = rule;
      let value = source.read(logged);
      if (right === REST && kept.length > 0) value = Object.fromEntries(kept.splice(0));
      else if (right === REQUEST_TERM) value = this.request?.term;
      if (value === undefined) continue;
      if (source.isPartial)
        for (const path of source.paths) ignored.push([place, path, readPath(logged, path)]);
      if (value === UNSIGNED_MINUS_ONE && findValueType(place, field) === "number") value = -1;
      if (this.mapping.stated.has(rule) && !isOutsideRaft({ type: kind })) requireFit(rule, value);
      if (inner !== undefined) setInner(object, field, inner, value);
      else if ((object[field] ?? null) === null) object[field] = value;
      else if (isReadElsewhere(rule, plan) || value === null) continue;
      else if (place === "entry" && plan.keepsRest) kept.push([`${right} `, value]);
      else if (nameOf(value) !== nameOf(object[field])) ignored.push([place, [right], value]);
    }
    for (const { field, inner, source } of plan.rules)
      if (source.fallback !== undefined && inner === undefined) object[field] ??= source.fallback;
    if (ignored.length > 0) this.ignored = this.ignored ? append(this.ignored, ignored) : ignored;
    if (kind === "Other" && !hasOwnType) object.name = type;
    if (kept.length === 0) return object;
    const rest = Object.fromEntries(kept);
    return hasOwnType ? { ...object, ...rest } : { ...object, content: rest };
  }

  /** Finds the values that no rule reads. Returns false if the speller has added an entry. */
  #sort(
    plan: Plan,
    logged: Fields,
    { node, value, path }: { node: Node; value: Fields; path: Path },
    kept: Kept,
    ignored: Ignored[],
    inherited?: Node["use"],
  ): boolean {
    const { mapping } = this;
    for (const key in value) {
      const own = node.inner.get(key);
      if (own?.use === "read" || value[key] === undefined) continue;
      const part = { node: own as Node, value: value[key] as Fields, path: [...path, key] };
      let use = own?.use ?? inherited;
      if (own !== undefined && own.inner.size > 0 && typeof part.value === "object") {
        if (!this.#sort(plan, logged, part, kept, ignored, use)) return false;
        continue;
      }
      if (use === undefined) {
        if (mapping.learn(mapping.speller?.spellField(plan, part.path, logged))) return false;
        if (!plan.keepsRest && !mapping.isFull)
          reject(`the mapping does not say what ${part.path.join(".")} in the ${plan.place} is`);
        use = plan.keepsRest ? "keep" : "ignore";
        if (node.inner.size < MAX_NAMES) openNode(node, key).use = use;
      }
      if (use === "keep") kept.push([part.path.join("."), part.value]);
      else ignored.push([plan.place, part.path, part.value]);
    }
    return true;
  }
}

function requireFit({ text, place, field, inner }: Rule, value: unknown): void {
  if (value === null) return;
  const type = inner ? findValueType(field as Place, inner) : findValueType(place, field);
  const isDigits = type === "number" && typeof value === "string" && /^\d+$/.test(value);
  if (type !== undefined && typeof value !== type && !isDigits)
    reject(`the entry ${text} gives ${nameOf(value).slice(0, 40)}, which is not a ${type}`);
}

/** Whether another rule reads the same key, as `term=term+1` does beside the format's `term`. */
function isReadElsewhere(rule: Rule, { rules }: Plan): boolean {
  const key = rule.source.paths[0]?.[0];
  return rules.some((it) => it !== rule && it.source.paths.some(([first]) => first === key));
}

/** Sets a field inside a field. A peer or a type alone makes no message. */
function setInner(object: Record<string, unknown>, field: string, inner: string, value: unknown) {
  const outer = object[field] ?? null;
  const isNothing = field === "configuration" && value === null;
  if (outer === null && (field === "sent" || field === "received" || isNothing)) return;
  const add = (it: unknown) => (it === null || isObject(it) ? { ...it, [inner]: value } : it);
  object[field] = Array.isArray(outer) ? outer.map(add) : add(outer);
}

function nullEmptyData(applied: unknown, isWire: boolean): unknown {
  const convert = (it: unknown) =>
    it === "" || (Array.isArray(it) && it.length === 0) ? null : it;
  if (!isWire) return Array.isArray(applied) ? applied.map(convert) : applied;
  return convertEach({ applied }, "applied", (it) => replace(it, "command", convert(it.command)))
    .applied;
}

function append<Item>(all: Item[], more: readonly Item[]): Item[] {
  for (const item of more) all.push(item);
  return all;
}

/** Converts the object in a field, or each object of its list. */
function convertEach(object: Fields, field: string, convert: (it: Fields) => unknown): Fields {
  const value = object[field];
  if (typeof value !== "object" || value === null) return object;
  if (!Array.isArray(value)) return replace(object, field, convert(value as Fields));
  return replace(
    object,
    field,
    convertItems(value, (it) => (isObject(it) ? convert(it) : it)),
  );
}
