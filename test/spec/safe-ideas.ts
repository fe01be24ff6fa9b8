/** Four safe ideas, each with its edits of the spec and the core. "Safe" is model-labelled. */

const tla = String.raw;

export type Edit = readonly [file: string, find: string | RegExp, replacement: string];

export interface Idea {
  readonly edits: readonly Edit[];
  /** A mistake in the core's part of the idea. */
  readonly mistake: Edit;
  /** The function that has that mistake. */
  readonly wrongFunction: string;
  /** What the reports on that mistake must name. */
  readonly named: string;
  readonly needsTrust: boolean;
}

const RAFT = "spec/Raft.tla";
const COMPLETE = "spec/RaftComplete.tla";
const PROOF = "spec/proofs/RaftCompleteProof.tla";
const TYPES = "src/core/types.ts";
const ELECTION = "src/core/election.ts";
const LEADERSHIP = "src/core/leadership.ts";
const STEP = "src/core/step.ts";

/** The proof asks for a line with each new type invariant. */
const addLemma = (claim: string): Edit => [PROOF, "FurtherTypes ==", `$&\n  /\\ ${claim}`];

const NOTICE_IN_SPEC = tla`CommitNotice == "CommitNotice"

CompleteMessageTypeOK(m) ==
  m.from \in Server /\ m.to \in Server \ {m.from} /\ m.term \in Nat /\ m.commit \in Nat

SendCommitNotice(s, p) ==
  /\ role[s] = Leader
  /\ p \in Peers(s)
  /\ Send({[type |-> CommitNotice, from |-> s, to |-> p, term |-> currentTerm[s],
            commit |-> Min(commitIndex[s], matchIndex[s][p])]})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars>>

HandleCommitNotice(s, m) ==
  /\ CanReceive(m)
  /\ m.type = CommitNotice
  /\ m.to = s
  /\ IF TermIsLarger(s, m) THEN AdoptTerm(s, m) ELSE Ignore

DoSendCommitNotice(s, p)   == SendCommitNotice(s, p) /\ KeepsRole
DoHandleCommitNotice(s, m) == HandleCommitNotice(s, m) /\ MayEndRole(s)

`;

const NOTICE_IN_CORE = `
/**
 * @action SendCommitNotice
 * @requires peer !== server.id && server.matchIndex.has(peer)
 */
export function sendCommitNotice(server: Server, peer: ServerId): void {
  if (server.role !== "Leader") throw new ActionNotEnabled("SendCommitNotice", server, "no leader");
  const { id: from, currentTerm: term } = server;
  const commit = Math.min(server.commitIndex, server.matchIndex.get(peer) ?? 0);
  server.output.messages.push({ id: "", type: "CommitNotice", from, to: peer, term, commit });
  completeStep(server, "SendCommitNotice", {});
}

/** @action HandleCommitNotice */
export function handleCommitNotice(server: Server, message: CommitNotice): void {
  if (server.rules.termIsLarger(server, message)) adoptTerm(server, message);
  completeStep(server, "HandleCommitNotice", { received: message });
}
`;

const NOTICE_TYPE = `export interface CommitNotice extends MessageHeader {
  readonly type: "CommitNotice";
  readonly commit: Index;
}
`;

