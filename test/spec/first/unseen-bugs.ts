/** Ten more bugs of public reports, as edits of our spec. That they are unsafe is model-labelled. */
import { define, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;

export const UNSEEN_BUGS: Readonly<Record<string, SpecEdit>> = {
  "vesoft-inc/nebula 2405: a request of any other term erases the vote": {
    Raft: [within("VoteAfter", swap("TermIsLarger(s, m)", "m.term # currentTerm[s]"))],
  },
  "wenweihu86/raft-java 22: a leader votes for another candidate of its term": {
    Raft: [within("VoteIsFree", swap("m.from}", tla`m.from} \/ role[s] = Leader`))],
  },
  "markwylde/liferaft 8: a vote is denied only to a log that is worse in term and in length": {
    Raft: [
      define(
        "LogIsUpToDate",
        tla`LogIsUpToDate(s, m) == m.lastLogTerm >= LastTerm(s) \/ LogIsAtLeastAsLong(s, m)`,
      ),
    ],
  },
  "influxdata/influxdb 1663: lengths are compared only in the voter's current term": {
    Raft: [within("LogIsAtLeastAsLong", swap("== ", tla`== m.lastLogTerm # currentTerm[s] \/ `))],
  },
  "cloud-software-foundation/c5 43: a heartbeat skips the check of the previous term": {
    Raft: [within("PreviousTermMatches", swap(" => ", tla` /\ m.entries # <<>> => `))],
  },
  "mgodave/barge 75: a leader counts a server that has only the entry before": {
    Raft: [within("HoldersOf", swap("matchIndex[s][p] >=", "matchIndex[s][p] + 1 >="))],
  },
  "camunda/camunda 30354: a follower commits what the leader has, up to the end of its own log": {
    Raft: [within("CommitIndexWithin", swap("LastIndexOf(m)", "Len(log'[s])"))],
  },
  "tikv/raft-rs 221: a candidate counts the votes of servers that are no voters": {
    RaftMembership: [
      swap(
        "AreEnoughFor(s, votesGranted[s])",
        tla`\A voters \in VoterSets(ConfigurationOf(s)) :
       2 * Cardinality(votesGranted[s]) > Cardinality(voters)`,
      ),
    ],
  },
  "willemt/raft 118: a follower accepts the snapshot of a deposed leader": {
    RaftSnapshots: [
      within("HandleInstallSnapshotRequest", swap("IF ~TermIsStale(s, m)", "IF TRUE")),
    ],
  },
  "etcd-io/etcd 20418: a read counts a round that is still open": {
    RaftReads: [
      within(
        "RoundOfRead",
        swap(
          "round[s] + 1",
          tla`IF \E read \in reads[s] : read.round = round[s] THEN round[s] ELSE round[s] + 1`,
        ),
      ),
    ],
  },
};
