/** Reads the bodies that nodes send each other as Raft's messages, whatever their author calls them. */
import {
  filterMet,
  findRpc,
  parseRule,
  type Rule,
  spells,
  writeType,
} from "../../../../trace-check/index.ts";
import { type Body, extendType, flatten, type Leaves, MAX_NAME_LENGTH } from "./body.ts";
import { EntryReader, isPlaceholder } from "./entries.ts";
import { type Guess, guessNames } from "./guesses.ts";
import { type Kind, LearnedType } from "./message-type.ts";

/** What a message says about the run, as far as the dialect is known. It aims the faults. */
export interface Gist {
  readonly kind: Kind;
  readonly term: number;
  /** Whether it is a granted vote or an acknowledgement. */
  readonly isPositive: boolean;
  /** `prevLogIndex`, `lastLogIndex` or `lastIncludedIndex`. */
  readonly index: number;
  /** `prevLogTerm` or `lastLogTerm`. */
  readonly logTerm: number;
  readonly entries: number;
}

/** Some nodes send one entry without a list. Its fields are not those of the message. */
const ENTRIES = /^((log|new)?entries|entry)$/;
const MAX_TYPES = 100;
const MAX_REMEMBERED = 20_000;

/** It learns during the run. The wire trace is written afterwards, with all that it has learned. */
export class Dialect {
  readonly types = new Map<string, LearnedType>();
  readonly entries: EntryReader;
  readonly #stated: readonly Rule[];
  /** The types of recent messages, by sender, receiver and `msg_id`. */
  readonly #recent = new Map<string, LearnedType>();
  /** Whether a message has named an entry at index 0. The index of an empty log is then -1. */
  #countsFromZero = false;
  /** The `lastLogIndex` of a candidate that has no entry. Undefined until one has campaigned. */
  #emptyLogIndex: number | undefined;

  /** @param mapping valid entries. The last one comes first. */
  constructor(mapping: readonly string[]) {
    this.#stated = mapping.flatMap((text) => parseRule(text) ?? []);
    this.entries = new EntryReader(this.#stated);
  }

  /** Learns from a message between two nodes. Its `gist` is null unless it is one of Raft's. */
  learn(from: string, to: string, body: Body): { type: string; gist: Gist | null } {
    const leaves = flatten(body, ENTRIES);
    // The request went the other way, so its key begins with `to`.
    const request = this.#recent.get(`${to} ${from} ${body.in_reply_to}`);
    const named = this.#stated.findLast(
      (it) => it.field === "type" && it.source.read(body) !== undefined,
    );
    const own = String(named?.source.read(body) ?? body.type).slice(0, MAX_NAME_LENGTH);
    const type = this.#openType(own, this.#nameType(own, body, leaves, request));
    type.learn({ ...body, type: own }, leaves, request);
    if (body.msg_id !== undefined && body.msg_id !== null)
      this.#remember(`${from} ${to} ${body.msg_id}`, type);
    const { kind, name } = type;
    if (kind === null) return { type: name, gist: null };
    const message = type.read(body);
    const entries = listEntries(message);
    const value = (field: string) => (type.sources.has(field) ? message[field] : undefined);
    const index = value("prevLogIndex") ?? value("lastLogIndex");
    const logTerm = Number(message.prevLogTerm ?? message.lastLogTerm ?? 0);
    const term = Number(message.term ?? 0);
    // Only a real entry has a term above 0.
    if (index === 0 && logTerm > 0) this.#countsFromZero = true;
    if (kind === "RequestVoteRequest" && logTerm <= 0) this.#emptyLogIndex ??= Number(index ?? 0);
    // No entry follows an empty log with term 0. So this author sends the previous entry too.
    const followsEmptyLog = term > 0 && index !== undefined && index === this.#emptyLogIndex;
    if (followsEmptyLog && isPlaceholder(entries[0])) {
      type.skipFirstEntry();
      entries.shift();
    }
    this.entries.learn(entries, logTerm, term);
    const isPositive = (value("success") ?? value("voteGranted")) === true;
    return {
      type: name,
      gist: {
        kind,
        term,
        isPositive,
        index: Number(index ?? message.lastIncludedIndex ?? 0),
        logTerm,
        entries: entries.length,
      },
    };
  }

