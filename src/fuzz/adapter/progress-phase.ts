/** What a cluster must achieve in one phase without faults. */
import { FaultFreeRun, HEARTBEAT } from "./fault-free.ts";
import type { AdapterHost } from "./host.ts";
import type { ClientRequest } from "./requests.ts";
import type { AdapterWorld } from "./world.ts";

/** How long a cluster may take for progress. */
export interface ProgressLimits {
  /** Election timeouts. */
  readonly timeouts: number;
  /**
   * Calls. Without this limit, servers that answer each message with several others would never
   * reach the timeout.
   */
  readonly calls: number;
}

/** Whether progress can still be judged in this run. */
export function canJudgeProgress({ violation, progressExcuse }: AdapterWorld): boolean {
  return violation === null && progressExcuse === null;
}

function isAcknowledged({ answer }: ClientRequest): boolean {
  return answer?.index !== undefined;
}

/** One phase without faults. It has one client, which asks again until it is served. */
export class ProgressPhase {
  readonly #world: AdapterWorld;
  readonly #run: FaultFreeRun;
  readonly #limits: ProgressLimits;
  readonly #deadline: number;
  readonly #commands: ClientRequest[] = [];
  #proposedAt = Number.NEGATIVE_INFINITY;
  #proposedInTerm = -1;

  constructor(world: AdapterWorld, limits: ProgressLimits) {
    this.#world = world;
    this.#limits = limits;
    this.#run = new FaultFreeRun(world, limits.calls);
    // A leader may go back by one entry a heartbeat, and then send one entry a heartbeat.
    const entries = Math.max(...world.hosts.map(({ state }) => state.lastIndex));
    this.#deadline = limits.timeouts * this.#run.electionTimeout + 4 * entries * HEARTBEAT;
  }

