/** Renames the fields of one object by its plan. Each value is read, kept, or listed as ignored. */

import { reject } from "../verdict.ts";
import { findValueType, type Place } from "./canonical.ts";
import { cutCommands } from "./cut-commands.ts";
import { isOutsideRaft } from "./decode.ts";
import { type Fields, isObject, nameOf } from "./json.ts";
import { MAX_NAMES, type Mapping } from "./mapping.ts";
import { type Path, REQUEST_TERM, REST, type Rule, readPath } from "./notation.ts";
import { type Node, openNode, type Plan } from "./plan.ts";

/** A value that is not in the canonical line. */
export type Ignored = readonly [place: Place, path: Path, value: unknown];

/** How protobuf writes the index -1 of a uint64. */
const UNSIGNED_MINUS_ONE = "18446744073709551615";

/** The work on one object. */
export class Renaming {
  readonly ignored: Ignored[] = [];
  /** The fields that stay under their own names. */
  readonly #kept: [name: string, value: unknown][] = [];
  readonly #mapping: Mapping;
  readonly #plan: Plan;
  readonly #logged: Fields;

  constructor(mapping: Mapping, plan: Plan, logged: Fields) {
    this.#mapping = mapping;
    this.#plan = plan;
    this.#logged = logged;
  }

  /**
   * The canonical object. Undefined if the mapping has grown, so that the plan is old.
   *
   * @param type that of a message, as it is logged
   * @param request the one that this message answers
   * @throws Rejection
   */
  run(type: string | undefined, request: Fields | undefined): Fields | undefined {
    const { kind, root, rules } = this.#plan;
    if (!this.#sortUnread(root, this.#logged, [])) return undefined;

    const object: Record<string, unknown> = kind === undefined ? {} : { type: kind };
    for (const rule of rules) {
      const value = this.#readValue(rule, request);
      if (value === undefined) continue;

      if (rule.inner !== undefined) this.#takeInner(object, rule, rule.inner, value);
      else if ((object[rule.field] ?? null) === null) object[rule.field] = value;
      else this.#takeSecondValue(rule, value, object[rule.field]);
    }
    for (const { field, inner, source } of rules)
      if (source.fallback !== undefined && inner === undefined) object[field] ??= source.fallback;

    const hasOwnType = kind === undefined || kind === this.#logged.type;
    if (kind === "Other" && !hasOwnType) object.name = type;
    if (this.#kept.length === 0) return object;

    const rest = Object.fromEntries(this.#kept);
    return hasOwnType ? { ...object, ...rest } : { ...object, content: rest };
  }

  /** Keeps or ignores each value that no rule reads. Returns false if the mapping has grown. */
  #sortUnread(node: Node, fields: Fields, outer: Path, inherited?: Node["use"]): boolean {
    for (const key in fields) {
      const own = node.inner.get(key);
      const value = fields[key];
      if (own?.use === "read" || value === undefined) continue;

      const path = [...outer, key];
      const planned = own?.use ?? inherited;
      if (own !== undefined && outer.length === 0 && key === this.#plan.splitCommand) {
        const rest = this.#takeOutParts(own, value, path);
        if (rest !== undefined) this.#kept.push([key, rest]);
        continue;
      }
      if (own?.inner.size && typeof value === "object" && !this.#lacksMembers(path, value)) {
        if (!this.#sortUnread(own, value as Fields, path, planned)) return false;
        continue;
      }

      const use = planned ?? this.#meetName(node, key, path);
      if (use === undefined) return false;
      if (use === "keep") this.#kept.push([path.join("."), value]);
      else this.ignored.push([this.#plan.place, path, value]);
    }
    return true;
  }

  /** A command without the parts that the mapping names. Undefined if it has only such parts. */
  #takeOutParts(node: Node, value: unknown, path: Path): unknown {
    if (node.use === "ignore") this.ignored.push([this.#plan.place, path, value]);
    if (node.use !== undefined) return undefined;
    if (typeof value !== "object" || value === null) return value;
    if (!Object.keys(value).some((key) => node.inner.has(key))) return value;

    const rest = Object.entries(value).flatMap(([key, part]) => {
      const inner = node.inner.get(key);
      const left = inner ? this.#takeOutParts(inner, part, [...path, key]) : part;
      return left === undefined ? [] : [[key, left] as const];
    });
    return rest.length === 0 ? undefined : Object.fromEntries(rest);
  }

  /** Whether the mapping looks into this field only for members, and it has something else. */
  #lacksMembers([name = "", ...deeper]: Path, value: object | null): boolean {
    const { place, keepsRest, rules, root } = this.#plan;
    if (place !== "entry" || !keepsRest || deeper.length > 0 || value === null) return false;
    if (this.#mapping.payloads.some((it) => it.startsWith(`${name}.`))) return false;

    const paths = rules.flatMap((it) => (it.field === "configuration" ? it.source.paths : []));
    const keys = Object.keys(value);
    const isForMembers = (key: string) => paths.some((it) => it[0] === name && it[1] === key);
    const named = [...(root.inner.get(name)?.inner.keys() ?? [])];
    return keys.length > 0 && named.every((key) => isForMembers(key) && !keys.includes(key));
  }

  /** The use of a name that the plan lacks. Undefined if the speller has added an entry. */
  #meetName(node: Node, key: string, path: Path): Node["use"] {
    const mapping = this.#mapping;
    const { place, keepsRest } = this.#plan;
    if (mapping.learn(mapping.speller?.spellField(this.#plan, path, this.#logged)))
      return undefined;
    if (!keepsRest && !mapping.isFull)
      reject(`the mapping does not say what ${path.join(".")} in the ${place} is`);

    const use = keepsRest ? "keep" : "ignore";
    if (node.inner.size < MAX_NAMES) openNode(node, key).use = use;
    return use;
  }

  /** What a rule gives its field. Undefined if the object has nothing for it. */
  #readValue(rule: Rule, request: Fields | undefined): unknown {
    const { place, field, right, source } = rule;
    let value = source.read(this.#logged);
    if (right === REST && this.#kept.length > 0) value = Object.fromEntries(this.#kept.splice(0));
    if (right === REQUEST_TERM) value = request?.term;
    if (value === undefined) return undefined;

    if (source.isPartial)
      for (const path of source.paths)
        this.ignored.push([place, path, readPath(this.#logged, path)]);
    if (value === UNSIGNED_MINUS_ONE && findValueType(place, field) === "number") value = -1;

    const isChecked = this.#mapping.stated.has(rule) && !isOutsideRaft({ type: this.#plan.kind });
    if (isChecked) requireFit(rule, value);
    return value;
  }

  /** Sets a field inside a field. What the logger has put there itself comes first. */
  #takeInner(object: Record<string, unknown>, rule: Rule, inner: string, value: unknown): void {
    const { field, right, source } = rule;
    const leave = () => this.ignored.push([this.#plan.place, [right], value]);
    if (source.lengthPath !== undefined) {
      const entries = cutCommands(object.entries, value, rule, source.lengthPath);
      if (entries === undefined) leave();
      else object.entries = entries;
    } else if (inner === "voterSets" && !this.#mapping.stated.has(rule) && object[field]) leave();
    else if (inner !== "voterSets" || value !== null) setInner(object, field, inner, value);
  }

  /** A field has two names in one object. The second value must not vanish. */
  #takeSecondValue(rule: Rule, value: unknown, first: unknown): void {
    const { place, keepsRest } = this.#plan;
    if (value === null || isReadElsewhere(rule, this.#plan)) return;

    // The space keeps it apart from the format's field of that name.
    if (place === "entry" && keepsRest) this.#kept.push([`${rule.right} `, value]);
    else if (nameOf(value) !== nameOf(first)) this.ignored.push([place, [rule.right], value]);
  }
}

function requireFit({ text, place, field, inner }: Rule, value: unknown): void {
  if (value === null) return;

  const type = inner ? findValueType(field as Place, inner) : findValueType(place, field);
  const isDigits = type === "number" && typeof value === "string" && /^(\d+|-1)$/.test(value);
  if (type !== undefined && typeof value !== type && !isDigits)
    reject(`the setting ${text} gives ${nameOf(value).slice(0, 40)}, which is not a ${type}`);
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
