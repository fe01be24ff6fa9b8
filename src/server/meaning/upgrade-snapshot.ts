import type { Index, Server, ServerId } from "../../core/index.ts";
import type { Log } from "../monitoring/log.ts";
import type { PeerState } from "../transport/transport.ts";
import type { UnrecordedLimits } from "./unrecorded-limits.ts";

interface UpgradeSnapshotOptions {
  readonly core: Server;
  readonly limits: UnrecordedLimits;
  readonly execution: { readonly executed: Index };
  readonly log: Log;
  findPeer(id: ServerId): PeerState | null;
  takeSnapshot(): Promise<Index>;
}

/** The least time between two attempts. */
const PAUSE_MILLISECONDS = 10_000;

/**
 * Replaces the openings that have no record of `maxSessions` with a snapshot, which means the same
 * on every server. A new member cannot know the value, so it gets that snapshot and not the entries.
 */
export class UpgradeSnapshot {
  readonly #options: UpgradeSnapshotOptions;
  /** The last such opening that was not yet applied when this server looked in that term. */
  #ahead = { term: -1, index: 0 };
  #attempts = 0;
  /** When the last attempt ended. It is infinite while one runs. */
  #endedAt = -Infinity;

  constructor(options: UpgradeSnapshotOptions) {
    this.#options = options;
  }

  /** Whether this leader sends a peer no entries yet. Voters get them, or nothing would commit. */
  holdsBack(peer: ServerId): boolean {
    const { core } = this.#options;
    if (core.role !== "Leader" || !core.configuration.learners.includes(peer)) return false;
    return this.#findLast() > Math.max(core.snapshotIndex, core.matchIndex.get(peer) ?? 0);
  }

  /** Called once in each heartbeat interval. */
  check(): void {
    const { core, limits, execution, log, takeSnapshot } = this.#options;
    if (limits.lastIndex <= core.snapshotIndex || !this.#isDue) return;
    if (execution.executed < Math.min(this.#findLast(), core.log.lastIndex)) return;

    this.#attempts++;
    this.#endedAt = Infinity;
    void takeSnapshot()
      .then((index) => log("info", "the log no longer depends on maxSessions", { index }))
      // The compaction logs why it has failed.
      .catch(() => {})
      .finally(() => {
        this.#endedAt = performance.now();
      });
  }

  get #isDue(): boolean {
    const { core, findPeer } = this.#options;
    const pauses = (performance.now() - this.#endedAt) / PAUSE_MILLISECONDS;
    if (core.peers.some((peer) => this.holdsBack(peer))) return pauses >= 1;

    // A release before 0.8.0 names no wrappers. While it runs, the value must not change anyway.
    const areAllUpgraded = core.peers.every((peer) => findPeer(peer)?.wrappers !== null);
    // A leader that hides its limit writes ever more such openings, so the pause grows.
    return areAllUpgraded && pauses >= 2 ** this.#attempts;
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
