/** Bugs of kinds that real Rafts have had, as changes of the solution in Python. A safe one gives only a note. */
export const BUGS: readonly (readonly [
  name: string,
  text: string,
  replacement: string,
  note?: string,
])[] = [
  [
    "commits an entry of an older term by counting",
    "if self.term_at(index) != self.current_term:",
    "if False:",
  ],
  [
    "counts a vote of an older term",
    "if self.is_current(response) and",
    "if (self.is_current(response) or True) and",
  ],
  ["keeps the votes of its last election", "self.id, set()", "self.id, self.votes_granted"],
  [
    "votes for another server while it leads",
    "self.voted_for in (None, sender)",
    '(self.voted_for in (None, sender) or self.role == "Leader")',
  ],
  ["saves the term without the vote", "= sender\n            self.persist()", "= sender"],
  [
    "lowers matchIndex",
    "max(self.match_index[sender], response.match_index)",
    "response.match_index",
    "MatchIndexAfter",
  ],
  ["leaves nextIndex at or below matchIndex", "max(before, response.match_index + 1)", "before"],
  ["lowers a follower's commit index", "max(self.commit_index, index)", "index"],
  [
    "erases matching entries at a late request",
    "if not self.has(index, entry.term):",
    "if index > self.snapshot_index:",
  ],
  [
    "acknowledges the end of its log",
    "self.answer(sender, True, index)",
    "self.answer(sender, True, self.last_index())",
  ],
  [
    "commits beyond what the request matched",
    "leader_commit, index)",
    "leader_commit, self.last_index())",
  ],
  [
    "counts a rejection as an acknowledgement",
    "        if response.success:",
    "        self.match_index[sender] = max(self.match_index[sender], response.match_index)\n        if response.success:",
  ],
  [
    "loses a committed entry when it steps down",
    "> self.current_term:",
    '> self.current_term:\n            if self.role == "Leader": del self.log[-1:]',
  ],
  ["takes half of the servers for a quorum", "2 * count >", "2 * count >="],
  [
    "does not check the previous term after a snapshot",
    "not self.has(index, request.prev_log_term)",
    "not (self.has(index, request.prev_log_term) or self.snapshot_index and index <= self.last_index())",
  ],
  [
    "lowers its term when it loads a snapshot",
    "request.data)",
    "request.data)\n            self.current_term = request.last_included_term",
  ],
  [
    "installs an old snapshot over a newer log",
    "follows and request.last_included_index > self.commit_index:",
    "follows:\n            self.log, self.snapshot_index = [], 0",
  ],
  [
    "drops the entries behind a snapshot",
    "self.entries_from(index + 1) if self.has(index, term) else []",
    "[]",
  ],
  [
    "saves the shortened log before the snapshot",
    "self.snapshot_index, self.snapshot_term, self.snapshot_data = index, term, data\n        self.persist()",
    "self.persist()\n        self.snapshot_index, self.snapshot_term, self.snapshot_data = index, term, data",
  ],
  [
    "gets truncated entries back at a restart",
    "self.truncate_from(index)\n                self.log.append(entry)\n                self.persist()",
    "rest = self.entries_from(index)[1:]\n                self.truncate_from(index)\n                self.log += [entry, *rest]\n                self.persist()\n                self.truncate_from(index + 1)",
  ],
  [
    "acknowledges entries before it saves them",
    "append(entry)\n                self.persist()",
    "append(entry)",
  ],
  [
    "commits entries that the leader has not saved",
    "command))\n            self.persist()",
    "command))",
  ],
  [
    "ignores a larger term in a heartbeat",
    "def follows(self, request):",
    'def follows(self, request):\n        if request.term > self.current_term and getattr(request, "entries", None) == []: return True',
  ],
  ["sends requests without their entries", "[:2]", "[:0]"],
  ["ends the commit check at an entry of an older term", "continue", "break"],
  ["elects a server whose log is behind", " and is_up_to_date", ""],
  ["loses the state machine of a snapshot", "self.machine = self.snapshot_data", "pass"],
  [
    "follows a leader of an older term",
    "if not self.is_current(request):",
    'if not self.is_current(request) and self.role != "Follower":',
  ],
  [
    "keeps matchIndex from its last leadership",
    "{peer: 0 for",
    "{peer: self.match_index.get(peer, 0) for",
  ],
  [
    "does not reset the timer at a heartbeat",
    "self.reset_election_timer()\n        return True",
    "return True",
  ],
];