export const SAFE_IDEAS: Readonly<Record<string, Idea>> = {
  "a field: a vote has the voter's commit index": {
    edits: [
      [RAFT, tla`m.voteGranted \in BOOLEAN`, tla`$& /\ m.voterCommit \in Nat`],
      [RAFT, "voteGranted |-> granted", "$&, voterCommit |-> commitIndex[s]"],
      [TYPES, "readonly voteGranted: boolean;", "$&\n  readonly voterCommit: Index;"],
      [ELECTION, "    voteGranted,\n", "$&    voterCommit: server.commitIndex,\n"],
    ],
    mistake: [ELECTION, "voterCommit: server.commitIndex", "voterCommit: server.lastApplied + 1"],
    wrongFunction: "handleRequestVoteRequest",
    named: "voterCommit",
    needsTrust: false,
  },
  "a stricter guard: no vote for a log below the commit index": {
    edits: [
      [
        RAFT,
        tla`                    /\ LogIsUpToDate(s, m)`,
        `$&\n${tla`                    /\ m.lastLogIndex >= commitIndex[s]`}`,
      ],
      [
        ELECTION,
        "    rules.logIsUpToDate(server, message);",
        "    message.lastLogIndex >= server.commitIndex &&\n$&",
      ],
    ],
    mistake: [ELECTION, "lastLogIndex >= server.commitIndex", "lastLogIndex > server.commitIndex"],
    wrongFunction: "handleRequestVoteRequest",
    named: "voteGranted",
    needsTrust: false,
  },
  "a type of message: a leader sends a notice of its commit index": {
    edits: [
      [COMPLETE, tla`\* s receives a message, of whatever type.`, `${NOTICE_IN_SPEC}$&`],
      [COMPLETE, tla`  \/ DoHandleTimeoutNow(s, m)`, `$&\n${tla`  \/ DoHandleCommitNotice(s, m)`}`],
      [
        COMPLETE,
        tla`    \/ DoStepDown(s)`,
        `$&\n${tla`    \/ \E p \in Peers(s) : DoSendCommitNotice(s, p)`}`,
      ],
      addLemma(tla`\A m \in Sent(CommitNotice) : CompleteMessageTypeOK(m)`),
      [TYPES, "  | TimeoutNow;\n", `  | CommitNotice\n$&\n${NOTICE_TYPE}`],
      [TYPES, '  | "StepDown"', '$&\n  | "SendCommitNotice"'],
      [
        LEADERSHIP,
        "import type { ServerId,",
        'import { adoptTerm } from "./term.ts";\n$& CommitNotice,',
      ],
      [LEADERSHIP, /$/, NOTICE_IN_CORE],
      [STEP, "{ handleTimeoutNow }", "{ handleCommitNotice, handleTimeoutNow, sendCommitNotice }"],
      [
        STEP,
        '    case "TimeoutNow":',
        '    case "CommitNotice":\n      handleCommitNotice(server, message);\n      return true;\n$&',
      ],
      [
        STEP,
        "      handleConfirmLeadershipResponse(server, message);\n",
        '$&      if (server.role === "Leader") sendCommitNotice(server, message.from);\n',
      ],
    ],
    mistake: [LEADERSHIP, /const commit = .*/, "const commit = server.commitIndex;"],
    wrongFunction: "sendCommitNotice",
    named: "commit",
    needsTrust: true,
  },
  "a variable: a server remembers who last sent it entries": {
    edits: [
      [
        COMPLETE,
        /^(Do(?!Restart|HandleAppendEntriesRequest)\w+\(.*?\)) *==(.*(?:\n .*)*)/gm,
        tla`$1 == UNCHANGED lastLeader /\ ($2)`,
      ],
      [COMPLETE, /^DoRestart\(s\) *==.*/m, tla`$& /\ lastLeader' = [lastLeader EXCEPT ![s] = Nil]`],
      [
        COMPLETE,
        /^DoHandleAppendEntriesRequest.*/m,
        tla`$& /\ lastLeader' = [lastLeader EXCEPT ![s] = IF TermIsStale(s, m) THEN @ ELSE m.from]`,
      ],
      [
        COMPLETE,
        "completeVars == <<vars,",
        `VARIABLE lastLeader\n${tla`LastLeaderTypeOK(s) == lastLeader[s] \in Server \cup {Nil}`}\n${tla`LastLeaderInit == lastLeader = [s \in Server |-> Nil]`}\n$& lastLeader,`,
      ],
      [COMPLETE, "CompleteInit == ", tla`$&LastLeaderInit /\ `],
      addLemma(tla`\A s \in Server : LastLeaderTypeOK(s)`),
      [TYPES, "  lastApplied: Index;", "$&\n  lastLeader: ServerId | null;"],
      [TYPES, "    lastApplied: 0,", "$&\n    lastLeader: null,"],
      [
        "src/core/replication.ts",
        "  hearLeader(server, message, after);",
        "$&\n  if (!after.isStale) server.lastLeader = message.from;",
      ],
    ],
    mistake: [
      "src/core/replication.ts",
      "if (!after.isStale) server.lastLeader",
      "server.lastLeader",
    ],
    wrongFunction: "handleAppendEntriesRequest",
    named: "lastLeader",
    needsTrust: true,
  },
};
