/**
 * Step 7 of Figure 13: a log that conflicts with a snapshot is discarded. Messages alone cannot show
 * that, because a server may answer a snapshot and not install it. `applyCh` shows that it did.
 */
import type { Gist } from "../maelstrom/reading/dialect.ts";

/** Watches the campaigns of one incarnation, after it has installed a snapshot. */
export class InstalledSnapshot {
  readonly #index: number;
  readonly #term: number;
  /** The latest term in which a campaign may have begun before the installation. */
  readonly #doubtfulTerm: number;

  /**
   * @param term at most the term of the snapshot's last entry
   * @param seenTerm the largest term of any message so far
   */
  constructor(index: number, term: number, seenTerm: number) {
    this.#index = index;
    this.#term = term;
    this.#doubtfulTerm = seenTerm + 1;
  }

  /** @returns what this message of the server shows, as a sentence without its subject; or null */
  findKeptTail({ kind, term, index, logTerm }: Gist): string | null {
    if (kind !== "RequestVoteRequest" || term <= this.#doubtfulTerm) return null;
    // Terms never go down in a log, so no log with this snapshot has such an entry.
    if (index <= this.#index || logTerm <= 0 || logTerm >= this.#term) return null;
    return [
      `installed a snapshot up to index ${this.#index}, which has an entry of term ${this.#term}`,
      `Then it campaigned in term ${term} with a log that ends at index ${index}, in term ${logTerm}`,
      "Discard the whole log unless it has the snapshot's last index with its term (Figure 13, steps 6 and 7)",
      "No harm from the kept entries alone is known",
    ].join(".\n");
  }
}
