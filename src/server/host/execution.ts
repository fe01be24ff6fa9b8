import { performance } from "node:perf_hooks";
import {
  type Command,
  type Entry,
  type Index,
  isOfMembers,
  type Server,
  type Snapshot,
} from "../../core/index.ts";
import { textOf } from "../codec/index.ts";
import type { MachineGuard } from "../guard/machine-guard.ts";
import type { MeaningCheck } from "../meaning/meaning-check.ts";
import type { OwnWrappers } from "../meaning/own-wrappers.ts";
import { findOpened } from "../meaning/session-limit.ts";
import type { Log } from "../monitoring/log.ts";
import { Pace } from "../pace.ts";
import type { ServedMachine } from "../state-machine.ts";
import { baseOf, type Snapshots } from "../storage/snapshots.ts";
import type { Backlog } from "./backlog.ts";
import type { Compaction } from "./compaction.ts";
import { applyTo, restoreTo, type TurnBudget } from "./machine-calls.ts";
import type { MachineTurns } from "./machine-turns.ts";
import type { Proposals } from "./proposals.ts";
import { timeOf } from "./timestamps.ts";

export interface ExecutionOptions {
  readonly core: Server;
  readonly machine: ServedMachine;
  readonly snapshots: Pick<Snapshots, "textOf">;
  readonly turns: MachineTurns;
  readonly wrappers: OwnWrappers;
  readonly meaning: MeaningCheck;
  readonly guard: MachineGuard;
  readonly log: Log;
  /** Has the clients that wait for the answers. */
  readonly proposals: Proposals;
  /** These two are notified of each executed entry. */
  readonly backlog: Backlog;
  readonly compaction: Compaction;
}

/** Applies committed entries to the state machine (§5.3), and answers the clients. */
export class Execution {
  readonly #options: ExecutionOptions;
  #executed: Index;
  /** Entries up to here were in the log at the start: they may have been applied before. */
  readonly #recovered: Index;
  /** A snapshot of the leader that the state machine has not restored yet. */
  #installed: Snapshot | null = null;
  /** Whether an async `apply` has returned, and nothing was executed since. */
  #hasAwaited = false;
  #hasWarnedOfLimit = false;

  constructor(options: ExecutionOptions) {
    this.#options = options;
    this.#executed = options.core.snapshotIndex;
    this.#recovered = options.core.log.lastIndex;
  }

  /** The last index that the state machine has. */
  get executed(): Index {
    return this.#executed;
  }

  /** Whether the state machine lacks a snapshot of the leader, or has only a part of it. */
  get isRestoring(): boolean {
    return this.#installed !== null;
  }

  /** Whether the state machine is idle after an async `apply`. The next one would occupy it again. */
  get isBetweenCalls(): boolean {
    return this.#hasAwaited && this.#mayExecute;
  }

  /**
   * Executes the entries up to `index`, which are committed and durable. Stops early if the state
   * machine is busy.
   *
   * @returns whether entries remain because the budget is spent
   */
  executeUpTo(index: Index, budget: TurnBudget): boolean {
    this.#hasAwaited = false;
    this.#restore();
    while (this.#mayExecute && this.#executed < index && !budget.isSpent) this.#executeNext(budget);
    return this.#mayExecute && this.#executed < index;
  }

  /**
   * The leader's snapshot has replaced the log. The state machine restores it as soon as it is
   * idle.
   *
   * @returns false if the state machine has that state already, or is about to restore it
   */
  install(snapshot: Snapshot): boolean {
    const last = this.#installed?.lastIncludedIndex ?? this.#executed;
    // The host calls this after each step, for as long as the snapshot is in the core's output.
    if (snapshot.lastIncludedIndex === last) return false;
    this.#installed = snapshot;
    this.#options.backlog.noteReplaced();
    this.#restore();
    return true;
  }

  /** An installed snapshot comes first: the entries before it are no longer in the log. */
  get #mayExecute(): boolean {
    return this.#installed === null && !this.#options.turns.isBusy;
  }

