import type { Server, ServerId, Term } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";
import { type Log, type QuietLog, quietLog } from "../monitoring/log.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import { type DiskCost, isFarSlower, SPANS, type Span } from "./disk-cost.ts";
import type { Handover } from "./handover.ts";
import type { Members } from "./members.ts";

/** A leader stays for so long after a transfer has chosen it, and after an attempt of its own. */
const STAY_MILLISECONDS = 60_000;

interface SlowDiskOptions {
  readonly core: Server;
  readonly diskCost: DiskCost;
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
  readonly #log: QuietLog;
  #stay = { term: 0, until: 0 };

  constructor(options: SlowDiskOptions) {
    this.#options = options;
    this.#log = quietLog(options.log);
  }

  /** Keeps the leadership of that term here for a while. */
  stayIn(term: Term): void {
    if (term >= this.#stay.term)
      this.#stay = { term, until: performance.now() + STAY_MILLISECONDS };
  }

  /** Called once in each heartbeat interval. */
  check(): void {
    const { core, diskCost } = this.#options;
    const isSuspected = core.role === "Leader" && SPANS.some((span) => this.#isSuspected(span));
    diskCost.watchPool(isSuspected);
    if (!isSuspected) return;

    for (const span of SPANS) this.#checkDisk(span);
    this.#checkPool();
  }

  #isSuspected(span: Span): boolean {
    return this.#findFasterMajority(span, this.#options.diskCost.findSuspected(span)) !== null;
  }

  #checkDisk(span: Span): void {
    const { core, diskCost, handover, step } = this.#options;
    const own = diskCost.findUsual(span, "disk");
    const faster = this.#findFasterMajority(span, own);
    if (faster === null || this.#mustStay) return;

    // Commands would wait while a successor catches up.
    const hasCommitted = (voter: ServerId) => (core.matchIndex.get(voter) ?? 0) >= core.commitIndex;
    const [successor] = handover.rank(faster.filter(hasCommitted));
    if (successor !== undefined)
      step(() => this.#handOver(successor, span, diskCost.findMean(span)));
  }

  /** The program's own work would follow the leadership, so a handover would not help. */
  #checkPool(): void {
    const own = this.#options.diskCost.findUsual("recent", "pool");
    if (this.#findFasterMajority("recent", own) === null) return;
    this.#log("warn", "commands wait for a thread of Node's pool", "", {
      milliseconds: Number(own.toFixed(1)),
      remedy: "raise UV_THREADPOOL_SIZE above the number of calls that the program runs at a time",
    });
  }

  get #mustStay(): boolean {
    const { core, handover } = this.#options;
    if (handover.isInProgress || core.configuration.newVoters.length > 0) return true;
    return core.currentTerm === this.#stay.term && performance.now() < this.#stay.until;
  }

  /** The voters whose disks are far faster; null unless they are a majority. */
  #findFasterMajority(span: Span, own: number): readonly ServerId[] | null {
    const { core } = this.#options;
    const isFaster = (voter: ServerId) => isFarSlower(own, this.#readCost(voter, span));
    return hasMajority(core, isFaster) ? core.configuration.voters.filter(isFaster) : null;
  }

  /** The cost of a peer's disk. It is infinite if the peer reports none, or could not lead. */
  #readCost(voter: ServerId, span: Span): number {
    const { core, members } = this.#options;
    if (voter === core.id || !members.gate.answers(voter)) return Infinity;
    const peer = members.findPeer(voter);
    return peer?.whyUnfitToLead === null ? (peer.report?.diskCosts[span] ?? Infinity) : Infinity;
  }

  #handOver(successor: ServerId, span: Span, own: number): void {
    const { core, handover, counters, log } = this.#options;
    const fields = {
      flushMilliseconds: Number(own.toFixed(1)),
      successor,
      successorFlushMilliseconds: Number(this.#readCost(successor, span).toFixed(1)),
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
