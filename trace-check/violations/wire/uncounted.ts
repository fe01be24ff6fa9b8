/**
 * A Raft may number its applied commands without its empty entries. This finds out whether it does.
 */

import { indexOfApplied } from "../../kernel/read/reader.ts";
import { carries, maySkip } from "../../read/handlers/entries.ts";
import type { Commits } from "./committed.ts";
import type { Ended } from "./leaders.ts";

/**
 * The indexes of the entries that the numbers leave out. It is empty unless more of the applied
 * commands fit their entries that way. One numbering holds for all servers, so it excuses no
 * difference between them.
 */
export function uncountedEntries({ facts, start }: Ended, commits: Commits): readonly number[] {
  const empty: number[] = [];
  for (let index = start + 1; ; index++) {
    const entry = commits.entryAt(index);
    if (entry === undefined) break;
    if (maySkip(entry)) empty.push(index);
  }
  const fitting = (uncounted: readonly number[]) => {
    let count = 0;
    for (const [number, all] of facts.applied) {
      const entry = commits.entryAt(indexOfApplied(number, uncounted));
      count += all.filter(({ command }) => entry && command && carries(entry, command)).length;
    }
    return count;
  };
  return fitting(empty) > fitting([]) ? empty : [];
}
