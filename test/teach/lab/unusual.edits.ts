/** The edits of unusual.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";

export type Edit = readonly [part: string, replacement: string];

const after = (part: string, line: string): Edit => [part, `${part}\n${line}`];

const BATCH_OF_ONE: Edit = ["self.entries_from(n),", "self.entries_from(n)[:1],"];

const SLOW_BACK_OFF: Edit = [
  "min(self.next_index[sender], response.match_index + 1))\n            self.replicate(sender)",
  "self.next_index[sender] - 1)",
];

const HEARTBEATS_ONLY: Edit = [
  "self.persist()\n            for p in self.peers:\n                self.replicate(p)",
  "self.persist()",
];

const SAVES_AGAIN = after("True, last))", "        self.persist()");

/** The stage whose random runs it gets, and its changes of the two files. */
type Variant = readonly [stage: string, raft: readonly Edit[], service?: readonly Edit[]];

export const VARIANTS: Readonly<Record<string, Variant>> = {
  "appends no empty entry": ["reads", [["self.log.append(Entry(self.current_term, None))", ""]]],
  "sends one entry at a time": ["replication", [BATCH_OF_ONE]],
  "goes back by one entry at each heartbeat": ["replication", [SLOW_BACK_OFF]],
  "sends one entry, and goes back by one": ["replication", [BATCH_OF_ONE, SLOW_BACK_OFF]],
  "does not wait for a response": [
    "replication",
    [
      after(
        "self.entries_from(n), self.commit_index))",
        "            self.next_index[p] = self.last_index() + 1",
      ),
      [
        "= self.match_index[sender] + 1",
        "= max(self.next_index[sender], self.match_index[sender] + 1)",
      ],
    ],
  ],
  "ignores a snapshot of entries that it has, as in Figure 13": [
    "snapshots",
    [
      [
        "self.log = self.entries_from(i + 1) if keep else []",
        "if keep: return self.send(sender, AppendEntriesResponse(self.current_term, True, i))\n            self.log = []",
      ],
    ],
  ],
  "acknowledges all entries of its leader's term": [
    "restarts",
    [
      [
        "True, last))",
        "True, self.last_index() if self.term_at(self.last_index()) == self.current_term else last))",
      ],
    ],
  ],
  "has a field saved_state of its own": [
    "restarts",
    [after("self.snapshot_data})", "        self.saved_state = {}"), SAVES_AGAIN],
  ],
  "saves its commit index after it has answered": [
    "restarts",
    [
      ['"sd": self.snapshot_data}', '"sd": self.snapshot_data, "ci": self.commit_index}'],
      SAVES_AGAIN,
    ],
  ],
  "takes a snapshot after it has answered": [
    "snapshots",
    [
      after(
        "True, last))",
        "        if self.last_applied > self.snapshot_index + 20: self.on_snapshot_due()",
      ),
    ],
  ],
  "saves its log as dicts": [
    "restarts",
    [
      ['"log": self.log,', '"log": [{"term": e.term, "command": e.command} for e in self.log],'],
      ['disk["log"]', '[Entry(e["term"], e["command"]) for e in disk["log"]]'],
    ],
  ],
  "reads through the log": [
    "reads",
    [
      after("self.round = 0", "        self.logged = {}"),
      after(
        "self.apply(self.entry_at(self.last_applied))",
        "            for read_id, term in self.logged.pop(self.last_applied, []): (self.serve_read if self.term_at(self.last_applied) == term else self.refuse_read)(read_id)",
      ),
      [
        "self.round += 1",
        "self.on_client_command(None)\n        return self.logged.setdefault(self.last_index(), []).append((read_id, self.current_term))",
      ],
    ],
  ],
  "sends entries only with heartbeats": ["key-value", [HEARTBEATS_ONLY]],
  "keeps the last four results of each client": [
    "key-value",
    [],
    [
      after("super().__init__(raft)", "        self.recent = {}"),
      after(
        "self.execute(request)]",
        "            self.recent[request.client] = (self.recent.get(request.client, []) + [[number, result]])[-4:]",
      ),
      ['"sessions": self.sessions}', '"sessions": self.sessions, "recent": self.recent}'],
      after('snapshot["sessions"]', '        self.recent = snapshot["recent"]'),
    ],
  ],
};

export const PLANTED: Planted = Object.values(VARIANTS).map(([, raft, service = []]) => [
  ...inFile("test/teach/lab/unusual/raft.py", ...raft),
  ...inFile("test/teach/lab/unusual/service.py", ...service),
]);
