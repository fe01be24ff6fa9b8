/** The spellings that need no mapping. They become its entries, as their names occur in a trace. */

import { withArticle } from "../../../src/support/counted.ts";
import { closestName } from "../../../src/support/suggest.ts";
import { FormatError } from "../../../src/trace/error.ts";
import { listFields, type Place, ROLES } from "../../kernel/read/canonical.ts";
import { type Fields, isObject, nameOf } from "../../kernel/read/json.ts";
import { MAX_NAMES, type Speller } from "../../kernel/read/mapping.ts";
import {
  escapeName,
  NO_TYPE,
  type Path,
  writeKeys,
  writePath,
} from "../../kernel/read/notation.ts";
import type { Plan, Subject } from "../../kernel/read/plan.ts";
import type { TypedNote } from "../files/note.ts";
import { Notices } from "../files/notices.ts";
import { PAYLOADS } from "../handlers/read-entry.ts";
import { messageType, typeNamed } from "../lenient/messages.ts";
import { fieldNamed, normalizeName } from "../lenient/spelling.ts";
import { LIBRARIES } from "./libraries.ts";
import { LibraryNames } from "./library-names.ts";
import { spellMark } from "./marks.ts";
import { remember } from "./remember.ts";
import { STATE_DIGEST, splitName } from "./words.ts";

/** By place and field: other names, in lower case and without punctuation. */
const ALIASES: Partial<Record<Place, Readonly<Record<string, string>>>> = {
  header: { ignore: "read groups seed implementation note canonical" },
  line: { ignore: "note time t seq" },
  state: {
    currentTerm: "term",
    votedFor: "vote",
    role: "state",
    log: "entries",
    votesGranted: "votes",
  },
  applied: { command: PAYLOADS.join(" ") },
  message: {
    from: "sender source src",
    to: "receiver destination dest dst target",
    voteGranted: "granted",
    leaderCommit: "commitindex",
    ignore: "wire xterm xindex xlen conflictterm conflictindex conflictlen",
  },
};

/** In a request, these name its sender. In a reply, they are hints. */
const CALLER = /^(candidate|leader)(id)?$/;
/** It only makes a timer elapse, and an election may begin at any time. */
const TIMEOUT_NOW =
  /(timeoutnow|startleaderelection)(request|req|args|response|resp|reply)?(proto)?$/;
/** The reply to a snapshot in Figure 13 of the paper has no other field. */
const TERM_ALONE = /^(term|from|to|id)$/;
/** Fields that are too short or too rare to take a similar name for a misspelling. */
const NEVER_SUGGESTED = /^(group|seq|stateDigest|commit|commitTerm|preVote|done|configuration)$/;

/** A report names at most this many fields. */
const MAX_NOTICED = 50;

export interface SpellingOptions {
  /** `strict` rejects every unknown name. By default only a likely misspelling is rejected. */
  readonly mode?: "strict" | "lenient" | undefined;
  readonly withoutLibraries?: boolean | undefined;
}

