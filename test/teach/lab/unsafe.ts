/** Mistakes that lose committed entries, but only in rare runs, as changes of the solution in Python. */
import { replaced, solution } from "./first-failure.ts";
import type { Mistake } from "./mistakes.ts";

const LOOP = "for entry in request.entries:";
const inSnapshot = (...lines: string[]) =>
  `if index < self.snapshot_index:\n${lines.map((line) => `            ${line}\n`).join("")}        ${LOOP}`;
const OWN_END = "own_end = (self.term_at(self.last_index()), self.last_index())";
const INSIDE = "a request inside a snapshot says nothing about the entries behind it";

type Row = readonly [
  name: string,
  stage: string,
  test: string,
  property: string,
  part: string,
  replacement: string,
];

const ROWS: readonly Row[] = [
  [
    "acknowledges its whole log for a request inside its snapshot",
    "snapshots",
    INSIDE,
    "AcknowledgedIndex",
    LOOP,
    inSnapshot("return self.answer(sender, True, self.last_index())"),
  ],
  [
    "commits its whole log for a request inside its snapshot",
    "snapshots",
    INSIDE,
    "CommitIndexWithin",
    "self.commit(min(request.leader_commit, index))",
    "self.commit(min(request.leader_commit, self.last_index() if request.prev_log_index < self.snapshot_index else index))",
  ],
  [
    "acknowledges its whole log for a request that ends inside its snapshot",
    "snapshots",
    INSIDE,
    "AcknowledgedIndex",
    "self.answer(sender, True, index)",
    "self.answer(sender, True, self.last_index() if index < self.snapshot_index else index)",
  ],
  [
    "replaces its log at a request across the end of its snapshot",
    "snapshots",
    "a request across the end of a snapshot adds entries, and removes none",
    "EntriesAgree",
    LOOP,
    inSnapshot("if index + len(request.entries) > self.snapshot_index: self.log = []"),
  ],
  [
    "acknowledges its whole log for an old snapshot",
    "snapshots",
    "an old snapshot says nothing about the entries behind it",
    "AcknowledgedIndex",
    "follows, request.last_included_index)",
    "follows, self.last_index())",
  ],
  [
    "drops its log for each new snapshot of the leader",
    "snapshots",
    "a snapshot from the leader keeps the acknowledged entries behind it",
    "SnapshotMatchesLog",
    "self.keep_snapshot(request.last",
    "self.log = []\n            self.keep_snapshot(request.last",
  ],
  [
    "votes by the length of its list of entries",
    "snapshots",
    "a voter counts the entries of its snapshot",
    "LogIsUpToDate",
    OWN_END,
    "own_end = (self.term_at(self.last_index()), len(self.log))",
  ],
  [
    "votes with the last term 0 if its log is empty",
    "snapshots",
    "an empty log ends with the last term of its snapshot",
    "LogIsUpToDate",
    OWN_END,
    "own_end = (self.log[-1].term if self.log else 0, self.last_index())",
  ],
  [
    "gives a snapshot the current term",
    "snapshots",
    "a snapshot has the term of its last entry",
    "snapshotTerm",
    "self.keep_snapshot(self.last_applied, self.term_at(self.last_applied), self.machine)",
    "self.keep_snapshot(self.last_applied, self.term_at(self.last_applied), self.machine)\n        self.snapshot_term = self.current_term",
  ],
  [
    "skips the consistency check for a heartbeat",
    "replication",
    "a heartbeat needs the consistency check too",
    "PreviousTermMatches",
    "or not self.has(index, request.prev",
    "or request.entries and not self.has(index, request.prev",
  ],
  [
    "takes a later term for a match",
    "replication",
    "an entry of a later term is a conflict too",
    "PreviousTermMatches",
    "self.term_at(index) == term",
    "self.term_at(index) >= term",
  ],
  [
    "votes for a later term or a longer log",
    "replication",
    "a longer log of an earlier term wins no vote",
    "LogIsUpToDate",
    "(request.last_log_term, request.last_log_index) >= own_end",
    "request.last_log_term > own_end[0] or request.last_log_index >= own_end[1]",
  ],
  [
    "commits with two of four servers",
    "replication",
    "two of four servers commit nothing",
    "IsMajority",
    "self.is_majority(1 + sum(match >= index for match in self.match_index.values()))",
    "sorted([self.last_index(), *self.match_index.values()])[(len(self.peers) + 1) // 2] >= index",
  ],
  [
    "saves its log only if the length has changed",
    "restarts",
    "an entry that replaces another one survives a restart",
    "RecoveredLog",
    "self.truncate_from(index)\n                self.log.append(entry)\n                self.persist()",
    "length = len(self.log)\n                self.truncate_from(index)\n                self.log.append(entry)\n                if len(self.log) != length: self.persist()",
  ],
  [
    "serves a read with two of four servers",
    "reads",
    "two of four servers confirm no leader",
    "LeaderIsConfirmed",
    "self.is_majority(1 + sum(last >= self.reads[0][1] for last in self.confirmed.values()))",
    "1 + sum(last >= self.reads[0][1] for last in self.confirmed.values()) > len(self.peers) // 2",
  ],
  [
    "votes with the term of its snapshot",
    "snapshots",
    "a voter counts the later terms behind its snapshot",
    "LogIsUpToDate",
    OWN_END,
    "own_end = (self.snapshot_term or self.term_at(self.last_index()), self.last_index())",
  ],
  [
    "keeps entries of a later term behind a snapshot",
    "snapshots",
    "a snapshot replaces entries of a later term too",
    "SnapshotMatchesLog",
    "if self.has(index, term) else",
    "if index <= self.last_index() and self.term_at(index) >= term else",
  ],
  [
    "counts copies of an old entry once it has a snapshot",
    "snapshots",
    "an entry of an old term behind a snapshot is not committed by counting",
    "EntryIsOfThisTerm",
    "if self.term_at(index) != self.current_term:",
    "if self.term_at(index) != self.current_term and not self.snapshot_index:",
  ],
  [
    "saves only the first entry of a request",
    "restarts",
    "all entries of one request survive a restart",
    "RecoveredLog",
    "self.log.append(entry)\n                self.persist()",
    "self.log.append(entry)\n                if entry is request.entries[0]: self.persist()",
  ],
];

export const UNSAFE: readonly Mistake[] = ROWS.map(([name, stage, test, property, ...edit]) => ({
  name,
  stage,
  test,
  property,
  files: { "raft.py": replaced(solution("raft.py"), ...edit) },
}));
