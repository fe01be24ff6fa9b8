/**
 * Finds out what a wire trace calls its messages and their fields. The result is a table, which the
 * rules and the kernel both read the trace by. What the format reads by itself gets no row.
 */

import type { Translation } from "../../kernel/certificate.ts";
import { sourceOf } from "../../kernel/source.ts";
import { isNameOf } from "../handlers/read-message.ts";
import type { Corrections } from "../names/corrections.ts";
import { FIELDS_OF, type Field, type Kind, lastName, plain } from "../names/fields.ts";
import { type Doubt, type LearnedType, PRE_VOTE, proposalsFor } from "../names/message-type.ts";
import { correctionOf, familyOf, Guesses, hasOwn, hasPath } from "./guesses.ts";
import type { WireReader } from "./read.ts";
import { type Group, MAX_GROUPS, Survey } from "./survey.ts";

export interface Recognition {
  readonly translations: readonly Translation[];
  /** What the table says, and which corrections fit nothing. */
  readonly notes: readonly string[];
  /** For each type that lacks fields and has unknown ones: a sentence that names both. */
  readonly doubts: readonly string[];
  /** The values of `--read` that may end these doubts. */
  readonly proposals: readonly string[];
  /**
   * The rows of the table that the user has not confirmed, as values of `--read`. No message proves
   * what a name means: `ok` may be an acknowledgement, or only a receipt. So a pass with a guess
   * gets no certificate.
   */
  readonly guessed: readonly string[];
  /**
   * Whether some messages seem to be Raft's, and are not read. A rule may be false only for that.
   */
  readonly lacksMessages: boolean;
  /**
   * Whether the table may leave out something that the rules need. A pass then gets no certificate.
   */
  readonly isUnsure: boolean;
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
  guessed: [],
  lacksMessages: false,
  isUnsure: false,
  fieldNames: {},
};

const TOO_MANY = `The messages have more than ${MAX_GROUPS} forms, so other names are not recognised, and --read is not applied. Use the names of docs/wire.md.`;

/** Reads the trace once. @throws TraceFormatError */
export async function recognise(
  reader: WireReader,
  corrections: Corrections,
): Promise<Recognition> {
  // `entries=entries` says nothing about the spelling, and the survey must still find the entries.
  const fields = [...corrections.fields].filter(
    (it) => !/(^|:)entries=entries$/.test(it.join("=")),
  );
  const survey = new Survey({ ...corrections, fields: new Map(fields) });
  await reader.readAsLogged((...message) => survey.take(...message));
  if (survey.isIncomplete) {
    const lacksMessages = corrections.kinds.size + corrections.fields.size > 0;
    return { ...NOTHING_RECOGNISED, doubts: [TOO_MANY], isUnsure: true, lacksMessages };
  }
  survey.entries.settle();
  return new Table(survey, corrections).recognition;
}

class Table {
  readonly #survey: Survey;
  readonly #groups: readonly Group[];
  readonly #guesses: Guesses;
  readonly #corrections: Corrections;

  constructor(survey: Survey, corrections: Corrections) {
    this.#survey = survey;
    this.#groups = survey.groups;
    this.#guesses = new Guesses(survey, corrections);
    this.#corrections = corrections;
  }

