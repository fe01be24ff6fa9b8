/** The edits of properties.long.test.ts. */
import { inFile, type Planted } from "../planted.ts";

export const INCOMPLETE_SUPPORTS = [
  ["roleChanged \\/ voteChanged => LeaderVoted", "roleChanged => LeaderVoted"],
  ["Min(logFrom, committedFrom) .. Len", "committedFrom .. Len"],
  ["SnapshotIsAppliedOf(s)'>>,", "snapshotChanged => SnapshotIsAppliedOf(s)'>>,"],
  ["commitIndex' # commitIndex \\/ log' # log => Commit", "commitIndex' # commitIndex => Commit"],
  ["\\in elections' => p = e.leader", "\\in elections' => TRUE"],
] as const;

export const PLANTED: Planted = INCOMPLETE_SUPPORTS.map((edit) =>
  inFile("spec/traces/TraceRaft.tla", edit),
);
