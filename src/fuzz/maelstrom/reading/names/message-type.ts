/** One type of an author's messages: what it means, and where its fields are. */

import type { Corrections } from "./corrections.ts";
import { type Source, sourceOf } from "./corrections.ts";
import {
  type Body,
  FIELDS,
  FIELDS_OF,
  type Field,
  type Kind,
  lastName,
  leavesOf,
  pathsFor,
  plain,
} from "./fields.ts";
import { propose, type Seen } from "./proposals.ts";

/** What a type means. Only a `Kind` goes into the wire trace. */
export type Meaning = Kind | "client traffic" | "pre-vote" | "heartbeat" | "ignore" | "unknown";

const REPLY = /(ok|res|resp|response|results?|reply|ack|answer|granted|rejected|denied|failed)$/;
const CLIENT_NAME = /forward|proxy|proxied|client|redirect|^(read|write|cas|error)(ok)?$/;
/** A field that names the type of a message inside a wrapper. */
const TAG = /^(msg|message|rpc)?(type|kind|tag|method)$/;
/** Fields that cannot be an index or a term under another name. */
const BOOKKEEPING =
  /^(inreplyto|from|to|src|dest|leader|candidate|(msg|leader|candidate|node)?id)$/;
/** A flag that marks a pre-vote. */
const PRE_VOTE = /^(is)?prevote$/;
/** Names of a success flag that may also mean only that the request was handled. */
const VAGUE_SUCCESS = /^(is)?(ok|accept(ed)?|voted)$/;
/** A word for a rejection, such as the value of `status`. */
const REJECTION = /^no$|nack|fail|reject|refus|den[iy]|stale|conflict|mismatch/i;
const MAX_PATHS = 100;
const MAX_WORDS = 8;

/** A field of Raft that cannot be read with certainty. */
export interface Doubt {
  readonly field: Field;
  readonly problem: string;
  /** Where it may be, as `--read` takes it. Undefined if no field of the messages fits. */
  readonly proposal: string | undefined;
}

type Leaves = ReturnType<typeof leavesOf>;

/** The fields of a body. Entries stay whole. */
export function fieldsOf(body: Body): Leaves {
  return leavesOf(body, (path) => /^((log|new)?entries|entry)$/.test(lastName(path)));
}

/**
 * The name of a body's type. It is `type`, and more if one `type` stands for several messages.
 *
 * @param request the type of the message that `in_reply_to` names
 * @param preVote the marks of a pre-vote that the user has named
 */
export function typeNameOf(
  body: Body,
  leaves: Leaves,
  request: LearnedType | undefined,
  preVote: readonly Source[],
): string {
  const paths = leaves.map(([path]) => path);
  const has = (field: Field) => pathsFor(field, paths).length > 0;
  const parts = [String(body.type).slice(0, 80)];
  if (topicOf(parts.join()) === null && has("term")) {
    // A wrapper, as in {"type":"raft","rpc":{"kind":"vote"}} or {"type":"raft","Vote":{}}.
    const tags = leaves.flatMap(([path, value]) => {
      const isTag = path !== "type" && TAG.test(lastName(path)) && typeof value === "string";
      return [...path.split(".").slice(0, -1), ...(isTag ? [value.slice(0, 80)] : [])];
    });
    parts.push(...new Set(tags.filter((tag) => topicOf(tag) !== null)));
  }
  // An answer that is passed on has its client's id, which a request of Raft may have too.
  const isForClient = CLIENT_NAME.test(plain(String(body.type)));
  const isRequestLike = has("prevLogTerm") || has("lastLogTerm");
  // A body with the fields of both a request and a reply is a reply only if it names a request.
  const answers =
    (has("success") || has("voteGranted")) && (!isRequestLike || Boolean(body.in_reply_to));
  // A reply may have a name such as "vote", and a verdict with an unknown name.
  const namesRequest =
    request?.isRequest &&
    Boolean(body.in_reply_to) &&
    !isRequestLike &&
    !isForClient &&
    !has("entries") &&
    !has("lastIncludedIndex");
  // A reply with a name such as "ok" gets the name of its request, so that each kind has a type.
  if (topicOf(parts.join()) === null && request?.isRequest && !isForClient && !isRequestLike)
    parts.push(request.name, "reply");
  else if ((answers || namesRequest) && !REPLY.test(plain(parts.join()))) parts.push("reply");
  const isPreVote =
    leaves.some(([path, is]) => is === true && PRE_VOTE.test(lastName(path))) ||
    (topicOf(parts.join()) === "RequestVote" && preVote.some((mark) => mark.read(body) === true));
  return [...(isPreVote ? ["pre-vote"] : []), ...parts].join("/");
}

