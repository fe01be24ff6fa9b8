/** Criteria for answers that change the steps of a design with logs. See behaviors.ts. */

import {
  ACKS,
  allSteps,
  LONG_LOG_PLANS,
  OLD_ENTRY_PLANS,
  plannedSteps,
  READS,
} from "./behaviors.ts";
import { logs, type Question } from "./question.ts";

const ALL_OF_ACKS = "INIT CommitsInit NEXT Next_ VIEW Alike_";
const PLANNED = "INIT PlanInit_ NEXT Next_";

// After a commit of the last index, the answer decides nothing more. So the search skips that commit
// where it is known to be safe: by Raft's own rule, and if every server holds the entry.
const WITH_OLD_ENTRIES = {
  models: [logs(3, 4, 2), logs(5, 4, 1)],
  steps: ALL_OF_ACKS,
  definitions: String.raw`${allSteps(ACKS, "MaxLen - 1")}
CommitOld_(l_, i_) == IsOld(l_, i_) /\ (i_ = MaxLen => Holders(l_, i_) # Server) /\ CommitOld(l_, i_)
Next_ == Steps_ \/ \E l_ \in Server, i_ \in 1..MaxLen : CommitOld_(l_, i_)`,
};

const OLD_ENTRY_RUNS = {
  models: [3, 4, 5, 7, 11].map((count) => logs(count, 11, 4)),
  steps: PLANNED,
  definitions: String.raw`${plannedSteps(ACKS, OLD_ENTRY_PLANS)}
CommitOld_ == UNCHANGED plan_ /\ \E l_ \in Server, i_ \in 1..MaxLen : CommitOld(l_, i_)
Next_ == Planned_ \/ CommitOld_`,
};

// The question asks for some safe case, and not for all. So only the simplest one is required.
const UNCOMMITTED_ENTRY = {
  fault: "too-strict",
  cases: String.raw`{p_ \in {s_ \in Server : role[s_] = "leader" /\ term[s_] = 2} \X (1..MaxLen) :
    /\ IsOld(p_[1], p_[2]) /\ Acknowledgers(p_[1], p_[2]) = Server
    /\ \A s_ \in Server : log[s_] = log[p_[1]]
    /\ ~MayCommitOld(p_[1], p_[2])}`,
  says: "No future leader can lack the old entry at index $2. But MayCommitOld does not let $1 commit it.",
} as const;

export const OLD_ENTRIES: Question = {
  head: "MayCommitOld(l, i)",
  knowledge: {
    whole: ["log", "term"],
    own: ["role"],
    given: ["IsPending"],
    why: "A leader can learn only the logs and the terms of other servers. No server has committed.",
  },
  criteria: [
    {
      ...WITH_OLD_ENTRIES,
      ...UNCOMMITTED_ENTRY,
      checked:
        "The leader of term 2 commits an old entry if every server has its term and its log. The models have 4 terms, and 3 servers with 2 entries or 5 servers with 1.",
    },
    {
      ...WITH_OLD_ENTRIES,
      fault: "unsafe",
      invariants: "LeaderCompleteness",
      checked: "LeaderCompleteness holds in these models.",
    },
    {
      ...OLD_ENTRY_RUNS,
      fault: "unsafe",
      invariants: "LeaderCompleteness",
      checked:
        "It also holds in some behaviors like those of this chapter, with up to 11 servers and 11 terms.",
    },
    {
      ...OLD_ENTRY_RUNS,
      ...UNCOMMITTED_ENTRY,
      checked:
        "In these behaviors too, the leader of term 2 commits an old entry if every server has its term and its log.",
    },
  ],
};

const LOSES_ROLE = String.raw`
LosesRole_(s_) == role' = [role EXCEPT ![s_] = "follower"] /\ UNCHANGED <<term, log, committed>>
LeaderRestarts_(s_) == role[s_] = "leader" /\ LosesRole_(s_)
All_ == <<term, role, log, committed>>
OnlyRole_ == [][\A s_ \in Server : Restart(s_) => LosesRole_(s_)]_All_
AnyTime_ == [][\A s_ \in Server : LosesRole_(s_) => Restart(s_)]_All_`;

const WITH_RESTARTS = {
  steps: ALL_OF_ACKS,
  models: [logs(3, 3, 2)],
  definitions: String.raw`${LOSES_ROLE}${allSteps(ACKS)}
Next_ == Steps_ \/ \E s_ \in Server : Restart(s_) \/ LeaderRestarts_(s_)`,
};

/** A restart ends the behavior, since the rest of its plan may need the leader. */
const RESTARTS_WITH_LONG_LOGS = {
  models: [3, 4, 7].map((count) => logs(count, 7, 8)),
  steps: PLANNED,
  definitions: String.raw`${LOSES_ROLE}${plannedSteps(ACKS, LONG_LOG_PLANS)}
Restart_ == plan_ # <<>> /\ plan_' = <<>> /\ \E s_ \in Server : Restart(s_) \/ LeaderRestarts_(s_)
Next_ == Planned_ \/ Restart_`,
};

