/**
 * How a program numbers its log, and which entries all servers begin with. Some count from 0, some
 * begin with a placeholder of term 0, and some send a length where others send an index. Where that
 * is not certain, each rule gets the reading that accuses less.
 *
 * Indexes stay as the program writes them. So the empty log ends at -1, 0 or 1: see `empty`.
 */

export class Numbering {
  /** The highest index, up to 1, that a request of a leader gives the term 0. */
  #empty = -1;
  /** The lowest lastLogIndex of an empty log. */
  #emptyInVotes = Number.POSITIVE_INFINITY;
  #hasMinusOne = false;
  #hasMinusOneCommit = false;
  /** The lowest index of an entry that a leader of the trace has written. */
  #lowestWritten = Number.POSITIVE_INFINITY;

  readonly #firstIndex: number | undefined;

  /** @param firstIndex that of the header */
  constructor(firstIndex: number | undefined) {
    this.#firstIndex = firstIndex;
  }

  /** A leader's request has the term 0 at this index. Above 1, that is a term which it left out. */
  sawEmpty(index: number): void {
    if (index <= 1) this.#empty = Math.max(this.#empty, index);
    this.#hasMinusOne ||= index === -1;
  }

  sawEmptyCandidate(index: number): void {
    this.#emptyInVotes = Math.min(this.#emptyInVotes, index);
  }

  sawCommit(index: number): void {
    this.#hasMinusOneCommit ||= index === -1;
  }

  /** Call it at the end. An entry at an index shows that the log is not empty there. */
  sawWritten(index: number): void {
    this.#lowestWritten = Math.min(this.#lowestWritten, index);
  }

  /**
   * An index up to which the servers may have begun with entries. It is less if entries contradict
   * it.
   */
  possibleStart(index: number): number {
    return Math.min(index, this.#lowestWritten - 1);
  }

  /** Whether the header or an empty log shows the index of the first entry. */
  get isShown(): boolean {
    const hasEmpty = this.#empty >= 0 || this.#hasMinusOne || Number.isFinite(this.#emptyInVotes);
    return this.#firstIndex !== undefined || hasEmpty;
  }

  /** The index of the empty log. */
  get empty(): number {
    const isFromZero = this.#hasMinusOne || this.#firstIndex === 0;
    return this.possibleStart(isFromZero ? this.#empty : Math.max(0, this.#empty));
  }

  /** What is added to a lastLogIndex, so that it is numbered as prevLogIndex. */
  get voteShift(): number {
    return this.#emptyInVotes < this.empty ? 1 : 0;
  }

  /** What is added to a leaderCommit. If it is never -1 where indexes are, it may be a length. */
  get commitShift(): number {
    return this.empty === -1 && !this.#hasMinusOneCommit ? -1 : 0;
  }
}