function isRejectionWord(path: string, value: unknown): boolean {
  return typeof value === "string" && path !== "type" && REJECTION.test(value);
}

function topicOf(name: string): "RequestVote" | "AppendEntries" | "InstallSnapshot" | null {
  const letters = plain(name);
  if (letters.includes("vote")) return "RequestVote";
  if (letters.includes("snapshot")) return "InstallSnapshot";
  return /append|replicat|heartbeat|^log(req|res)/.test(letters) ? "AppendEntries" : null;
}

/** It learns from every message, because Go leaves out a field that is 0 or false. */
export class LearnedType {
  readonly name: string;
  meaning: Meaning = "unknown";
  readonly sources = new Map<Field, Source>();
  readonly #corrections: Corrections;

  readonly #paths = new Map<string, Seen>();
  /** The type of the first message that one of these has answered. */
  #request: LearnedType | undefined;
  #skipsFirstEntry = false;
  /** By the path of a flag: the field that had a word for a rejection while that flag was true. */
  readonly #contradictions = new Map<string, string>();

  constructor(name: string, corrections: Corrections) {
    this.name = name;

    this.#corrections = corrections;
  }

  get kind(): Kind | null {
    return this.meaning in FIELDS_OF ? (this.meaning as Kind) : null;
  }

  get isRequest(): boolean {
    return this.meaning.endsWith("Request");
  }

  /** Whether its name is that of a reply. */
  get isReply(): boolean {
    return REPLY.test(plain(this.name));
  }

