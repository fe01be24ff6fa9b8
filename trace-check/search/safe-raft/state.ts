/** Reads the states and messages of SafeRaft. Servers are numbers from 1, and 0 is nobody. */

import type { State } from "../../../src/tla/engine/spec.ts";
import type { FunctionValue, SetValue, Value } from "../../../src/tla/engine/values.ts";
import type { Role } from "../../../src/trace/protocol/index.ts";
import { commandOf, configurationOf, indexOf, votersOf } from "../../kernel/entries.ts";
import { fieldOf, termOf } from "../../kernel/spec.ts";
import { POSITIONS } from "../../kernel/spec-message.ts";
import { listSets } from "../../violations/wire/quorums.ts";

export const NOBODY = 0;

export { commandOf, configurationOf, indexOf, termOf };
export const committedIn = fieldOf<FunctionValue>("committed");
export const entryIn = fieldOf<Value>("entry");
export const voteOf = fieldOf("vote");
const typeOf = fieldOf<keyof typeof POSITIONS>("type");
const entriesOf = fieldOf<FunctionValue>("entries");
const leaderCommitOf = fieldOf("leaderCommit");

/** A message that a step of the spec has sent. */
export class Message {
  readonly value: Value;
  readonly type: keyof typeof POSITIONS;
  /** Its lastLogIndex, prevLogIndex, matchIndex or committed index. */
  readonly index: number;
  /** The highest index that it is about. */
  readonly last: number;
  /** In a certificate, the number of the step that sent it. 0 until that is known. */
  step = 0;

  constructor(value: Value) {
    this.value = value;
    this.type = typeOf(value);
    this.index = POSITIONS[this.type].index(value);
    this.last = this.type === "Entries" ? this.index + this.count : this.index;
  }

  get term(): number {
    return termOf(this.value);
  }
  /** The term of the entry at `index`. */
  get indexTerm(): number {
    return POSITIONS[this.type].term(this.value);
  }
  /** How many entries it carries. Only for the types Entries and Commit. */
  get count(): number {
    return entriesOf(this.value).domain.size;
  }
  get leaderCommit(): number {
    return leaderCommitOf(this.value);
  }
  /** Only for the types Entries and Commit. A snapshot has all entries from the first. */
  entryAt(index: number): Value {
    const before = this.type === "Entries" ? this.index : 0;
    return entriesOf(this.value).values[index - before - 1] as Value;
  }
  termAt(index: number): number {
    return index === this.index ? this.indexTerm : termOf(this.entryAt(index));
  }
}

/** The voter sets of a configuration, from the first to the last. */
export function voterSets(configuration: Value): readonly (readonly number[])[] {
  return listSets(votersOf(configuration));
}

/** The variables of one server in a state. */
export class ServerView {
  readonly id: number;
  readonly #holder: { readonly state: State };

  constructor(holder: { readonly state: State }, id: number) {
    this.#holder = holder;
    this.id = id;
  }

  #valueIn<Result = number>(variable: Value | undefined): Result {
    return (variable as FunctionValue).values[this.id - 1] as Result;
  }

  get term(): number {
    return this.#valueIn(this.#holder.state.currentTerm);
  }
  get vote(): number {
    return this.#valueIn(this.#holder.state.votedFor);
  }
  /** The last term in which it was a candidate. */
  get campaigned(): number {
    return this.#valueIn(this.#holder.state.campaigned);
  }
  /**
   * The term of the spec's variable `shown`: the last that a message or an election has revealed to
   * other servers. No restart goes back before it.
   */
  get shownTerm(): number {
    return termOf(this.#valueIn<Value>(this.#holder.state.shown));
  }
  /**
   * Whether a message or an election has revealed its vote in this term. No restart takes such a
   * vote back.
   */
  get isVoteShown(): boolean {
    return (
      this.shownTerm === this.term &&
      voteOf(this.#valueIn<Value>(this.#holder.state.shown)) !== NOBODY
    );
  }
  /** Whether it has led its present term, has stepped down, and has not resumed. */
  get hasLed(): boolean {
    return this.term > 0 && termOf(this.#valueIn<Value>(this.#holder.state.lastLed)) === this.term;
  }
  get role(): Role {
    return this.#valueIn(this.#holder.state.role);
  }
  get commitIndex(): number {
    return this.#valueIn(this.#holder.state.commitIndex);
  }
  get lastApplied(): number {
    return this.#valueIn(this.#holder.state.lastApplied);
  }
  /** The index up to which requests of its present term have shown that it has the leader's log. */
  get agreed(): number {
    return this.#valueIn(this.#holder.state.agreed);
  }
  /** The index up to which it must keep its log, because it has acknowledged those entries. */
  get promised(): number {
    return this.#valueIn(this.#holder.state.promised);
  }
  /** The index up to which its log is known to match the leader's. */
  get confirmed(): number {
    return Math.max(this.agreed, this.commitIndex);
  }
  get votes(): readonly number[] {
    return this.#valueIn<SetValue>(this.#holder.state.votesGranted).list() as number[];
  }
  /** Its matchIndex for each peer. Peer 1 is at position 0. */
  get matches(): readonly number[] {
    return this.#valueIn<FunctionValue>(this.#holder.state.matchIndex).values as number[];
  }
  matchOf(peer: number): number {
    return this.matches[peer - 1] ?? 0;
  }
  get lastIndex(): number {
    return this.#valueIn<FunctionValue>(this.#holder.state.log).domain.size;
  }
  entryAt(index: number): Value {
    return this.#valueIn<FunctionValue>(this.#holder.state.log).values[index - 1] as Value;
  }
  /** Undefined past the end of the log. */
  termAt(index: number): number | undefined {
    if (index > this.lastIndex) return undefined;
    return index === 0 ? 0 : termOf(this.entryAt(index));
  }
  /** A view of the server's present state, which later steps do not change. */
  frozen(): ServerView {
    return new ServerView({ state: this.#holder.state }, this.id);
  }
}
