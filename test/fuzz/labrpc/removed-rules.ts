/** The rules of Figures 2 and 13, each with the edits that remove it from `lab`, and a scenario that shows it. */
import type { ScenarioName } from "../../../src/fuzz/maelstrom/fault-scenarios.ts";

export type Edit = readonly [from: string | RegExp, to: string];

export const REMOVED_RULES: readonly [
  rule: string,
  scenario: ScenarioName,
  edits: readonly Edit[],
][] = [
  [
    "a campaign is stored",
    "rivals-after-leader",
    [["rf.Term+1, rf.me\n\trf.save()", "rf.Term+1, rf.me"]],
  ],
  ["a vote is stored", "rivals", [["rf.save() // the vote", ""]]],
  ["a follower stores its entries", "restart-all", [["rf.save() // the entries", ""]]],
  ["a leader stores its entries", "restart-all", [["command})\n\t\trf.save()", "command})"]]],
  ["one vote in a term", "rivals", [[" && (rf.Vote == -1 || rf.Vote == args.CandidateId)", ""]]],
  [
    "a vote in a known term is recorded",
    "rivals-after-reply",
    [
      ["isFree := ", "isNew := args.Term > rf.Term\nisFree := "],
      [
        "rf.Vote, reply.VoteGranted = args.CandidateId, true",
        "reply.VoteGranted = true\nif isNew { rf.Vote = args.CandidateId }",
      ],
    ],
  ],
  [
    "a heartbeat leaves the vote",
    "rivals-after-leader",
    [["index := args.PrevLogIndex", "rf.Vote = -1\nindex := args.PrevLogIndex"]],
  ],
  ["a candidate votes for itself", "ask-candidate", [["rf.Term+1, rf.me", "rf.Term+1, -1"]]],
  ["a voter compares the last terms", "old-log", [["args.LastLogTerm == lastTerm && ", ""]]],
  ["a voter compares the lengths", "short-log", [[" && args.LastLogIndex >= rf.last()", ""]]],
  [
    "AppendEntries rejects an old term",
    "old-leader",
    [["if !isCurrent {", "if !isCurrent && rf.leads {"]],
  ],
  ["the previous term matches", "repair-log", [[" || rf.termAt(index) != args.PrevLogTerm", ""]]],
  ["a conflicting entry is deleted", "repair-log", [[" || rf.termAt(index) != entry.Term", ""]]],
  [
    "only a conflict deletes entries",
    "entries-again",
    [
      [
        "rf.save() // the entries",
        "if index >= rf.commit { rf.Log = rf.Log[:index-rf.Base+1] }\nrf.save()",
      ],
    ],
  ],
  [
    "only new entries are appended",
    "overtake",
    [["rf.Base], entry)\n\t\t}", "rf.Base], entry)\n} else { rf.Log = append(rf.Log, entry) }"]],
  ],
  [
    "a follower commits up to the last new entry",
    "only-heartbeats",
    [
      ["if args.LeaderCommit < index {", "index = rf.last()\nif args.LeaderCommit < index {"],
      [
        "rf.Log[previous+1-base:]...)",
        "rf.Log[previous+1-base:]...)\nif rf.random.Intn(3) == 0 { entries, last = nil, previous }",
      ],
    ],
  ],
  [
    "only committed entries are applied",
    "repair-log",
    [["rf.applied >= rf.commit", "rf.applied >= rf.last()"]],
  ],
  [
    "a leader steps down in a larger term",
    "partition",
    [["term, -1, false", "term, -1, rf.leads"]],
  ],
  ["a candidate needs a majority", "too-few-votes", [["votes == len(rf.peers)/2+1", "votes == 2"]]],
  [
    "a vote counts only in its term",
    "late-votes",
    [
      [
        "if rf.isCurrent(*replyTerm) && term == rf.Term {",
        'if rf.isCurrent(*replyTerm) && term == rf.Term || method == "RequestVote" && rf.Vote == rf.me && !rf.leads {',
      ],
    ],
  ],
  [
    "an acknowledgement counts only in its term",
    "lead-again-late",
    [
      [
        "if rf.isCurrent(*replyTerm) && term == rf.Term {",
        'if rf.isCurrent(*replyTerm) && term == rf.Term || method == "AppendEntries" && rf.leads {',
      ],
      [
        "copies := 1",
        "if index > rf.last() { index = rf.last() }\nif rf.next[peer] > rf.last() { rf.next[peer] = rf.last() + 1 }\ncopies := 1",
      ],
    ],
  ],
  [
    "matchIndex begins anew after an election",
    "lead-again",
    [
      [
        "rf.leads, rf.next, rf.match = true, make([]int, len(rf.peers)), make([]int, len(rf.peers))",
        "rf.leads, rf.next = true, make([]int, len(rf.peers))\nif rf.match == nil { rf.match = make([]int, len(rf.peers)) }",
      ],
      ["rf.match[peer] + 1", "index + 1"],
    ],
  ],
  [
    "matchIndex follows the request",
    "late-acknowledgements",
    [["rf.matched(peer, last)", "_ = last\nrf.matched(peer, rf.last())"]],
  ],
  ["a commit needs a majority", "lead-again", [["copies > len(rf.peers)/2", "copies >= 2"]]],
  [
    "a leader commits only in its own term",
    "stop-before-commit",
    [[" && rf.termAt(index) == rf.Term", ""]],
  ],
  [
    "an old snapshot is ignored",
    "snapshot-again",
    [
      [" || index <= rf.commit", ""],
      ["if index <= rf.last() &&", "if index >= rf.Base && index <= rf.last() &&"],
    ],
  ],
  [
    "entries behind a matching snapshot stay",
    "snapshot-over-prefix",
    [["if index <= rf.last() &&", "if false &&"]],
  ],
  [
    "entries behind a conflicting snapshot go",
    "snapshot-over-conflict",
    [
      [
        " && rf.termAt(index) == args.LastIncludedTerm {",
        " {\nrf.Log[index-rf.Base].Term = args.LastIncludedTerm",
      ],
    ],
  ],
  [
    "a snapshot resets the state machine",
    "snapshot",
    [["SnapshotValid: true", "SnapshotValid: false"]],
  ],
  [
    "currentTerm is stored",
    "rivals-after-leader",
    [
      [
        "rf.commit, rf.applied = rf.Base, rf.Base",
        "rf.commit, rf.applied, rf.Term = rf.Base, rf.Base, rf.termAt(rf.last())",
      ],
    ],
  ],
];