  /** The fields that its messages have, with dots between nested names. */
  get paths(): readonly string[] {
    return [...this.#paths.keys()];
  }

  /** The fields that are true or false, and whose names say nothing. */
  get unknownFlags(): readonly string[] {
    return this.#pathsOf("boolean").filter((path) => {
      const isKnown = FIELDS.some((field) => pathsFor(field, [path]).length > 0);
      return !isKnown && !PRE_VOTE.test(lastName(path));
    });
  }

  /** A number in a reply that may be the index up to which the logs match. */
  get possibleMatchIndex(): string | undefined {
    return this.#pathsOf("number").find((path) => /match|ack|index|idx|len/.test(lastName(path)));
  }

  #pathsOf(type: string): readonly string[] {
    return [...this.#paths].flatMap(([path, { types }]) => (types.has(type) ? path : []));
  }

  /**
   * Notes the fields of one more message. A new field, or the first known request, may change what
   * the type means.
   */
  learn(leaves: Leaves, request: LearnedType | undefined): void {
    const known = this.#paths.size;
    for (const [path, value] of leaves) {
      if (!this.#paths.has(path) && this.#paths.size < MAX_PATHS)
        this.#paths.set(path, { types: new Set(), words: new Set(), numbers: new Map() });
      const seen = this.#paths.get(path);
      if (value !== null) seen?.types.add(typeof value);
      if (typeof value === "number" && seen && seen.numbers.size < MAX_WORDS)
        seen.numbers.set(value, (seen.numbers.get(value) ?? 0) + 1);
      if (typeof value === "string" && seen && seen.words.size < MAX_WORDS)
        seen.words.add(value.slice(0, 80));
    }
    const [rejection] = leaves.find(([path, it]) => isRejectionWord(path, it)) ?? [];
    for (const [path, value] of rejection === undefined ? [] : leaves)
      if (value === true && this.#paths.has(path))
        this.#contradictions.set(path, rejection as string);
    const isNews = this.#paths.size > known || (this.#request === undefined && request);
    this.#request ??= request;
    if (isNews) this.#interpret();
  }

  /** The first of its entries is the one at `prevLogIndex`. */
  skipFirstEntry(): void {
    this.#skipsFirstEntry = true;
    this.#interpret();
  }

  /**
   * Decides what the type is, and where each field of Raft is read from. A correction of the user
   * comes before a guess.
   */
  #interpret(): void {
    this.meaning = this.#corrections.kinds.get(this.name) ?? this.#guessMeaning();
    this.sources.clear();
    for (const field of this.#fields) {
      const [path, other] = this.#found(field);
      // If several paths fit, none is guessed. `#problemOf` then asks the user.
      const isClear = path !== undefined && other === undefined;
      const text = this.#correction(field) ?? (isClear ? this.#guess(field, path) : undefined);
      if (text !== undefined) this.sources.set(field, sourceOf(text));
    }
  }

  /** The text for `sourceOf` that reads a field from this path. */
  #guess(field: Field, path: string): string {
    if (field === "entries" && this.#skipsFirstEntry) return `${path}+1`;
    return /reject(ed)?$/.test(lastName(path)) ? `!${path}` : path;
  }

  get #fields(): readonly Field[] {
    return this.kind === null ? [] : FIELDS_OF[this.kind];
  }

  /** The user's `--read` for a field. One for this type comes before one for all types. */
  #correction(field: Field): string | undefined {
    const { fields } = this.#corrections;
    const general = fields.get(field);
    // The reply to a snapshot needs no verdict, and mostly lacks the one of AppendEntries.
    const isOptional = field === "success" && this.kind === "InstallSnapshotResponse";
    const path = isOptional && general !== undefined ? sourceOf(general).path : null;
    const applies = path === null || this.#paths.has(path);
    return fields.get(`${this.name}:${field}`) ?? (applies ? general : undefined);
  }

  #found(field: Field): readonly string[] {
    return pathsFor(field, [...this.#paths.keys()]);
  }

  /** What messages of this type are. Their name decides if it can, and otherwise their fields. */
  #guessMeaning(): Meaning {
    const name = plain(this.name);
    const has = (field: Field) => this.#found(field).length > 0;
    const { isReply } = this;
    const topic = topicOf(this.name);
    // These two come before `topic`, which takes a pre-vote for a vote, and a heartbeat for an
    // AppendEntries.
    if (name.includes("prevote")) return "pre-vote";
    if (name.includes("heartbeat")) {
      // A heartbeat with the fields of an AppendEntries is one. So is the reply to it.
      if (!isReply && !has("prevLogIndex") && !has("entries")) return "heartbeat";
      if (isReply && !this.#request?.isRequest && !has("success")) return "heartbeat";
    }
    if (topic !== null) return `${topic}${isReply ? "Response" : "Request"}`;
    if (CLIENT_NAME.test(plain(this.name.split("/")[0] ?? ""))) return "client traffic";
    // From here on the name says nothing, and the fields or the request decide.
    if (isReply && this.#request?.isRequest)
      return this.#request.meaning.replace(/Request$/, "Response") as Kind;
    if (!isReply && has("prevLogTerm")) return "AppendEntriesRequest";
    if (!isReply && has("lastLogTerm")) return "RequestVoteRequest";
    if (this.#request?.meaning === "client traffic") return "client traffic";
    const names = [...this.#paths.keys()].map(lastName);
    if (names.includes("votegranted")) return "RequestVoteResponse";
    return names.includes("key") && !has("term") ? "client traffic" : "unknown";
  }

  /** Why messages of this type cannot be read with certainty, and what to do. */
  get problems(): readonly string[] {
    const has = `It has ${this.paths.join(", ")}`;
    if (this.meaning === "unknown") {
      const remedy = `Add --read ${this.name}=KIND, or --read ${this.name}=ignore`;
      return [`${this.name} is not a known message. ${has}. ${remedy}.`];
    }
    return this.doubts.map(
      ({ field, problem, proposal = "PATH" }) =>
        `${this.name}: ${problem}. ${has}. Add --read ${field}=${proposal}.`,
    );
  }

  /** The fields of Raft that cannot be read with certainty. No two get the same path proposed. */
  get doubts(): readonly Doubt[] {
    const doubtful = this.#fields.filter((field) => this.#problemOf(field) !== null);
    let left = this.#pathsBesides(this.#fields.filter((field) => !doubtful.includes(field)));
    return doubtful.map((field) => {
      const found = this.#found(field);
      // A success flag with a vague name is in doubt because of another flag. Propose that flag.
      const isVague = this.#paths.get(this.sources.get(field)?.path ?? "")?.types.has("boolean");
      const named = left.filter(([path]) => found.includes(path) !== (isVague === true));
      const proposed = propose(field, named) ?? (isVague ? undefined : propose(field, left));
      left = left.filter(([path]) => path !== proposed?.path);
      return { field, problem: this.#problemOf(field) ?? "", proposal: proposed?.text };
    });
  }

  /** Why a field of Raft cannot be read from messages of this type; null if it can. */
  #problemOf(field: Field): string | null {
    const source = this.sources.get(field);
    const isVerdict = field === "success" || field === "voteGranted";
    if (source === undefined) {
      const found = this.#found(field);
      if (found.length > 1) return `${field} may be ${found.join(" or ")}`;
      // Without `done`, a snapshot is whole. In the paper, the reply to one has only a term.
      if (field === "done" || this.kind === "InstallSnapshotResponse") return null;
      // A reply needs only its verdict. Its request gives the rest.
      if (!this.isRequest) return isVerdict ? `${field} was not found` : null;
      // It may have been 0 or empty in every message. But another field may also be the one.
      return field === "term" || this.#hasUnreadField ? `${field} was not found` : null;
    }
    // A constant needs no field in the messages.
    if (source.path === null) return null;
    const flag = this.unknownFlags[0] ?? this.#contradictions.get(source.path);
    const name = lastName(source.path);
    // A RequestVote may succeed as a call, and get no vote.
    const mayMeanCall =
      VAGUE_SUCCESS.test(name) || (field === "voteGranted" && /suc+es/.test(name));
    const isVague = isVerdict && !this.#correction(field) && mayMeanCall;
    if (isVague && flag !== undefined) return `${field} may be ${source.path} or ${flag}`;
    // One entry without a list may have been split into its fields.
    const isInside = (path: string) => path.startsWith(`${source.path}.`);
    if (field === "entries" && [...this.#paths.keys()].some(isInside)) return null;
    const types = this.#paths.get(source.path)?.types;
    if (types === undefined) return `no message has ${source.path}`;
    // `a=word` compares the value as text, so the value may have any type.
    if (source.text.includes("=")) return null;
    const isBoolean = isVerdict || field === "done";
    const expected = isBoolean ? "boolean" : field === "entries" ? "object" : "number";
    const wrong = [...types].find((type) => type !== expected);
    return wrong === undefined ? null : `${source.path} cannot be ${field}: it has a ${wrong}`;
  }

  /** Whether the messages have a field that is not read, and that might be a number of Raft. */
  get #hasUnreadField(): boolean {
    return this.#pathsBesides(this.#fields).some(([, { types }]) => !types.has("boolean"));
  }

  /** The paths that none of these fields is read from, without ids and addresses. */
  #pathsBesides(fields: readonly Field[]): (readonly [path: string, seen: Seen])[] {
    const read = fields.map((field) => this.sources.get(field)?.path);
    return [...this.#paths].filter(([path]) => {
      const name = lastName(path);
      return !read.includes(path) && !BOOKKEEPING.test(name) && !TAG.test(name);
    });
  }
}

/** The proposals for all doubts. One names its type if others have the field too. */
export function proposalsFor(types: readonly LearnedType[]): readonly string[] {
  return types.flatMap((type) =>
    type.doubts.flatMap(({ field, proposal }) => {
      const hasField = ({ kind }: LearnedType) =>
        kind !== null && (FIELDS_OF[kind] as readonly Field[]).includes(field);
      const isShared = types.some((other) => other !== type && hasField(other));
      return proposal === undefined ? [] : `${isShared ? `${type.name}:` : ""}${field}=${proposal}`;
    }),
  );
}
