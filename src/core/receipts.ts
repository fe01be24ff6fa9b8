/**
 * Which client gets the answer of an executed entry (§8).
 *
 * The index alone does not tell. A leader may lose its entries before they are committed, and a later
 * leader then puts other commands at their indexes. But a term has one leader, and that leader fills
 * each index once. So the entry with the index and the term of a proposal has the proposed command.
 */

import type { Entry, Index, Term } from "./entries.ts";

/** Where `propose` has put some commands. */
export interface Receipt {
  /** What `propose` returned. */
  readonly first: Index;
  /** How many commands it got. */
  readonly count: number;
  /** The server's `currentTerm` at that call. */
  readonly term: Term;
}

/**
 * Which of the proposed commands the executed `entry` at `index` is, from 0. The client of that
 * command gets the answer.
 *
 * @claim AnswersReachTheirClients
 * @returns null if it is none of them
 */
export function positionIn(receipt: Receipt, index: Index, entry: Entry): number | null {
  const position = index - receipt.first;
  if (position < 0 || position >= receipt.count) return null;
  return entry.term === receipt.term ? position : null;
}
