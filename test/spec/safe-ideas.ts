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
const TYPES = "src/core/types.ts";
const ELECTION = "src/core/election.ts";
const LEADERSHIP = "src/core/leadership.ts";
const STEP = "src/core/step.ts";

/** Adds a first item to the list of a definition. */
const addItem = (head: string, item: string): Edit => [RAFT, `\n${head} ==`, `$&\n  /\\ ${item}`];

const NOTICE_IN_SPEC = tla`SendCommitNotice(s, p) ==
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
      [RAFT, /^AppendEntriesResponse ==.*/m, '$&\nCommitNotice == "CommitNotice"'],
      [
        RAFT,
        "[] m.type = RequestVoteResponse",
        tla`[] m.type = CommitNotice -> m.commit \in Nat
       $&`,
      ],
      [RAFT, tla`\* s receives a message, of whatever type.`, `${NOTICE_IN_SPEC}$&`],
      [
        RAFT,
        tla`  \/ HandleAppendEntriesResponse(s, m)`,
        `$&\n${tla`  \/ HandleCommitNotice(s, m)`}`,
      ],
      [
        RAFT,
        ": Restart(s)",
        tla`$&
  \/ \E s \in Server : \E p \in Peers(s) : SendCommitNotice(s, p)
  \/ \E s \in Server : \E m \in messages : HandleCommitNotice(s, m)`,
      ],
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
      [RAFT, "volatileVars == <<", "VARIABLE lastLeader\n$&lastLeader, "],
      addItem("ServerTypeOKButEntries(s)", tla`lastLeader[s] \in Server \cup {Nil}`),
      addItem("Init", tla`lastLeader = [s \in Server |-> Nil]`),
      addItem("Restart(s)", "lastLeader' = [lastLeader EXCEPT ![s] = Nil]"),
      addItem(
        "HandleAppendEntriesRequest(s, m)",
        "lastLeader' = [lastLeader EXCEPT ![s] = IF TermIsStale(s, m) THEN @ ELSE m.from]",
      ),
      // Each other action that lists the volatile variables one by one.
      [
        RAFT,
        /UNCHANGED <<(?=log, commitIndex, |persistentVars, (role|commitIndex))/g,
        "$&lastLeader, ",
      ],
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
