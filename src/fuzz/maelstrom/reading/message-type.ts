/** One type of an author's messages: what it means, and where its fields are. */
import type { Corrections } from "./corrections.ts";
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
  type Source,
  sourceOf,
} from "./fields.ts";

/** What a type means. Only a `Kind` goes into the wire trace. */
export type Meaning = Kind | "client traffic" | "pre-vote" | "heartbeat" | "ignore" | "unknown";

const REPLY = /(ok|res|resp|response|results?|reply|ack|answer|granted|rejected|denied|failed)$/;
const CLIENT_NAME = /forward|proxy|proxied|client|redirect|^(read|write|cas|error)(ok)?$/;
const TAG = /^(msg|message|rpc)?(type|kind|tag|method)$/;
/** Fields that cannot be an index or a term under another name. */
const BOOKKEEPING =
  /^(inreplyto|from|to|src|dest|leader|candidate|(msg|leader|candidate|node)?id)$/;
const PRE_VOTE = /^(is)?prevote$/;
/** Names for a yes that may also mean only that the request was handled. */
const VAGUE_YES = /^(ok|accept(ed)?|voted)$/;
const MAX_PATHS = 100;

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
  request: MessageType | undefined,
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
  const asks = has("prevLogTerm") || has("lastLogTerm");
  // A body with the fields of both a request and a reply is a reply only if it names a request.
  const answers = (has("success") || has("voteGranted")) && (!asks || Boolean(body.in_reply_to));
  // A reply with a name such as "ok" gets the name of its request, so that each kind has a type.
  if (topicOf(parts.join()) === null && request?.isRequest && !isForClient && !asks)
    parts.push(request.name, "reply");
  else if (answers && !REPLY.test(plain(parts.join()))) parts.push("reply");
  const isPreVote =
    leaves.some(([path, is]) => is === true && PRE_VOTE.test(lastName(path))) ||
    (topicOf(parts.join()) === "RequestVote" && preVote.some((mark) => mark.read(body) === true));
  return [...(isPreVote ? ["pre-vote"] : []), ...parts].join("/");
}

function topicOf(name: string): "RequestVote" | "AppendEntries" | "InstallSnapshot" | null {
  const letters = plain(name);
  if (letters.includes("vote")) return "RequestVote";
  if (letters.includes("snapshot")) return "InstallSnapshot";
  return /append|replicat|heartbeat|^log(req|res)/.test(letters) ? "AppendEntries" : null;
}

/** It learns from every message, because Go leaves out a field that is 0 or false. */
export class MessageType {
  readonly name: string;
  meaning: Meaning = "unknown";
  readonly sources = new Map<Field, Source>();
  readonly #corrections: Corrections;
  /** For each path, the JSON types of its values other than null. */
  readonly #paths = new Map<string, Set<string>>();
  /** The type of the first message that one of these has answered. */
  #request: MessageType | undefined;
  #skipsFirstEntry = false;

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
    return [...this.#paths].flatMap(([path, types]) => (types.has(type) ? path : []));
  }

  /**
   * Notes the fields of one more message. A new field, or the first known request, may change what
   * the type means.
   */
  learn(leaves: Leaves, request: MessageType | undefined): void {
    const known = this.#paths.size;
    for (const [path, value] of leaves) {
      if (!this.#paths.has(path) && this.#paths.size < MAX_PATHS) this.#paths.set(path, new Set());
      if (value !== null) this.#paths.get(path)?.add(typeof value);
    }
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
      const text = this.#told(field) ?? (isClear ? this.#guess(field, path) : undefined);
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
  #told(field: Field): string | undefined {
    const { fields } = this.#corrections;
    return fields.get(`${this.name}:${field}`) ?? fields.get(field);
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
    if (!isReply && has("prevLogTerm")) return "AppendEntriesRequest";
    if (!isReply && has("lastLogTerm")) return "RequestVoteRequest";
    if (this.#request?.meaning === "client traffic") return "client traffic";
    const names = [...this.#paths.keys()].map(lastName);
    if (names.includes("votegranted")) return "RequestVoteResponse";
    return names.includes("key") && !has("term") ? "client traffic" : "unknown";
  }

  /** Why messages of this type cannot be read with certainty, and what to do. */
  get problems(): readonly string[] {
    const has = `It has ${[...this.#paths.keys()].join(", ")}`;
    if (this.meaning === "unknown") {
      const remedy = `Add --read ${this.name}=KIND, or --read ${this.name}=ignore`;
      return [`${this.name} is not a known message. ${has}. ${remedy}.`];
    }
    return this.#fields.flatMap((field) => {
      const problem = this.#problemOf(field);
      return problem === null ? [] : `${this.name}: ${problem}. ${has}. Add --read ${field}=PATH.`;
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
      return field === "term" || this.#hasUnreadField() ? `${field} was not found` : null;
    }
    // A constant needs no field in the messages.
    if (source.path === null) return null;
    const [flag] = this.unknownFlags;
    const isVague = isVerdict && !this.#told(field) && VAGUE_YES.test(lastName(source.path));
    if (isVague && flag !== undefined) return `${field} may be ${source.path} or ${flag}`;
    // One entry without a list may have been split into its fields.
    const isInside = (path: string) => path.startsWith(`${source.path}.`);
    if (field === "entries" && [...this.#paths.keys()].some(isInside)) return null;
    const types = this.#paths.get(source.path);
    if (types === undefined) return `no message has ${source.path}`;
    // `a=word` compares the value as text, so the value may have any type.
    if (source.text.includes("=")) return null;
    const isBoolean = isVerdict || field === "done";
    const expected = isBoolean ? "boolean" : field === "entries" ? "object" : "number";
    const wrong = [...types].find((type) => type !== expected);
    return wrong === undefined ? null : `${source.path} cannot be ${field}: it has a ${wrong}`;
  }

  /** Whether the messages have a field that is not read, and that might be a number of Raft. */
  #hasUnreadField(): boolean {
    const read = [...this.sources.values()].map(({ path }) => path);
    return [...this.#paths].some(([path, types]) => {
      const name = lastName(path);
      if (read.includes(path) || BOOKKEEPING.test(name) || TAG.test(name)) return false;
      return !types.has("boolean");
    });
  }
}
