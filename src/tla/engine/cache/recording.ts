/** The recordings of the sites that are running, the innermost last. trees.ts has their form. */
import { KEEP, LABEL, operation, UNASSIGN, UNASSIGN_ALL } from "./trees.ts";

/** How many variables one `KEEP` can name. */
const KEPT_AT_ONCE = 30;

/** How far back a repeated test is looked for. */
const RECENT_TESTS = 24;

/** In place of a label that waits for its entry. */
export const NO_LABEL = -1;

export class Recording {
  /** Whether the innermost site is being recorded. If not, nothing is added. */
  isOn = false;
  /** Whether it is being recorded as a coarse one: see site.ts. */
  isCoarse = false;
  readonly words: number[] = [];
  /** How much of `words` is used. */
  end = 0;
  /** Where the entries begin that follow the last operation of the innermost recording. */
  testsFrom = 0;
  /**
   * The label that gets an entry before the next state or part. An action that is not enabled needs
   * none, and so its tree stays short.
   */
  label = NO_LABEL;
  /** Where the last `KEEP` ends, while nothing follows it. */
  #endOfKeep = -1;

  add(word: number, operand: number): void {
    if (!this.isOn) return;
    this.words[this.end++] = word;
    this.words[this.end++] = operand;
    this.#endOfKeep = -1;
    if (word < 0) this.testsFrom = this.end;
  }

  /** Adds an operation that generates states. */
  addLabelled(word: number, operand: number): void {
    if (this.label !== NO_LABEL) this.add(LABEL, this.label);
    this.label = NO_LABEL;
    this.add(word, operand);
  }

  /** Notes the value of a query, unless that was done a moment ago. */
  test(query: number, value: number): void {
    if (this.isOn && !this.hasTested(query)) this.add(query, value);
  }

  /** Whether the query was tested a moment ago, and no operation has followed. */
  hasTested(query: number): boolean {
    const first = Math.max(this.testsFrom, this.end - 2 * RECENT_TESTS);
    for (let at = this.end - 2; at >= first; at -= 2) if (this.words[at] === query) return true;
    return false;
  }

  /** Notes that a variable keeps its value. Several in a row become one entry. */
  keep(variable: number): void {
    if (!this.isOn) return;
    const bit = variable % KEPT_AT_ONCE;
    const word = operation(KEEP, variable - bit);
    const { words, end } = this;
    if (end === this.#endOfKeep && words[end - 2] === word)
      words[end - 1] = (words[end - 1] as number) | (1 << bit);
    else this.add(word, 1 << bit);
    this.#endOfKeep = this.end;
  }

  /** Notes that no variable has a next value any more. That replaces the entries for single ones. */
  unassignAll(): void {
    if (!this.isOn) return;
    while (this.words[this.end - 2] === UNASSIGN) this.end -= 2;
    this.add(UNASSIGN_ALL, 0);
  }
}
