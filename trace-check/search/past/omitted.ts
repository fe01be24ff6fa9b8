/** Finds the runs of indexes that a certificate can leave out: see kernel/missing/omitted.ts. */
import type { OmittedRuns } from "../../kernel/missing/omitted.ts";
import type { Line } from "../../kernel/read/read-line.ts";

/** So many entries stay on each side of a named index. Shifts and neighbours need room. */
const MARGIN = 4;

/** The indexes that the lines of a trace name. */
export class NamedIndexes {
  /** By the first index of a named range: its last. */
  readonly #ranges = new Map([[0, 0]]);

  add({ received, sent, state, applied = [], answered }: Line): void {
    for (const { index, count, leaderCommit, commit } of [...received, ...sent]) {
      this.name(index, count);
      this.name(leaderCommit);
      this.name(commit?.[0]);
    }
    for (const { index } of [...applied, ...answered]) this.name(index);

    const { log, lastLogIndex, commitIndex, lastApplied, snapshotIndex, matchIndex = [] } = state;
    this.name(log?.from, log?.entries.length);
    for (const index of [lastLogIndex, commitIndex, lastApplied, snapshotIndex]) this.name(index);
    for (const [, index] of matchIndex) this.name(index);
    // A list of commands has no indexes. It may skip empty entries.
    const end = lastApplied ?? commitIndex;
    if (end && applied.length > 0)
      this.name(Math.max(0, end - 2 * applied.length), 2 * applied.length);
  }

  /** Names an index, and so many after it. */
  name(index: number | undefined, more = 0): void {
    if (index !== undefined)
      this.#ranges.set(index, Math.max(index + more, this.#ranges.get(index) ?? 0));
  }

  /** @param limit no run reaches beyond this index */
  listOmitted(limit = Number.POSITIVE_INFINITY): OmittedRuns {
    const runs: [first: number, count: number][] = [];
    let end = 0;
    for (const [first, last] of [...this.#ranges].sort(([a], [b]) => a - b)) {
      const count = first - end - 1 - 2 * MARGIN;
      if (count > MARGIN && first <= limit) runs.push([end + 1 + MARGIN, count]);
      end = Math.max(end, last);
    }
    return runs;
  }
}
