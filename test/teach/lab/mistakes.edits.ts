/** The edits of mistakes.long.test.ts. */
import { inFile, inFolder, type Planted } from "../../planted.ts";
import { BUGS } from "./bugs.ts";
import { SOLUTIONS } from "./first-failure.ts";
// These two apply their edits when they load.
import "./mistakes.ts";
import "./unsafe.ts";

export const IN_OTHER_LANGUAGES = [
  ["go", "service.go", ", snapshot.Sessions", ", s.sessions", "key-value", "RequestsRunOnce"],
  ["go", "raft.go", "read.round <= m.Round", "true", "reads", "LeaderIsConfirmed"],
  [
    "go",
    "raft.go",
    "if grants {",
    "r.Send(sender, RequestVoteResponse{r.CurrentTerm, grants})\n\tif grants {",
    "elections",
    "SavesBeforeSending",
  ],
  [
    "go",
    "raft.go",
    "if accepts {",
    "r.Send(sender, AppendEntriesResponse{r.CurrentTerm, accepts, index + len(m.Entries)})\n\tif accepts {",
    "replication",
    "SavesBeforeSending",
  ],
  [
    "typescript",
    "raft.ts",
    "if (voteGranted) {",
    'this.send(sender, { type: "RequestVoteResponse", term: this.currentTerm, voteGranted });\nif (voteGranted) {',
    "elections",
    "SavesBeforeSending",
  ],
  [
    "typescript",
    "raft.ts",
    "if (accepts) {",
    "if (accepts) {\nthis.answer(sender, true, index + m.entries.length);",
    "replication",
    "SavesBeforeSending",
  ],
  ["typescript", "service.ts", "this.sessions = sessions;", "", "key-value", "RequestsRunOnce"],
  [
    "typescript",
    "raft.ts",
    "index: this.lastIndex() + 1",
    "index: this.lastIndex()",
    "reads",
    "LeaderIsConfirmed",
  ],
] as const;

export const REPAIRS = {
  "a refused vote does not reset the election timer": [
    ["r.ResetElectionTimer() // MISTAKE: also when the vote is not granted", ""],
  ],
  "a replaced leader does not reset the election timer": [
    ["r.ResetElectionTimer() // MISTAKE: also for a deposed leader", ""],
  ],
  "a command is committed and applied": [
    ["// MISTAKE: Apply is never called", "r.Apply(r.EntryAt(r.LastApplied))"],
  ],
  "a vote survives a restart": [
    ["r.Save(Disk{})", "r.Save(decode[Disk](mem[r.ID]))"],
    ["d = decode[Disk](mem[r.ID])", ""],
  ],
} as const;

export const PLANTED: Planted = [
  ...IN_OTHER_LANGUAGES.map(([, file, part, other]) => inFolder(SOLUTIONS, [file, part, other])),
  ...BUGS.map(([, part, other]) => inFolder(SOLUTIONS, ["raft.py", part, other])),
  inFile("test/teach/lab/four-faults/raft.go", ...Object.values(REPAIRS).flat()),
];
