/** The edits of failures.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { SOLUTIONS } from "./first-failure.ts";

export const ERASES_TOO_MUCH = [
  "for entry in request.entries:",
  "self.truncate_from(index + 1)\n        for entry in request.entries:",
] as const;

export const MISSING_CHECKS = [
  [
    "replication",
    "index <= self.last_index() and ",
    /follower checks the entry before the request/,
  ],
  ["snapshots", "index <= self.snapshot_index or ", /begins inside the snapshot.* skips them/],
] as const;

export const NEVER_COMMITS = ["self.commit(min(request.leader_commit, index))", ""] as const;

export const IGNORES_MATCH_INDEX = ["min(before - 1, response.match_index)", "before - 1"] as const;

export const DOES_NOT_APPLY = ["self.commit(index)", "self.commit_index = index"] as const;

export const APPLIES_LATE = [
  "def on_heartbeat_timeout(self):",
  "def on_heartbeat_timeout(self):\n        self.commit(0)",
] as const;

export const KEEPS_OLD_ROUND = [
  "if self.is_current(request) else 0",
  "if self.is_current(request) else request.round",
] as const;

export const PLANTED: Planted = [
  ...[ERASES_TOO_MUCH, NEVER_COMMITS, IGNORES_MATCH_INDEX, KEEPS_OLD_ROUND].map((edit) =>
    inFile(`${SOLUTIONS}/raft.py`, edit),
  ),
  ...MISSING_CHECKS.map(([, part]) => inFile(`${SOLUTIONS}/raft.py`, [part, ""])),
  inFile(`${SOLUTIONS}/raft.py`, DOES_NOT_APPLY, APPLIES_LATE),
];
