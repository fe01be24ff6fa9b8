/**
 * Checks the lists of applied commands a second time, with all that the trace shows as committed.
 * The first time, a value fits any entry that no earlier line has logged.
 */
import type { Call, HandlerHeader } from "../../read/handlers/call.ts";
import type { Indexing } from "../../read/handlers/indexing.ts";
import { AppliedRejections } from "./applied-rejections.ts";
import { InvariantChecker } from "./checker.ts";
import { DroppedRetries } from "./dropped-retries.ts";
import type { Violation } from "./violation.ts";

export class Hindsight {
  readonly #invariants: InvariantChecker;
  readonly #rejections = new AppliedRejections();
  readonly #retries: DroppedRetries;
  /** By server: a line whose empty list passes entries, if no list or restart has followed it. */
  readonly #passing = new Map<string, Call>();
  readonly #lastApplied = new Map<string, number>();
  #violation: Violation | null = null;

  /** @param first it has taken all lines, and has found nothing */
  constructor(header: HandlerHeader, indexing: Indexing, first: InvariantChecker) {
    this.#invariants = new InvariantChecker(header, indexing, undefined, first.committed);
    this.#retries = new DroppedRetries(first.committed);
  }

  /** Takes the next line, with indexes from 1. False if no more are needed. */
  take(call: Call): boolean {
    const invariants = this.#invariants;
    const { server, applied, state } = call;
    const isInTimeOrder = false;
    this.#violation = invariants.take(
      { ...call, asked: undefined, answered: undefined },
      isInTimeOrder,
    );
    if (this.#violation !== null) return false;
    this.#rejections.take(call);
    if (call.isInitial) return true;

    const end = invariants.listedUpTo(server);
    if (applied?.length) this.#retries.take(call, applied, invariants.listedFrom(server), end);

    if (applied?.length || call.isRestart) this.#passing.delete(server);
    else if (this.#passesNextEntry(call, end)) this.#passing.set(server, call);
    this.#lastApplied.set(server, state.lastApplied ?? this.#lastApplied.get(server) ?? 0);
    return true;
  }

  /** What the lists show. Call it after the last line. */
  end(): Violation | null {
    if (this.#violation !== null)
      return this.#violation.property === "AppliedInOrder" ? this.#violation : null;

    // If lists are logged later than lastApplied, the trace may have ended between the two.
    for (const [server, call] of this.#invariants.listsLate ? [] : this.#passing)
      this.#retries.take(
        call,
        [],
        this.#invariants.listedUpTo(server),
        call.state.lastApplied ?? 0,
      );
    return this.#rejections.end() ?? this.#retries.violation;
  }

  /** Whether an empty list moves a state machine on from the end of its last list, with no snapshot. */
  #passesNextEntry({ server, applied, state, received }: Call, end: number): boolean {
    const { lastApplied = 0, snapshotIndex = 0 } = state;
    const mayLoad = snapshotIndex > end || received?.type === "InstallSnapshotRequest";
    return (
      applied !== undefined &&
      !mayLoad &&
      lastApplied > end &&
      this.#lastApplied.get(server) === end
    );
  }
}
