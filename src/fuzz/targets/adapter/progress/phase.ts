/** One phase without faults, which runs until something that is demanded has happened. */

import { nameStallCase } from "../world/checks/skips.ts";
import { describeStall, type Stall } from "../world/checks/stall-causes.ts";
import { addWay } from "../world/checks/stall-ways.ts";
import type { AdapterHost } from "../world/host.ts";
import type { ClientRequest } from "../world/requests.ts";
import type { AdapterWorld } from "../world/world.ts";
import { FaultFreeRun, HEARTBEAT } from "./fault-free.ts";
import { identifyStall } from "./stalls.ts";

/** How long a cluster may take for progress. */
export interface ProgressLimits {
  /** Election timeouts. */
  readonly timeouts: number;
  /**
   * After so many deliveries, the links drop most messages. Servers that answer each message with
   * several others would otherwise never reach the timeout.
   */
  readonly calls: number;
  /** The phase ends once this property holds. Shrinking needs no more than that. */
  readonly lastProperty?: string;
}

/** No later demand relies on these. So a run that skips one goes on with the next. */
export const SEPARATE_DEMANDS = [
  "LastEntryCommits",
  "ReadsAreAnswered",
  "ClientsAreAnswered",
  "ReadsAreServed",
  "ChangesComplete",
  "TransfersGoToVoters",
  "TransfersComplete",
  "QuorumKeepsLeader",
  "ReadsNeedNoWrite",
  "LeaderIsFollowed",
  "NewTermsHaveCause",
  "HealthyDisksCommit",
];
/** After so many election timeouts, any other stall ends the phase if it is of a skipped kind. */
const TIMEOUTS_IF_SKIPPED = 6;

/** Whether progress can still be checked in this run. */
export function canCheckProgress({ violation, progressExcuse }: AdapterWorld): boolean {
  return violation === null && progressExcuse === null;
}

/** Whether a command is committed or a read is served, according to the answer to its client. */
export function isAcknowledged({ answer }: ClientRequest): boolean {
  return answer?.index !== undefined;
}

/**
 * A part of a run without faults, in which the cluster must make progress. No Raft can promise
 * progress while messages are lost, so it is demanded only here. Every message arrives, and no
 * server crashes. A minority may stay down. One client writes, and asks again until it is served.
 *
 * For example, the faults end while s3 is down and nobody leads. The phase calls
 * `expect("LeaderIsElected", …)`, which lets time pass until s1 or s2 leads. Then it expects a
 * commit, and so on. If a demand is still missed after 40 election timeouts, and some time for long
 * logs, the run fails with a stall. Otherwise the faults may begin again.
 */
export class Phase {
  readonly world: AdapterWorld;
  readonly run: FaultFreeRun;
  /** The client's commands since `expectCommit` was last called. */
  readonly commands: ClientRequest[] = [];
  readonly #limits: ProgressLimits;
  readonly #duration: number;
  readonly #upAtStart: readonly AdapterHost[];
  #deadlineFrom = 0;
  #proposedAt = Number.NEGATIVE_INFINITY;
  #proposedInTerm = -1;
  #hasMetLastProperty = false;
  #hasMissedSkipped = false;
  /** The faults of the storage that may still strike, and that nothing was blamed on yet. */
  #storageFaults: number;

  constructor(world: AdapterWorld, limits: ProgressLimits) {
    this.world = world;
    this.#limits = limits;
    this.run = new FaultFreeRun(world, limits.calls);
    this.#upAtStart = world.hosts.filter(({ isUp }) => isUp);
    this.#storageFaults = this.#upAtStart.reduce((sum, host) => sum + host.storageFaults, 0);
    // A leader may go back by one entry a heartbeat, and then send one entry a heartbeat.
    const entries = Math.max(...world.hosts.map(({ state }) => state.lastIndex));
    this.#duration = limits.timeouts * this.run.electionTimeout + 4 * entries * HEARTBEAT;
  }

  /** False after a failure, after a server has stopped, and after the last property. */
  get goesOn(): boolean {
    return (
      !this.#hasMetLastProperty &&
      !this.#hasMissedSkipped &&
      canCheckProgress(this.world) &&
      this.#upAtStart.every(({ isUp }) => isUp)
    );
  }

