/** A stall is a missed demand of progress. These are its causes, as data and in words. */
import { counted } from "../../../../../support/counted.ts";

/**
 * What is missing when a demand of progress is missed. For example, after 40 election timeouts
 * without faults, s2 has applied 3 of 5 committed entries. That is `{ kind: "notApplied", server:
 * "s2", applied: 3, committed: 5 }`. Code decides by the kind, and only a report reads the words.
 */
export type Stall =
  | { kind: "noLeader"; way?: ElectionWay }
  | { kind: "leaderResigns" }
  | { kind: "quorumLosesLeader" }
  | { kind: "timersElapse" }
  | { kind: "leaderIgnored"; server: string; leader: string; term: number; requests: number }
  | { kind: "noCommit" }
  | { kind: "lastEntryNotCommitted"; leader: string }
  | { kind: "commitNotLearned"; server: string; leader: string }
  | { kind: "notApplied"; server: string; applied: number; committed: number; way?: CatchUpWay }
  | { kind: "noCommitInSeries"; committed: number }
  | { kind: "stalledLeader" | "stalledFollowers"; servers: string }
  | { kind: "returnDeposes"; server: string; leader: string; term: number }
  | { kind: "noAnswerToChange"; leader: string; change: string }
  | { kind: "noAnswer" }
  | { kind: "noReadAtLeader" }
  | { kind: "noReadAtFollower" }
  | { kind: "noReadAtLearner" }
  | { kind: "noIdleReadAtLeader"; leader: string }
  | { kind: "noIdleReadAtMember" | "idleReadsRejected"; server: string; leader: string }
  | { kind: "readDropped"; leader: string; read: string }
  | { kind: "noChange" }
  | { kind: "transferWithoutElection" }
  | { kind: "targetLoses"; target: string }
  | { kind: "transferElectsOther"; asked: string; target: string; winner: string }
  | { kind: "transferToLearner"; leader: string; learner: string; command: string }
  | { kind: "endlessStorm"; deliveries: number };

/** How the two basic demands are missed. Only the moves show that: `stall-ways.ts` reads them. */
const WAYS_BY_DEMAND = {
  LeaderIsElected: ["noCandidate", "votesNotCounted", "voteUnanswered", "votesRejected"],
  FollowersCatchUp: [
    "commitNotApplied",
    "snapshotRepeats",
    "entriesRejected",
    "entriesIgnored",
    "entriesNotSent",
    "commitNotLearned",
  ],
} as const;

export type ElectionWay = (typeof WAYS_BY_DEMAND.LeaderIsElected)[number];
export type CatchUpWay = (typeof WAYS_BY_DEMAND.FollowersCatchUp)[number];

/** The demands that separate bugs miss in separate ways. `--allow` takes each way by itself. */
const KINDS_BY_DEMAND: Readonly<
  Record<string, readonly (Stall["kind"] | ElectionWay | CatchUpWay)[]>
> = {
  ...WAYS_BY_DEMAND,
  CommandsCommit: ["noCommitInSeries"],
  ClientsAreAnswered: ["noAnswerToChange"],
  HealthyDisksCommit: ["stalledLeader", "stalledFollowers"],
  LastEntryCommits: ["lastEntryNotCommitted", "commitNotLearned"],
  ReadsAreServed: ["noReadAtLeader", "noReadAtFollower", "noReadAtLearner"],
  TransfersComplete: ["transferWithoutElection", "targetLoses", "transferElectsOther"],
  ReadsNeedNoWrite: ["noIdleReadAtLeader", "noIdleReadAtMember", "idleReadsRejected"],
};

/** Such as `LastEntryCommits@commitNotLearned`. */
export const NARROW_DEMANDS: readonly string[] = Object.entries(KINDS_BY_DEMAND).flatMap(
  ([demand, kinds]) => kinds.map((kind) => `${demand}@${kind}`),
);

