/** A mapping says what each name of a trace means. This file finds its entries for an object. */

import { need, type ReadAs, reject } from "../verdict.ts";
import { isKind, KINDS, type Place, ROLES } from "./canonical.ts";
import { type Fields, isObject, NONE } from "./json.ts";
import {
  MARKS,
  type Mark,
  type Path,
  parseRule,
  REQUEST_TERM,
  type Rule,
  readPath,
  type Selector,
  writeKeys,
} from "./notation.ts";
import { describeChange, findObvious, makePlan, type Plan, type Subject } from "./plan.ts";

/** A trace may have any number of names. A certificate lists at most so many. */
export const MAX_NAMES = 1000;

/**
 * Gives the entries for a name when it first occurs. It sees values, but it cannot change one. All
 * its entries go into the certificate, and `verify` needs no speller.
 */
export interface Speller {
  /** For a message that has no field `type`. */
  spellTypeField?(message: Fields): readonly string[];
  spellType?(name: string, message: Fields): readonly string[];
  spellRole?(word: string): readonly string[];
  spellMark?(mark: Mark, fields: Fields): readonly string[];
  spellField(plan: Plan, path: Path, object: Fields): readonly string[];
}

/** The entries for one type, and the plans that were made of them. */
interface Shelf {
  readonly rules: Rule[];
  /** The selectors that ask for more than the name. */
  readonly conditions: Selector[];
  readonly plans: Map<string, Plan>;
}

export class Mapping {
  /** The user's entries. They come before the format's own names, and the last one comes first. */
  readonly stated: ReadonlySet<Rule>;
  readonly statedTexts: readonly string[];
  /** The speller's entries. They come after the format's own names. */
  readonly known = new Map<string, Rule>();
  readonly speller: Speller | undefined;
  /** The entries `type=PATH` and `line.type=PATH`. */
  readonly typeRules = { message: [] as Rule[], line: [] as Rule[] };
  /** The fields of an entry that a state machine may get in place of its command. */
  readonly payloads: string[] = [];
  /** The entries `entry.empty=SOURCE`. */
  readonly emptyRules: Rule[] = [];
  /** Whether some entry depends on the request that a message answers. */
  needsRequests = false;
  /** Whether there were too many ignored names to list them. */
  isFull = false;
  readonly #roles = new Map(ROLES.map((role) => [role, role]));
  readonly #general: Rule[] = [];
  readonly #marks: Rule[] = [];
  readonly #byType = new Map<string, Shelf>();
  readonly #byPlace = new Map<string, Plan>();

  /** @throws Rejection if a text is not an entry, or a spelling changes a name of the format */
  constructor(
    stated: readonly (Rule | string)[] = [],
    known: readonly string[] = [],
    speller?: Speller,
  ) {
    const rules = stated.map((it) => (typeof it === "string" ? requireRule(it) : it));
    this.stated = new Set(rules.toReversed());
    this.statedTexts = rules.map(({ text }) => text);
    this.speller = speller;

    for (const rule of this.stated) this.#add(rule);
    for (const text of known) this.#addKnown(requireRule(text));
  }

  /** Each name that gets a meaning from an entry. */
  get readAs(): readonly ReadAs[] {
    const spellings = [...this.known.values()].filter((rule) => !isIgnoring(rule));

    return [...this.stated, ...spellings].map((rule) => {
      const { place, field, inner, selector, right } = rule;
      if (field === "kind") return { place: "type", logged: `${selector?.text}`, name: right };
      if (field === "word") return { place: "role", logged: `${selector?.text}`, name: right };

      const logged = selector && this.stated.has(rule) ? `${right} of ${selector.text}` : right;
      return { place, logged, name: inner ?? field };
    });
  }

  /** Adds entries of the speller. Returns whether any is new. */
  learn(texts: readonly string[] = []): boolean {
    const { size } = this.known;
    for (const text of texts) {
      if (this.known.has(text)) continue;
      const rule = requireRule(text);
      if (size >= MAX_NAMES && (isIgnoring(rule) || rule.field === "payload")) this.isFull = true;
      else this.#addKnown(rule);
    }
    return this.known.size > size;
  }

