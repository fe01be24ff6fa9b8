/** Five designs with several actions each. Each has an unsafe twin. All were written before any ran. */
import { before, extend, type SpecEdit, swap, type TextEdit, within } from "./text-edits.ts";

const tla = String.raw;

export interface Design {
  readonly safe: SpecEdit;
  readonly twin: SpecEdit;
  /** What the proof needs by hand. */
  readonly proof?: SpecEdit;
  /** Present if the search need not find the harm of the twin. */
  readonly isHarmRare?: true;
}

const RESTS = "UNCHANGED <<persistentVars, volatileVars, historyVars>>";

/** A new type of message in Raft.tla, with its two actions, as docs/change-the-spec.md asks. */
function addMessage(type: string, fields: string, actions: string): TextEdit[] {
  return [
    before("RequestVoteRequest", `${type} == "${type}"`),
    within(
      "MessageTypeOK",
      swap(
        "[] m.type = RequestVoteResponse",
        `[] m.type = ${type} ->\n            ${fields}\n       [] m.type = RequestVoteResponse`,
      ),
    ),
    before("Receive", actions),
    extend("Receive", tla`  \/ Handle${type}(s, m)`),
    extend("Next", tla`  \/ \E s \in Server : \E p \in Peers(s) : Send${type}(s, p)`),
    extend("Next", tla`  \/ \E s \in Server : \E m \in messages : Handle${type}(s, m)`),
  ];
}

const fetch = (mayAnswer: string): SpecEdit => ({
  Raft: addMessage(
    "Fetch",
    tla`m.offset \in Nat`,
    tla`SendFetch(s, p) ==
  /\ role[s] = Follower /\ p \in Peers(s)
  /\ Send({[type |-> Fetch, from |-> s, to |-> p, term |-> currentTerm[s], offset |-> commitIndex[s]]})
  /\ ${RESTS}

HandleFetch(s, m) ==
  /\ CanReceive(m)
  /\ m.type = Fetch /\ m.to = s
  /\ ${mayAnswer} /\ m.offset <= LastIndex(s)
  /\ Send({[type |-> AppendEntriesRequest, from |-> s, to |-> m.from, term |-> currentTerm[s],
            prevLogIndex |-> m.offset, prevLogTerm |-> TermAt(log[s], m.offset),
            entries |-> SubSeq(log[s], m.offset + 1, LastIndex(s)), leaderCommit |-> commitIndex[s]]})
  /\ ${RESTS}`,
  ),
});

const notice = (matches: string): SpecEdit => ({
  Raft: addMessage(
    "Notice",
    tla`m.commit \in Nat /\ m.commitTerm \in Nat`,
    tla`SendNotice(s, p) ==
  /\ p \in Peers(s) /\ commitIndex[s] > 0
  /\ Send({[type |-> Notice, from |-> s, to |-> p, term |-> currentTerm[s],
            commit |-> commitIndex[s], commitTerm |-> TermAt(log[s], commitIndex[s])]})
  /\ ${RESTS}

HandleNotice(s, m) ==
  /\ CanReceive(m)
  /\ m.type = Notice /\ m.to = s
  /\ role[s] # Leader /\ m.term <= currentTerm[s]
  /\ m.commit \in (commitIndex[s] + 1) .. LastIndex(s)
  /\ ${matches}
  /\ commitIndex' = [commitIndex EXCEPT ![s] = m.commit]
  /\ Send({})
  /\ UNCHANGED <<persistentVars, role, lastApplied, votesGranted, nextIndex, matchIndex, historyVars>>`,
  ),
});

const farewell = (reaction: string): SpecEdit => ({
  Raft: addMessage(
    "Farewell",
    "TRUE",
    tla`SendFarewell(s, p) ==
  /\ role[s] = Leader /\ p \in Peers(s)
  /\ role' = [role EXCEPT ![s] = Follower]
  /\ VolatileStateEndsWithRole(s)
  /\ Send({[type |-> Farewell, from |-> s, to |-> p, term |-> currentTerm[s]]})
  /\ UNCHANGED <<persistentVars, commitIndex, lastApplied, historyVars>>

HandleFarewell(s, m) ==
  /\ CanReceive(m)
  /\ m.type = Farewell /\ m.to = s /\ m.term = currentTerm[s]
  /\ ${reaction}`,
  ),
});

const FREES_VOTE = tla`role[s] = Follower
  /\ votedFor' = [votedFor EXCEPT ![s] = Nil]
  /\ Send({})
  /\ UNCHANGED <<currentTerm, log, volatileVars, historyVars>>`;

