/**
 * Sorts the messages of a wire trace by their names, and lets `read/names/` learn from each sort.
 */
import { FormatError } from "../../../src/trace/error.ts";
import { OWN_NAMES } from "../../kernel/reader.ts";
import { valueAt } from "../../kernel/source.ts";
import { shapeOf } from "../../kernel/translate.ts";
import type { Fields } from "../files/fields.ts";
import { readOther, typeOf } from "../handlers/read-message.ts";
import { nameOfType, typeNamed } from "../lenient/messages.ts";
import type { Corrections } from "../names/corrections.ts";
import { EntryReader, listOf } from "../names/entries.ts";
import { type Field, lastName } from "../names/fields.ts";
import {
  fieldsOf,
  LearnedType,
  type Meaning,
  PRE_VOTE,
  REJECTION,
  TAG,
  typeNameOf,
} from "../names/message-type.ts";

/** The messages that one row of the table would cover: see `Translation`. */
export interface Group {
  readonly shape: string;
  readonly tags: readonly string[];
  /** What the request with their id is; undefined if there is none. */
  readonly answers: string | undefined;
  readonly request: LearnedType | undefined;
  readonly type: LearnedType;
  /** What the format takes them for by itself; undefined if it does not know them. */
  readonly format: Meaning | undefined;
  /** The outlines of those that were learned from, and how many of them had entries. */
  readonly learned: { readonly outlines: Set<string>; messages: number; entries: number };
}

/** Learning is slow. After so many messages of a group, only those with a new outline count. */
const SAMPLE = 200;
const MAX_OUTLINES = 1000;
const MAX_DEPTH = 12;
/** A trace may have any number of names. Beyond so many, none is recognised. */
export const MAX_GROUPS = 300;

/** A message, and the replies that its receiver has sent. */
interface Exchange {
  readonly type: LearnedType;
  replies: readonly LearnedType[];
}

/** By the id of a message: the last one with that id that its server has logged the other way. */
export class RequestsById<Value> {
  readonly #last = new Map<string, Value>();

  /** The request that a message may answer, and a function that records the message itself. */
  of(logged: Fields, server: string, end: "from" | "to") {
    const other = end === "from" ? "to" : "from";
    const { id, [other]: peer } = readOther(logged);
    const key = `${server} ${peer} ${id}`;
    return {
      request: this.#last.get(`${other} ${key}`),
      record: (value: Value) => void (id !== undefined && this.#last.set(`${end} ${key}`, value)),
    };
  }
}

export class Survey {
  readonly entries: EntryReader;
  /** Whether some messages fit into no group. */
  isIncomplete = false;
  readonly #corrections: Corrections;
  readonly #groups = new Map<string, Group>();
  readonly #types = new Map<string, LearnedType>();
  /** By shape: the fields that name the type inside a wrapper. */
  readonly #tagPaths = new Map<string, readonly string[]>();
  readonly #requests = new RequestsById<Exchange>();
  readonly #rivals = new Map<LearnedType, Set<LearnedType>>();

  constructor(corrections: Corrections) {
    this.#corrections = corrections;
    this.entries = new EntryReader(corrections);
  }

