/**
 * Finds out what a wire trace calls its messages and their fields. The result is a table, which the
 * rules and the kernel both read the trace by. What the format reads by itself gets no row.
 */
import { isNameOf } from "../handlers/read-message.ts";
import type { Translation } from "../kernel/certificate.ts";
import { sourceOf } from "../kernel/source.ts";
import type { Corrections } from "../names/corrections.ts";
import { type Field, type Kind, lastName, plain } from "../names/fields.ts";
import { type Doubt, type LearnedType, PRE_VOTE, proposalsFor } from "../names/message-type.ts";
import type { WireReader } from "./read.ts";
import { type Group, Survey } from "./survey.ts";

export interface Recognition {
  readonly translations: readonly Translation[];
  /** What the table says, and which corrections fit nothing. */
  readonly notes: readonly string[];
  /** For each type that lacks fields and has unknown ones: a sentence that names both. */
  readonly doubts: readonly string[];
  /** The values of `--read` that may end these doubts. */
  readonly proposals: readonly string[];
  /** The program's own name of each field, if it is not the format's. */
  readonly fieldNames: FieldNames;
}

/** By the format's name of a field: the program's. */
export type FieldNames = Readonly<Record<string, string>>;

export const NOTHING_RECOGNISED: Recognition = {
  translations: [],
  notes: [],
  doubts: [],
  proposals: [],
  fieldNames: {},
};

/** A request that only a guess has recognised must show a place in the log. */
const PLACES: readonly Field[] = ["lastLogIndex", "prevLogIndex", "lastIncludedIndex"];

/** Reads the trace once. @throws TraceFormatError */
export async function recognise(
  reader: WireReader,
  corrections: Corrections,
): Promise<Recognition> {
  const survey = new Survey(corrections);
  await reader.readAsLogged((...message) => survey.take(...message));
  survey.entries.settle();
  return new Table(survey, corrections).recognition;
}

/** The format reads the reply to a snapshot as any other acknowledgement. */
const familyOf = (meaning: string | undefined) =>
  meaning === "InstallSnapshotResponse" ? "AppendEntriesResponse" : meaning;

class Table {
  readonly #survey: Survey;
  readonly #groups: readonly Group[];
  readonly #types: readonly LearnedType[];
  readonly #corrections: Corrections;

  constructor(survey: Survey, corrections: Corrections) {
    this.#survey = survey;
    this.#groups = survey.groups;
    this.#types = [...new Set(this.#groups.map(({ type }) => type))];
    this.#corrections = corrections;
  }

  get recognition(): Recognition {
    const plausible = this.#types.filter((type) => this.#isPlausible(type));
    const read = plausible.filter((type) => this.#isRead(type));
    const rows = new Map(
      this.#groups.map((group) => [group, read.includes(group.type) ? this.#rowOf(group) : null]),
    );
    const paths = read.flatMap(({ sources }) => [...sources]);
    return {
      translations: this.#merged(rows),
      notes: [...this.#readingNote(rows), ...this.#unusedNote()],
      doubts: [...plausible.flatMap((type) => this.#doubtText(type)), ...this.#entryDoubts()],
      proposals: proposalsFor(plausible, (type) => this.#doubtsOf(type)),
      fieldNames: Object.fromEntries(
        paths.flatMap(([field, { text, path }]) =>
          text === path && path !== field ? [[field, path]] : [],
        ),
      ),
    };
  }

  #groupsOf(type: LearnedType): readonly Group[] {
    return this.#groups.filter((group) => group.type === type);
  }

  #isOfFormat(type: LearnedType): boolean {
    return this.#groupsOf(type).some(({ format }) => familyOf(format) === familyOf(type.meaning));
  }

  /**
   * Whether a type is taken for what its name or its request suggests. A program has many other
   * messages with words such as "append" in their names, and those must accuse nobody.
   */
  #isPlausible(type: LearnedType): boolean {
    if (this.#corrections.kinds.has(type.name)) return true;
    if (type.kind === null) return false;
    if (this.#isOfFormat(type)) return true;
    const shapes = this.#groupsOf(type).map(({ shape }) => shape);
    const alike = this.#groups.filter(({ shape }) => shapes.includes(shape));
    if (!type.isRequest && alike.every(({ answers }) => answers !== undefined)) return true;
    // The reply to a snapshot needs no field that could confirm its name.
    if (type.kind === "InstallSnapshotResponse") return false;
    return this.#types.every((other) => other === type || other.kind !== type.kind);
  }

  /** Whether a plausible type goes into the table. A guess needs all its fields. */
  #isRead(type: LearnedType): boolean {
    if (this.#corrections.kinds.has(type.name) || this.#isOfFormat(type)) return true;
    const { sources, isRequest } = type;
    const hasPlace = !isRequest || PLACES.some((field) => sources.has(field));
    return sources.has("term") && hasPlace && this.#doubtsOf(type).length === 0;
  }

  /** Whether the format finds this field by itself. */
  #hasOwn({ kind, paths }: LearnedType, field: string): boolean {
    return kind !== null && paths.some((path) => isNameOf(kind, path, field));
  }

  #told({ name }: LearnedType, field: string): string | undefined {
    const { fields } = this.#corrections;
    return fields.get(`${name}:${field}`) ?? fields.get(field);
  }

  /** The format also reads digits in a string, but a verdict must be true or false. */
  #doubtsOf(type: LearnedType): readonly Doubt[] {
    return type.doubts.filter(({ field, proposal }) => {
      if (this.#told(type, field) !== undefined) return false;
      return !this.#hasOwn(type, field) || proposal?.includes("=") === true;
    });
  }

  #doubtText(type: LearnedType): readonly string[] {
    const lacking = this.#doubtsOf(type).map(({ field }) => field);
    if (lacking.length === 0) return [];
    const unknown = type.unreadPaths.filter((path) => !isNameOf(type.kind as Kind, path));
    const has = unknown.length === 0 ? "" : `, and has the unknown ${unknown.join(", ")}`;
    return [`${type.name} lacks ${lacking.join(", ")}${has}.`];
  }

  #entryDoubts(): readonly string[] {
    const { problem, reading } = this.#survey.entries;
    return reading?.term === null && problem !== null ? [problem] : [];
  }

