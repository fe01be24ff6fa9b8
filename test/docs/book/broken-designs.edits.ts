/** The edits of broken-designs.long.test.ts. */
import { inFile, inFolder, type Planted } from "../../planted.ts";

export const HALF_IS_MAJORITY = [") > Card", ") >= Card"] as const;

export const DELETED_LINES = [
  ["Vote keeps LeadersHaveVotes", "AnySize.tla", "  /\\ votedFor[v] = None\n"],
  ["OneLeader follows from its hints", "AnySizeProof.tla", ", LargeSetsMeet"],
] as const;

export const WITHOUT_FIGURE_8 = [
  "commitment.ts",
  "server.rules.entryIsOfThisTerm(server, index)\n  );",
  "true\n  );",
] as const;

export const WRONG_FOLLOWERS = [
  ["acknowledges too much", "|-> Matched(m)", "|-> Min(Len(newLog), Len(log[m.from]))", 2],
  ["commits its whole log", "leaderCommit, Matched(m)", "leaderCommit, Len(newLog)", 2],
  ["accepts an earlier term", "/\\ m.term >= term[f]\n", "/\\ TRUE\n", 2],
  [
    "ignores prevLogTerm",
    "Has(f, m.prevLogIndex, m.prevLogTerm)",
    "m.prevLogIndex <= Len(log[f])",
    3,
  ],
] as const;

export const WRONG_SNAPSHOTS = [
  ["commits its whole log", "leaderCommit, Matched(m)", "leaderCommit, Len(Merged(f, m))"],
  [
    "acknowledges its whole log",
    "KeepLog(f, m, m.lastIncludedIndex)",
    "KeepLog(f, m, LastIndex(f))",
  ],
  ["compacts entries that are not committed", "![s] = commitIndex[s]]", "![s] = Len(log[s])]"],
] as const;

export const PLANTED: Planted = [
  inFile("docs/book/specs/Votes.tla", HALF_IS_MAJORITY),
  ...DELETED_LINES.map(([, file, line]) => inFile(`docs/book/specs/${file}`, [line, ""])),
  inFolder("src/core", WITHOUT_FIGURE_8),
  ...WRONG_FOLLOWERS.map(([, from, to]) => inFile("docs/book/specs/Messages.tla", [from, to])),
  ...WRONG_SNAPSHOTS.map(([, from, to]) => inFile("docs/book/specs/Snapshots.tla", [from, to])),
];