const LOSES_MORE = {
  fault: "different",
  property: "OnlyRole_",
  says: 'The last step is a restart. It must make the server a "follower", and change nothing else.',
} as const;

const CANNOT_RESTART = {
  fault: "too-strict",
  property: "AnyTime_",
  says: "In the last step, a leader restarts and loses its role. Restart does not allow this step.",
} as const;

export const RESTART: Question = {
  head: "Restart(s)",
  knowledge: null,
  criteria: [
    {
      ...WITH_RESTARTS,
      models: [logs(3, 2, 2)],
      steps: "INIT CommitsInit NEXT ExerciseNext VIEW Alike_",
      fault: "unsafe",
      invariants: "LeaderCompleteness LogMatching",
      checked: "LeaderCompleteness and LogMatching hold with 3 servers, 2 terms and 2 entries.",
    },
    {
      ...WITH_RESTARTS,
      ...LOSES_MORE,
      checked: "A restart changes only the server's role, also with 3 terms.",
    },
    {
      ...WITH_RESTARTS,
      ...CANNOT_RESTART,
      checked: "In these models, a leader can restart at any time.",
    },
    {
      ...RESTARTS_WITH_LONG_LOGS,
      ...LOSES_MORE,
      checked:
        "A restart changes only the role in some behaviors with up to 7 servers and 8 entries.",
    },
    {
      ...RESTARTS_WITH_LONG_LOGS,
      ...CANNOT_RESTART,
      checked: "In these behaviors too, a leader can restart.",
    },
  ],
};

/** A read that misses nothing changes only `reader`, on which no step depends. */
const STALE_READ = String.raw`\E f_ \in Server :
    commitIndex[f_] # Len(committed) /\ \E l_ \in Server : FollowerRead(f_, l_)`;

const WITH_READS = {
  models: [logs(3, 3, 2), logs(5, 2, 2)],
  steps: "INIT ReadsInit NEXT Next_ VIEW Alike_",
  definitions: String.raw`${allSteps(READS)}
LearnCommit_ == \E l_ \in Server :
  role[l_] = "leader" /\ commitIndex[l_] > 0 /\ \E f_ \in Firsts_ : LearnCommit(f_, l_)
FollowerRead_ == ${STALE_READ}
Next_ == Steps_ \/ LearnCommit_ \/ FollowerRead_`,
};

const READS_OF_LONG_LOGS = {
  models: [3, 4, 7].map((count) => logs(count, 7, 8)),
  steps: PLANNED,
  definitions: String.raw`${plannedSteps(READS, LONG_LOG_PLANS)}
LearnCommit_ == UNCHANGED plan_ /\ \E l_ \in Server : LearnCommit(S_[2], l_)
FollowerRead_ == UNCHANGED plan_ /\ ${STALE_READ}
Next_ == Planned_ \/ LearnCommit_ \/ FollowerRead_`,
};

// The question does not ask for the shortest wait. So the read index may be the leader's last index.
const NEEDLESS_WAIT = {
  fault: "too-strict",
  cases: String.raw`{p_ \in Server \X {l_ \in Server : MayRead(l_) /\ commitIndex[l_] = Len(log[l_])} :
    /\ p_[1] # p_[2] /\ commitIndex[p_[1]] = commitIndex[p_[2]]
    /\ term[p_[1]] = term[p_[2]] /\ log[p_[1]] = log[p_[2]]
    /\ ~MayServe(p_[1], p_[2])}`,
  says: "The leader $2 is confirmed, and has committed its whole log. $1 has its term, its log and its commit index. But MayServe makes $1 wait.",
} as const;

export const FOLLOWER_READ: Question = {
  head: "MayServe(f, l)",
  knowledge: {
    own: ["commitIndex", "log", "role"],
    whole: ["term"],
    why: "The follower knows its own variables, and what the leader tells it. The leader can ask for the terms of others. No server has committed, reader or missed.",
  },
  criteria: [
    {
      ...WITH_READS,
      ...NEEDLESS_WAIT,
      checked:
        "A follower may answer if it has caught up with a confirmed leader whose whole log is committed. The models have 2 entries, and 3 servers with 3 terms or 5 servers with 2.",
    },
    {
      ...WITH_READS,
      fault: "unsafe",
      invariants: "NoStaleRead",
      checked: "NoStaleRead holds in all states of these models.",
    },
    {
      ...READS_OF_LONG_LOGS,
      fault: "unsafe",
      invariants: "NoStaleRead",
      checked: "It also holds in some behaviors with up to 7 servers and 8 entries.",
    },
    {
      ...READS_OF_LONG_LOGS,
      ...NEEDLESS_WAIT,
      checked: "In these behaviors too, a follower that has caught up may answer.",
    },
  ],
};
