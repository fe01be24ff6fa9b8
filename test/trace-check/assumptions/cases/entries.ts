/** Runs whose lines show each entry that matters. Each twin leaves one to an assumption. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { EMPTY, entry, names, type Point, Script } from "../../wire/script.ts";
import type { Twins } from "./twins.ts";

const alone = (header = {}) => new Script("12", { voters: names("1"), startIndex: 0, ...header });

/** n3 gets a snapshot of all entries, restarts, and claims an end of its log in a pre-vote. */
function claimsAfterSnapshot(firstIndex: 0 | 1, count: number, [index, term]: Point): Script {
  const run = new Script("123", { firstIndex });
  const empty: Point = [firstIndex - 1, 0];
  const last: Point = [firstIndex + count - 1, 1];
  const entries = Array.from({ length: count }, (_, at) => entry(1, `set ${at}`));
  run.elect(1, "2", 1, empty).copy(1, "3", 1, empty, entries, firstIndex - 1);
  run.accept(run.snapshot(1, 3, 1, last), { type: "InstallSnapshotResponse" }).restart(3);
  const claim = { lastLogIndex: index, lastLogTerm: term };
  run.send(3, 1, { type: "RequestVoteRequest", preVote: true, term: 2, ...claim });
  return run;
}

export const ENTRIES: readonly Twins[] = [
  [
    "a snapshot of a first entry that no line has, with the first voters",
    "hiddenChange",
    (isSafe) => {
      const run = alone({ votersChange: true });
      run.snapshot(1, 2, 1, [1, 1], isSafe ? "1" : "12");
      return run;
    },
  ],
  [
    "a skipped first entry that a line shows to be empty",
    "unseenEmptyEntry",
    (isSafe) => {
      const run = alone().apply(1, 2, "z");
      if (isSafe) run.append(1, 2, 1, EMPTY, [{ term: 1, command: null }], 2);
      run.append(1, 2, 1, [1, 1], [entry(1, "z")], 2);
      return run;
    },
  ],
  [
    "a pre-vote with the end of a snapshot of one entry",
    "zeroLogEnd",
    (isSafe) => claimsAfterSnapshot(1, 1, isSafe ? [1, 1] : EMPTY),
  ],
  [
    "the index 0 with a term, in a log that counts from 0",
    "zeroLogEnd",
    (isSafe) => claimsAfterSnapshot(0, 1, [0, isSafe ? 1 : 0]),
  ],
  [
    "the same, unless the snapshot has a second entry",
    "zeroLogEnd",
    (isSafe) => claimsAfterSnapshot(0, isSafe ? 1 : 2, [0, 1]),
  ],
  [
    "a last command that is never applied, because it is a retry",
    "cutOffApplied",
    (isSafe) => {
      const write = (seq: number) => JSON.stringify({ clientId: 7, seq });
      const text = readFileSync(
        join(import.meta.dirname, "../samples/cutOffApplied.ndjson"),
        "utf8",
      )
        .replaceAll('"x"', write(1))
        .replaceAll('"y"', write(isSafe ? 1 : 2));
      return {
        lines: text
          .trim()
          .split("\n")
          .map((line) => JSON.parse(line)),
      };
    },
  ],
];

/** After a late start, a commit among five servers that only one logged acknowledgement supports. */
export function commitByOldAck(): Script {
  const run = new Script("12345", { lateStart: true });
  run.accept(run.append(1, 2, 1, [2, 1], [entry(1)], 2), { matchIndex: 3 });
  return run.commit(1, 1, [3, 1]);
}
