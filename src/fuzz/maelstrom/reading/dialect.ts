/** Reads the bodies that nodes send each other as Raft's messages, whatever their author calls them. */
import { type Corrections, type Source, sourceOf } from "./names/corrections.ts";
import { EntryReader, listOf } from "./names/entries.ts";
import { type Body, FIELDS_OF, type Field, type Kind } from "./names/fields.ts";
import { fieldsOf, LearnedType, proposalsFor, typeNameOf } from "./names/message-type.ts";

/** What a message says about the run, as far as the dialect is known. It aims the faults. */
export interface Gist {
  readonly kind: Kind;
  readonly term: number;
  /** Whether it is a granted vote or an acknowledgement. */
  readonly isPositive: boolean;
  /** `prevLogIndex` or `lastLogIndex`. */
  readonly index: number;
  /** `prevLogTerm` or `lastLogTerm`. */
  readonly logTerm: number;
  readonly entries: number;
}

/** The term that goes with an index. */
const TERM_OF: Partial<Record<Field, Field>> = {
  prevLogIndex: "prevLogTerm",
  lastLogIndex: "lastLogTerm",
};
const MAX_TYPES = 100;
const MAX_REMEMBERED = 20_000;

/** It learns during the run. The wire trace is written afterwards, with all that it has learned. */
export class Dialect {
  readonly types = new Map<string, LearnedType>();
  readonly entries: EntryReader;
  readonly #corrections: Corrections;
  /** Where the user says that a message is marked as a pre-vote. */
  readonly #preVote: readonly Source[];
  /** The types of recent messages, by sender, receiver and `msg_id`. */
  readonly #recent = new Map<string, LearnedType>();
  /** Whether a message has named an entry at index 0. The index of an empty log is then -1. */
  #countsFromZero = false;
  /** The `lastLogIndex` of a candidate that has no entry. Undefined until one has campaigned. */
  #emptyLogIndex: number | undefined;

  constructor(corrections: Corrections) {
    this.#corrections = corrections;
    const marks = [...corrections.fields].filter(([field]) => /(^|:)preVote$/.test(field));
    this.#preVote = marks.map(([, text]) => sourceOf(text));
    this.entries = new EntryReader(corrections);
  }

  /** Learns from a message between two nodes. Its `gist` is null unless it is one of Raft's. */
  learn(from: string, to: string, body: Body): { type: string; gist: Gist | null } {
    const leaves = fieldsOf(body);
    // The request went the other way, so its key begins with `to`.
    const request = this.#recent.get(`${to} ${from} ${body.in_reply_to}`);
    const type = this.#typeNamed(typeNameOf(body, leaves, request, this.#preVote));
    type.learn(leaves, request);
    if (body.msg_id !== undefined && body.msg_id !== null)
      this.#remember(`${from} ${to} ${body.msg_id}`, type);
    const { kind, name } = type;
    if (kind === null) return { type: name, gist: null };
    const value = (field: Field) => type.sources.get(field)?.read(body);
    const index = value("prevLogIndex") ?? value("lastLogIndex");
    const logTerm = Number(value("prevLogTerm") ?? value("lastLogTerm") ?? 0);
    const term = Number(value("term") ?? 0);
    // Only a real entry has a term above 0.
    if (index === 0 && logTerm > 0) this.#countsFromZero = true;
    if (kind === "RequestVoteRequest" && logTerm <= 0) this.#emptyLogIndex ??= Number(index ?? 0);
    // No entry follows an empty log with term 0. So this author sends the previous entry too.
    const followsEmptyLog = term > 0 && index !== undefined && index === this.#emptyLogIndex;
    if (followsEmptyLog && this.entries.beginsWithPlaceholder(value("entries")))
      type.skipFirstEntry();
    this.entries.learn(value("entries"), logTerm, term);
    const isPositive = (value("success") ?? value("voteGranted")) === true;
    const entries = listOf(value("entries")).length;
    return {
      type: name,
      gist: { kind, term, isPositive, index: Number(index ?? 0), logTerm, entries },
    };
  }

  /** Finds or makes a type. Beyond MAX_TYPES, all new names share one type, to bound the memory. */
  #typeNamed(wanted: string): LearnedType {
    const name = this.types.has(wanted) || this.types.size < MAX_TYPES ? wanted : "(more types)";
    const type = this.types.get(name) ?? new LearnedType(name, this.#corrections);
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
    const value = (field: Field) => type.sources.get(field)?.read(body) ?? undefined;
    const message: Record<string, unknown> = {};
    for (const field of type.kind === null ? [] : FIELDS_OF[type.kind]) {
      const given = value(field);
      if (field === "entries") message[field] = this.entries.read(given);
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
        const hasEntry = Number(value(TERM_OF[field] ?? field)) > 0;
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

  /** The values of `--read` that may end the problems. */
  get proposals(): readonly string[] {
    return proposalsFor([...this.types.values()]);
  }

  /** A pre-vote that is read as a vote accuses a correct node, and hides a missing majority. */
  get #preVoteProblem(): string | null {
    const requests = [...this.types.values()].filter(({ kind }) => kind === "RequestVoteRequest");
    const guessed = requests.filter(({ name }) => !this.#corrections.kinds.has(name));
    const [first] = guessed;
    if (first === undefined) return null;
    if (requests.length > 1) {
      const names = requests.map(({ name }) => name).join(" and ");
      return `${names} both ask for votes. For a pre-vote and its reply, add --read TYPE=ignore. For a vote, add --read TYPE=RequestVoteRequest.`;
    }
    const [flag] = first.unknownFlags;
    if (flag === undefined || this.#preVote.length > 0) return null;
    return `${first.name}: ${flag} may mark a pre-vote. Add --read preVote=${flag}, or --read preVote=false.`;
  }
}
