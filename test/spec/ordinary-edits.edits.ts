/** The edits of ordinary-edits.long.test.ts. */
import type { Planted } from "../planted.ts";
import type { Edit } from "./safe-ideas.ts";

const tla = String.raw;
const RAFT = "spec/Raft.tla";

/** A voter commits the candidate's last committed entry, if it has that. */
export const commitByVote = (guard: string): Edit[] => [
  [
    RAFT,
    tla`m.lastLogTerm \in 0 .. m.term`,
    tla`$& /\ m.commitIndex \in Nat /\ m.commitTerm \in Nat`,
  ],
  [
    RAFT,
    "|-> LastTerm(s)]",
    "|-> LastTerm(s), commitIndex |-> commitIndex[s], commitTerm |-> TermAt(log[s], commitIndex[s])]",
  ],
  [
    RAFT,
    tla`  /\ UNCHANGED <<log, commitIndex, lastApplied, historyVars>>

\* s receives the answer to its request`,
    tla`  /\ commitIndex' = [commitIndex EXCEPT ![s] =
       IF ${guard} /\ TermAt(log[s], m.commitIndex) = m.commitTerm THEN Max(@, m.commitIndex) ELSE @]
  /\ UNCHANGED <<log, lastApplied, historyVars>>

\* s receives the answer to its request`,
  ],
  [
    "src/core/types.ts",
    `readonly type: "RequestVoteRequest";`,
    "$& readonly commitIndex: Index; readonly commitTerm: Term;",
  ],
  [
    "src/core/election.ts",
    "lastLogTerm: server.log.lastTerm,",
    "$& commitIndex: server.commitIndex, commitTerm: server.log.termAt(server.commitIndex),",
  ],
  [
    "src/core/election.ts",
    "if (voteGranted) server.output.electionTimerReset = true;",
    `$&
  if (role !== "Leader" && message.commitIndex > server.commitIndex && message.commitIndex <= server.log.lastIndex &&
      server.log.termAt(message.commitIndex) === message.commitTerm) server.commitIndex = message.commitIndex;`,
  ],
];

export const limitBatches = (declaration: string): Edit[] => [
  [RAFT, "ASSUME ServersAreFinite", `${declaration}\n$&`],
  [RAFT, tla`/\ prevLogIndex + count <= LastIndex(s)`, tla`$& /\ count <= MaxBatch`],
];

export const PREFERRED_SERVERS: Edit[] = [
  [
    RAFT,
    "ASSUME ServersAreFinite",
    tla`CONSTANT Preferred
ASSUME Preferred \subseteq Server
$&`,
  ],
  [RAFT, tla`/\ LogIsUpToDate(s, m)`, tla`$& /\ (m.from \in Preferred \/ s \notin Preferred)`],
];

export const PLANTED: Planted = [
  commitByVote("TRUE"),
  limitBatches("MaxBatch == 1"),
  PREFERRED_SERVERS,
];
