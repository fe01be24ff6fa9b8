/** A plan says what happens to each field of the objects of one place, or of one type of message. */

import { need } from "../verdict.ts";
import { KINDS, listFields, type MessageKind, type Place } from "./canonical.ts";
import type { Fields } from "./json.ts";
import { REST, type Rule, type Selector } from "./notation.ts";

/** What happens to the value at a path. Without a use, each of its fields has its own. */
export interface Node {
  use?: "read" | "ignore" | "keep";
  readonly inner: Map<string, Node>;
}

/** The objects that a plan is for. */
export interface Subject {
  readonly place: Place;
  readonly kind?: MessageKind | undefined;
  /** The selector that has decided the kind. A type with the format's name needs none. */
  readonly selector?: Selector | undefined;
}

export interface Plan extends Subject {
  /** How an entry names these messages. */
  readonly scope: string | undefined;
  /** For each field, the first of these that has a value gives it. */
  readonly rules: readonly Rule[];
  readonly root: Node;
  /** An object with only these keys is canonical. Undefined if the rules change such an object. */
  readonly plainKeys: Set<string> | undefined;
  /** Whether a field that no entry names stays in the result. */
  readonly keepsRest: boolean;
  /** The field of an entry that has the command, if the mapping reads or ignores a part of it. */
  readonly splitCommand: string | undefined;
}

interface Entries {
  readonly ofType: readonly Rule[];
  readonly general: readonly Rule[];
  /** Those that come from the user. The others are spellings. */
  readonly stated: ReadonlySet<Rule>;
}

/** Many programs mean something else by these. So an entry that reads one takes it from the format. */
const AMBIGUOUS_FIELDS = ["commit", "state", "applied", "stored"];

/** A spelling may give these another meaning, or ignore them. */
const UNPROTECTED_FIELDS = ["seq", "id", "commit", "stored", "stores"];

/** @throws Rejection if a spelling changes a name of the format */
export function makePlan(subject: Subject, entries: Entries): Plan {
  const { place, kind, selector } = subject;
  const all = selectRules(subject, entries);
  const stated = all.filter((rule) => entries.stated.has(rule));
  const spellings = all.filter((rule) => !entries.stated.has(rule));

  const root = markPaths(all);
  const own = listFields(place, kind).filter((field) => keepsMeaning(field, kind, root));
  const isPlain = own.every((field) => !root.inner.has(field)) && all.every(needsLoggedValue);
  for (const field of own) openNode(root, field).use = "read";
  for (const rule of spellings) requireHarmless(rule, subject, root);

  // A field must be there before an entry can set one inside it.
  const rules = [...stated, ...own.map((field) => makeIdentity(place, field)), ...spellings]
    .filter(({ field }) => field !== "ignore" && field !== "type")
    .sort((a, b) => Number(a.inner !== undefined) - Number(b.inner !== undefined));

  const scope = selector?.text ?? kind;
  const plainKeys = isPlain ? new Set(own) : undefined;
  const keepsRest = hasFreeContent(subject, stated) || rules.some(({ right }) => right === REST);
  const splitCommand = place === "entry" && keepsRest ? findSplitCommand(root, entries) : undefined;
  return { place, kind, selector, scope, rules, root, plainKeys, keepsRest, splitCommand };
}

/** A spelled payload does not count: it is learned on the way, and an entry must keep its form. */
function findSplitCommand(root: Node, { stated }: Entries): string | undefined {
  const payloads = [...stated].filter(({ field }) => field === "payload").map(({ right }) => right);
  if (payloads.some((name) => name.includes("."))) return undefined;
  return [...payloads, "command"].find((name) => {
    const node = root.inner.get(name);
    return node !== undefined && node.use === undefined;
  });
}

/** Only an entry that names the type can set a rare field, such as `prevLogIndex` of a reply. */
function selectRules({ place, kind }: Subject, { ofType, general }: Entries): readonly Rule[] {
  const isFor = (fields: readonly string[]) => (rule: Rule) =>
    rule.place === place && [...fields, "type", "ignore"].includes(rule.field);

  const fields = listFields(place, kind);
  return [...ofType.filter(isFor(fields)), ...general.filter(isFor(kind ? KINDS[kind] : fields))];
}

/** A path that one entry reads and another ignores is read. */
function markPaths(rules: readonly Rule[]): Node {
  const root: Node = { inner: new Map() };
  for (const { field, source } of rules) {
    for (const path of source.paths) {
      const node = path.reduce(openNode, root);
      if (node.use !== "read") node.use = field === "ignore" ? "ignore" : "read";
    }
  }
  return root;
}

/** Whether a logged name of the format means that field. A second meaning does not end the first. */
function keepsMeaning(field: string, kind: MessageKind | undefined, root: Node): boolean {
  // It is mostly the leader's commit index, so it always needs an entry.
  if (field === "commit" && kind === "AppendEntriesRequest") return false;

  const node = root.inner.get(field);
  if (node === undefined) return true;
  return node.use === "read" && node.inner.size === 0 && !AMBIGUOUS_FIELDS.includes(field);
}

function needsLoggedValue({ source }: Rule): boolean {
  return source.paths.length > 0 && source.fallback === undefined;
}

/** Whether the objects may have any further fields, which then stay. */
function hasFreeContent({ place, kind }: Subject, stated: readonly Rule[]): boolean {
  if (place === "entry") return stated.every(({ field }) => field !== "command");
  return place === "configuration" || kind === "PreVote" || kind === "Other";
}

/** Only the user can hide a field of the format, or give it another meaning. */
function requireHarmless(spelling: Rule, { place, kind }: Subject, root: Node): void {
  for (const [key = ""] of spelling.source.paths) {
    const isWrapper = Boolean(root.inner.get(key)?.inner.size);
    const obvious = isWrapper ? undefined : findObvious(key, listFields(place, kind));

    // A header says who may lead and commit. So a spelling may only ignore its other names.
    const isHarmless =
      obvious === undefined
        ? place !== "header" || spelling.field === "ignore"
        : obvious === spelling.field || UNPROTECTED_FIELDS.includes(obvious);
    need(isHarmless, describeChange(spelling));
  }
}

/** Why a spelling is rejected. */
export function describeChange({ text }: Rule): string {
  return `${text} changes a name of the format, and the user has not stated it`;
}

/** The name that differs from a logged one only in case and punctuation. */
export function findObvious(logged: string, names: readonly string[]): string | undefined {
  const letters = logged.toLowerCase().replace(/[^a-z0-9]/g, "");
  return names.find((name) => name.toLowerCase() === letters);
}

/** The node of a field. It is added if it is new. */
export function openNode({ inner }: Node, name: string): Node {
  const node = inner.get(name) ?? { inner: new Map() };
  inner.set(name, node);
  return node;
}

/** The rule for a field under its own name. It has no text, because nobody has written it. */
function makeIdentity(place: Place, field: string): Rule {
  const source = { paths: [[field]], read: (object: unknown) => (object as Fields)[field] };
  return { text: "", selector: undefined, place, field, right: field, source };
}
