/** Where a list of applied commands matches the log only by a guess. A pass names each of these. */
import type { AppliedValue, LoggedEntry } from "../handlers/call.ts";
import { carries, hasNoContent, isEmptyCommand, looksEmpty, maySkip } from "../handlers/entries.ts";
import { isUnambiguousValue } from "../handlers/plain-spelling.ts";
import { type KnownLog, LOOKAHEAD } from "./applied-list.ts";
import type { Committed } from "./committed.ts";

/** Each line, as a report lists it under `not compared`. */
export const APPLIED_GAPS = {
  leftOut:
    'whether a state machine had to get an entry that looks empty or changes the members (list each entry in applied, or log an empty one with only "command":null)',
  resumed:
    "whether a state machine still had the entries before its first list after a restart (log lastApplied in the line of the restart)",
  shownLate:
    "whether a state machine got an entry that only a later line shows (log the log in each line)",
  unlisted:
    "whether a state machine got a command that its lastApplied passed at or before a restart or a snapshot (list each command in the line that applies it)",
  short:
    "whether a snapshot has a command that its server had not shown as applied (log lastApplied in the line that makes or sends a snapshot)",
  partial: "fields of entries that their applied values lack (list whole entries in applied)",
  extras: "fields of applied entries that the log lacks",
} as const;

export class AppliedGaps {
  /** Whether any list has had a command. */
  hasListed = false;
  /** Whether any line has had a lastApplied above 0. */
  hasCounted = false;
  /** Whether a value was neither the command of its entry, nor that entry with its term. */
  hasOtherSpelling = false;
  readonly #committed: Committed;
  /** By index, the entries that a state machine did not get, since they seem to have no command. */
  readonly #leftOut = new Map<number, LoggedEntry>();
  /** The indexes that a list passed before any line had shown their commands. */
  readonly #unshown = new Set<number>();
  readonly #unlisted = new Set<number>();
  readonly #notInSnapshot = new Set<number>();
  /** The highest index behind which a list began after a restart, by a guess. 0 if none did. */
  #resumedAt = 0;
  #hasExtras = false;
  #hasPartial = false;

  constructor(committed: Committed) {
    this.#committed = committed;
    committed.onListedShown = (value, entry) => this.noteFields(value, entry);
  }

  /** How many entries a state machine may have skipped. */
  get count(): number {
    const indexes = new Set([
      ...this.#doubtful,
      ...this.#shownLate,
      ...this.#unlistedGaps,
      ...this.#snapshotGaps,
    ]);
    return this.#resumedAt + [...indexes].filter((index) => index > this.#resumedAt).length;
  }

  get notCompared(): readonly string[] {
    return [
      this.#doubtful.length > 0 && APPLIED_GAPS.leftOut,
      this.#resumedAt > 0 && APPLIED_GAPS.resumed,
      this.#shownLate.length > 0 && APPLIED_GAPS.shownLate,
      this.#unlistedGaps.length > 0 && APPLIED_GAPS.unlisted,
      this.#snapshotGaps.length > 0 && APPLIED_GAPS.short,
      this.#hasPartial && APPLIED_GAPS.partial,
      this.#hasExtras && APPLIED_GAPS.extras,
    ].filter((what) => what !== false);
  }

  /** After a restart, a list begins behind this index. No line shows that it had to begin there. */
  noteResumed(index: number): void {
    this.#resumedAt = Math.max(this.#resumedAt, index);
  }

  /**
   * lastApplied has passed this command, and no later list can show that it was applied.
   *
   * @param index null if it has passed no command
   */
  noteUnlisted(index: number | null): void {
    if (index !== null) this.#unlisted.add(index);
  }

  /**
   * A server has made a snapshot with this command, before any of its lines had applied it.
   *
   * @param index null if the snapshot has no such command
   */
  noteNotInSnapshot(index: number | null): void {
    if (index !== null) this.#notInSnapshot.add(index);
  }

  /**
   * A value matched the entry at an index. So far, only the value itself may have shown that entry.
   */
  noteMatched(index: number): void {
    this.#committed.noteNeeded(index);
  }

  /** Whether the empty entry at an index may be a client's command. */
  isDoubtful(index: number): boolean {
    return this.#committed.isDoubtful(index);
  }