  get groups(): readonly Group[] {
    return [...this.#groups.values()];
  }

  /** The other types that a server has sent in answer to the same request as this one. */
  rivalsOf(type: LearnedType): readonly LearnedType[] {
    return [...(this.#rivals.get(type) ?? [])];
  }

  /** Takes the next message. @param end whether the server is its sender or its receiver */
  take(logged: Fields, server: string, end: "from" | "to"): void {
    const { request: exchange, record } = this.#requests.of(logged, server, end);
    const last = exchange?.type;
    const request = last?.isRequest || last?.meaning === "pre-vote" ? last : undefined;
    const group = this.#groupOf(logged, request);
    this.isIncomplete ||= group === undefined;
    if (group === undefined) return;
    const { type, learned } = group;
    const outline = outlineOf(logged);
    const isNew = !learned.outlines.has(outline);
    if (learned.outlines.size < MAX_OUTLINES) learned.outlines.add(outline);
    if (learned.messages++ < SAMPLE || isNew) type.learn(fieldsOf(logged), request);
    record({ type, replies: [] });
    if (exchange && request && end === "from") this.#noteReply(exchange, type);
    const value = (field: Field) => type.sources.get(field)?.read(logged);
    if ((learned.entries >= SAMPLE && !isNew) || listOf(value("entries")).length === 0) return;
    learned.entries++;
    const terms = [Number(value("prevLogTerm") ?? 0), Number(value("term"))] as const;
    this.entries.learn(value("entries"), ...terms);
    if (!isNew) return;
    // `learn` looks only at the last entries, and an earlier one may have more fields.
    const forms = new Map(listOf(value("entries")).map((it) => [formOf(it), it]));
    for (const entry of forms.values()) this.entries.learn([entry], ...terms);
  }

  #noteReply(exchange: Exchange, type: LearnedType): void {
    for (const other of exchange.replies) {
      if (other === type) continue;
      this.#rivals.set(type, new Set([...this.rivalsOf(type), other]));
      this.#rivals.set(other, new Set([...this.rivalsOf(other), type]));
    }
    if (!exchange.replies.includes(type)) exchange.replies = [...exchange.replies, type];
  }

  #groupOf(logged: Fields, request: LearnedType | undefined): Group | undefined {
    const shape = shapeOf(logged);
    const isFull = this.#groups.size >= MAX_GROUPS;
    const tagPaths = this.#tagPaths.get(shape) ?? (isFull ? [] : tagPathsOf(logged));
    if (!isFull) this.#tagPaths.set(shape, tagPaths);
    const tags = tagPaths.map((path) => `${path}=${valueAt(logged, path)}`);
    const answers = request?.meaning;
    const key = `${shape} ${tags} ${answers} ${request?.name}`;
    const known = this.#groups.get(key);
    if (known !== undefined || isFull) return known;
    const format = formatOf(logged);
    const type = this.#typeOf(logged, request, format);
    const learned = { outlines: new Set<string>(), messages: 0, entries: 0 };
    const group = { shape, tags, answers, request, type, format, learned };
    this.#groups.set(key, group);
    return group;
  }

  #typeOf(logged: Fields, request: LearnedType | undefined, format: Meaning | undefined) {
    const given = String(nameOfType(logged) ?? "(no type)");
    // The format recognizes a pre-vote by its flag, message by message.
    const leaves = fieldsOf(logged).filter(([path]) => !PRE_VOTE.test(lastName(path)));
    // Each server may count its own ids. So a name that the format knows outweighs an equal id.
    const asked = typeNamed(given) === undefined ? request : undefined;
    const isFixed = OWN_NAMES.type.has(given) || this.#corrections.kinds.has(given);
    const body = { type: given, in_reply_to: asked !== undefined };
    const name = isFixed ? given : typeNameOf(body, leaves, asked, []);
    const isKnown = name === given || (asked === undefined && format?.endsWith("Response"));
    const knownAs = isKnown ? format : undefined;
    const key = `${name} ${knownAs}`;
    const type = this.#types.get(key) ?? new LearnedType(name, this.#corrections, knownAs);
    this.#types.set(key, type);
    return type;
  }
}

/** All that a type learns from a message: its nested names, its flags, and its rejections. */
function outlineOf(value: unknown, depth = 0): string {
  if (typeof value === "string") return REJECTION.test(value) ? "no" : "text";
  if (typeof value === "number") return "0";
  if (typeof value !== "object" || value === null) return String(value);
  if (depth > MAX_DEPTH) return "…";
  if (Array.isArray(value)) return `[${[...new Set(value.map((it) => formOf(it, depth + 1)))]}]`;
  return `{${Object.entries(value).map(([key, it]) => `${key}:${outlineOf(it, depth + 1)}`)}}`;
}

/** The outline of an item of a list. It may be a tuple, whose length counts. */
function formOf(item: unknown, depth = 0): string {
  return `${Array.isArray(item) ? item.length : ""}${outlineOf(item, depth)}`;
}

function tagPathsOf(logged: Fields): readonly string[] {
  if (typeNamed(nameOfType(logged)) !== undefined) return [];
  const isTag = ([path, value]: readonly [string, unknown]) =>
    typeof value === "string" && path.toLowerCase() !== "type" && TAG.test(lastName(path));
  return fieldsOf(logged)
    .filter(isTag)
    .map(([path]) => path);
}

/** What the format takes a message for, apart from a flag that marks a pre-vote. */
function formatOf(logged: Fields): Meaning | undefined {
  const fields = Object.entries(logged).filter(([key]) => !PRE_VOTE.test(lastName(key)));
  try {
    const type = typeOf(Object.fromEntries(fields));
    if (type === "PreVote") return "pre-vote";
    const name = String(nameOfType(logged));
    const isToSnapshot = type === "AppendEntriesResponse" && /snap/i.test(name);
    return isToSnapshot ? "InstallSnapshotResponse" : ((type as Meaning | null) ?? undefined);
  } catch (error) {
    if (error instanceof FormatError) return undefined;
    throw error;
  }
}