  /** Whether every message arrives. In a storm, a link may drop that of a single request. */
  get isReliable(): boolean {
    return this.run.stormSince === null;
  }

  /**
   * Blames a lost request on a fault of the storage, if one may have struck. Each fault strikes once,
   * so it excuses one attempt. The caller then makes another.
   *
   * @param loss what has happened, as a sentence
   */
  blameStorage(loss: string): boolean {
    if (this.#storageFaults === 0) return false;
    this.#storageFaults--;
    this.renewDeadline();
    const text = `${loss} That was not counted as a failure, because a failed write or load may be the cause. The request was made again`;
    this.world.noteProgress(loss, text);
    return true;
  }

  /** Gives the cluster its whole time again. */
  renewDeadline(): void {
    this.#deadlineFrom = this.run.now;
  }

  /**
   * Runs until `missing` returns null, or fails at the deadline. The client writes meanwhile. `ask`
   * may queue a request before each step.
   */
  async expect(property: string, missing: () => Stall | null, ask?: () => void): Promise<void> {
    const problem = await this.runWithWrites(property, missing, ask);
    if (problem !== null) this.failLate(property, problem);
  }

  /** The same, but it does not fail. @returns as `runUntil` does */
  runWithWrites(property: string, missing: () => Stall | null, ask?: () => void) {
    return this.runUntil(property, missing, () => {
      this.#propose();
      ask?.();
    });
  }

  /** As `expect`, but the client does not write. */
  async expectWithoutWrites(property: string, missing: () => Stall | null, ask?: () => void) {
    const problem = await this.runUntil(property, missing, ask);
    if (problem !== null) this.failLate(property, problem);
  }

  /**
   * The same, but it does not fail. All demands of a phase share one deadline, until
   * `renewDeadline`.
   *
   * @returns what is still missing at the deadline. Null if nothing is, or if the phase has ended
   */
  async runUntil(property: string, missing: () => Stall | null, ask?: () => void) {
    const { run } = this;
    const { skips } = this.world;
    const mayLeaveOut = SEPARATE_DEMANDS.includes(property) || skips.isAllowed(property);
    if (mayLeaveOut && skips.skipDemand(property)) return null;
    const earlyEnd = run.now + TIMEOUTS_IF_SKIPPED * run.electionTimeout;
    let comparesAt = skips.has(property) || skips.hasStallOf(property) ? earlyEnd : Infinity;
    while (this.goesOn) {
      const problem = missing();
      this.#hasMetLastProperty = problem === null && property === this.#limits.lastProperty;
      if (problem === null) return null;
      const deadline = Math.max(this.#deadlineFrom, run.stormSince ?? 0) + this.#duration;
      if (run.now > deadline || run.isOverworked) return problem;
      if (run.now > earlyEnd && skips.allowsStall(property, problem)) return problem;
      if (run.now > comparesAt) {
        if (this.#isSkipped(property, problem)) return problem;
        comparesAt = Infinity;
      }
      ask?.();
      await run.step();
    }
    return null;
  }

  #isSkipped(property: string, cause: Stall): boolean {
    const { skips } = this.world;
    if (!skips.hasStallOf(property)) return skips.has(property);
    return skips.has(nameStallCase(property, identifyStall(this.world, property, cause)));
  }

  /** Lets time pass without a write, until `isDone` or for at most `time`. */
  async wait(time: number, isDone: () => boolean): Promise<void> {
    const end = this.run.now + time;
    while (this.goesOn && this.run.now < end && !isDone()) await this.run.step();
  }

  /** Only a command that is proposed from now on counts. */
  async expectCommit(): Promise<void> {
    if (this.world.parameters.clients === 0) return;
    this.commands.length = 0;
    await this.expect("CommandsCommit", () =>
      this.commands.some((each) => each.isCommitted || isAcknowledged(each))
        ? null
        : { kind: "noCommit" },
    );
  }

  async expectCatchUp(): Promise<void> {
    const { run } = this;
    const goal = run.leader?.state.commitIndex ?? 0;
    await this.expect("FollowersCatchUp", () => {
      const behind = this.serving.find((host) => host.applied < goal && this.isMember(host));
      if (behind === undefined) return null;
      return { kind: "notApplied", server: behind.id, applied: behind.applied, committed: goal };
    });
  }

  isMember({ id }: AdapterHost): boolean {
    return this.world.members.committed.members.includes(id);
  }

  isVoter({ id }: AdapterHost): boolean {
    return this.world.members.committed.voterSets.some((voters) => voters.includes(id));
  }

  /** The running servers that can lead, apply and serve reads. A witness cannot. */
  get serving(): readonly AdapterHost[] {
    return this.run.running.filter(({ isWitness }) => !isWitness);
  }

  /** The serving voters that do not lead. */
  get followers(): readonly AdapterHost[] {
    return this.serving.filter((host) => !host.leads && this.isVoter(host));
  }

  get learner(): AdapterHost | undefined {
    return this.serving.find((host) => this.isMember(host) && !this.isVoter(host));
  }

  /** Returns a function that calls `ask` with the leader, at most once in each interval. */
  throttled(interval: number, ask: (leader: AdapterHost) => void): () => void {
    const { run } = this;
    let askedAt = Number.NEGATIVE_INFINITY;
    return () => {
      const { leader } = run;
      if (leader === undefined || run.now - askedAt < interval) return;
      askedAt = run.now;
      ask(leader);
    };
  }

  /** Each new leader gets a command: without an empty entry, it needs one to commit older entries (§5.4.2). */
  #propose(): void {
    const { leader, now, electionTimeout } = this.run;
    if (leader === undefined || this.world.parameters.clients === 0) return;
    const isRecent =
      leader.state.term === this.#proposedInTerm && now - this.#proposedAt < electionTimeout;
    // `expectCommit` empties `commands`, and then needs a new command at once.
    if (isRecent && this.commands.length > 0) return;
    this.#proposedInTerm = leader.state.term;
    this.#proposedAt = now;
    this.commands.push(this.world.propose(leader));
  }

  /**
   * Fails the run, because something is still missing at the deadline. If no correct Raft of this
   * kind could elect a leader, it only records that progress cannot be demanded.
   */
  failLate(property: string, problem: Stall): void {
    const { world, run } = this;
    if (world.skips.allowsStall(property, problem)) {
      this.renewDeadline();
      return;
    }
    this.#hasMissedSkipped ||= this.#isSkipped(property, problem);
    if (this.#hasMissedSkipped) return;
    if (world.closingPhase !== null && !world.members.isQuorum(this.#upAtStart)) {
      world.progressExcuse =
        "a leader made a server a voter while that was down, and so lost its quorum";
      return;
    }
    // The first configuration has index 0. Without a change, a failed election has no excuse.
    const hasChanged = world.members.committed.index > 0;
    if (
      world.offers.members === "apply" &&
      hasChanged &&
      !world.members.hasElectable(run.running)
    ) {
      world.progressExcuse =
        "no server could be elected after a change of members. The servers with the longest logs were no voters, or did not know that they were. Every Raft whose changes take effect when they are applied has this limit";
      return;
    }
    if (
      world.hosts.some(({ isWitness }) => isWitness) &&
      !world.members.hasElectable(run.running)
    ) {
      world.progressExcuse =
        "only a witness could be elected. Each other voter lacked entries of the witnesses whose votes it needed. Every Raft with witnesses has this limit";
      return;
    }
    const { calls, timeouts } = this.#limits;
    const storm = run.stormSince === null ? "" : `a storm of ${calls} messages and `;
    const time = run.isOverworked
      ? `${calls} writes and applies in a row`
      : `${storm}${timeouts} election timeouts`;
    const down = world.hosts.filter(({ isUp }) => !isUp).map(({ id }) => id);
    const without = down.length === 0 ? "" : `, with ${down.join(" and ")} down`;
    const slow = run.slow ? `, while the clock of ${run.slow.id} runs at half speed` : "";
    const faults = run.fault === null ? "faults" : "other faults";
    const explanation = `after ${time} without ${faults}${without}${slow}, ${describeStall(problem)}`;
    world.fail({ property, explanation, cause: addWay(world, property, problem) });
  }
}
