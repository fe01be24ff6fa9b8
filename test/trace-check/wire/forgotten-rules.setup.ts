/** The tables of docs/reference/wire-results.md, and why no line can show some bugs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Bug, SAFETY_DEFECTS, SAFETY_RULES } from "../../mutants/wire-results.ts";

export const PAGE = join(import.meta.dirname, "../../../docs/reference/wire-results.md");

/** Each table, by the title of its first column. */
export const TABLES: Readonly<Record<string, readonly Bug[]>> = {
  "forgotten rule": SAFETY_RULES,
  "planted defect": SAFETY_DEFECTS,
};

const REASONS: Readonly<Record<string, string>> = {
  "It changes only the answer to a read, and no line has that.": `HasCommittedInTerm RoundOfRead
    IndexOfRead ConfirmationIsOfThisTerm ConfirmersOf MayAnswer ReadsBeforeItCommits
    ReadsByAnEarlierRound ReadsWithoutAMajority ReadsWhatIsNotApplied ReadsFromWhoeverLeads`,
  "It changes only the answer to a client, and no line has that.": "AnswersForAnotherCommand",
  "No line has a follower's commit index, and its state machine does not go back with it.":
    "CommitIndexAfter CommitIndexGoesBack",
  "Our core keeps a log that matches the snapshot. So only the follower's commit index goes back, and no line has that.":
    "SnapshotIsNews OldSnapshotTakesBack",
  "The state machine gets the right entries, and no line has its state.":
    "RunsRetriesAgain RunsTheLogAgainAfterARestart",
};

/** By the name of a bug that is never red. */
export const NEVER_RED: ReadonlyMap<string, string> = new Map(
  Object.entries(REASONS).flatMap(([reason, names]) =>
    names.split(/\s+/).map((name) => [name, reason] as const),
  ),
);

/** Matches the rows of a table. */
export const matchRows = (title: string) =>
  new RegExp(`(?<=\\| ${title} .*\\n\\|.*\\n)(\\|.*\\n)+`);

/** The cells of each row. */
export function readRows(title: string): readonly (readonly string[])[] {
  const rows = matchRows(title).exec(readFileSync(PAGE, "utf8"))?.[0] ?? "";
  return rows.split("\n").flatMap((row) => (row === "" ? [] : [row.slice(2, -2).split(" | ")]));
}