  /** The type under which a message is logged. All messages of such a type have the same kind. */
  #nameType(own: string, body: Body, leaves: Leaves, request: LearnedType | undefined): string {
    const extended = extendType(own, body, leaves, request?.isRequest ? request.name : undefined);
    const selectors = this.#stated
      .flatMap(({ selector }) => (selector?.name === own ? selector : []))
      // A selector such as `raft/Vote` names an extended type already.
      .filter(
        ({ keys, after, tags }) =>
          keys ?? after ?? (tags.length > 0 && (extended === own || !findRpc(`${tags}`))),
      );
    const asked = request?.meaning === "pre-vote" ? "PreVote" : request?.meaning;
    const name = filterMet(selectors, body, asked).at(-1) ?? extended;
    const marks = ({ field, source }: Rule) =>
      field === "preVote" &&
      (findRpc(name) ?? "RequestVote") === "RequestVote" &&
      (source.read(body) ?? source.fallback) === true;
    const isPreVote =
      leaves.some(([path, it]) => it === true && spells("preVote", [path])) ||
      this.#stated.some(marks);
    return isPreVote ? `pre-vote/${name}` : name;
  }

  /** Finds or makes a type. Beyond MAX_TYPES, all new names share one type, to bound the memory. */
  #openType(own: string, wanted: string): LearnedType {
    const name = this.types.has(wanted) || this.types.size < MAX_TYPES ? wanted : "(more types)";
    const known = this.types.get(name);
    if (known !== undefined) return known;
    const rules = this.#stated.filter(({ place }) => place === "message");
    const isWide = ({ selector }: Rule) => [own, writeType(own)].includes(`${selector?.text}`);
    const type = new LearnedType(name, [
      ...rules.filter(({ selector }) => selector === undefined),
      // `vote=RequestVoteRequest` says nothing about `vote/reply`.
      ...rules.filter((it) => isWide(it) && (it.field !== "kind" || name === own)),
      ...rules.filter(({ selector }) => name !== own && selector?.text === name),
    ]);
    this.types.set(name, type);
    return type;
  }

  #remember(key: string, type: LearnedType): void {
    if (this.#recent.size >= MAX_REMEMBERED)
      for (const old of [...this.#recent.keys()].slice(0, MAX_REMEMBERED / 2))
        this.#recent.delete(old);
    this.#recent.set(key, type);
  }

  /**
   * The fields of a message, under the names of a wire trace. Go leaves out a field that is 0 or
   * false, so most missing fields get that value. Null counts as missing.
   */
  read(type: LearnedType, body: Body): Record<string, unknown> {
    const read = type.read(body);
    const value = (field: string) => {
      const it = type.sources.has(field) ? read[field] : undefined;
      return typeof it === "string" ? Number(it) : (it ?? undefined);
    };
    const message: Record<string, unknown> = {};
    for (const field of type.fields) {
      const given = value(field);
      if (field === "entries")
        message[field] = listEntries(read).map((it) => this.entries.read(it));
      else if (field === "success" || field === "voteGranted") message[field] = given === true;
      // If no message of the type has `done`, each is a whole snapshot.
      else if (field === "done") message[field] = given === true || !type.sources.has(field);
      // Some authors reject with term -1. Like term 0, it shows nothing.
      else if (field === "term" && Number(given) < 0) message[field] = 0;
      // These two get no default. The caller gives a reply without a term that of its request.
      else if (field === "term" || field === "matchIndex") message[field] = given;
      else if (field.endsWith("Term")) message[field] = Math.max(0, Number(given ?? 0));
      else {
        // If indexes count from 0, a missing index is entry 0 only if the entry's term is there.
        const hasEntry = Number(value(field.replace("LogIndex", "LogTerm"))) > 0;
        message[field] = given ?? (this.#countsFromZero && !hasEntry ? -1 : 0);
      }
    }
    return message;
  }

  /** Why the messages cannot be read with certainty. Empty if they can. */
  get problems(): readonly string[] {
    const problems = [...this.types.values()].flatMap((type) => type.problems);
    return [...problems, this.entries.problem ?? [], this.#preVoteProblem ?? []].flat();
  }

  /** The entries that may end the problems. */
  get guesses(): readonly Guess[] {
    const more = [
      ...(this.entries.reading?.term === null ? ["entry.term"] : []),
      ...(this.#preVoteProblem === null ? [] : ["preVote"]),
    ];
    return [...this.types.values()].flatMap((type) => guessNames(type, more));
  }

  /** A pre-vote that is read as a vote accuses a correct node, and hides a missing majority. */
  get #preVoteProblem(): string | null {
    const requests = [...this.types.values()].filter(({ kind }) => kind === "RequestVoteRequest");
    const guessed = requests.filter(({ stated }) => stated.every(({ field }) => field !== "kind"));
    const [first] = guessed;
    if (first === undefined) return null;
    if (requests.length > 1) {
      const names = requests.map(({ name }) => name).join(" and ");
      return `${names} both ask for votes. For a pre-vote and its reply, add --read TYPE=ignore. For a vote, add --read TYPE=RequestVoteRequest.`;
    }
    const flag = first.unknownFlag;
    if (flag === undefined || this.#stated.some(({ field }) => field === "preVote")) return null;
    return `${first.name}: ${flag} may mark a pre-vote. Add --read preVote=${flag}, or --read preVote=false.`;
  }
}

/** Go writes an empty list as null. */
function listEntries({ entries }: Body): unknown[] {
  return [entries ?? []].flat();
}
