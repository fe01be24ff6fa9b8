import type { Server, ServerId, Term } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";
import type { Log } from "../monitoring/log.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import type { FlushTimes } from "./flush-times.ts";
import type { Handover } from "./handover.ts";
import type { Members } from "./members.ts";

/** A disk is far slower than another one if both hold. */
const SLOWER = { times: 4, byMilliseconds: 5 } as const;

/** The flushes must stay far slower for so long. */
const PATIENCE_MILLISECONDS = 4000;

/** A leader stays for so long after a transfer has chosen it, and after an attempt of its own. */
const STAY_MILLISECONDS = 60_000;

interface SlowDiskOptions {
  readonly core: Server;
  readonly flushTimes: FlushTimes;
  readonly members: Members;
  readonly handover: Handover;
  readonly counters: HostCounters;
  readonly log: Log;
  step(action: () => unknown): void;
}

/**
 * Each command waits for the leader's disk, but only for the fastest followers. So a leader hands
 * over if a majority without it has far faster disks.
 */
export class SlowDisk {
  readonly #options: SlowDiskOptions;
  /** Since when this leader's disk has been far slower; null if it is not. */
  #slowSince: number | null = null;
  #stay = { term: 0, until: 0 };

  constructor(options: SlowDiskOptions) {
    this.#options = options;
  }

  /** Keeps the leadership of that term here for a while. */
  stayIn(term: Term): void {
    if (term >= this.#stay.term)
      this.#stay = { term, until: performance.now() + STAY_MILLISECONDS };
  }

  /** Called once in each heartbeat interval. */
  check(): void {
    const { core, flushTimes } = this.#options;
    const own = core.role === "Leader" ? flushTimes.usualMinimum : null;
    const { latest } = flushTimes;
    if (own === null || latest === undefined || !this.#isMajorityFaster(own)) {
      this.#slowSince = null;
      return;
    }

    // Only a new flush shows that the disk is still slow. An idle time shows nothing.
    this.#slowSince ??= performance.now();
    const hasLasted = latest.beganAt - this.#slowSince >= PATIENCE_MILLISECONDS;
    if (!hasLasted || !this.#isMajorityFaster(latest.atLeast) || this.#mustStay) return;

    const [successor] = core.configuration.voters
      .filter((voter) => this.#isFaster(voter, own))
      .filter((voter) => (core.matchIndex.get(voter) ?? 0) >= core.commitIndex)
      .sort((one, other) => this.#readTime(one) - this.#readTime(other));
    if (successor !== undefined) this.#options.step(() => this.#handOver(successor, own));
  }

  get #mustStay(): boolean {
    const { core, handover } = this.#options;
    if (handover.isInProgress || core.configuration.newVoters.length > 0) return true;
    return core.currentTerm === this.#stay.term && performance.now() < this.#stay.until;
  }

  #isMajorityFaster(own: number): boolean {
    return hasMajority(this.#options.core, (voter) => this.#isFaster(voter, own));
  }

  #isFaster(voter: ServerId, own: number): boolean {
    const other = this.#readTime(voter);
    return own >= SLOWER.times * other && own >= other + SLOWER.byMilliseconds;
  }

  /** The time of a peer's flushes. It is infinite if the peer reports none, or could not lead. */
  #readTime(voter: ServerId): number {
    const { core, members } = this.#options;
    if (voter === core.id || !members.gate.answers(voter)) return Infinity;
    const peer = members.findPeer(voter);
    return peer?.whyUnfitToLead === null ? (peer.report?.flushMilliseconds ?? Infinity) : Infinity;
  }

  #handOver(successor: ServerId, own: number): void {
    const { core, handover, counters, log } = this.#options;
    const fields = {
      flushMilliseconds: Number(own.toFixed(1)),
      successor,
      successorFlushMilliseconds: Number(this.#readTime(successor).toFixed(1)),
    };
    // Commands wait during an attempt, so a failed one is not repeated soon.
    this.stayIn(core.currentTerm);
    void handover.begin(successor).then(({ refusal: reason }) => {
      if (reason !== null) {
        log("warn", "this leader's disk is slow, and its handover has failed", {
          ...fields,
          reason,
        });
        return;
      }
      counters.slowDiskHandovers++;
      log("warn", "this server has handed over, because its disk is slow: check it", fields);
    });
  }
}