  get recognition(): Recognition {
    const guesses = this.#guesses;
    const { plausible, read, unread } = guesses;
    const rows = new Map(
      this.#groups.map((group) => [group, read.includes(group.type) ? this.#rowOf(group) : null]),
    );
    const paths = read.flatMap(({ sources }) => [...sources]);
    const misspelled = this.#misspelled();
    return {
      translations: this.#merged(rows),
      notes: [...this.#readingNote(rows), ...this.#unusedNote()],
      doubts: [
        ...new Set(plausible.flatMap((type) => this.#doubtText(type))),
        ...this.#entryDoubts(),
        ...misspelled,
      ],
      proposals: [
        ...proposalsFor(plausible, (type) => guesses.doubtsOf(type)),
        ...plausible
          .flatMap((type) => guesses.possiblePreVote(type) ?? [])
          .map((it) => `preVote=${it}`),
      ],
      guessed: [...new Set([...rows].flatMap(([group, row]) => this.#guessedIn(group, row)))],
      lacksMessages: unread.length > 0,
      isUnsure: guesses.mayHideSomething || misspelled.length > 0,
      fieldNames: Object.fromEntries(
        paths.flatMap(([field, { text, path }]) =>
          text === path && path !== field ? [[field, path]] : [],
        ),
      ),
    };
  }

  /** The corrections that would state this row, and that the user has not given. */
  #guessedIn({ type, format }: Group, row: Translation | null): readonly string[] {
    if (row === null || type.kind === null) return [];
    const { kind, name } = type;
    const isKnown = this.#corrections.kinds.has(name) || familyOf(format) === familyOf(kind);
    const fields = Object.entries(row.fields).flatMap(([field, text]) => {
      const isOwn = !/[.!+]/.test(text) && isNameOf(kind, text, field);
      if (isOwn || correctionOf(this.#corrections, type, field) === text) return [];
      return `${this.#isForAll(field, text) ? "" : `${name}:`}${field}=${text}`;
    });
    return [...(isKnown ? [] : [`${name}=${kind}`]), ...fields];
  }

  /** Whether a correction without a type would change the reading of no other type. */
  #isForAll(field: string, text: string): boolean {
    if (field.startsWith("entry.")) return true;
    const having = this.#guesses.types.filter(
      ({ kind }) => kind !== null && FIELDS_OF[kind].some((it) => it === field),
    );
    return having.length > 0 && having.every((it) => it.sources.get(field as Field)?.text === text);
  }

  /**
   * The corrections that fit nothing. They would make each reply positive, or two entries equal.
   */
  #misspelled(): readonly string[] {
    const negated = this.#guesses.read.flatMap((type) =>
      [...type.sources].flatMap(([field, { text, path }]) => {
        const isAbsent = text.startsWith("!") && !type.paths.includes(path ?? "");
        if (!isAbsent || type.unreadPaths.length === 0) return [];
        const has = `but it has ${type.unreadPaths.join(", ")}`;
        return `${type.name} never has ${path}, ${has}. Correct --read ${field}=${text}, or write ${field}=true.`;
      }),
    );
    const absent = this.#commandPaths.filter((path) => !this.#isInEntries(path));
    const isPartial = absent.length > 0 && absent.length < this.#commandPaths.length;
    const ofEntries = `No entry has ${absent.join(" or ")}. Correct --read entry.command.`;
    return [...negated, ...(isPartial ? [ofEntries] : [])];
  }

  #doubtText(type: LearnedType): readonly string[] {
    const flag = this.#guesses.possiblePreVote(type);
    const rival = this.#guesses.rivalOf(type);
    const lacking = this.#guesses.doubtsOf(type).map(({ field }) => field);
    if (flag !== undefined)
      return [`${flag} may mark ${type.name} as a pre-vote. If not, add --read preVote=false.`];
    if (lacking.length === 0) {
      const remedy = `For each, add --read TYPE=${type.kind} or --read TYPE=ignore`;
      const names = [type.name, rival?.name].sort().join(" and ");
      return rival ? [`${names} may both be the reply. ${remedy}.`] : [];
    }
    const unknown = type.unreadPaths.filter((path) => !isNameOf(type.kind as Kind, path));
    const has = unknown.length === 0 ? "" : `, and has the unknown ${unknown.join(", ")}`;
    // `a=a` would replace a correction that may be right.
    const isOpen = ({ field, proposal }: Doubt) =>
      proposal === undefined && correctionOf(this.#corrections, type, field) === undefined;
    const open = this.#guesses.doubtsOf(type).filter(isOpen);
    const stated = open.map(({ field }) => `--read ${field}=${field}`).join(" ");
    const needsWord = stated !== "" && type.isRequest && unknown.length > 0;
    const remedy = needsWord ? ` If it only leaves out what is 0 or empty, add ${stated}.` : "";
    return [`${type.name} lacks ${lacking.join(", ")}${has}.${remedy}`];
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
    const onlyNames = FIELDS_OF[type.kind].filter(
      (field) => correctionOf(this.#corrections, type, field) === field,
    );
    if (onlyNames.length > 0) return { shape, type: type.kind, fields, onlyNames };
    return isSame ? null : { shape, type: type.kind, fields };
  }

  #fieldsOf(type: LearnedType): Record<string, string> {
    const doubtful = type.doubts.map(({ field }) => field);
    const sources = [...type.sources].filter(([field, { path }]) => {
      const isOwn = hasOwn(type, field);
      // A correction for all types leaves out those that have the field itself, and not the path.
      if (correctionOf(this.#corrections, type, field) !== undefined)
        return path === null || !isOwn || type.paths.includes(path);
      // A `done` elsewhere may belong to the data of a snapshot.
      const isMisplaced = field === "done" && !isBeside(path, type, "lastIncludedIndex");
      return !isOwn && !doubtful.includes(field) && !isMisplaced;
    });
    // The format reads this name at the top, and further down it limits an
    // acknowledgement just as much.
    const matchIndex = type.paths.find(
      (path) =>
        lastName(path) === "matchindex" && path.includes(".") && isBeside(path, type, "success"),
    );
    return {
      ...(matchIndex !== undefined && { matchIndex }),
      ...Object.fromEntries(sources.map(([field, { text }]) => [field, text])),
    };
  }

  #preVoteOf(type: LearnedType): Record<string, string> {
    if (!type.meaning.startsWith("RequestVote")) return {};
    // Below a message in the format's own names, such a flag may be a setting of its sender.
    const isOwn = this.#guesses.isKnown(type) && hasOwn(type, "term");
    const found = type.paths.find(
      (path) =>
        PRE_VOTE.test(lastName(path)) &&
        plain(path) !== "prevote" &&
        !(isOwn && path.includes(".")),
    );
    const preVote = correctionOf(this.#corrections, type, "preVote") ?? found;
    return preVote === undefined || preVote === "false" ? {} : { preVote };
  }

  /** Without a correction, all fields of an entry are compared. */
  #entriesOf(type: LearnedType): Record<string, string> {
    const entries = type.sources.get("entries")?.text;
    const { term, notCompared = [] } = this.#survey.entries.reading ?? {};
    if (entries === undefined || !term) return {};
    const places = new Set(notCompared.map((path) => path.replace(/\..*/s, "")));
    const isPair = /^\d+$/.test(term) && places.size === 1;
    // A misspelled correction would make all entries equal.
    const isUsed = this.#commandPaths.some((path) => this.#isInEntries(path));
    const command = isUsed ? this.#commandPaths.join() : isPair ? [...places][0] : undefined;
    const fields = {
      ...(plain(term) !== "term" && { "entry.term": term }),
      ...(command !== undefined && { "entry.command": command }),
    };
    return Object.keys(fields).length === 0 ? {} : { entries, ...fields };
  }

  get #commandPaths(): readonly string[] {
    return this.#corrections.fields.get("entry.command")?.split(",") ?? [];
  }

  #isInEntries(path: string): boolean {
    const { notCompared = [] } = this.#survey.entries.reading ?? {};
    return notCompared.some((it) => `${it}.`.startsWith(`${path}.`));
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
    const isType = (name: string) => this.#guesses.types.some((type) => type.name === name);
    const isPath = (path: string | null) =>
      path === null || this.#guesses.types.some((type) => hasPath(type, path));
    const unused = [
      ...[...kinds].filter(([name]) => !isType(name)),
      ...[...fields].filter(
        ([field, text]) =>
          !field.startsWith("entry.") && text !== field && !isPath(sourceOf(text).path),
      ),
      ...this.#commandPaths.flatMap((it) => (this.#isInEntries(it) ? [] : [["entry.command", it]])),
    ];
    return unused.map((pair) => `--read ${pair.join("=")} fits no message of a trace`);
  }
}

/** Whether a path is in the same object as the source of a field. */
function isBeside(path: string | null, { sources }: LearnedType, field: Field): boolean {
  const parentOf = (it: string | null | undefined) => it?.slice(0, it.lastIndexOf(".") + 1);
  return parentOf(path) === parentOf(sources.get(field)?.path);
}
