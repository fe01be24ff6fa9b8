import type { Server } from "../../core/index.ts";
import { FollowerPace } from "./follower-pace.ts";
import type { HostOptions } from "./host-options.ts";
import { TurnBudget } from "./machine-calls.ts";
import type { HostParts } from "./parts.ts";

/** The turns of a host. Each begins to persist the core's output, and gives the state machine work. */
export class Loop {
  readonly #options: HostOptions;
  readonly #core: Server;
  readonly #parts: HostParts;
  readonly #run: (turn: () => void) => void;
  readonly #followerPace = new FollowerPace(() => this.turn());
  #isScheduled = false;
  /** Whether the last turn deferred the state machine's work to this one. */
  #isDeferred = false;

  /** @param run runs a turn if the server still takes steps. An error in it stops the server. */
  constructor(options: HostOptions, parts: HostParts, run: (turn: () => void) => void) {
    this.#options = options;
    this.#core = options.core;
    this.#parts = parts;
    this.#run = run;
  }

  /** Runs a turn soon. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.turn();
    });
  }

  /** Runs a turn at once. */
  turn(): void {
    this.#run(() => {
      const hasBegunBatch = this.#beginBatch();
      // The leader waits for a follower's flush, and nobody waits for a follower's state machine.
      // So that work waits for the next turn, which comes at the latest when the batch is durable.
      // It never waits twice in a row, or a steady stream of batches would starve it.
      this.#isDeferred = hasBegunBatch && this.#core.role === "Follower" && !this.#isDeferred;
      if (!this.#isDeferred) this.#execute();
    });
  }

  stop(): void {
    this.#followerPace.stop();
  }

  /** Handles the core's output, unless a write is in progress. Returns whether it began a write. */
  #beginBatch(): boolean {
    const { history, persistence, intake, reads } = this.#parts;
    // A redirection needs no disk, and that may have stalled.
    if (this.#core.role !== "Leader") {
      intake.redirectQueued();
      reads.request();
    }
    if (persistence.isWriting || history?.isSaving === true) return false;
    this.#compact();
    if (this.#core.role === "Leader" && history?.takesCommands !== false) intake.appendQueued();
    reads.request();
    persistence.flush(this.#isAnswerUntraced);
    return persistence.isWriting;
  }

  /**
   * Gives the state machine its work for one turn: committed entries, then reads. A follower with
   * no client to answer may pause, to execute more entries at once.
   */
  #execute(): void {
    const { execution, persistence, turns } = this.#parts;
    const mayWait = this.#core.role === "Follower" && this.#parts.proposals.inLog === 0;
    if (mayWait && this.#followerPace.isPaused) return;
    const before = execution.executed;
    // Under steady load, an async state machine would otherwise never be idle for this work.
    if (execution.isBetweenCalls) this.#readState(before);
    const isMoreToExecute = execution.executeUpTo(persistence.executable, new TurnBudget());
    const { executed } = execution;
    const isMoreToAnswer = this.#readState(executed);
    if (isMoreToExecute || isMoreToAnswer) this.schedule();
    else if (mayWait && !turns.isBusy) this.#followerPace.noteCaughtUp(executed - before);
  }

  /** Serves reads, snapshots and backups. Returns whether reads remain for another turn. */
  #readState(executed: number): boolean {
    const { turns, reads, compaction, backups, persistence } = this.#parts;
    const isMoreToAnswer =
      !turns.isBusy && reads.answer(executed, this.#options.machine, new TurnBudget());
    if (executed < persistence.executable && turns.putsCommandsFirst) return isMoreToAnswer;
    // A restore waits for the open cursor. The log no longer has the entry at `executed`.
    if (this.#parts.execution.isRestoring) return isMoreToAnswer;
    this.#parts.upgrade.check();
    compaction.begin(executed);
    backups.take(executed);
    return isMoreToAnswer;
  }

  /** Replaces entries with the last snapshot, if that is due. */
  #compact(): void {
    const core = this.#core;
    const { snapshotIndex } = core;
    this.#parts.compaction.compact();
    const { snapshotIndex: index } = core;
    if (index === snapshotIndex) return;
    this.#options.onEvent({ type: "snapshot", index, isInstalled: false });
  }

  /** Whether an answer is due that depends on steps which are not traced yet. */
  get #isAnswerUntraced(): boolean {
    if (this.#options.trace?.hasEvents !== true) return false;
    const isCommandDue =
      this.#parts.proposals.inLog > 0 && this.#core.lastApplied > this.#parts.execution.executed;
    return isCommandDue || this.#parts.reads.areAnswerable;
  }
}
