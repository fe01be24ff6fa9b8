/** Takes a sample of a trace, and finds what a mapping leaves unknown in it. */

import type { MessageKind, Place } from "../../kernel/canonical.ts";
import { Interpreter } from "../../kernel/interpreter.ts";
import { type Fields, isObject } from "../../kernel/json.ts";
import type { Plan } from "../../kernel/mapping.ts";
import { escapeName, writePath } from "../../kernel/notation.ts";
import type { Section } from "../files/sections.ts";
import { isWireHeader } from "../wire/format.ts";
import { type OpenMapping, openMapping } from "./canonical.ts";
import { type SpellingOptions, writePrefix, writeType } from "./spellings.ts";

/** After so many lines of a file, only a line of a new form goes into the sample. */
const FIRST_LINES = 400;
const MAX_FORMS = 5000;
const MAX_DEPTH = 7;
/** The places of a list that may be fields of their own, as in [term, index]. */
const MAX_TUPLE = 3;

/** For each file: its header, and some of its lines. */
export type Sample = readonly { readonly header: unknown; readonly lines: readonly unknown[] }[];

/** Values by their paths, as an entry of a mapping writes them. */
export type Leaves = ReadonlyMap<string, unknown>;

/** One object of a line, before and after the mapping. */
export interface Sighting {
  readonly plan: Plan;
  /** The type of a message or a line, as it is logged. */
  readonly name: string;
  /** The server of its line. Without that field, a value that stands for its file. */
  readonly server: unknown;
  readonly logged: Fields;
  readonly read: Fields;
  /** The fields that no entry names. */
  readonly unknown: Leaves;
  /** The kind of the request that has this message's id. */
  readonly request: string | undefined;
}

/** The objects of one place, or the messages of one type and kind. */
export interface Group {
  readonly place: Place;
  readonly kind: MessageKind | undefined;
  /** How an entry for these objects begins. */
  readonly prefix: string;
  readonly sightings: Sighting[];
}

export interface Survey {
  readonly isWire: boolean;
  readonly mapping: OpenMapping;
  readonly groups: readonly Group[];
}

export async function takeSample(sections: readonly Section[]): Promise<Sample> {
  const forms = new Set<string>();
  const sample = [];
  for (const section of sections) {
    const lines: unknown[] = [];
    for await (const batch of section.read(() => {}))
      for (const { value } of batch) {
        const { size } = forms;
        if (size < MAX_FORMS) describeForm(value, "", forms);
        if (lines.length < FIRST_LINES || forms.size > size) lines.push(value);
      }
    sample.push({ header: section.header.value, lines });
  }
  return sample;
}

/**
 * Adds the form of each part of a line: its keys, its flags, its words, and which numbers are 0.
 * The items of a list are parts of their own, so that their combinations do not count.
 */
function describeForm(value: unknown, key: string, forms: Set<string>, depth = 0): string {
  if (typeof value !== "object" || value === null) {
    const isWord = /type|kind|tag|method|stat|role|result|event|dir/i.test(key);
    return isWord || !value || value === true ? String(value).slice(0, 40) : typeof value;
  }
  if (depth > MAX_DEPTH || /^(command|cmd)$/i.test(key)) return "…";
  let form = key;
  if (Array.isArray(value)) {
    for (const item of value) forms.add(describeForm(item, key, forms, depth + 1));
    return `[${Math.min(value.length, MAX_TUPLE)}]`;
  }
  for (const name in value)
    form += ` ${name}:${describeForm((value as Fields)[name], name, forms, depth + 1)}`;
  if (depth > 1) return `{${form}}`;
  forms.add(form);
  return "{}";
}

/** The values in nested objects. An object or a list counts itself, and by its parts. */
export function listLeaves(
  fields: Iterable<readonly [string, unknown]>,
  depth = 0,
): Map<string, unknown> {
  const leaves = new Map<string, unknown>();
  for (const [path, value] of fields) {
    leaves.set(path, value);
    const isTuple =
      Array.isArray(value) && value.length <= MAX_TUPLE && typeof value[0] === "number";
    if (depth >= MAX_DEPTH || !(isObject(value) || isTuple)) continue;
    for (const [inner, it] of listLeaves(listFieldsIn(value), depth + 1))
      leaves.set(`${path}.${inner}`, it);
  }
  return leaves;
}

export function listFieldsIn(object: object): readonly (readonly [string, unknown])[] {
  return Object.entries(object).map(([key, value]) => [escapeName(key), value]);
}

class Surveyor extends Interpreter {
  readonly sightings: Sighting[] = [];
  #lineServer: unknown;

  protected override apply(plan: Plan, logged: Fields, name?: string): Fields | undefined {
    const before = this.ignored?.length ?? 0;
    const read = super.apply(plan, logged, name);
    const { place, scope } = plan;
    if (read === undefined || (place === "message" && name === undefined)) return read;
    const { speller } = this.mapping as OpenMapping;
    const unknown = (this.ignored?.slice(before) ?? [])
      .map(([, path, value]) => [writePath(path), value] as const)
      .filter(([path]) =>
        [scope, writeType(`${name}`)].some((it) =>
          speller.unknown.has(`${writePrefix(place, it)}ignore=${path}`),
        ),
      );
    const request = this.request?.type as string | undefined;
    if (place === "line") this.#lineServer = read.server ?? this;
    this.sightings.push({
      server: this.#lineServer,
      plan,
      name: name ?? "",
      logged,
      read,
      unknown: new Map(unknown),
      request,
    });
    return read;
  }
}

export function survey(
  sample: Sample,
  stated: readonly string[],
  options: SpellingOptions = {},
): Survey {
  const isWire = isWireHeader(sample[0]?.header);
  const mapping = openMapping(sample[0]?.header, stated, { ...options, mode: "lenient" });
  mapping.needsRequests = true;
  const all = sample.flatMap(({ lines }) => {
    const surveyor = new Surveyor(mapping, isWire);
    for (const line of lines) {
      try {
        surveyor.readLine(line);
      } catch {
        // The check itself reports a line that the mapping does not fit.
      }
    }
    return surveyor.sightings;
  });
  const byName = groupBy(
    all.filter(({ plan }) => plan.kind),
    ({ name }) => name,
  );
  const mixed = new Set(
    [...byName].flatMap(([name, its]) =>
      its.some(({ plan }) => plan.kind !== its[0]?.plan.kind || /\/| after /.test(`${plan.scope}`))
        ? name
        : [],
    ),
  );
  const byPrefix = groupBy(all, ({ plan: { place, scope }, name }) =>
    writePrefix(place, mixed.has(name) ? scope : writeType(name)),
  );
  const groups = [...byPrefix].map(([prefix, sightings]) => {
    const { place, kind } = (sightings[0] as Sighting).plan;
    return { place, kind, prefix, sightings };
  });
  return { isWire, mapping, groups };
}

export function groupBy<Item>(items: readonly Item[], findKey: (item: Item) => string) {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = findKey(item);
    if (groups.get(key)?.push(item) === undefined) groups.set(key, [item]);
  }
  return groups;
}