/** The name of `NARROW_DEMANDS` for a stall; undefined if its demand has only its own name. */
export function nameNarrowDemand(property: string, stall: Stall): string | undefined {
  const kind = ("way" in stall && stall.way) || stall.kind;
  return KINDS_BY_DEMAND[property]?.includes(kind) ? `${property}@${kind}` : undefined;
}

const NO_COMMAND = "No client has sent a command in that time";
const NO_WRITE = "A read must not wait for the next command";

/** The end of a sentence such as "after 40 election timeouts without faults, …". */
export function describeStall(stall: Stall): string {
  switch (stall.kind) {
    case "noLeader":
      return "no server leads";
    case "leaderResigns":
      return "no leader lasts for an election timeout. One has stepped down before any election began";
    case "quorumLosesLeader":
      return "no leader lasts for two election timeouts, although a majority of the voters is up. If a leader checks its quorum, it must count itself, and no learner";
    case "timersElapse":
      return "election timers still elapse. A leader must send heartbeats, and they must reset the timer";
    case "leaderIgnored":
      return `${stall.server} begins an election, although ${stall.leader} leads term ${stall.term}. It has received the last ${stall.requests} AppendEntries of ${stall.leader}, and has answered none as a follower of that term`;
    case "noCommit":
      return "new commands are not committed";
    case "lastEntryNotCommitted":
      return `${stall.leader} still leads and has not committed its own last entry. ${NO_COMMAND}`;
    case "commitNotLearned":
      return `${stall.server} has not learned that the last entry of the leader ${stall.leader} is committed. ${NO_COMMAND}`;
    case "notApplied":
      return `${stall.server} has applied only ${stall.applied} of ${stall.committed} committed entries`;
    case "noCommitInSeries":
      return `new commands are not committed. Before that, ${counted(stall.committed, "command")} in a row were. Look for a queue or a count that never gives a place back`;
    case "stalledLeader":
    case "stalledFollowers":
      return `new commands are not committed while the writes of ${stall.servers} do not end. The other servers are a majority, and their disks work`;
    case "returnDeposes":
      return `${stall.server} begins a term after ${stall.term}, although a majority hears the leader ${stall.leader}. When it returns, it deposes that leader`;
    case "noAnswerToChange":
      return `${stall.leader} still leads, and has committed the change ${stall.change}, but does not acknowledge it`;
    case "noAnswer":
      return "commands are committed, but no client learns that";
    case "noReadAtLeader":
      return "the leader serves no read";
    case "noReadAtFollower":
      return "a follower neither serves a read nor rejects it";
    case "noReadAtLearner":
      return "a learner neither serves a read nor rejects it";
    case "noIdleReadAtLeader":
      return `the leader ${stall.leader} serves no read. ${NO_WRITE}`;
    case "noIdleReadAtMember":
      return `${stall.server} neither serves its reads nor rejects them, although ${stall.leader} leads. ${NO_WRITE}`;
    case "idleReadsRejected":
      return `${stall.server} rejects its reads while nobody writes, although ${stall.leader} leads. Earlier in this run, it has served one as a follower`;
    case "readDropped":
      return `${stall.leader} still leads, but has neither served nor rejected the read ${stall.read}. No client has repeated it or written since`;
    case "noChange":
      return "the leader completes no change of members";
    case "transferWithoutElection":
      return "the leader begins transfers, but none leads to an election";
    case "targetLoses":
      return `${stall.target} campaigned, and lost that election`;
    case "transferElectsOther":
      return `${stall.asked} was asked for a transfer to ${stall.target}, and ${stall.winner} was elected`;
    case "transferToLearner":
      return `${stall.leader} begins a transfer to the learner ${stall.learner}, which cannot be elected. Meanwhile it does not take the command ${stall.command}`;
    case "endlessStorm":
      return `the storm goes on. No client asks for anything, and more than ${stall.deliveries} messages have arrived`;
  }
}