/** A logged type or role, as an entry writes it. */
export const writeType = remember((name: string) =>
  escapeName(name, /[\p{Cc}#%/={]| (?=after )/gu),
);

/** The type and the tags of some messages, without the further conditions of their selector. */
export function writeLabel({ selector, kind }: Pick<Subject, "selector" | "kind">): string {
  return selector?.label ?? kind ?? "";
}

/** The beginning of an entry for this place or type. */
export function writePrefix(place: Place, scope?: string): string {
  return place === "message" ? `${scope}:` : `${place}.`;
}

export class KnownSpellings implements Speller {
  /** The entries that ignore a name only because it is not known. */
  readonly unknown = new Set<string>();
  readonly libraries: LibraryNames;
  /** Whether an entry has fields of its own, or a type is known only by its fields. */
  isUnsure = false;
  hasUnknownTypes = false;
  readonly #servers: readonly string[];
  readonly #options: SpellingOptions;
  readonly #ignored = new Set<string>();
  readonly #readByFields = new Set<string>();

  constructor(servers: unknown, options: SpellingOptions) {
    this.#servers = Array.isArray(servers) ? servers.map(nameOf) : [];
    this.#options = options;
    this.libraries = new LibraryNames(options.withoutLibraries ? [] : LIBRARIES, this.#servers);
  }

  /** What was ignored so far, and what was read without a known name. */
  listNotices(file: string): Notices {
    const notices = new Notices();
    const addNames = (kind: TypedNote["kind"], names: ReadonlySet<string>) => {
      if (names.size > 0) notices.add({ kind, place: file, names: [...names] });
    };
    addNames("unknownNames", this.#ignored);
    addNames("readByFields", this.#readByFields);

    // These have no file name, so that a report on many files shows them once.
    if (this.hasUnknownTypes) notices.add({ kind: "unknownType" });
    for (const { name } of this.libraries.used)
      notices.add(
        { kind: "libraryNames", subject: name, text: `read with the names of ${name}` },
        "remark",
      );
    return notices;
  }

  readonly spellMark = spellMark;

  spellTypeField(message: Fields): readonly string[] {
    const isOfLibrary = (key: string) =>
      normalizeName(key) === "msgtype" && this.libraries.findRow(message, nameOf(message[key]));
    const key = Object.keys(message).find((it) => normalizeName(it) === "type" || isOfLibrary(it));
    return key === undefined || key === "type" ? [] : [`type=${escapeName(key)}`];
  }

  /** SafeRaft treats a learner and a pre-candidate as a follower. */
  spellRole(word: string): readonly string[] {
    const letters = normalizeName(word).replace(/(precandidate|learner)$/, "follower");
    const role = ROLES.find((it) => letters.endsWith(it.toLowerCase()));
    return role === undefined ? [] : [`${writeType(word)}=${role}`];
  }

  spellType(name: string, message: Fields): readonly string[] {
    const type = writeType(name);
    const letters = normalizeName(name);
    if (/pre(request)?vote/.test(letters)) return [`${type}=PreVote`];
    if (TIMEOUT_NOW.test(letters)) return [`${type}=ignore`];

    const row = this.libraries.findRow(message, name);
    if (row) return [`${type}=${row.kind}`, ...row.entries.map((it) => `${type}:${it.text}`)];

    const refine = (kind: string) =>
      kind === "AppendEntriesResponse" && letters.includes("snap")
        ? "InstallSnapshotResponse"
        : kind;
    const named = typeNamed(name.replace(/(?<=Vote|Entries|Snapshot)Args$/, ""));
    if (named !== undefined) return [`${type}=${refine(named)}`];

    // Some programs give a request and its reply one name, or none. So the keys are a part of it.
    const shape = `${type} {${writeKeys(message)}}`;
    const shown = /^\d+$/.test(name) ? name : JSON.stringify(name.slice(0, 80));
    const kind = this.#findKindByFields(name, message);
    if (kind !== null) {
      this.isUnsure = true;
      note(
        this.#readByFields,
        `${name === NO_TYPE ? "messages without a type" : shown} as ${kind}`,
      );
      return [`${shape}=${refine(kind)}`];
    }
    if (this.#options.mode === "strict") {
      const problem = `the mapping does not say what the type ${shown} is`;
      throw new FormatError("type", problem, `Add ${type}=KIND or ${type}=ignore to it`, "names");
    }
    this.hasUnknownTypes = true;
    return this.#ignoreUnknown(`${shape}=ignore`, `messages of the type ${shown}`);
  }

  #findKindByFields(name: string, message: Fields): string | null {
    if (Object.keys(message).every((key) => TERM_ALONE.test(normalizeName(key))))
      return "InstallSnapshotResponse";
    // The flag of a pre-vote is read message by message.
    const fields = Object.entries(message).filter(([key]) => normalizeName(key) !== "prevote");
    const isWord = name !== NO_TYPE && /^[a-z]/i.test(name);
    try {
      return messageType({ ...Object.fromEntries(fields), ...(isWord && { type: name }) });
    } catch (error) {
      if (this.#options.mode === undefined) throw error;
      return null;
    }
  }

  spellField(plan: Plan, path: Path, object: Fields): readonly string[] {
    const { place, scope, keepsRest } = plan;
    const [key = ""] = path;
    const ofLibrary = this.#spellFieldOfLibrary(plan, key, object);
    if (ofLibrary !== undefined) return ofLibrary;

    const field = path.length === 1 ? this.#findField(plan, key, object) : undefined;
    const entry = `${writePrefix(place, scope)}${field ?? "ignore"}=${writePath(path)}`;
    if (field !== undefined) {
      // A second name may contradict the first.
      if (Object.hasOwn(object, field) && nameOf(object[field]) !== nameOf(object[key]))
        note(this.#ignored, nameField(plan, path));
      return [entry];
    }

    // `--read entry.command` says that nothing else of an entry is compared.
    if (place === "entry" && !keepsRest && this.#options.mode !== "strict")
      return this.#ignoreUnknown(entry);

    this.isUnsure ||= place === "entry" || place === "configuration";
    if (keepsRest && place === "entry")
      return [...spellPayload(path, object), ...this.libraries.spellEntry(object)];
    if (keepsRest) return [];

    if (place !== "header" && this.#options.mode === "strict")
      throw describeUnmapped(plan, path, object);
    if (place !== "header" && this.#options.mode === undefined)
      requireNoMisspelling(plan, path, object);
    return this.#ignoreUnknown(entry, nameField(plan, path));
  }

  #spellFieldOfLibrary(plan: Plan, key: string, object: Fields): readonly string[] | undefined {
    const { place, kind, scope = "", keepsRest, root } = plan;
    const row = this.libraries.findRow(object, scope, kind ?? place);
    if (!row?.entries.some((it) => it.key === key) || (keepsRest && root.inner.has(key)))
      return undefined;

    const label = writeLabel(plan);
    const addTag = (tag: string) => `${label}/${tag}${scope.slice(label.length)}`;
    return row.entries.map(({ tag, text }) => writePrefix(place, tag ? addTag(tag) : scope) + text);
  }

  /** The field that a key stands for, or "ignore". */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  #findField({ place, kind, keepsRest }: Plan, key: string, object: Fields): string | undefined {
    const letters = normalizeName(key);
    const fields = listFields(place, kind).filter((it) => it !== "type" && it !== "$types");
    const has = (name: string) => fieldNamed(object, name) !== undefined;

    // hashicorp/raft has the name of the sender there.
    if (key === "ID" && has("protocolversion")) return "ignore";
    if (letters === "commit" && kind === "AppendEntriesRequest" && !has("committerm"))
      return undefined;

    const same = fields.find((field) => normalizeName(field) === letters);
    if (same !== undefined) {
      const isTwice = Object.keys(object).some((it) => it !== key && normalizeName(it) === letters);
      if (isTwice && !keepsRest && this.#options.mode !== "lenient")
        throw new FormatError(key, `${same} is there twice`, "Write it once");
      // An entry's other fields are content, whatever they are called.
      if (place === "entry" && (same in object || key.toLowerCase() !== same)) return undefined;
      return same;
    }

    // An object is not the name of a server. If the message lacks that name, a guess may find it there.
    const isNested = isObject(object[key]);
    if (kind !== undefined && CALLER.test(letters) && !keepsRest) {
      const hasEnd = has("from") || has("to");
      if (isNested && !hasEnd) return undefined;
      const isSender = this.#servers.includes(nameOf(object[key])) || !hasEnd;
      return kind.endsWith("Request") && isSender ? "from" : "ignore";
    }
    if (place === "applied" && has("index") && Object.keys(object).length === 2)
      return STATE_DIGEST.test(splitName(key)) ? undefined : "command";

    const [field] =
      Object.entries(ALIASES[place] ?? {}).find(([, all]) => all.split(" ").includes(letters)) ??
      [];
    if ((field === "from" || field === "to") && isNested)
      return has("from") && has("to") ? "ignore" : undefined;
    return field === "ignore" || fields.includes(`${field}`) ? field : undefined;
  }

  #ignoreUnknown(entry: string, name?: string): readonly string[] {
    if (this.unknown.size < MAX_NAMES) this.unknown.add(entry);
    if (name !== undefined) note(this.#ignored, name);
    return [entry];
  }
}

/** What a report calls a field. */
function nameField({ place, kind }: Plan, path: Path): string {
  return (place === "line" ? path : [kind ?? place, ...path]).join(".");
}

/** The error for a name that the user's whole mapping lacks. */
function describeUnmapped(plan: Plan, path: Path, object: Fields): FormatError {
  const idle = plan.rules
    .filter(({ text, source }) => text !== "" && source.read(object) === undefined)
    .map(({ text }) => text);
  const hint =
    idle.length === 0 ? "" : `. Or correct ${idle.join(" or ")}, which finds nothing here`;

  const prefix = writePrefix(
    plan.place,
    plan.selector?.keys === undefined ? plan.scope : writeLabel(plan),
  );
  const remedy = `Add ${prefix}FIELD=${writePath(path)} or ${prefix}ignore=${writePath(path)} to it${hint}`;
  return new FormatError(
    nameField(plan, path),
    "the mapping does not say what this field is",
    remedy,
    "names",
  );
}

/** A similar name is a mistake only if the known field is missing. @throws FormatError */
function requireNoMisspelling(plan: Plan, path: Path, object: Fields): void {
  const { place, kind, rules } = plan;
  const fields = listFields(place, kind).filter((it) => !NEVER_SUGGESTED.test(it));
  const meant = closestName(path.join("."), fields);
  if (meant === null) return;

  const spellings = [meant.toLowerCase(), ...(ALIASES[place]?.[meant]?.split(" ") ?? [])];
  if (Object.keys(object).some((key) => spellings.includes(normalizeName(key)))) return;
  if (rules.some(({ field, source }) => field === meant && source.read(object) !== undefined))
    return;

  const what = kind === undefined ? `the ${place}` : withArticle(kind);
  throw new FormatError(
    nameField(plan, path),
    `${what} has no such field`,
    `Did you mean ${meant}?`,
    "names",
  );
}

/** One "…" stands for all names past the limit. */
function note(names: Set<string>, name: string): void {
  names.add(names.size < MAX_NOTICED || names.has(name) ? name : "…");
}

/** An entry without `command` has its payload in a usual field, or in its only other one. */
function spellPayload(path: Path, entry: Fields): readonly string[] {
  const others = Object.keys(entry).filter(
    (key) =>
      !/^(term|index|logid|(entry|value)?type|configuration|types)$/.test(normalizeName(key)),
  );
  const isPayload = PAYLOADS.includes(normalizeName(`${path}`)) || `${others}` === `${path}`;
  return isPayload ? [`entry.payload=${writePath(path)}`] : [];
}