const askForSnapshot = (kept: string): SpecEdit => ({
  RaftSnapshots: [
    before("InstallSnapshotRequest", 'SnapshotWanted == "SnapshotWanted"'),
    swap(
      "m.lastIncludedIndex \\in Nat",
      "IF m.type = SnapshotWanted THEN TRUE ELSE m.lastIncludedIndex \\in Nat",
    ),
    before(
      "LogOnStorage",
      tla`AskForSnapshot(s, p) ==
  /\ role[s] = Follower /\ p \in Peers(s)
  /\ log' = [log EXCEPT ![s] = ${kept}]
  /\ Send({[type |-> SnapshotWanted, from |-> s, to |-> p, term |-> currentTerm[s]]})
  /\ UNCHANGED <<currentTerm, votedFor, volatileVars, historyVars, snapshotIndex>>

HandleSnapshotWanted(s, m) ==
  /\ CanReceive(m)
  /\ m.type = SnapshotWanted /\ m.to = s
  /\ SendInstallSnapshot(s, m.from)`,
    ),
    extend("SnapshotStep", tla`  \/ \E p \in Peers(s) : AskForSnapshot(s, p)`),
    extend("SnapshotStep", tla`  \/ \E m \in messages : HandleSnapshotWanted(s, m)`),
  ],
  RaftComplete: [
    before(
      "ReceiveAny",
      tla`DoAskForSnapshot(s, p)       == AskForSnapshot(s, p) /\ UNCHANGED readVars
DoHandleSnapshotWanted(s, m) == HandleSnapshotWanted(s, m) /\ UNCHANGED readVars`,
    ),
    extend("ReceiveAny", tla`  \/ DoHandleSnapshotWanted(s, m)`),
    extend("CompleteNext", tla`    \/ \E p \in Peers(s) : DoAskForSnapshot(s, p)`),
  ],
});

const retryReads = (rounds: string): SpecEdit => ({
  RaftReads: [
    before(
      "StepWithoutReads",
      tla`RepeatRound(s) ==
  /\ role[s] = Leader /\ round[s] > 0
  /\ Send({[type |-> ConfirmLeadershipRequest, from |-> s, to |-> p, term |-> currentTerm[s],
            round |-> round[s]] : p \in Peers(s)})
  /\ UNCHANGED readVars /\ ${RESTS}

AbortReads(s) ==
  /\ role[s] = Leader
  /\ reads' = [reads EXCEPT ![s] = {}]
  /\ ${rounds}
  /\ Send({})
  /\ UNCHANGED answered /\ ${RESTS}`,
    ),
    extend("ReadStep", tla`  \/ RepeatRound(s)`),
    extend("ReadStep", tla`  \/ AbortReads(s)`),
  ],
  RaftComplete: [
    before(
      "ReceiveAny",
      tla`DoRepeatRound(s) == RepeatRound(s) /\ UNCHANGED snapshotIndex
DoAbortReads(s)  == AbortReads(s) /\ UNCHANGED snapshotIndex`,
    ),
    extend("CompleteNext", tla`    \/ DoRepeatRound(s)`),
    extend("CompleteNext", tla`    \/ DoAbortReads(s)`),
  ],
});

const RESETS_ROUNDS = tla`round' = [round EXCEPT ![s] = 0]
  /\ confirmedRound' = [confirmedRound EXCEPT ![s] = [p \in Server |-> 0]]`;

export const DESIGNS: Readonly<Record<string, Design>> = {
  // As in Kafka's KRaft. In the twin, a candidate answers too.
  "a follower fetches entries": {
    safe: fetch("role[s] = Leader"),
    twin: fetch("role[s] # Follower"),
  },
  // As in raft-rs, whose votes carry both numbers. The twin does not compare the terms.
  "any server passes on what is committed": {
    safe: notice("log[s][m.commit].term = m.commitTerm"),
    twin: notice("TRUE"),
    proof: {
      RaftLemmas: [
        before(
          "CommitsAreNotLost",
          tla`NoticesAreTrue ==
  \A m \in Sent(Notice) :
    m.commit > 0 /\ CommittedBy(m.commit, m.term) /\ committed[m.commit].entry.term = m.commitTerm`,
        ),
        within("RaftInvariant", swap(">>", ", NoticesAreTrue>>")),
      ],
    },
  },
  // KRaft's EndQuorumEpoch. In the twin, the receiver may vote again in that term.
  "a leader resigns, and names its successor": {
    safe: farewell("Timeout(s)"),
    twin: farewell(FREES_VOTE),
  },
  // As in raft-rs. In the twin, the follower drops what it does not know as committed.
  "a follower asks for a snapshot": {
    safe: askForSnapshot("@"),
    twin: askForSnapshot("SubSeq(@, 1, commitIndex[s])"),
  },
  // The reads of the dissertation's 6.4, with a timeout. In the twin, the rounds begin again.
  "a leader repeats a round, and gives up its reads": {
    safe: retryReads("UNCHANGED <<round, confirmedRound>>"),
    twin: retryReads(RESETS_ROUNDS),
    isHarmRare: true,
  },
};
