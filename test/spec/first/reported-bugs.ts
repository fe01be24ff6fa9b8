/** Bugs of public reports that the search is tuned on, as edits of our spec. That they are unsafe is model-labelled. */
import { before, define, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;

/** One majority of all who vote in either set. */
const ofAllVoters = (servers: string) =>
  `IsMajorityOf(UNION VoterSets(ConfigurationOf(s)), s, ${servers})`;

export const REPORTED_BUGS: Readonly<Record<string, SpecEdit>> = {
  "willemt/raft 97: a leader counts an acknowledgement of an earlier term": {
    Raft: [within("ResponseIsOfThisTerm", swap("m.term =", "m.term <="))],
  },
  "async-raft/async-raft 62: a joint phase counts the holders of an entry only once": {
    RaftMembership: [
      swap("AreEnoughFor(s, HoldersOf(s, index))", ofAllVoters("HoldersOf(s, index)")),
    ],
  },
  "microsoft/CCF 3948: an election needs one majority of all voters": {
    RaftMembership: [swap("AreEnoughFor(s, votesGranted[s])", ofAllVoters("votesGranted[s]"))],
  },
  "apache/ratis 1519: the answer to a heartbeat acknowledges the whole log": {
    Raft: [
      define(
        "AcknowledgedIndex",
        "AcknowledgedIndex(s, m) == IF m.entries = <<>> THEN LastIndex(s) ELSE LastIndexOf(m)",
      ),
      within("MatchIndexAfter", swap("IndexAnswered(m)", "Min(IndexAnswered(m), LastIndex(s))")),
    ],
  },
  "atomix/copycat 265: a heartbeat commits the entries behind it": {
    Raft: [
      within(
        "CommitIndexWithin",
        swap("LastIndexOf(m)", "IF m.entries = <<>> THEN LastIndex(s) ELSE LastIndexOf(m)"),
      ),
    ],
  },
  "willemt/raft 37: a late heartbeat erases entries": {
    Raft: [
      within(
        "LogAfter",
        swap(
          "IF EntriesAgree(s, m) THEN",
          tla`IF m.entries = <<>> /\ m.prevLogIndex > 0 /\ m.prevLogIndex + 1 < LastIndex(s)
                 /\ commitIndex[s] <= m.prevLogIndex
              THEN SubSeq(log[s], 1, m.prevLogIndex)
              ELSE IF EntriesAgree(s, m) THEN`,
        ),
      ),
    ],
  },
  "microsoft/CCF 5674: a leader that steps down erases what it has not committed": {
    Raft: [
      within(
        "AdoptTerm",
        swap(
          "UNCHANGED <<log,",
          tla`log' = [log EXCEPT ![s] = IF role[s] = Leader THEN SubSeq(@, 1, commitIndex[s]) ELSE @]
  /\ UNCHANGED <<`,
        ),
      ),
    ],
  },
  "jgroups-extras/jgroups-raft 23: a snapshot sets the term to that of its last entry": {
    RaftSnapshots: [
      within(
        "HandleInstallSnapshotRequest",
        swap(
          "HearLeader(s, m)",
          tla`currentTerm' = [currentTerm EXCEPT ![s] = IF TermIsStale(s, m) THEN @ ELSE m.lastIncludedTerm]
  /\ votedFor' = [votedFor EXCEPT ![s] = VoteAfter(s, m)]
  /\ role' = [role EXCEPT ![s] = IF TermIsStale(s, m) THEN @ ELSE Follower]
  /\ VolatileStateEndsWithRole(s)`,
        ),
      ),
    ],
  },
  "deventlab/d-engine 381: a leader that has applied its log reads without a round": {
    RaftComplete: [
      swap(
        "AreEnoughFor(s, ConfirmersOf(s, read))",
        tla`lastApplied[s] = LastIndex(s) \/ AreEnoughFor(s, ConfirmersOf(s, read))`,
      ),
    ],
  },
  "RedisLabs/raft 49: a request from index 0 is put behind the snapshot": {
    RaftComplete: [
      before(
        "DoHandleAppendEntriesRequest",
        tla`AppendsBehindSnapshot(s, m) ==
  /\ CanReceive(m) /\ m.to = s /\ MayBeOverwritten(s, m)
  /\ log' = [log EXCEPT ![s] = SubSeq(@, 1, snapshotIndex[s]) \o m.entries]
  /\ Send({[type |-> AppendEntriesResponse, from |-> s, to |-> m.from, term |-> m.term,
            success |-> TRUE, matchIndex |-> LastIndexOf(m)]})
  /\ HearLeader(s, m)
  /\ UNCHANGED <<commitIndex, lastApplied, historyVars>>`,
      ),
      within(
        "DoHandleAppendEntriesRequest",
        swap(
          "== HandleAppendEntriesRequest(s, m)",
          tla`==
  (IF m.type = AppendEntriesRequest /\ m.prevLogIndex = 0 /\ snapshotIndex[s] > 0 /\ ~TermIsStale(s, m)
   THEN AppendsBehindSnapshot(s, m) ELSE HandleAppendEntriesRequest(s, m))`,
        ),
      ),
    ],
  },
};
