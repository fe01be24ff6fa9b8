import type { Server } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";
import type { Log } from "../monitoring/log.ts";
import type { Timing } from "../settings/options.ts";
import type { Backlog } from "./backlog.ts";
import { stallMilliseconds } from "./disk-stall.ts";
import type { Handover } from "./handover.ts";
import { CALL_MILLISECONDS } from "./last-call.ts";
import type { MachineTurns } from "./machine-turns.ts";
import type { Members } from "./members.ts";
import type { Proposals } from "./proposals.ts";
import type { Reads } from "./reads.ts";

/** So many election timeouts in a row are left to the healthy servers. */
const SKIPPED_TIMEOUTS = 4;

interface HungMachineOptions {
  readonly core: Server;
  readonly turns: MachineTurns;
  readonly backlog: Backlog;
  readonly members: Members;
  readonly handover: Handover;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly timing: Timing;
  readonly log: Log;
  step(action: () => unknown): void;
}

/**
 * Keeps the leadership away from a server whose state machine hangs, or is far behind. For both, the
 * limit is the time of a write on a stalled disk.
 *
 * Such a leader transfers its leadership, and never just steps down. Such a follower ignores the
 * request to take over. So if all state machines hang, or the server is alone, the term stays.
 */
export class HungMachine {
  /** Why this leader cannot commit, although it hears a majority; null if it can. */
  whyBlocked: string | null = null;
  /** When a majority last took entries, and the commit index then. */
  #flowed = { at: 0, commitIndex: 0 };
  readonly #options: HungMachineOptions;
  readonly #limit: number;
  /** Whether the current transfer was begun here. */
  #isHandingOver = false;
  /** Between two transfers the leader has time for other work, such as a change of the members. */
  #notBefore = 0;
  #skippedTimeouts = 0;

  constructor(options: HungMachineOptions) {
    this.#options = options;
    this.#limit = stallMilliseconds(options.timing);
  }

  /**
   * Why this server would be of no use as a leader; null if it would. Half of the limit is enough,
   * because a follower begins the same call later than its leader.
   */
  get whyUnfitToLead(): string | null {
    return this.#describeDelay(this.#limit / 2);
  }

  #describeDelay(limit: number): string | null {
    return this.#options.turns.overdue(limit) ?? this.#options.backlog.describeLag(limit);
  }

  /**
   * The election timeout has elapsed. Returns whether to leave the election to the others. That
   * ends if nobody wins: this server may have the best log, which it must pass on as a leader.
   */
  skipsElection(): boolean {
    // The caller forgets the leader after each timeout. So a known leader means that this is the
    // first timeout of a row.
    if (this.#options.core.knownLeader !== null) this.#skippedTimeouts = 0;
    return this.whyUnfitToLead !== null && this.#skippedTimeouts++ < SKIPPED_TIMEOUTS;
  }

  /** Called once in each heartbeat interval. */
  check(): void {
    this.#checkFollowers();
    const { core, turns, handover, proposals, reads, step } = this.#options;
    const reason = this.#describeDelay(this.#limit);
    if (reason === null) {
      if (this.#isHandingOver) step(() => handover.cancel("the state machine has returned"));
    } else if (core.role === "Leader") {
      step(() => this.#handOver(reason));
    } else if (proposals.inLog > 0 || reads.count > 0) {
      // These clients came while this server led. Another server can answer them now.
      // But a command cannot simply be sent again, so it waits longer: the call may only be slow.
      const isLost = turns.overdue(CALL_MILLISECONDS) !== null;
      // A client gives up if the text begins with "the state machine's": see `decodeRejection`.
      const forClients = `this server cannot answer, because ${reason}`;
      step(() => {
        if (isLost) proposals.abandonLog(forClients);
        reads.abandon(forClients);
      });
    }
  }

  /** Without a majority that takes entries, commands end as they do after the loss of a majority. */
  #checkFollowers(): void {
    const { core, members, proposals, reads, step } = this.#options;
    const { commitIndex, role, peers } = core;
    const paused = role === "Leader" ? peers.filter((peer) => members.isPaused(peer)) : [];
    const takesEntries = (id: string) => members.gate.answers(id) && !paused.includes(id);
    if (
      paused.length === 0 ||
      commitIndex > this.#flowed.commitIndex ||
      hasMajority(core, takesEntries)
    ) {
      this.#flowed = { at: performance.now(), commitIndex };
      this.whyBlocked = null;
    } else if (performance.now() - this.#flowed.at > this.#limit) {
      const reason = `no majority takes entries, because the state machine of ${paused.join(" and ")} is far behind`;
      this.whyBlocked = reason;
      step(() => {
        proposals.abandonAfter(commitIndex, reason);
        // A new leader's reads wait for its first commit.
        if (!core.rules.ownTermIsCommitted(core)) reads.abandon(reason);
      });
    }
  }

  #handOver(reason: string): void {
    const { handover, timing, log } = this.#options;
    if (this.#isHandingOver || handover.holdsLog || performance.now() < this.#notBefore) return;
    const ended = handover.begin(null);
    this.#isHandingOver = handover.isInProgress;
    void ended.then((answer) => {
      this.#isHandingOver = false;
      this.#notBefore = performance.now() + timing.electionTimeoutMs;
      if (answer.refusal !== null) return;
      log("warn", `this server has handed over, because ${reason}`, { leader: answer.leader });
    });
  }
}
