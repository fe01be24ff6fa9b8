import type { Index, Server, ServerId } from "../../core/index.ts";
import type { MachineGuard } from "../guard/machine-guard.ts";
import type { Log } from "../monitoring/log.ts";
import type { UnrecordedLimits } from "./unrecorded-limits.ts";

interface UpgradeSnapshotOptions {
  readonly core: Server;
  readonly limits: UnrecordedLimits;
  readonly execution: { readonly executed: Index };
  readonly log: Log;
  readonly guard: Pick<MachineGuard, "suspectsStub">;
  takeSnapshot(): Promise<Index>;
}

/** The least time between two attempts. */
const PAUSE_MILLISECONDS = 10_000;

/**
 * Replaces the openings that have no record of `maxSessions` with a snapshot, which means the same
 * on every server. A new member cannot know the value, so it gets that snapshot and not the entries.
 *
 * It waits until a learner needs it. Until then, a replay can still undo a wrong value.
 */
export class UpgradeSnapshot {
  readonly #options: UpgradeSnapshotOptions;
  /** The last such opening that was not yet applied when this server looked in that term. */
  #ahead = { term: -1, index: 0 };
  /** Whether an attempt has failed, because the state machine may have a stub. */
  #hasStub = false;
  /** When the last attempt ended. It is infinite while one runs. */
  #endedAt = -Infinity;

  constructor(options: UpgradeSnapshotOptions) {
    this.#options = options;
  }

  /** Whether this leader sends a peer no entries yet. Voters get them, or nothing would commit. */
  holdsBack(peer: ServerId): boolean {
    const { core } = this.#options;
    if (core.role !== "Leader" || !core.configuration.learners.includes(peer)) return false;
    if (this.#hasStub) return false;
    return this.#findLast() > Math.max(core.snapshotIndex, core.matchIndex.get(peer) ?? 0);
  }

  /** Called in each turn in which a snapshot may begin. */
  check(): void {
    const { core, limits, execution, log, takeSnapshot } = this.#options;
    if (limits.lastIndex <= core.snapshotIndex || !this.#isDue) return;
    if (execution.executed < Math.min(this.#findLast(), core.log.lastIndex)) return;

    this.#endedAt = Infinity;
    void takeSnapshot()
      .then((index) => log("info", "the log no longer depends on maxSessions", { index }))
      .catch(() => this.#noteFailure())
      .finally(() => {
        this.#endedAt = performance.now();
      });
  }

  get #isDue(): boolean {
    const isNeeded = this.#options.core.configuration.learners.some((peer) => this.holdsBack(peer));
    return isNeeded && performance.now() - this.#endedAt >= PAUSE_MILLISECONDS;
  }

  /** A stub must not replace the log. The compaction logs any other cause. */
  #noteFailure(): void {
    const { guard, log } = this.#options;
    this.#hasStub = guard.suspectsStub();
    if (!this.#hasStub) return;
    const remedy = "give each new server the cluster's maxSessions";
    log("warn", "the snapshot shows no state, so new servers get the whole log", { remedy });
  }

  /** One look ahead in a term is enough for a leader, because it records its own openings. */
  #findLast(): Index {
    const { core, limits, execution } = this.#options;
    if (this.#ahead.term !== core.currentTerm) {
      const checked = Math.max(execution.executed, core.snapshotIndex);
      let index = core.log.lastIndex;
      while (index > checked && !limits.isUnrecorded(core.log.entryAt(index).command)) index--;
      this.#ahead = { term: core.currentTerm, index: index > checked ? index : 0 };
    }
    return Math.max(limits.lastIndex, this.#ahead.index);
  }
}
