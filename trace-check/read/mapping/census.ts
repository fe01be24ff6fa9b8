/** Reads a sample with a mapping, and lists each object with what the mapping leaves unknown in it. */

import type { MessageKind, Place } from "../../kernel/read/canonical.ts";
import { Interpreter } from "../../kernel/read/interpreter.ts";
import { type Fields, nameOf } from "../../kernel/read/json.ts";
import { type Rule, writePath } from "../../kernel/read/notation.ts";
import type { Plan } from "../../kernel/read/plan.ts";
import { fieldsOf } from "../files/fields.ts";
import type { FileLocation } from "../files/traces.ts";
import { isWireHeader } from "../wire/format.ts";
import { type OpenMapping, openMapping } from "./canonical.ts";
import type { Sample } from "./sample.ts";
import { type SpellingOptions, writePrefix, writeType } from "./spellings.ts";
import type { Leaves } from "./values.ts";

/** One object of a line, before and after the mapping. */
export interface Sighting extends FileLocation {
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

export interface Census {
  /** The first file. */
  readonly file: string;
  readonly isWire: boolean;
  readonly header: Fields;
  readonly servers: readonly string[];
  readonly mapping: OpenMapping;
  readonly groups: readonly Group[];
}

/** It skips a line that the mapping does not fit. The check reports that. */
export function takeCensus(
  sample: Sample,
  entries: readonly Rule[],
  options: SpellingOptions = {},
): Census {
  const header = fieldsOf(sample[0]?.header);
  const isWire = isWireHeader(header);
  const named = sample.map((it) => fieldsOf(it.header).servers).filter(Array.isArray);
  const servers = [...new Set(named.flat().map(nameOf))];

  const mapping = openMapping({ ...header, servers }, entries, { ...options, mode: "lenient" });
  mapping.needsRequests = true;

  const sightings = sample.flatMap((file) => new Observer(mapping, isWire).observe(file));
  const file = sample[0]?.file ?? "";
  return { file, isWire, header, servers, mapping, groups: formGroups(sightings) };
}

/** The objects of one place, or all. */
export function listSightings({ groups }: Census, place?: Place): readonly Sighting[] {
  return groups.flatMap((group) => ((place ?? group.place) === group.place ? group.sightings : []));
}

/** Whether some message is read as this kind. */
export function hasKind({ groups }: Census, kind: string): boolean {
  return groups.some((group) => group.kind === kind);
}

/** The messages that every run needs. */
export const BASIC_KINDS: readonly string[] = [
  "RequestVoteRequest",
  "RequestVoteResponse",
  "AppendEntriesRequest",
  "AppendEntriesResponse",
];

/** Whether only the keys of a message have decided its kind, because its name says nothing. */
export function isReadByKeys({ plan: { selector } }: Sighting): boolean {
  return selector?.keys !== undefined && selector.after === undefined;
}

/** Whether a message is ignored only because its type is not known. */
export function hasUnknownType({ plan }: Sighting, { mapping }: Census): boolean {
  return plan.kind === "Other" && mapping.speller.unknown.has(`${plan.scope}=ignore`);
}

/** A type that stands for several messages gets a group for each selector. */
function formGroups(all: readonly Sighting[]): readonly Group[] {
  const kinds = new Map<string, MessageKind>();
  const mixed = new Set<string>();
  for (const { name, plan } of all) {
    const { kind, selector } = plan;
    if (kind === undefined) continue;

    const isOneOfMany = selector && (selector.tags.length > 0 || selector.after !== undefined);
    if (isOneOfMany || (kinds.get(name) ?? kind) !== kind) mixed.add(name);
    kinds.set(name, kind);
  }

  const byPrefix = Map.groupBy(all, ({ plan: { place, scope }, name }) =>
    writePrefix(place, mixed.has(name) ? scope : writeType(name)),
  );
  return [...byPrefix].map(([prefix, sightings]) => {
    const { place, kind } = (sightings[0] as Sighting).plan;
    return { place, kind, prefix, sightings };
  });
}

/** An interpreter that notes each object of one file. */
class Observer extends Interpreter {
  readonly #sightings: Sighting[] = [];
  #location: FileLocation = { file: "", line: 0 };
  #lineServer: unknown;

  observe({ file, lines }: Sample[number]): readonly Sighting[] {
    for (const { value, line } of lines) {
      this.#location = { file, line };
      try {
        this.readLine(value);
      } catch {
        // The objects before the fault still count.
      }
    }
    return this.#sightings;
  }

  protected override apply(plan: Plan, logged: Fields, name?: string): Fields | undefined {
    const before = this.ignored?.length ?? 0;
    const read = super.apply(plan, logged, name);
    const isEnvelope = plan.place === "message" && name === undefined;
    if (read === undefined || isEnvelope) return read;

    const unknown = new Map<string, unknown>();
    for (const [, names, value] of this.ignored?.slice(before) ?? []) {
      const path = writePath(names);
      if (this.#isUnknown(plan, `${name}`, path)) unknown.set(path, value);
    }

    if (plan.place === "line") this.#lineServer = read.server ?? this;
    const { file, line } = this.#location;
    const server = this.#lineServer;
    const request = this.request?.type as string | undefined;
    this.#sightings.push({
      file,
      line,
      server,
      plan,
      name: name ?? "",
      logged,
      read,
      unknown,
      request,
    });
    return read;
  }

  #isUnknown({ place, scope }: Plan, type: string, path: string): boolean {
    const { unknown } = (this.mapping as OpenMapping).speller;
    return [scope, writeType(type)].some((it) =>
      unknown.has(`${writePrefix(place, it)}ignore=${path}`),
    );
  }
}