  /** Null if the format reads these messages in the same way. */
  #rowOf({ shape, type, format }: Group): Translation | null {
    if (type.kind === null) return { shape, type: "ignore", fields: {} };
    const fields = { ...this.#fieldsOf(type), ...this.#preVoteOf(type), ...this.#entriesOf(type) };
    const isSame = familyOf(format) === familyOf(type.kind) && Object.keys(fields).length === 0;
    return isSame ? null : { shape, type: type.kind, fields };
  }

  #fieldsOf(type: LearnedType): Record<string, string> {
    const doubtful = type.doubts.map(({ field }) => field);
    const sources = [...type.sources].filter(([field, { path }]) => {
      const hasOwn = this.#hasOwn(type, field);
      // A correction for all types leaves out those that have the field itself, and not the path.
      if (this.#told(type, field) !== undefined)
        return path === null || !hasOwn || type.paths.includes(path);
      // A `done` further down may belong to the data of a snapshot.
      return !hasOwn && !doubtful.includes(field) && field !== "done";
    });
    return Object.fromEntries(sources.map(([field, { text }]) => [field, text]));
  }

  #preVoteOf(type: LearnedType): Record<string, string> {
    if (!type.meaning.startsWith("RequestVote")) return {};
    const found = type.paths.find(
      (path) => PRE_VOTE.test(lastName(path)) && plain(path) !== "prevote",
    );
    const preVote = this.#told(type, "preVote") ?? found;
    return preVote === undefined || preVote === "false" ? {} : { preVote };
  }

  /** Without a correction, all fields of an entry are compared. */
  #entriesOf(type: LearnedType): Record<string, string> {
    const entries = type.sources.get("entries")?.text;
    const { term, notCompared = [] } = this.#survey.entries.reading ?? {};
    if (entries === undefined || !term) return {};
    const places = new Set(notCompared.map((path) => path.replace(/\..*/s, "")));
    const isPair = /^\d+$/.test(term) && places.size === 1;
    const command =
      this.#corrections.fields.get("entry.command") ?? (isPair ? [...places][0] : undefined);
    const fields = {
      ...(plain(term) !== "term" && { "entry.term": term }),
      ...(command !== undefined && { "entry.command": command }),
    };
    return Object.keys(fields).length === 0 ? {} : { entries, ...fields };
  }

  /** One row for each shape, unless its tags or its request decide what it is. */
  #merged(rows: ReadonlyMap<Group, Translation | null>): readonly Translation[] {
    const merged = new Map<string, Translation>();
    for (const [{ shape, tags, answers }, row] of rows) {
      if (row === null) continue;
      const isSame = ([group, other]: readonly [Group, Translation | null]) =>
        group.shape !== shape ||
        `${group.tags}` !== `${tags}` ||
        JSON.stringify(other) === JSON.stringify(row);
      const needsRequest = ![...rows].every(isSame);
      if (needsRequest && answers === undefined) continue;
      const whole = { ...row, ...(tags.length > 0 && { tags }), ...(needsRequest && { answers }) };
      merged.set(JSON.stringify(whole), whole);
    }
    return [...merged.values()];
  }

  #readingNote(rows: ReadonlyMap<Group, Translation | null>): readonly string[] {
    const parts = [...rows].flatMap(([{ type, format }, row]) => [
      ...(row && familyOf(format) !== familyOf(row.type) ? [`${type.name}=${row.type}`] : []),
      ...Object.entries(row?.fields ?? {})
        .filter(([field, source]) => plain(field) !== plain(source) || source.startsWith("!"))
        .map((pair) => pair.join("=")),
    ]);
    if (parts.length === 0) return [];
    return [`read with ${[...new Set(parts)].join(" ")}. If that is wrong, correct it with --read`];
  }

  #unusedNote(): readonly string[] {
    const { kinds, fields } = this.#corrections;
    const isType = (name: string) => this.#types.some((type) => type.name === name);
    const isPath = (path: string | null) =>
      path === null ||
      this.#types.some(({ paths }) => paths.some((it) => `${it}.`.startsWith(`${path}.`)));
    const unused = [
      ...[...kinds].filter(([name]) => !isType(name)),
      ...[...fields].filter(
        ([field, text]) => !field.startsWith("entry.") && !isPath(sourceOf(text).path),
      ),
    ];
    return unused.map((pair) => `--read ${pair.join("=")} fits no message of a trace`);
  }
}
