/** A mapping says what each name of a trace means. This file finds its entries for an object. */

import { isKind, KINDS, listFields, type MessageKind, type Place, ROLES } from "./canonical.ts";
import { type Fields, isObject, NONE } from "./json.ts";
import {
  MARKS,
  type Mark,
  type Path,
  parseRule,
  REST,
  type Rule,
  readPath,
  type Selector,
  writeKeys,
} from "./notation.ts";
import { need, type ReadAs, reject } from "./verdict.ts";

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

/** What happens to the value at a path. Without a use, each of its fields has its own. */
export interface Node {
  use?: "read" | "ignore" | "keep";
  readonly inner: Map<string, Node>;
}

/** How to read the objects of one place, or the messages of one type. */
export interface Plan {
  readonly place: Place;
  readonly kind: MessageKind | undefined;
  /** The selector that has decided the kind. */
  readonly scope: string | undefined;
  /** For each field, the first of these that has a value gives it. */
  readonly rules: readonly Rule[];
  readonly root: Node;
  /** An object with only these keys is canonical. Undefined if the rules change such an object. */
  readonly plainKeys: Set<string> | undefined;
  /** Whether a field that no entry names stays in the result. */
  readonly keepsRest: boolean;
}

/** The entries of a place or a type, and the plans that were made of them. */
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

  constructor(stated: readonly string[] = [], known: readonly string[] = [], speller?: Speller) {
    this.stated = new Set(stated.toReversed().map((text) => this.#add(requireRule(text))));
    for (const text of known) this.#addKnown(requireRule(text));
    this.statedTexts = stated;
    this.speller = speller;
  }

  /** Each name that gets a meaning from an entry. */
  get readAs(): readonly ReadAs[] {
    return [...this.stated, ...this.known.values()].flatMap((rule) => {
      const { place, field, inner, selector, right } = rule;
      if (isIgnoring(rule) && !this.stated.has(rule)) return [];
      if (field === "kind" || field === "word")
        return {
          place: field === "kind" ? "type" : "role",
          logged: `${selector?.text}`,
          name: right,
        };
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

  findRole(word: string): string | undefined {
    if (!this.#roles.has(word)) this.learn(this.speller?.spellRole?.(word));
    return this.#roles.get(word);
  }

  /** @param fields a command for `serial`, and otherwise some fields of an entry */
  hasMark(mark: Mark, fields: unknown): boolean {
    if (!isObject(fields)) return false;
    const fits = ({ field, source }: Rule) => {
      if (field !== mark) return false;
      const values = source.paths.map((path) => readPath(fields, path) ?? "");
      if (mark !== "serial") return typeof values[0] !== "object" && source.read(fields) === true;
      // A struct whose fields were never set has 0 in all.
      return !values.includes("") && values.some((it) => it !== 0);
    };
    return (
      this.#marks.some(fits) ||
      (this.learn(this.speller?.spellMark?.(mark, fields)) && this.#marks.some(fits))
    );
  }

  /** @param name the type of the line or the message that has the object */
  findPlan(place: Place, name?: string): Plan {
    const shelf = name === undefined ? undefined : this.#byType.get(name);
    const plans = shelf?.plans ?? this.#byPlace;
    if (!plans.has(place)) plans.set(place, this.#makePlan(place, shelf?.rules ?? []));
    return plans.get(place) as Plan;
  }

  /** @param request the kind of the request that has this message's id */
  findMessagePlan(name: string, message: Fields, request?: string): Plan {
    const shelf = isKind(name) ? this.#openShelf(name) : this.#byType.get(name);
    const met: readonly string[] = shelf?.conditions.length
      ? filterMet(shelf.conditions, message, request)
      : NONE;
    const key = met.join("\n");
    const cached = shelf?.plans.get(key);
    if (cached !== undefined) return cached;
    const rules = (shelf?.rules ?? [])
      .filter(({ selector: it }) => it && (!hasCondition(it, name) || met.includes(it.text)))
      .sort((a, b) => `${b.selector?.text}`.length - `${a.selector?.text}`.length);
    const kinds = rules.filter(({ field }) => field === "kind");
    const rule = kinds.find((it) => this.stated.has(it)) ?? (isKind(name) ? undefined : kinds[0]);
    const kind = rule?.right ?? name;
    if (isKind(kind)) {
      const plan = this.#makePlan("message", rules, kind, rule?.selector?.text ?? name);
      shelf?.plans.set(key, plan);
      return plan;
    }
    if (this.learn(this.speller?.spellType?.(name, message)))
      return this.findMessagePlan(name, message, request);
    if (!this.isFull) reject(`the mapping does not say what the type ${name} is`);
    return this.findMessagePlan("Other", message);
  }

  #openShelf(name: string): Shelf {
    if (!this.#byType.has(name))
      this.#byType.set(name, { rules: [], conditions: [], plans: new Map() });
    return this.#byType.get(name) as Shelf;
  }

  /** Only the user can hide a name of the format, or give it another meaning. */
  #addKnown(rule: Rule): void {
    const { text, field, selector, right } = rule;
    const name = `${selector?.name}`;
    const role = field === "word" && /leader$/i.test(name) ? "Leader" : undefined;
    const obvious = field === "kind" ? findObvious(name, Object.keys(KINDS)) : role;
    need((obvious ?? right) === right, needsUser(text));
    this.known.set(text, this.#add(rule));
  }

  #add(rule: Rule): Rule {
    const { selector, place, field, right, source } = rule;
    this.needsRequests ||= selector?.after !== undefined || right.startsWith("@");
    if (field === "type") this.typeRules[place as "message" | "line"].push(rule);
    if (field === "payload") this.payloads.push(`${source.paths[0]?.join(".")}`);
    else if (field === "empty") this.emptyRules.push(rule);
    else if (MARKS.includes(field as Mark)) this.#marks.push(rule);
    else if (field === "word") this.#roles.set(`${selector?.name}`, right);
    else if (selector === undefined) {
      this.#general.push(rule);
      this.#byPlace.clear();
      for (const { plans } of this.#byType.values()) plans.clear();
    } else {
      // The name of a type may have a slash of its own.
      for (const name of new Set([selector.name, selector.text])) {
        const { rules, conditions, plans } = this.#openShelf(name);
        const isNew = conditions.every(({ text }) => text !== selector.text);
        if (isNew && hasCondition(selector, name)) conditions.push(selector);
        rules.push(rule);
        plans.clear();
      }
    }
    return rule;
  }

  #makePlan(place: Place, ofType: readonly Rule[], kind?: MessageKind, scope?: string): Plan {
    const fields = listFields(place, kind);
    const isFor = (names: readonly string[]) => (rule: Rule) =>
      rule.place === place && [...names, "type", "ignore"].includes(rule.field);
    const general = this.#general.filter(isFor(kind ? KINDS[kind] : fields));
    const all = [...ofType.filter(isFor(fields)), ...general];
    const root: Node = { inner: new Map() };
    for (const { field, source } of all)
      for (const path of source.paths) {
        const node = path.reduce(openNode, root);
        if (node.use !== "read") node.use = field === "ignore" ? "ignore" : "read";
      }
    // A name of the format keeps its meaning if an entry gives it a second one. But many programs
    // mean something else by these three, and `commit` in an AppendEntries always needs an entry.
    const own = fields.filter((field) => {
      const { use, inner } = root.inner.get(field) ?? {};
      if (field === "commit" && kind === "AppendEntriesRequest") return false;
      const isMoved = use === "read" && ["commit", "state", "applied"].includes(field);
      return use !== "ignore" && !inner?.size && !isMoved;
    });
    const isPlain =
      own.every((field) => !root.inner.has(field)) &&
      all.every(({ source }) => source.paths.length > 0 && source.fallback === undefined);
    for (const field of own) openNode(root, field).use = "read";
    const stated = all.filter((rule) => this.stated.has(rule));
    const known = all.filter((rule) => !this.stated.has(rule));
    for (const { field, text, source } of known)
      for (const [key = ""] of source.paths) {
        const obvious = root.inner.get(key)?.inner.size ? undefined : findObvious(key, fields);
        // What a header says decides who may lead and commit.
        const isFree = obvious === undefined && (place !== "header" || field === "ignore");
        need(
          isFree || obvious === field || /^(seq|id|commit)$/.test(`${obvious}`),
          needsUser(text),
        );
      }
    const rules = [...stated, ...own.map((field) => makeIdentity(place, field)), ...known]
      .filter(({ field }) => field !== "ignore" && field !== "type")
      .sort((a, b) => Number(a.inner !== undefined) - Number(b.inner !== undefined));
    const keepsRest =
      (place === "entry" && stated.every(({ field }) => field !== "command")) ||
      [place, kind].some((it) => it === "configuration" || it === "PreVote" || it === "Other") ||
      rules.some(({ right }) => right === REST);
    const plainKeys = isPlain ? new Set(own) : undefined;
    return { place, kind, scope, rules, root, plainKeys, keepsRest };
  }
}

export function openNode({ inner }: Node, name: string): Node {
  if (!inner.has(name)) inner.set(name, { inner: new Map() });
  return inner.get(name) as Node;
}

export function isIgnoring({ field, right }: Rule): boolean {
  return field === "ignore" || (field === "kind" && right === "Other");
}

function requireRule(text: string): Rule {
  return parseRule(text) ?? reject(`${text} is not an entry of a mapping`);
}

function makeIdentity(place: Place, field: string): Rule {
  const source = { paths: [[field]], read: (object: unknown) => (object as Fields)[field] };
  return { text: "", selector: undefined, place, field, right: field, source };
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

const needsUser = (text: string) =>
  `${text} changes a name of the format, and the user has not stated it`;

/** The name that differs from a logged one only in case and punctuation. */
function findObvious(logged: string, names: readonly string[]): string | undefined {
  const letters = logged.toLowerCase().replace(/[^a-z0-9]/g, "");
  return names.find((name) => name.toLowerCase() === letters);
}