  async judge(): Promise<void> {
    const world = this.#world;
    const run = this.#run;
    await this.#expect("LeaderIsElected", () => (run.leader ? null : "no server leads"));
    if (world.parameters.clients > 0) await this.#expectService();
    const areAllUp = world.hosts.every(({ isUp }) => isUp);
    await this.#expectCatchUp();
    if (!areAllUp) return;
    if (world.parameters.firstVoters > 0) {
      await this.#expectChange();
      await this.#expectCatchUp();
    }
    await this.#expect("LeadersStay", () =>
      run.now - run.lastElectionAt > run.electionTimeout
        ? null
        : "election timers still elapse. A leader must send heartbeats, and they must reset the timer",
    );
    if (world.offers.handover && world.parameters.handoverEvery > 0) await this.#expectTransfer();
  }

  async #expectCatchUp(): Promise<void> {
    const run = this.#run;
    const goal = run.leader?.state.commitIndex ?? 0;
    await this.#expect("FollowersCatchUp", () => {
      const behind = run.running.find((host) => host.applied < goal && this.#isMember(host));
      if (behind === undefined) return null;
      return `${behind.id} has applied only ${behind.applied} of ${goal} committed entries`;
    });
  }

  /** Only a command that is proposed from now on counts. */
  async #expectCommit(): Promise<void> {
    const commands = this.#commands;
    commands.length = 0;
    await this.#expect("CommandsCommit", () =>
      commands.some((each) => each.isCommitted || isAcknowledged(each))
        ? null
        : "new commands are not committed",
    );
  }

  async #expectService(): Promise<void> {
    const { offers } = this.#world;
    const commands = this.#commands;
    await this.#expectCommit();
    if (offers.answers || this.#world.extraJudge?.clients) {
      await this.#expect("ClientsAreAnswered", () =>
        commands.some(isAcknowledged) ? null : "commands are committed, but no client is told so",
      );
    }
    if (offers.reads !== undefined) await this.#expectReads();
  }

  /** The leader and one other member are asked together. */
  async #expectReads(): Promise<void> {
    const world = this.#world;
    const run = this.#run;
    const readsAtLeader: ClientRequest[] = [];
    const readsAtOther: ClientRequest[] = [];
    const learner = run.running.find((host) => this.#isMember(host) && !this.#isVoter(host));
    const isServed = () => readsAtLeader.some(isAcknowledged);
    const isAnswered = () => readsAtOther.some(({ answer }) => answer !== null);
    await this.#expect(
      "ReadsAreServed",
      () => {
        if (!isServed()) return "the leader serves no read";
        return isAnswered()
          ? null
          : `a ${learner ? "learner" : "follower"} neither serves a read nor refuses it`;
      },
      this.#throttled(2 * HEARTBEAT, (leader) => {
        if (!isServed()) readsAtLeader.push(world.read(0, leader));
        const other = learner && this.#isMember(learner) ? learner : (this.#follower() ?? leader);
        if (!isAnswered()) readsAtOther.push(world.read(0, other));
      }),
    );
  }

  /** A leader may refuse a change. But one that has made changes before must not refuse all for ever. */
  async #expectChange(): Promise<void> {
    const world = this.#world;
    const run = this.#run;
    const { index } = world.members.committed;
    if (!world.members.canChange(world.hosts)) return;
    let attempts = 0;
    const isDone = () => {
      const { committed } = world.members;
      return committed.index > index && committed.voterSets.length === 1;
    };
    await this.#expect(
      "ChangesComplete",
      () => (isDone() ? null : "the leader completes no change of members"),
      // A leader may drop a change that follows a command, and then refuse the next change too.
      // So there are several attempts between two commands.
      this.#throttled(run.electionTimeout / 4, (leader) => {
        const current = world.members.committed.voterSets.at(-1) ?? [];
        const others = world.hosts.filter((host) => host !== leader);
        const toggled = others[attempts++ % others.length];
        const voters = world.hosts
          .filter((host) => current.includes(host.id) !== (host === toggled))
          .map(({ serverIndex }) => serverIndex);
        if (voters.length === 0) return;
        world.apply({
          type: "change",
          server: leader.serverIndex,
          voters,
          learners: [],
          held: false,
        });
      }),
    );
  }

  /**
   * A leader may refuse a transfer by sending nothing. But if it begins transfers, one of them must
   * lead to a new leader.
   */
  async #expectTransfer(): Promise<void> {
    const world = this.#world;
    const run = this.#run;
    const { leader } = run;
    const targets = run.running.filter((host) => host !== leader && this.#isVoter(host));
    if (leader === undefined || targets.length === 0) return;
    const { term } = leader.state;
    let attempts = 0;
    let movesSeen = world.records.length;
    let hasBegun = false;
    const isRefused = () => {
      hasBegun ||= world.records
        .slice(movesSeen)
        .some(({ move, sent }) => move?.type === "handover" && sent?.length);
      movesSeen = world.records.length;
      return attempts > 0 && !hasBegun;
    };
    const hasNewLeader = () => (run.leader?.state.term ?? term) > term;
    await this.#expect(
      "TransfersComplete",
      () =>
        hasNewLeader() || isRefused()
          ? null
          : "the leader begins transfers, but none leads to an election",
      this.#throttled(run.electionTimeout / 2, ({ serverIndex: server }) => {
        const to = targets[attempts++ % targets.length]?.serverIndex ?? server;
        world.apply({ type: "handover", server, to, held: false });
      }),
    );
    if (hasNewLeader() && world.parameters.clients > 0) await this.#expectCommit();
  }

  #isMember({ id }: AdapterHost): boolean {
    return this.#world.members.committed.members.includes(id);
  }

  #isVoter({ id }: AdapterHost): boolean {
    return this.#world.members.committed.voterSets.some((voters) => voters.includes(id));
  }

  #follower(): AdapterHost | undefined {
    return this.#run.running.find((host) => !host.leads && this.#isVoter(host));
  }

  /** Returns a function that calls `ask` with the leader, at most once in each interval. */
  #throttled(interval: number, ask: (leader: AdapterHost) => void): () => void {
    const run = this.#run;
    let askedAt = Number.NEGATIVE_INFINITY;
    return () => {
      const { leader } = run;
      if (leader === undefined || run.now - askedAt < interval) return;
      askedAt = run.now;
      ask(leader);
    };
  }

  /**
   * Runs until `missing` returns null, or fails at the deadline. `ask` may queue a request before
   * each step.
   */
  async #expect(property: string, missing: () => string | null, ask?: () => void): Promise<void> {
    const world = this.#world;
    const run = this.#run;
    while (canJudgeProgress(world)) {
      const problem = missing();
      if (problem === null) return;
      if (run.now > this.#deadline || run.isFlooded) return this.#fail(property, problem);
      this.#propose();
      ask?.();
      await run.step();
    }
  }

  /** Each new leader gets a command: without an empty entry, it needs one to commit older entries (§5.4.2). */
  #propose(): void {
    const { leader, now, electionTimeout } = this.#run;
    if (leader === undefined || this.#world.parameters.clients === 0) return;
    const isRecent =
      leader.state.term === this.#proposedInTerm && now - this.#proposedAt < electionTimeout;
    if (isRecent && this.#commands.length > 0) return;
    this.#proposedInTerm = leader.state.term;
    this.#proposedAt = now;
    this.#commands.push(this.#world.propose(leader));
  }

  #fail(property: string, problem: string): void {
    const world = this.#world;
    const run = this.#run;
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
    const { calls, timeouts } = this.#limits;
    const time = run.isFlooded ? `${calls} calls` : `${timeouts} election timeouts`;
    const down = world.hosts.filter(({ isUp }) => !isUp).map(({ id }) => id);
    const without = down.length === 0 ? "" : `, with ${down.join(" and ")} down`;
    world.fail({ property, explanation: `after ${time} without faults${without}, ${problem}` });
  }
}