  /** The role that a logged word stands for. */
  findRole(word: string): string | undefined {
    if (!this.#roles.has(word)) this.learn(this.speller?.spellRole?.(word));
    return this.#roles.get(word);
  }

  /** @param fields a command for `serial`, and otherwise some fields of an entry */
  hasMark(mark: Mark, fields: unknown): boolean {
    if (!isObject(fields)) return false;

    const isMarked = () => this.#marks.some((rule) => rule.field === mark && marks(rule, fields));
    if (isMarked()) return true;
    this.learn(this.speller?.spellMark?.(mark, fields));
    return isMarked();
  }

  /** @param name the type of the line or the message that has the object */
  findPlan(place: Place, name?: string): Plan {
    const shelf = name === undefined ? undefined : this.#byType.get(name);
    const plans = shelf?.plans ?? this.#byPlace;
    const cached = plans.get(place);
    if (cached !== undefined) return cached;

    const plan = this.#makePlan({ place }, shelf?.rules ?? []);
    plans.set(place, plan);
    return plan;
  }

  /** @param request the kind of the request that has this message's id */
  findMessagePlan(name: string, message: Fields, request?: string): Plan {
    const shelf = isKind(name) ? this.#openShelf(name) : this.#byType.get(name);
    if (shelf !== undefined) {
      const { conditions, plans } = shelf;
      const met = conditions.length > 0 ? filterMet(conditions, message, request) : NONE;
      const plan = plans.get(met.join("\n")) ?? this.#addMessagePlan(name, shelf, met);
      if (plan !== undefined) return plan;
    }

    if (this.learn(this.speller?.spellType?.(name, message)))
      return this.findMessagePlan(name, message, request);
    if (!this.isFull) reject(`the mapping does not say what the type ${name} is`);
    return this.findMessagePlan("Other", message);
  }

  /** The plan for the messages that meet these conditions. Undefined if their kind is not known. */
  #addMessagePlan(name: string, shelf: Shelf, met: readonly string[]): Plan | undefined {
    // A longer selector says more about a message, so it comes first.
    const rules = shelf.rules
      .filter(({ selector: it }) => it && (!hasCondition(it, name) || met.includes(it.text)))
      .sort((a, b) => `${b.selector?.text}`.length - `${a.selector?.text}`.length);

    // The user's entry comes before the format's own name, and that before a spelling.
    const kinds = rules.filter(({ field }) => field === "kind");
    const rule = kinds.find((it) => this.stated.has(it)) ?? (isKind(name) ? undefined : kinds[0]);
    const kind = rule?.right ?? name;
    if (!isKind(kind)) return undefined;

    const plan = this.#makePlan({ place: "message", kind, selector: rule?.selector }, rules);
    shelf.plans.set(met.join("\n"), plan);
    return plan;
  }

  #makePlan(subject: Subject, ofType: readonly Rule[]): Plan {
    return makePlan(subject, { ofType, general: this.#general, stated: this.stated });
  }

  #openShelf(name: string): Shelf {
    if (!this.#byType.has(name))
      this.#byType.set(name, { rules: [], conditions: [], plans: new Map() });
    return this.#byType.get(name) as Shelf;
  }

  /** Only the user can give the name of a kind, or of the leader's role, another meaning. */
  #addKnown(rule: Rule): void {
    need((findObviousMeaning(rule) ?? rule.right) === rule.right, describeChange(rule));
    this.known.set(rule.text, rule);
    this.#add(rule);
  }

  #add(rule: Rule): void {
    const { selector, place, field, right, source } = rule;
    this.needsRequests ||= selector?.after !== undefined || right === REQUEST_TERM;
    if (field === "type") this.typeRules[place as "message" | "line"].push(rule);

    if (field === "payload") this.payloads.push(`${source.paths[0]?.join(".")}`);
    else if (field === "empty") this.emptyRules.push(rule);
    else if (MARKS.includes(field as Mark)) this.#marks.push(rule);
    else if (field === "word") this.#roles.set(`${selector?.name}`, right);
    else if (selector === undefined) this.#addForAllTypes(rule);
    else this.#addForType(rule, selector);
  }

  #addForAllTypes(rule: Rule): void {
    this.#general.push(rule);
    this.#byPlace.clear();
    for (const { plans } of this.#byType.values()) plans.clear();
  }

  #addForType(rule: Rule, selector: Selector): void {
    // The name of a type may have a slash of its own.
    for (const name of new Set([selector.name, selector.text])) {
      const { rules, conditions, plans } = this.#openShelf(name);
      const isNew = conditions.every(({ text }) => text !== selector.text);
      if (isNew && hasCondition(selector, name)) conditions.push(selector);

      rules.push(rule);
      plans.clear();
    }
  }
}

/** Whether an entry says that a field or a type is not compared. */
export function isIgnoring({ field, right }: Rule): boolean {
  return field === "ignore" || (field === "kind" && right === "Other");
}

/** Parses an entry. @throws Rejection */
export function requireRule(text: string): Rule {
  return parseRule(text) ?? reject(`${text} is not a setting of a mapping`);
}

function findObviousMeaning({ field, selector }: Rule): string | undefined {
  if (selector === undefined) return undefined;
  if (field === "kind") return findObvious(selector.name, Object.keys(KINDS));
  return field === "word" && selector.name.toLowerCase().endsWith("leader") ? "Leader" : undefined;
}

/** Whether the entry for a mark fits these fields. */
function marks({ field, source }: Rule, fields: Fields): boolean {
  const values = source.paths.map((path) => readPath(fields, path) ?? "");
  if (field !== "serial") return typeof values[0] !== "object" && source.read(fields) === true;

  // A struct whose fields were never set has 0 in all.
  return !values.includes("") && values.some((it) => it !== 0);
}

function hasCondition({ text, tags, keys, after }: Selector, name: string): boolean {
  return text !== name && (tags.length > 0 || keys !== undefined || after !== undefined);
}

/** The texts of the selectors whose conditions a message meets. */
export function filterMet(selectors: readonly Selector[], message: Fields, request?: string) {
  const ownKeys = writeKeys(message);
  const isMet = ({ tags, keys = ownKeys, after = request }: Selector) =>
    keys === ownKeys && after === request && tags.every((tag) => hasTag(message, tag));
  return selectors.filter(isMet).map(({ text }) => text);
}

/** A tag is a word in an object, or the name of a field that is not null. */
function hasTag(object: Fields, tag: string): boolean {
  return Object.entries(object).some(
    ([key, it]) => it === tag || (key === tag && it !== null) || (isObject(it) && hasTag(it, tag)),
  );
}