  noteUnshown(index: number): void {
    this.#unshown.add(index);
  }

  /** A list lacks the entry at this index, although it may have an equal one from another index. */
  noteSkipped(index: number, entry: LoggedEntry): void {
    this.#leftOut.set(index, entry);
  }

  /** Notes the entries in (after, last] that these values may leave out. */
  noteLeftOut(log: KnownLog, after: number, last: number, values: readonly AppliedValue[]): void {
    // A lastApplied may be far past every log.
    const end = Math.min(last, Math.max(after, log.lastCommand) + LOOKAHEAD);
    for (let index = after + 1; index <= end; index++) {
      const entry = log.at(index);
      if (hasNoContent(entry)) this.noteUnshown(index);
      else if (maySkip(entry) && !values.some((value) => carries(entry, value)))
        this.#leftOut.set(index, entry);
    }
  }

  /** Notes the fields that only one of an entry and its applied value has. */
  noteFields(value: AppliedValue, entry: LoggedEntry): void {
    this.#hasExtras ||= hasExtras(value, entry);
    this.#hasPartial ||= isPartial(value, entry) || lacksMembers(value, entry);
    this.hasOtherSpelling ||= !isUnambiguousValue(value, entry) && carries(entry, value);
  }

  /** Without any list, the report already says that applied commands are not compared. */
  get #unlistedGaps(): readonly number[] {
    return this.hasListed ? [...this.#unlisted] : [];
  }

  /** If no line shows applying, each snapshot would seem to be ahead of its state machine. */
  get #snapshotGaps(): readonly number[] {
    return this.hasListed || this.hasCounted ? [...this.#notInSnapshot] : [];
  }

  /** The entries that a list left out, and that may be commands all the same. */
  get #doubtful(): readonly number[] {
    return [...this.#leftOut].flatMap(([index, entry]) =>
      this.#committed.isDoubtful(index, entry) ? index : [],
    );
  }

  /**
   * The entries that a list passed unseen, and that a later line shows to matter. The report has
   * another line for entries that no line ever shows.
   */
  get #shownLate(): readonly number[] {
    const committed = this.#committed;
    const matters = (index: number) =>
      committed.hasCommand(index) || committed.isDoubtful(index) || looksEmpty(committed.at(index));
    return [...this.#unshown].filter((index) => committed.isShown(index) && matters(index));
  }
}

/** Whether an applied entry has a command or a field that the entry in the log lacks. */
function hasExtras({ json, entry: whole }: AppliedValue, entry: LoggedEntry) {
  const { command, fields } = entry;
  // A value that is only the command, or one field of the entry, adds nothing.
  if (whole === undefined || json === command) return false;
  if ([...(fields?.values() ?? [])].includes(json)) return false;
  if (command === undefined && addsCommand(whole, entry)) return true;
  return [...(whole.fields?.keys() ?? [])].some((name) => name !== "index" && !fields?.has(name));
}

/** Whether an applied entry has a command that matters, where the entry in the log has none. */
function addsCommand({ command }: LoggedEntry, inLog: LoggedEntry): boolean {
  if (command === undefined || command === "null") return false;
  // An empty command, such as "", says nothing new about an entry that may be skipped.
  return !(isEmptyCommand(command) && maySkip(inLog));
}

/** Without its members, the value of a change may be another entry's. */
function lacksMembers({ entry: whole }: AppliedValue, { configuration }: LoggedEntry): boolean {
  if (configuration === undefined || whole === undefined) return false;
  return whole.configuration === undefined && whole.fields?.has("voters") !== true;
}

/** Whether an applied value lacks a field of its entry. */
function isPartial({ json, entry: whole }: AppliedValue, { command, fields }: LoggedEntry) {
  if (fields === undefined) return false;
  // One value cannot stand for two fields, even if they are equal.
  if ([...fields].filter(([name, value]) => name !== "index" && value === json).length > 1)
    return true;
  // If the value is the command alone, it lacks every other field.
  const isLacking = ([name, value]: readonly [string, string]) =>
    json === command || (value !== json && !whole?.fields?.has(name));
  return [...fields].some((field) => field[0] !== "index" && isLacking(field));
}
