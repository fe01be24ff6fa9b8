/** What students usually get wrong about timers, applying, retries and reads, as changes of the solution in Python. */
import { type Files, replaced, solution } from "./first-failure.ts";

export interface Mistake {
  readonly name: string;
  readonly stage: string;
  /** The scenario that finds it, and the rule that it breaks there. */
  readonly test: string;
  readonly property: string;
  readonly files: Files;
}

type Edit = readonly [part: string, replacement: string];

function edited(file: string, ...edits: readonly Edit[]): Files {
  return { [file]: edits.reduce((text, edit) => replaced(text, ...edit), solution(file)) };
}

const raft = (...edits: readonly Edit[]) => edited("raft.py", ...edits);
const service = (...edits: readonly Edit[]) => edited("service.py", ...edits);
const before = (part: string, line: string): Edit => [part, `${line}\n        ${part}`];

export const GLOBAL_DISK = raft(
  ["class Raft(", "DISKS = {}\n\n\nclass Raft("],
  [
    "self.save({name: getattr(self, name) for name in DURABLE})",
    "self.save({})\n        DISKS[self.id] = {name: getattr(self, name) for name in DURABLE}",
  ],
  ["update(disk)", "update(DISKS.get(self.id, {}))"],
);

export const MISTAKES: readonly Mistake[] = [
  {
    name: "resets the timer when it rejects a candidate",
    stage: "elections",
    test: "a refused vote does not reset the election timer",
    property: "TimerKeepsRunning",
    files: raft(before("if grants:", "self.reset_election_timer()")),
  },
  {
    name: "resets the timer at every larger term",
    stage: "replication",
    test: "a follower that is behind loses the election, and catches up",
    property: "TimerKeepsRunning",
    files: raft([
      "while self.reads:",
      "self.reset_election_timer()\n            while self.reads:",
    ]),
  },
  {
    name: "resets the timer for a replaced leader",
    stage: "elections",
    test: "a replaced leader does not reset the election timer",
    property: "TimerKeepsRunning",
    files: raft(before("if not self.is_current(request):", "self.reset_election_timer()")),
  },
  {
    name: "never calls apply",
    stage: "replication",
    test: "a command is committed and applied",
    property: "AppliesEveryEntry",
    files: raft(["self.apply(self.entry_at(self.last_applied))", ""]),
  },
  {
    name: "keeps its disk in a global variable",
    stage: "restarts",
    test: "a vote survives a restart",
    property: "RecoveredCurrentTerm",
    files: GLOBAL_DISK,
  },
  {
    name: "executes every entry",
    stage: "key-value",
    test: "a retry runs once, and gets the first result",
    property: "RequestsRunOnce",
    files: service(["if request.number > number:", "if True:"]),
  },
  {
    name: "looks for a retry only before it proposes",
    stage: "key-value",
    test: "a retry before the commit runs once",
    property: "RequestsRunOnce",
    files: service(
      ["if request.number > number:", "if True:"],
      before(
        "self.propose(request)",
        'number, result = self.sessions.get(request.client, (0, ""))\n        if request.number <= number: return self.reply(request, result)',
      ),
    ),
  },
  {
    name: "gives a retry the current value",
    stage: "key-value",
    test: "a retry runs once, and gets the first result",
    property: "ReplyIsRight",
    files: service(before("if request.number > number:", "result = self.data.get(request.key)")),
  },
  {
    name: "does not reply to a retry",
    stage: "key-value",
    test: "a retry runs once, and gets the first result",
    property: "Scenario",
    files: service(["request.number < number", "request.number <= number"]),
  },
  {
    name: "takes every other number for a new request",
    stage: "key-value",
    test: "a late copy of an earlier request does not run",
    property: "RequestsRunOnce",
    files: service(["request.number < number", "False"], ["number > number", "number != number"]),
  },
  {
    name: "has one session for all clients",
    stage: "key-value",
    test: "requests are executed and answered",
    property: "RequestsRun",
    files: service(["get(request.client", 'get("all"'], ["[request.client]", '["all"]']),
  },
  {
    name: "replies before the commit",
    stage: "key-value",
    test: "requests are executed and answered",
    property: "ReplyIsCommitted",
    files: service(
      before("self.propose(request)", 'self.reply(request, self.data.get(request.key, ""))'),
    ),
  },
  {
    name: "proposes each request only once",
    stage: "key-value",
    test: "a request that a replaced leader has lost runs at its retry",
    property: "Scenario",
    files: service(
      before("self.sessions = {}", "self.proposed = set()"),
      before(
        "self.propose(request)",
        "if request in self.proposed: return\n        self.proposed.add(request)",
      ),
      before("if request.number < number:", "self.proposed.discard(request)"),
    ),
  },
  {
    name: "leaves the sessions out of the snapshot",
    stage: "key-value",
    test: "sessions survive a restart from a snapshot",
    property: "RequestsRunOnce",
    files: service(['snapshot["sessions"]', "{}"]),
  },
  {
    name: "does not restore its data",
    stage: "key-value",
    test: "sessions survive a restart from a snapshot",
    property: "ServiceIsRestored",
    files: service(['snapshot["data"]', "{}"]),
  },
  {
    name: "serves a read at once",
    stage: "reads",
    test: "the leader serves a read",
    property: "LeaderIsConfirmed",
    files: raft(before("self.round += 1", "return self.serve_read(read_id)")),
  },
  {
    name: "lets a follower serve a read",
    stage: "reads",
    test: "a follower does not serve a read on its own",
    property: "ReadHasLeader",
    files: raft(["return self.refuse_read", "return self.serve_read"]),
  },
  {
    name: "takes one confirmation for a majority",
    stage: "reads",
    test: "a replaced leader serves no read",
    property: "LeaderIsConfirmed",
    files: raft(["self.is_majority(1 + sum(last", "any((last"]),
  },
  {
    name: "serves a read before it has committed in its term",
    stage: "reads",
    test: "a new leader serves no read before it has committed in its term",
    property: "ReadSeesEarlierTerms",
    files: raft(["self.term_at(self.commit_index) != self.current_term", "False"]),
  },
  {
    name: "takes any confirmation for the latest",
    stage: "reads",
    test: "a confirmation does not count for a later read",
    property: "LeaderIsConfirmed",
    files: raft(["0), response.round)", "0), self.round)"]),
  },
  {
    name: "confirms a round of an earlier term",
    stage: "reads",
    test: "a confirmation does not count in a later term",
    property: "LeaderIsConfirmed",
    files: raft([
      "if self.is_current(request) else 0",
      "if self.is_current(request) else request.round",
    ]),
  },
  {
    name: "keeps the confirmations that it got before it led",
    stage: "reads",
    test: "a confirmation does not count in a later term",
    property: "LeaderIsConfirmed",
    files: raft(["            self.confirmed = {}\n", ""]),
  },
  {
    name: "saves its vote after it has sent it",
    stage: "elections",
    test: "a majority elects a leader",
    property: "SavesBeforeSending",
    files: raft(
      ["self.voted_for = sender\n            self.persist()", "self.voted_for = sender"],
      [
        "RequestVoteResponse(self.current_term, grants))",
        "RequestVoteResponse(self.current_term, grants))\n        self.persist()",
      ],
    ),
  },
  {
    name: "saves entries after it has acknowledged them",
    stage: "replication",
    test: "a command is committed and applied",
    property: "SavesBeforeSending",
    files: raft(
      ["self.log.append(entry)\n                self.persist()", "self.log.append(entry)"],
      [
        "self.answer(sender, True, index)",
        "self.answer(sender, True, index)\n        self.persist()",
      ],
    ),
  },
  {
    name: "grants its vote, and only then notes and saves it",
    stage: "elections",
    test: "a majority elects a leader",
    property: "SavesBeforeSending",
    files: raft(
      ["\n        self.send(sender, RequestVoteResponse(self.current_term, grants))", ""],
      before("if grants:", "self.send(sender, RequestVoteResponse(self.current_term, grants))"),
    ),
  },
  {
    name: "acknowledges entries, and only then appends and saves them",
    stage: "replication",
    test: "a command is committed and applied",
    property: "SavesBeforeSending",
    files: raft(
      ["\n        self.answer(sender, True, index)", ""],
      before(
        "for entry in request.entries:",
        "self.answer(sender, True, index + len(request.entries))",
      ),
    ),
  },
  {
    name: "acknowledges entries before they overwrite others",
    stage: "replication",
    test: "the entries of a replaced leader are overwritten",
    property: "SavesBeforeSending",
    files: raft(
      ["self.answer(sender, True, index)", "if not is_early: self.answer(sender, True, index)"],
      before(
        "for entry in request.entries:",
        "is_early = index + len(request.entries) <= self.last_index()\n        if is_early: self.answer(sender, True, index + len(request.entries))",
      ),
    ),
  },
  {
    name: "acknowledges a snapshot, and only then installs and saves it",
    stage: "snapshots",
    test: "a follower catches up by a snapshot",
    property: "SavesBeforeSending",
    files: raft(
      ["\n        self.answer(sender, follows, request.last_included_index)", ""],
      before("if follows and", "self.answer(sender, follows, request.last_included_index)"),
    ),
  },
  {
    name: "sends its whole log with a heartbeat that no commit needs",
    stage: "replication",
    test: "a leader does not send again what a follower has acknowledged",
    property: "SendsWhatIsMissing",
    files: raft(
      before(
        "term, previous = self.current_term,",
        "if 10 < self.commit_index == self.last_index() == self.match_index[peer]: return self.send(peer, AppendEntriesRequest(self.current_term, 0, 0, self.log, self.commit_index))",
      ),
    ),
  },
  {
    name: "sends its snapshot with every heartbeat",
    stage: "snapshots",
    test: "a follower catches up by a snapshot",
    property: "SendsWhatIsMissing",
    files: raft([
      "if self.reads:",
      "if self.snapshot_index: self.send(peer, InstallSnapshotRequest(self.current_term, self.snapshot_index, self.snapshot_term, self.snapshot_data))\n            if self.reads:",
    ]),
  },
  ...Object.entries({
    "asks only its last peer again": "if self.reads and peer == self.peers[-1]:",
    "asks only its first peer again": "if self.reads and peer == self.peers[0]:",
    "asks again only three times":
      "self.asked = getattr(self, 'asked', []) + [(peer, self.round)]\n            if self.reads and self.asked.count((peer, self.round)) <= 3:",
    "rejects the reads that wait at a heartbeat":
      "while self.reads: self.refuse_read(self.reads.pop()[0])\n            if self.reads:",
  }).map(([name, line]) => ({
    name,
    stage: "reads",
    test: "a read is served although its first messages are lost",
    property: "Scenario",
    files: raft(["if self.reads:", line]),
  })),
  {
    name: "commits up to the end of its own log",
    stage: "replication",
    test: "a follower acknowledges and commits only what a request has matched",
    property: "CommitIndexWithin",
    files: raft([
      "min(request.leader_commit, index)",
      "min(request.leader_commit, self.last_index())",
    ]),
  },
  {
    name: "commits up to the end of its own log, if that is of one term",
    stage: "replication",
    test: "a short request does not commit the entries behind it",
    property: "CommitIndexWithin",
    files: raft([
      "min(request.leader_commit, index)",
      "min(request.leader_commit, self.last_index() if len({each.term for each in self.log}) == 1 else index)",
    ]),
  },
  {
    name: "always sends its whole log",
    stage: "replication",
    test: "a short request does not commit the entries behind it",
    property: "SendsWhatIsMissing",
    files: raft(
      ["self.next_index[peer] - 1", "min(self.next_index[peer] - 1, self.snapshot_index)"],
      ["[:2]", ""],
    ),
  },
  {
    name: "loads a snapshot that is behind its state machine",
    stage: "snapshots",
    test: "a late snapshot does not take the state machine back",
    property: "SnapshotIsNews",
    files: raft([
      "last_included_index > self.commit_index",
      "last_included_index > self.snapshot_index",
    ]),
  },
  {
    name: "lets a late copy lower the number of a session",
    stage: "key-value",
    test: "a late copy of an earlier request does not run",
    property: "RequestsRunOnce",
    files: service(
      before(
        "if request.number < number:",
        "self.sessions[request.client] = (min(request.number, number), result)",
      ),
    ),
  },
  {
    name: "lets a late copy lower that number only if it is in the log already",
    stage: "key-value",
    test: "a late copy in the log does not make a retry look new",
    property: "ReplyIsRight",
    files: service(
      before(
        "if request.number < number:",
        "self.sessions[request.client] = (min(request.number, number), result)",
      ),
      before(
        "self.propose(request)",
        'if request.number < self.sessions.get(request.client, (0, ""))[0]: return',
      ),
    ),
  },
  {
    name: "keeps the number of each request",
    stage: "key-value",
    test: "a snapshot grows with the data, and not with the requests",
    property: "Scenario",
    files: service(
      before(
        "if request.number > number:",
        'self.sessions.setdefault("all", []).append(request.number)',
      ),
    ),
  },
  {
    name: "keeps the result of each request",
    stage: "key-value",
    test: "a snapshot grows with the data, and not with the requests",
    property: "Scenario",
    files: service(
      before("self.reply(request, result)", 'self.sessions.setdefault("all", []).append(result)'),
    ),
  },
  {
    name: "asks for confirmations only once",
    stage: "reads",
    test: "a read is served although its first messages are lost",
    property: "Scenario",
    files: raft(["if self.reads:", "if False:"]),
  },
  {
    name: "serves a read when any entry has its index",
    stage: "reads",
    test: "the entry of another leader does not serve a read",
    property: "LeaderIsConfirmed",
    files: raft(
      before("self.confirmed = {}  #", "self.logged = {}"),
      [
        "self.round += 1",
        "self.on_client_command(None)\n        return self.logged.setdefault(self.last_index(), []).append(read_id)",
      ],
      [
        "self.apply(self.entry_at(self.last_applied))",
        "self.apply(self.entry_at(self.last_applied))\n            for each in self.logged.pop(self.last_applied, []): self.serve_read(each)",
      ],
    ),
  },
];
