/**
 * The parameters of a walk. As in the simulator, each walk draws its own, because one set of them
 * finds what another misses (Groce et al., "Swarm Testing", 2012).
 */

import type { Random } from "../../../../fuzz/sim/random.ts";
import { type MessageName, MODULE, type ModuleName } from "../../../../trace/protocol/index.ts";

/** The weights of what may be done next, and the bounds of a walk. */
export type WalkParameters = Readonly<ReturnType<typeof drawParameters>>;

/** The module of the forgotten rule. Snapshots and reads are tried only for their own rules. */
export type Concern = ModuleName;

/** The types of messages that a walk may choose to delay. */
const DELAYED: Readonly<Record<Concern, readonly MessageName[]>> = {
  Raft: MODULE.Raft.messages,
  RaftSnapshots: [
    ...MODULE.RaftSnapshots.messages,
    "AppendEntriesRequest",
    "AppendEntriesResponse",
  ],
  RaftReads: [...MODULE.RaftReads.messages, "AppendEntriesRequest"],
  RaftLeadership: MODULE.Raft.messages,
  RaftMembership: MODULE.Raft.messages,
};

/** In thousandths: how many walks are a `LeadershipWalk`. */
const LEADERSHIP_WALKS = 500;

/**
 * The parameters of a new walk. @param isAboutRestart whether the forgotten rule is about restarts
 */
export function drawParameters(random: Random, concern: Concern, isAboutRestart: boolean) {
  const isLeadershipWalk = random.happens(LEADERSHIP_WALKS);
  const sometimes = (min: number, max: number): number =>
    random.happens(500) ? 0 : random.between(min, max);
  const ofSnapshots = (max: number): number =>
    concern === "RaftSnapshots" ? random.between(1, max) : 0;
  const ofReads = (max: number): number => (concern === "RaftReads" ? random.between(1, max) : 0);
  const restartWeight = (): number => {
    if (isAboutRestart) return random.between(2, 12);
    return random.happens(700) ? 0 : random.between(1, 4);
  };
  return {
    steps: random.between(20, 90),
    /** How many terms and entries the walk may add. */
    terms: random.between(isLeadershipWalk ? 3 : 1, 5),
    entries: random.between(1, 3),
    timeout: random.between(1, 8),
    deliver: random.between(20, 60),
    /** The weight of delivering a message that is delayed or out of date. */
    deliverLate: sometimes(1, 16),
    deliverAgain: sometimes(1, 6),
    request: random.between(2, 16),
    send: random.between(6, 30),
    commit: random.between(5, 60),
    apply: concern === "Raft" ? sometimes(2, 12) : random.between(2, 20),
    restart: restartWeight(),
    compact: ofSnapshots(12),
    installSnapshot: ofSnapshots(12),
    read: ofReads(14),
    confirm: ofReads(14),
    answer: ofReads(40),
    /** In thousandths: how many timeouts are skipped while messages are in flight. */
    skipsTimeout: random.pick([300, 800, 950]),
    /** In thousandths: in how many terms all servers are connected. */
    connectedTerms: random.pick([0, 200, 500, 1000]),
    /** In thousandths: how many messages of `delayedType` are delayed when they are sent. */
    delayed: random.pick([0, 0, 200, 700]),
    delayedType: random.pick([null, ...DELAYED[concern]]),
    /** In thousandths: how many requests begin with the first entry that the peer lacks. */
    sendsMissing: random.pick([200, 600, 900]),
    /**
     * In thousandths: how many of the other requests have the whole log. The rest have any slice.
     */
    sendsWhole: random.pick([0, 300, 700]),
    /** Whether it is a `LeadershipWalk`. */
    isLeadershipWalk,
    /** In thousandths: to how many of its reachable peers a leader sends entries in each round. */
    replicates: random.pick([300, 600, 900]),
    /** In thousandths: how many acknowledgements, and how many confirmations, are delayed. */
    acknowledgesLate: random.pick([0, 300, 700]),
    confirmsLate: random.pick([200, 500, 800]),
  };
}
