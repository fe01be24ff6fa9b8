/** Some inputs are hardest just after a server has changed its role or rewritten its log. */

import type { ServerView } from "./cluster.ts";
import { act } from "./decisions.ts";
import type { Decision } from "./fault-profile.ts";
import { releaseEarlierTerms } from "./late-messages.ts";
import type { RunState } from "./run-state.ts";

type Change = "elected" | "deposed" | "rewritten" | "failedWrite";

/** For each change: the decisions that may follow it, each with its rate in thousandths. */
const REACTIONS: Readonly<Record<Change, readonly (readonly [Decision, number])[]>> = {
  // A new leader does not know yet what is committed.
  elected: [["read", 300]],
  // Clients do not know at once that their leader has stepped down.
  deposed: [
    ["read", 750],
    ["ask", 250],
  ],
  // Storage that only appends is easy. A restart shows whether a rewrite reached the disk too.
  rewritten: [["restart", 250]],
  // The next write may repair the disk, so only an early restart shows that a failure was ignored.
  failedWrite: [["restart", 500]],
};

/** Notes such changes, and reacts to them in the next round. */
export class Reactions {
  readonly #run: RunState;
  #changes: (readonly [Change, server: number])[] = [];

  constructor(run: RunState) {
    this.#run = run;
  }

  /** Call it after each move, with the state that the server had before. */
  note(server: number, before: ServerView, wasDelivery: boolean): void {
    const after = this.#run.view(server);
    if ((after.role === "Leader") !== (before.role === "Leader"))
      this.#changes.push([after.role === "Leader" ? "elected" : "deposed", server]);
    // A conflict has shortened the log, or a snapshot has replaced all of it.
    const hasLostLog = after.lastIndex < before.lastIndex || after.snapshotIndex > before.lastIndex;
    if (wasDelivery && hasLostLog) this.#changes.push(["rewritten", server]);
    // The first write uses the fault up, so `delete` runs even if the server has stopped.
    if (hasWritten(before, after) && this.#run.failing.delete(server) && after.isUp)
      this.#changes.push(["failedWrite", server]);
  }

  act(): void {
    const run = this.#run;
    for (const [change, server] of this.#changes.splice(0)) {
      for (const [decision, rate] of REACTIONS[change])
        if (run.profile.allows(decision) && run.random.happens(rate)) act(run, decision, server);
      if (change === "elected") releaseEarlierTerms(run, server);
    }
  }

  /** Drops the changes of moves that the scheduler did not choose. */
  forget(): void {
    this.#changes = [];
  }
}

/**
 * Whether a move has ended a write. A server without pending writes writes whenever its durable
 * state changes.
 */
function hasWritten(before: ServerView, after: ServerView): boolean {
  if (after.pendingWrites > 0 || before.pendingWrites > 0)
    return after.pendingWrites < before.pendingWrites;
  return (
    after.term !== before.term ||
    after.lastIndex !== before.lastIndex ||
    after.snapshotIndex !== before.snapshotIndex
  );
}
