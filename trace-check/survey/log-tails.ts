/**
 * Without snapshotIndex, a whole `log` begins at the first entry. That is only a default: a program
 * with snapshots keeps just the tail of its log, and its logger may never say where that begins.
 * Such a server drops its first entries, and then works on with indexes beyond its log.
 */
import type { Call, HandlerHeader, LoggedEntry } from "../read/handlers/call.ts";
import { ALL_VALUES, type Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Guessed } from "../verdict/question.ts";

const readProgress = ({ state }: Call) => state.commitIndex ?? state.lastApplied ?? -1;

/** The indexes that a call shows of its own log, beside the entries. */
const listEnds = ({ state, sent }: Call): readonly number[] =>
  [
    state.lastLogIndex,
    ...sent.map((it) => it.lastLogIndex ?? it.prevLogIndex ?? it.matchIndex),
  ].filter((index) => index !== undefined);

export class LogTails implements Unknown {
  readonly doubts: Doubted = ALL_VALUES;
  readonly #isLate: boolean;
  #firstIndex: number;
  #isIndexLogged = false;
  /** By server: its last whole log, and the first call in which that has lost its front. */
  readonly #logs = new Map<string, readonly LoggedEntry[]>();
  readonly #drops = new Map<string, Call>();
  /** The first call that shows a tail. All servers have the same logger. */
  #shown: Call | undefined;
  /** By server: a drop of applied entries, until a later index shows whether they are lost. */
  readonly #openDrops = new Map<string, Call>();

  /** @param isLate whether a snapshot may lie before the first line */
  constructor({ firstIndex = 1 }: HandlerHeader, isLate: boolean) {
    this.#firstIndex = firstIndex;
    this.#isLate = isLate;
  }

  /** Takes the calls of each server in their order, with their indexes as they are logged. */
  take(call: Call): void {
    const { server, state } = call;
    this.#isIndexLogged ||= state.snapshotIndex !== undefined;
    if (readProgress(call) === -1 && state.commitIndex !== undefined) this.#firstIndex = 0;
    if (this.#isIndexLogged || !state.log?.isWhole) return;

    const { entries } = state.log;
    if (!this.#drops.has(server) && this.#losesFront(call, entries)) {
      this.#drops.set(server, call);
      if (this.#mayCompact(call, entries)) this.#openDrops.set(server, call);
    } else if (listEnds(call).length > 0) this.#openDrops.delete(server);
    this.#logs.set(server, entries);
    if (this.#worksBeyond(call, entries.length)) this.#shown ??= call;
  }

  /** A trace may end before any line works beyond its log. */
  get #sign(): Call | undefined {
    return this.#shown ?? this.#openDrops.values().next().value;
  }

  /** The call without a log that may be a tail. Harm must show in the other values. */
  keepKnown(call: Call): Call {
    return this.#mayHaveTail(call) ? { ...call, state: { ...call.state, log: undefined } } : call;
  }

  askAbout({ call }: Accusation): Guessed | null {
    if (!call || !this.#sign || !this.#mayHaveTail(call)) return null;
    return new Guessed(this.#sign, {
      cause: "droppedEntries",
      field: "state.snapshotIndex",
      problem: "no line has it, but this log seems to begin behind a snapshot",
    });
  }

  #mayHaveTail({ server, line }: Call): boolean {
    if (this.#isIndexLogged || this.#sign === undefined) return false;
    return this.#isLate || (this.#drops.get(server)?.line ?? Infinity) <= line;
  }

  /** No snapshot is taken in a restart, and a leader's request may replace the first entry. */
  #losesFront({ server, received, isRestart }: Call, entries: readonly LoggedEntry[]): boolean {
    if (received?.type === "InstallSnapshotRequest" && entries.length === 0) return true;
    if (isRestart || (received?.prevLogIndex ?? Infinity) < this.#firstIndex) return false;

    const before = this.#logs.get(server) ?? [];
    const isOther = before.length > 0 && JSON.stringify(before[0]) !== JSON.stringify(entries[0]);
    // Entries without commands may all look the same.
    return isOther || (entries.length < before.length && received?.prevLogIndex === undefined);
  }

  /** Whether the log has lost only applied entries at its front. */
  #mayCompact(call: Call, entries: readonly LoggedEntry[]): boolean {
    const before = (this.#logs.get(call.server) ?? []).map((it) => JSON.stringify(it));
    const now = entries.map((it) => JSON.stringify(it));
    const { lastApplied = -1 } = call.state;
    const applied = Math.min(before.length, lastApplied + 1 - this.#firstIndex);
    for (let dropped = applied; dropped > 0; dropped--)
      if (before.slice(dropped).every((it, offset) => it === now[offset])) return true;
    return false;
  }

  /** A server that has really lost entries may keep its commit index, but sends no higher index. */
  #worksBeyond(call: Call, length: number): boolean {
    const drop = this.#drops.get(call.server);
    if (!this.#isLate && drop === undefined) return false;

    const progress = readProgress(call);
    const hasRisen = this.#isLate || (drop !== undefined && progress > readProgress(drop));
    const indexes = [...listEnds(call), hasRisen ? progress : -1];
    return indexes.some((index) => index >= this.#firstIndex + length);
  }
}