  /** Restores the state machine from the installed snapshot, if it is idle. */
  #restore(): void {
    const { core, machine, snapshots, turns, proposals, compaction, guard } = this.#options;
    const snapshot = this.#installed;
    if (snapshot === null || !turns.isFree) return;
    const index = snapshot.lastIncludedIndex;
    const text = snapshots.textOf(baseOf(snapshot)) ?? textOf(snapshot.data);
    const pace = new Pace();
    // A leader restores at full speed, because clients wait for it. So does a stop.
    const spend = async (bytes: number): Promise<void> => {
      if (core.role !== "Leader" && !turns.isClosed) await pace.spend(bytes);
    };
    const restore = () => restoreTo(machine, text, index, spend);
    const install = () => guard.install({ index, restore, mayBeAhead: index <= this.#recovered });
    turns.run("restore", index, install, () => {
      // While it was restored, the leader may have sent a newer one.
      if (this.#installed === snapshot) this.#installed = null;
      this.#executed = index;
      proposals.abandonUpTo(index, "a snapshot of the leader took its place");
      compaction.replaced();
      this.#options.meaning.noteRestored();
    });
  }

  /**
   * Executes the next entry. An empty entry or a configuration does not reach the state machine.
   */
  #executeNext(budget: TurnBudget): void {
    const { core, machine, turns, proposals, wrappers, meaning, guard } = this.#options;
    const index = this.#executed + 1;
    const entry = core.log.entryAt(index);
    const { command } = entry;
    if (command === null || isOfMembers(command)) {
      this.#noteExecuted(index, entry);
      return;
    }

    guard.prepare(index);
    if (turns.isBusy) return;
    const unknown = meaning.verify(command, index);
    if (unknown !== null) {
      turns.inspect(index, () => wrappers.search(unknown));
      return;
    }

    const [sent, time] = timeOf(command);
    const context = { time, isReplayed: index <= this.#recovered };
    const isAwaited = proposals.isAwaited(index) || guard.awaits(index);
    const begin = performance.now();
    const result = applyTo(machine, sent, index, isAwaited, context);
    turns.called("apply", index, begin);
    if (typeof result === "string") {
      this.#answer(index, entry, result, budget);
      this.#learnFrom(sent, index, result, isAwaited);
    } else {
      turns.waitForApply(index, begin, result, (answer) => {
        this.#hasAwaited = true;
        this.#answer(index, entry, answer, budget);
        this.#learnFrom(sent, index, answer, isAwaited);
      });
    }
  }

  /** The opening of a session shows what an object of the user's hides. */
  #learnFrom(sent: Command, index: Index, answer: string, isAwaited: boolean): void {
    const owner = findOpened(sent, index, answer);
    if (owner === null) {
      this.#options.guard.noteCommand(index, isAwaited ? answer : null);
      return;
    }

    const { machine, wrappers, log } = this.#options;
    if (owner === "SessionMachine") wrappers.noteOpenedSession();
    if (machine.sessionLimits?.[owner] !== undefined || this.#hasWarnedOfLimit) return;

    this.#hasWarnedOfLimit = true;
    const remedy = `copy sessionLimits from the ${owner} to your own object. Until then, keep maxSessions the same on all servers`;
    log("warn", "this server cannot record maxSessions in the log", { remedy });
  }

  /** The state machine has executed the entry at `index`. */
  #answer(index: Index, entry: Entry, answer: string, budget: TurnBudget): void {
    this.#noteExecuted(index, entry);
    budget.spend((entry.command?.length ?? 0) + answer.length);
    this.#options.proposals.answer(index, entry, answer);
  }

  #noteExecuted(index: Index, entry: Entry): void {
    this.#executed = index;
    this.#options.compaction.noteExecuted(index, entry);
    this.#options.backlog.noteExecuted(index, entry);
  }
}
