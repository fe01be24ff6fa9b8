/**
 * Checks AppliedInOrder for one server's state machine. The lines do not always show its position:
 * after a restart it may be empty or on disk, and it may load a snapshot at any time. So this keeps
 * every possible position, and a list fails only if it matches none.
 *
 * A position is an index of the log, and a point in a sequence of `sequences.ts`. The index
 * compares a list with the log. The point compares it with the lists of other servers, which also
 * works if no line has the log. `reached` is the line's lastApplied if that has grown, and is
 * otherwise undefined.
 */

import type { AppliedValue, Call } from "../../read/handlers/call.ts";
import { hasNoContent } from "../../read/handlers/entries.ts";
import {
  beyondLogViolation,
  distinct,
  endOfLog,
  hasEvidence,
  isMatch,
  type KnownLog,
  type NoMatch,
  nextCommand,
  noMatchViolation,
  type Position,
  skippedViolation,
} from "./applied-list.ts";
import { asEntries, nextNewCommand } from "./as-entries.ts";
import { findHighestStart, findLowestStart, LikelyList } from "./likely-list.ts";
import { startsByBatch, startsByCommand, startsByEnd } from "./on-disk.ts";
import { MAX_POSITIONS, type SharedByMachines, SharedLists } from "./shared-lists.ts";
import { Snapshots } from "./snapshots.ts";
import { UnindexedCommands } from "./unindexed-commands.ts";
import type { Violation } from "./violation.ts";

export class StateMachine {
  /**
   * lastApplied passed a command, but that line's list was empty. A later list may still have it.
   */
  skipped: { readonly index: number; readonly violation: Violation } | null = null;
  /** The same for a line without a list: see `MissingLists`. */
  unlisted: Violation | null = null;
  /** The highest index after which its last list may have begun. */
  listedFrom = 0;
  readonly #log: KnownLog;
  readonly #shared: SharedByMachines;
  readonly #lists: SharedLists;
  readonly #likely = new LikelyList();
  readonly #snapshots = new Snapshots();
  readonly #unindexed = new UnindexedCommands();
  /** The possible positions according to its lists, the lowest first. */
  #positions: readonly Position[];
  #lastApplied = 0;
  /** The last new `lastApplied` of a line without `applied`. A list may begin there. 0 for none. */
  #unlistedUpTo = 0;
  #hasListed = false;
  /**
   * From a start until the next list: the highest index that a state machine on disk can have kept.
   * Null at all other times. So it also shows whether the next list is the first after a start.
   */
  #keptOnDisk: number | null = null;
  /** What the line of its last start showed as applied. Its first list cannot begin before that. */
  #startedAt = 0;

  constructor(log: KnownLog, shared: SharedByMachines) {
    this.#log = log;
    this.#shared = shared;
    this.#lists = new SharedLists(log, shared);
    this.#positions = [this.#at(0)];
  }

