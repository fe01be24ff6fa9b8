/** Twelve well-known variants of Raft. That they are safe is model-labelled, and not proved. */
import { addVariable, before, define, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;

export const SAFE_VARIANTS: Readonly<Record<string, SpecEdit>> = {
  "a rejection has a conflict hint": {
    Raft: [
      before(
        "HandleAppendEntriesRequest",
        tla`ConflictIndex(s, m) ==
  IF m.prevLogIndex > LastIndex(s) \/ m.prevLogIndex = 0 THEN LastIndex(s) + 1
  ELSE CHOOSE i \in 1 .. m.prevLogIndex :
         /\ log[s][i].term = log[s][m.prevLogIndex].term
         /\ TermAt(log[s], i - 1) # log[s][i].term`,
      ),
      swap("|-> LastIndex(s)]})", "|-> LastIndex(s), conflictIndex |-> ConflictIndex(s, m)]})"),
      swap(
        tla`\E next \in NextIndexChoices(s, match) :`,
        tla`\E next \in {IF m.success THEN match + 1 ELSE Max(match + 1, Min(m.conflictIndex, LastIndex(s) + 1))} :`,
      ),
    ],
  },
  "a new leader appends its empty entry at once": {
    Raft: [
      within(
        "Lead",
        swap(
          "UNCHANGED <<persistentVars,",
          tla`log' = [log EXCEPT ![s] = Append(@, [term |-> currentTerm[s], command |-> NoOp])]
  /\ UNCHANGED <<currentTerm, votedFor,`,
        ),
      ),
    ],
  },
  "a heartbeat has its own type": {
    Raft: [
      before(
        "Receive",
        tla`SendHeartbeat(s, p) ==
  /\ role[s] = Leader
  /\ Send({[type |-> "Heartbeat", from |-> s, to |-> p, term |-> currentTerm[s],
            commit |-> Min(commitIndex[s], matchIndex[s][p])]})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars>>

HandleHeartbeat(s, m) ==
  /\ CanReceive(m) /\ m.type = "Heartbeat" /\ m.to = s /\ ~TermIsStale(s, m)
  /\ HearLeader(s, m)
  /\ commitIndex' = [commitIndex EXCEPT ![s] = Max(@, m.commit)]
  /\ Send({})
  /\ UNCHANGED <<log, lastApplied, historyVars>>`,
      ),
      extend("Receive", tla`  \/ HandleHeartbeat(s, m)`),
      extend("Next", tla`  \/ \E s \in Server : \E p \in Peers(s) : SendHeartbeat(s, p)`),
      extend("Next", tla`  \/ \E s \in Server, m \in messages : HandleHeartbeat(s, m)`),
    ],
  },
  "an entry on all servers is committed": {
    Raft: [
      within(
        "AdvanceCommitIndex",
        swap(
          "EntryIsOfThisTerm(s, index)",
          tla`EntryIsOfThisTerm(s, index) \/ HoldersOf(s, index) = Server`,
        ),
      ),
    ],
  },
  "half of an even cluster commits": {
    Raft: [
      swap(
        "IsMajority(HoldersOf(s, index))",
        "2 * Cardinality(HoldersOf(s, index)) >= Cardinality(Server)",
      ),
    ],
  },
  "a leader sends from nextIndex": {
    Raft: [
      define(
        "SendSomeEntries",
        tla`SendSomeEntries(s) ==
  \E p \in Peers(s) :
    SendAppendEntries(s, p, nextIndex[s][p] - 1, LastIndex(s) + 1 - nextIndex[s][p])`,
      ),
    ],
  },
  "a follower that knows its leader gives no vote": {
    Raft: [
      ...addVariable("leaderId", "Nil", {
        Timeout: "Nil",
        Restart: "Nil",
        HandleAppendEntriesRequest: "IF TermIsStale(s, m) THEN @ ELSE m.from",
      }),
      swap(
        tla`/\ LogIsUpToDate(s, m)`,
        tla`/\ LogIsUpToDate(s, m) /\ leaderId[s] \in {Nil, m.from}`,
      ),
    ],
  },
  "an election needs pre-votes": {
    Raft: [
      ...addVariable("preVotes", "{}", { Timeout: "{}", Restart: "{}" }),
      within(
        "Timeout",
        swap("role[s] # Leader", tla`role[s] # Leader /\ IsMajority(preVotes[s] \cup {s})`),
      ),
      before(
        "Receive",
        tla`AskForPreVotes(s) ==
  /\ role[s] # Leader
  /\ Send({[type |-> "PreVoteRequest", from |-> s, to |-> p, term |-> currentTerm[s],
            lastLogIndex |-> LastIndex(s), lastLogTerm |-> LastTerm(s)] : p \in Peers(s)})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars, preVotes>>

HandlePreVoteRequest(s, m) ==
  /\ CanReceive(m) /\ m.type = "PreVoteRequest" /\ m.to = s
  /\ Send({[type |-> "PreVoteResponse", from |-> s, to |-> m.from, term |-> m.term,
            granted |-> ~TermIsStale(s, m) /\ LogIsUpToDate(s, m)]})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars, preVotes>>

HandlePreVoteResponse(s, m) ==
  /\ CanReceive(m) /\ m.type = "PreVoteResponse" /\ m.to = s
  /\ preVotes' = [preVotes EXCEPT ![s] =
                    IF m.granted /\ m.term = currentTerm[s] THEN @ \cup {m.from} ELSE @]
  /\ Ignore`,
      ),
      extend("Receive", tla`  \/ HandlePreVoteRequest(s, m) \/ HandlePreVoteResponse(s, m)`),
      extend("Next", tla`  \/ \E s \in Server : AskForPreVotes(s)`),
      extend("Next", tla`  \/ \E s \in Server, m \in messages : HandlePreVoteRequest(s, m)`),
      extend("Next", tla`  \/ \E s \in Server, m \in messages : HandlePreVoteResponse(s, m)`),
    ],
  },
  "a snapshot that matches the log is installed too": {
    RaftSnapshots: [
      swap(
        "UNCHANGED <<log, lastApplied, snapshotIndex>>",
        tla`lastApplied' = [lastApplied EXCEPT ![s] = m.lastIncludedIndex]
                  /\ snapshotIndex' = [snapshotIndex EXCEPT ![s] = m.lastIncludedIndex]
                  /\ UNCHANGED log`,
      ),
    ],
  },
  "the answer to a snapshot has its own type": {
    RaftSnapshots: [
      swap("[type       |-> AppendEntriesResponse,", '[type       |-> "SnapshotResponse",'),
      before(
        "LogOnStorage",
        tla`HandleSnapshotResponse(s, m) ==
  /\ CanReceive(m) /\ m.type = "SnapshotResponse" /\ m.to = s
  /\ role[s] = Leader /\ m.term = currentTerm[s]
  /\ matchIndex' = [matchIndex EXCEPT ![s][m.from] = Max(@, m.matchIndex)]
  /\ nextIndex' = [nextIndex EXCEPT ![s][m.from] = matchIndex'[s][m.from] + 1]
  /\ Send({})
  /\ UNCHANGED <<persistentVars, role, commitIndex, lastApplied, votesGranted, historyVars,
                 snapshotIndex>>`,
      ),
      extend("SnapshotStep", tla`  \/ \E m \in messages : HandleSnapshotResponse(s, m)`),
    ],
    RaftComplete: [
      before(
        "ReceiveAny",
        tla`DoHandleSnapshotResponse(s, m) == HandleSnapshotResponse(s, m) /\ UNCHANGED readVars`,
      ),
      extend("ReceiveAny", tla`  \/ DoHandleSnapshotResponse(s, m)`),
    ],
  },
  "a new leader takes a read at once, and waits for its empty entry": {
    RaftReads: [
      define("HasCommittedInTerm", "HasCommittedInTerm(s) == LastTerm(s) = currentTerm[s]"),
      define("IndexOfRead", "IndexOfRead(s) == LastIndex(s)"),
    ],
  },
  "only a voter campaigns": {
    RaftComplete: [
      define(
        "DoTimeout",
        tla`DoTimeout(s) ==
  /\ s \in UNION VoterSets(ConfigurationOf(s)) \/ ~LatestChangeIsCommitted(s)
  /\ Timeout(s) /\ MayEndRole(s)`,
      ),
    ],
  },
};
