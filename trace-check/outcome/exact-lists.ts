/**
 * Follows one state machine without any search. A list is exact if it has the entries from the last
 * logged position to the next one. `StateMachine` decides whether a line fails. This decides
 * whether its pass may be silent.
 */
import type { AppliedValue, Call } from "../handlers/call.ts";
import { carries, hasNoContent, looksEmpty, maySkip } from "../handlers/entries.ts";
import { haveSameTypes } from "../handlers/entry-types.ts";
import type { AppliedGaps } from "./applied-gaps.ts";
import type { KnownLog } from "./applied-list.ts";
import type { Inferences } from "./inferences.ts";
import type { Snapshots } from "./snapshots.ts";

export class ExactLists {
  readonly #log: KnownLog;
  readonly #snapshots: Snapshots;
  readonly #gaps: AppliedGaps;
  readonly #inferences: Inferences;
  /** Undefined if no line has fixed it since the last list or start. */
  #position: number | undefined = 0;
  #snapshotAtStart = 0;

  constructor(log: KnownLog, snapshots: Snapshots, gaps: AppliedGaps, inferences: Inferences) {
    this.#log = log;
    this.#snapshots = snapshots;
    this.#gaps = gaps;
    this.#inferences = inferences;
  }

  /**
   * Notes in `Inferences` what a pass must say, unless the line's list is exact. Call it after
   * `Snapshots` has taken the line.
   */
  take(call: Call): void {
    const { state, applied = [], received, isRestart, isInitial } = call;
    const values = isInitial ? [] : applied;
    if (isRestart || isInitial) this.#start(call, values);
    if (received?.type === "InstallSnapshotRequest") this.#inferences.add("skippedBySnapshot");
    const start = this.#position;
    // Without lastApplied, only an index in the last value shows where the list ends.
    const end = state.lastApplied ?? this.#indexOf(values.at(-1));
    // The line shows no progress, so the position stays as it is, known or not.
    if (values.length === 0 && (end === undefined || end === start)) return;
    this.#position = end;
    if (start === undefined || end === undefined) this.#inferences.add("unindexedList");
    else if (!this.#isExact(this.#loaded(start, end) ?? start, end, values))
      this.#inferences.add("inexactList");
  }

  /**
   * After a start, a list begins at the snapshot. Without a list, lastApplied shows the position.
   */
  #start({ state, isRestart }: Call, values: readonly AppliedValue[]): void {
    if (isRestart) this.#inferences.add("stateAfterRestart");
    this.#snapshotAtStart = this.#snapshots.own;
    this.#position = values.length === 0 ? state.lastApplied : this.#snapshotAtStart;
    // A start that shows no position may have kept any.
    const mayHaveKept =
      this.#position === undefined ? isRestart || (state.commitIndex ?? 0) > 0 : this.#position > 0;
    if (mayHaveKept || this.#snapshotAtStart > 0) this.#inferences.add("skippedBySnapshot");
  }

  /**
   * The snapshot that takes the state machine from `start` towards `end`, if its lines show one.
   */
  #loaded(start: number, end: number): number | undefined {
    const { own, received } = this.#snapshots;
    // A snapshot that the server has made itself since its start does not move its state machine.
    const isLoadable = own > 0 && (own === this.#snapshotAtStart || received.includes(own));
    // The snapshot must be ahead of the state machine, unless the state machine has gone back.
    return isLoadable && own <= end && (start < own || end < start) ? own : undefined;
  }

  /** The index that an applied entry names, counted from 1. Undefined for a bare command. */
  #indexOf(value: AppliedValue | undefined): number | undefined {
    const index = Number(value?.entry?.fields?.get("index")) + this.#log.shift;
    const isEntry = value?.entry?.term !== undefined && Number.isInteger(index);
    return isEntry ? index : undefined;
  }

  /**
   * Whether the values are the entries in (start, end], with or without those that are empty. It
   * also notes, for the report, each guess that the match rests on.
   */
  #isExact(start: number, end: number, values: readonly AppliedValue[]): boolean {
    const isOneEach = end - start === values.length;
    const skipped: number[] = [];
    let count = 0;
    for (let index = start + 1; index <= end; index++) {
      const entry = this.#log.at(index);
      const value = values[count];
      if (hasNoContent(entry)) {
        // No line shows this entry. Only a list with one value for each index says which value it
        // is.
        if (!isOneEach) return false;
        this.#inferences.add("unshownEntry");
        count++;
      } else if (value !== undefined && carries(entry, value)) {
        this.#gaps.noteMatched(index);
        this.#gaps.noteFields(value, entry);
        // Types inside a command are compared as a part of it.
        const types = value.json === entry.command ? undefined : value.entry?.types;
        if (!haveSameTypes(types, entry.types)) this.#inferences.add("unevenTypes");
        count++;
      } else if (!maySkip(entry)) return false;
      else {
        if (looksEmpty(entry)) this.#inferences.add("entryLooksEmpty");
        skipped.push(index);
      }
    }
    // The state machine has gone back, or some values are left over.
    if (start > end || count !== values.length) return false;
    // `StateMachine` follows a line without values, whose list may come later.
    if (count > 0) {
      for (const index of skipped) this.#gaps.noteSkipped(index, this.#log.at(index));
    } else if (skipped.some((index) => this.#gaps.isDoubtful(index)))
      this.#inferences.add("entryLooksEmpty");
    return true;
  }
}