  get likelyList(): { readonly from: number; readonly upTo: number } {
    return { from: this.#likely.from, upTo: this.#likely.findEnd(this.#positions) };
  }

  /** The lowest index at which its lists may end. */
  get listedUpTo(): number {
    return (this.#positions[0] as Position).index;
  }

  /**
   * How far its lines show it to be after this line. Without lastApplied it may have loaded any
   * snapshot, and after a start only its next list shows whether it has kept more.
   */
  reachAfter({ state }: Call): number {
    const isStarting = this.#keptOnDisk !== null;
    if (state.lastApplied !== undefined)
      return Math.max(state.lastApplied, isStarting ? 0 : this.listedUpTo);
    const reach = isStarting ? this.#lastApplied : this.#reach;
    return Math.max(reach, this.#snapshots.own, ...this.#snapshots.received);
  }

  /** How far it is at least, by its lists and its last lastApplied. A snapshot may take it back. */
  get loggedReach(): number {
    const listed = this.#keptOnDisk === null ? this.listedUpTo : 0;
    return Math.min(Math.max(listed, this.#lastApplied), this.#snapshots.lowestUnseen);
  }

  /**
   * Checks a line's lastApplied and its list of applied commands, and advances the positions.
   *
   * @throws Violation
   */
  take(call: Call): void {
    const { lastApplied } = call.state;
    const applied = call.isInitial ? undefined : call.applied;
    this.#catchUp();
    // After a restart or a snapshot, no list can make up for a command that is missing now.
    if (call.isRestart || call.received?.type === "InstallSnapshotRequest")
      this.#shared.gaps.noteUnlisted(this.skipped?.index ?? null);
    this.#snapshots.receive(call, this.#lastApplied);
    if (call.isRestart || call.isInitial) this.#start(call, applied);
    else if (lastApplied !== undefined && lastApplied < this.#lastApplied)
      this.#rewind(lastApplied);
    // Undefined unless lastApplied has grown.
    const reached = (lastApplied ?? 0) > this.#lastApplied ? lastApplied : undefined;
    // A missing list leaves the commands unknown. An empty list means that none was applied.
    if (applied === undefined) {
      if (reached !== undefined) this.#passWithoutList(call, reached);
    } else this.#takeApplied(call, applied, reached);
    this.#lastApplied = lastApplied ?? this.#lastApplied;
    if (this.#lastApplied > 0) this.#shared.gaps.hasCounted = true;
    // A snapshot that this line makes may have what the line has applied, so it is checked after
    // the list.
    this.#takeSnapshots(call);
  }

  #takeApplied(call: Call, applied: readonly AppliedValue[], reached: number | undefined): void {
    if (applied.length === 0) this.#shared.missingLists.noteEmptyList();
    if (reached !== undefined) this.#requireWithinLog(call, reached);
    const loadsAfter = this.#loadsAfterList(call, applied, reached);
    if (applied.length > 0) this.#takeList(call, applied, loadsAfter ? undefined : reached);
    if (reached !== undefined && (loadsAfter || applied.length === 0))
      this.#passWithEmptyList(call, reached);
  }

  /**
   * Follows the snapshots that the line makes, keeps or sends. A command that one of them may
   * lack is undecided.
   */
  #takeSnapshots(call: Call): void {
    const snapshots = this.#snapshots;
    const before = snapshots.own;
    // The line logs where the state machine is, so no received snapshot is unseen any more.
    if (call.state.lastApplied !== undefined || call.applied?.length)
      snapshots.lowestUnseen = Number.POSITIVE_INFINITY;
    if (snapshots.takeSnapshotIndex(call)) this.#compact(call);
    const { own, lowestUnseen } = snapshots;
    // It has kept an old snapshot that it received, and no line logs whether it loaded that.
    if (own !== before && own === lowestUnseen && own < this.listedUpTo)
      this.#positions = [this.#at(own), ...this.#positions];
    // A sent snapshot that the server has neither logged nor received must come from its state
    // machine.
    for (const { lastIncludedIndex: index = 0 } of call.sent) {
      if (index <= own || snapshots.covers(index)) continue;
      this.#shared.gaps.noteNotInSnapshot(nextCommand(this.#log, this.#reach, index));
    }
  }

  #at(index: number): Position {
    return { index, point: this.#shared.sequences.at(index) };
  }

  get #highest(): number {
    return (this.#positions.at(-1) as Position).index;
  }

  /** The highest index that the state machine may have reached, according to its server's lines. */
  get #reach(): number {
    return Math.max(this.#highest, this.#unlistedUpTo, this.#lastApplied);
  }

  /**
   * Adds a position if later lines have logged the entries of commands that were listed without an
   * index.
   */
  #catchUp(): void {
    const last = this.#positions.at(-1) as Position;
    const index = this.#unindexed.reachFrom(this.#log, last.index);
    if (index > last.index)
      this.#positions = [...this.#positions.slice(1 - MAX_POSITIONS), { ...last, index }];
  }

  /** lastApplied must be within the log. No later list can correct that. */
  #requireWithinLog(call: Call, reached: number): void {
    const end = endOfLog(call);
    if (reached > Math.max(end, this.#keptOnDisk ?? 0) && !this.#snapshots.covers(reached))
      throw beyondLogViolation(call, reached);
  }

  /**
   * The server starts or restarts. Its state machine may be empty, or may have kept its position on
   * disk. If the line has a lastApplied and no commands, that fixes the position.
   */
  #start(call: Call, applied: readonly AppliedValue[] | undefined): void {
    const { lastApplied, commitIndex = 0 } = call.state;
    // The most that a state machine on disk can have kept.
    const reach = call.isInitial ? (lastApplied ?? commitIndex) : this.#reach;
    this.#snapshots.start(call, reach);
    this.#keptOnDisk = reach;
    this.#lists.restart();
    this.#lastApplied = 0;
    this.#startedAt = 0;
    if (call.isInitial) this.#positions = [this.#at(reach)];
    // In both cases the line does not show where it began. Its first list decides, in `#takeList`.
    if (lastApplied === undefined || applied?.length) return;
    this.#snapshots.requireComplete(this.#log, call, lastApplied, reach);
    // It begins before the skipped command, and so may still apply that.
    if (lastApplied < (this.skipped?.index ?? 0)) this.skipped = null;
    if (applied !== undefined && lastApplied > reach) this.#passWithEmptyList(call, lastApplied);
    const { own, received } = this.#snapshots;
    // Neither earlier lines nor a snapshot explain a command between `loaded` and lastApplied.
    const loaded = Math.max(reach, call.state.snapshotIndex ?? own, ...received);
    this.#shared.gaps.noteUnlisted(nextCommand(this.#log, loaded, lastApplied));
    // A skipped command may still be listed late, so a list may begin just before it.
    this.#startedAt = Math.min(lastApplied, (this.skipped?.index ?? Infinity) - 1);
    this.#positions = [this.#at(lastApplied)];
    this.#keptOnDisk = lastApplied;
    this.#lastApplied = lastApplied;
    this.#unlistedUpTo = 0;
  }

  /**
   * The server has made a snapshot. It is incomplete if it covers a command that was not applied.
   */
  #compact({ line }: Call): void {
    const index = this.#snapshots.own;
    const applied = this.#reach;
    const lacking = nextCommand(this.#log, applied, index);
    this.#shared.gaps.noteNotInSnapshot(lacking);
    if (lacking !== null && this.#hasListed) this.#snapshots.incomplete = { index, applied, line };
  }

  /**
   * Moves the position back, if a lower lastApplied is the index of a snapshot. Only a snapshot can
   * rewind a state machine. Without one, its next list must not repeat commands.
   */
  #rewind(index: number): void {
    if (!this.#snapshots.received.includes(index) && index !== this.#snapshots.own) return;
    this.#positions = [this.#at(index)];
    this.#startedAt = 0;
    this.#unlistedUpTo = 0;
    this.skipped = null;
  }

  /**
   * Where the next list of applied commands may begin: where the last one ended, at a later
   * snapshot that the server received, or at a `lastApplied` that was logged without a list. The
   * first list after a start may also begin where `Snapshots.startsOf` says.
   */
  #starts(call: Call): readonly Position[] {
    const { received } = this.#snapshots;
    const isFirstList = this.#keptOnDisk !== null;
    const lowest = isFirstList ? 0 : this.listedUpTo;
    // A shortcut for the usual case, in which there is no other start.
    if (!isFirstList && this.#unlistedUpTo <= lowest && received.every((index) => index <= lowest))
      return this.#positions;
    const first = isFirstList ? this.#snapshots.startsOf(call) : [];
    const later = [this.#unlistedUpTo, ...received].filter((index) => index > lowest);
    const at = (index: number) => this.#at(index);
    return distinct([...first.map(at), ...this.#positions, ...later.map(at)]);
  }

  /** Whether the call applies entries, and then loads a received snapshot that ends at lastApplied. */
  #loadsAfterList(call: Call, values: readonly AppliedValue[], reached: number | undefined) {
    if (reached === undefined || values.length === 0) return false;
    if (!this.#snapshots.received.includes(reached)) return false;
    if (this.#readList(call, values, reached).fits.length > 0) return false;
    const { fits } = this.#readList(call, values, undefined);
    return fits.some(({ ends }) => ends.some((end) => end < reached));
  }

  /**
   * Checks a list of applied commands, and advances the positions.
   *
   * @param reached the line's lastApplied, if it has grown. The list must reach it.
   */
  #takeList(call: Call, logged: readonly AppliedValue[], reached: number | undefined): void {
    const { values, fits, usual, results } = this.#readList(call, logged, reached);
    if (fits.length === 0) throw noMatchViolation(call, results as NoMatch[]);
    const start = findLowestStart(fits);
    this.listedFrom = findHighestStart(fits);
    if (reached !== undefined) this.#shared.missingLists.noteList(call);
    const isLate =
      this.#keptOnDisk === null &&
      nextNewCommand(this.#log, this.listedFrom, this.#unlistedUpTo) !== null;
    if (isLate) this.#shared.missingLists.noteLateList();
    // The order matters. `record` reads the new positions.
    // `#clearSkipped` reads `#keptOnDisk`, which is reset last.
    this.#clearSkipped(start);
    this.#positions = this.#lists.advance(fits, reached);
    const likely = this.#likely.take(this.#log, fits, this.#positions);
    // Only a guessed start on disk is likely, and no lastApplied confirms it.
    if (reached === undefined && !likely.some((fit) => usual.includes(fit)))
      this.#shared.gaps.noteResumed(findLowestStart(likely));
    // After a start, a lastApplied from before that start is not a place for a later list to begin.
    const isStale = this.#keptOnDisk !== null && this.#unlistedUpTo > this.#lastApplied;
    if (reached !== undefined || isStale) this.#unlistedUpTo = 0;
    this.#lists.record(call, values, start, this.listedUpTo, reached);
    if (reached === undefined && hasNoContent(this.#log.at(this.listedUpTo)))
      this.#unindexed.add(values);
    else this.#unindexed.clear();
    this.#keptOnDisk = null;
    this.#hasListed = true;
    this.#startedAt = 0;
    this.#shared.gaps.hasListed = true;
  }

  /** A list may have a batch command by command, or leave out a retry. */
  #readList(call: Call, values: readonly AppliedValue[], reached: number | undefined) {
    const log = this.#log;
    const asLogged = this.#match(call, values, reached);
    // The commands of a batch also fit as many unknown entries.
    if (asLogged.fits.some((fit) => !log.splitsBatches || hasEvidence(log, fit))) return asLogged;

    const onDisk = startsByBatch(log, values, this.#keptOnDisk ?? 0);
    for (const start of [...this.#starts(call), ...onDisk].filter((it) => this.#isPossible(it))) {
      const entries = asEntries(log, start.index, values, reached);
      if (entries === null || !isMatch(this.#lists.match(start, entries, reached, call))) continue;
      const rewritten = this.#match(call, entries, reached);
      if (rewritten.fits.length > 0) return rewritten;
    }
    return asLogged;
  }

  #match(call: Call, values: readonly AppliedValue[], reached: number | undefined) {
    const starts = this.#starts(call).filter((start) => this.#isPossible(start));
    const results = starts.map((start) => this.#lists.match(start, values, reached, call));
    // The matches that need no guess about a state machine on disk. `results` grows below.
    const usual = results.filter(isMatch);
    for (const start of this.#startsOnDisk(values, reached, usual.length > 0))
      results.push(this.#lists.match(start, values, reached, call));
    return { values, results, usual, fits: results.filter(isMatch) };
  }

  /**
   * A list cannot begin before what the last start showed as applied, unless a snapshot took it
   * back.
   */
  #isPossible({ index }: Position): boolean {
    return index >= Math.min(this.#startedAt, this.#snapshots.lowestUnseen);
  }

  /**
   * For the first list after a start: where a state machine on disk may have resumed.
   *
   * @param hasFit whether the list matches one of the usual starts
   */
  #startsOnDisk(
    values: readonly AppliedValue[],
    reached: number | undefined,
    hasFit: boolean,
  ): Position[] {
    const kept = this.#keptOnDisk;
    if (kept === null) return [];
    if (reached !== undefined)
      return hasFit
        ? []
        : startsByEnd(this.#log, values, kept, reached).filter((it) => this.#isPossible(it));
    const before = this.#positions.at(-1) as Position;
    return this.#lastApplied === 0 ? startsByCommand(this.#log, values, kept, before, hasFit) : [];
  }

  /** A list begins after `start`. That may make up for a skipped command. */
  #clearSkipped(start: number): void {
    const shared = this.#shared;
    const isLoaded = this.#snapshots.received.includes(start);
    // A received snapshot has brought the skipped command, or this list begins before it.
    if (this.skipped !== null && (isLoaded || start < this.skipped.index)) {
      // Without a snapshot or a start to explain it, the program logs its lists after lastApplied.
      // No skipped command of any server then fails at the end.
      shared.listsLate ||= !isLoaded && this.#keptOnDisk === null;
      this.skipped = null;
    }
  }

  /** lastApplied has grown, and the line has no list. The next list may begin there. */
  #passWithoutList(call: Call, reached: number): void {
    const { missingLists } = this.#shared;
    if (missingLists.isOpen(call)) {
      const loaded = this.#snapshots.received.filter((index) => index <= reached);
      const index = nextNewCommand(
        this.#log,
        Math.max(this.#reach, this.#snapshots.own, ...loaded),
        reached,
      );
      this.unlisted = index === null ? null : skippedViolation(this.#log, call, index);
      if (this.unlisted !== null) missingLists.add(this.unlisted);
    }
    this.#unlistedUpTo = reached;
  }

  /**
   * lastApplied has grown, and the list is empty. If it has passed a command, that is a violation,
   * unless a later list has the command.
   */
  #passWithEmptyList(call: Call, reached: number): void {
    const { received } = this.#snapshots;
    if (this.skipped !== null && !this.#snapshots.covers(this.skipped.index)) return;
    this.skipped = null;
    const starts = this.#starts(call).map(({ index }) => index);
    const loaded = starts.filter((index) => index <= reached || !received.includes(index));
    const start = Math.max(this.#highest, ...loaded);
    const index = nextNewCommand(this.#log, start, reached);
    if (index === null) {
      this.#lists.noteLeftOut(start, reached, []);
      return;
    }
    this.skipped = { index, violation: skippedViolation(this.#log, call, index) };
  }
}
