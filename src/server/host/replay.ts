import type { Index, Message, Server } from "../../core/index.ts";
import type { Execution } from "./execution.ts";
import { leaderOf } from "./leadership.ts";

/**
 * After a start, the state machine must catch up: with the log in the folder, and with what the
 * cluster has committed meanwhile. Until then any command or read would wait for it.
 */
export class Replay {
  readonly #core: Server;
  readonly #execution: Pick<Execution, "executed">;
  /** The end of the log at the start. */
  readonly #recovered: Index;
  /** The commit index of the first leader that this server has heard; null before that. */
  #committed: Index | null = null;
  #isOver = false;

  constructor(core: Server, execution: Pick<Execution, "executed">) {
    this.#core = core;
    this.#execution = execution;
    this.#recovered = core.log.lastIndex;
  }

  /** Inspects a message before the core does. Returns whether it is the first of a leader. */
  note(message: Message): boolean {
    if (this.#committed !== null || message.type !== "AppendEntriesRequest") return false;
    if (message.term >= this.#core.currentTerm) this.#committed = message.leaderCommit;
    return this.#committed !== null;
  }

  /** Says that the replay is not over; null if it is, or if it waits only for a leader. */
  obstacle(): string | null {
    if (this.#isOver) return null;
    const core = this.#core;
    const { executed } = this.#execution;
    // A leader may have cut off entries that were never committed.
    const end = Math.max(Math.min(this.#recovered, core.log.lastIndex), this.#committed ?? 0);
    if (executed >= end) {
      this.#isOver = this.#committed !== null || core.role === "Leader";
      return null;
    }
    if (leaderOf(core) === null && executed >= core.commitIndex) return null;
    return `it still replays its log, and has applied ${executed} of ${end} entries`;
  }
}
