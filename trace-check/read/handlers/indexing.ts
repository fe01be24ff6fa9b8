/**
 * How a program numbers the entries of its log. In Raft, the first entry has index 1. Many programs
 * give it index 0, and write -1 for "no entry". Others begin with a placeholder: an entry of term
 * 0.
 */
import type { Call, LoggedLog, LoggedMessage, LoggedState } from "./call.ts";

/** Fields for positions in the log. A program may number them differently from PROGRESS_FIELDS. */
const POSITION_FIELDS = [
  "lastLogIndex",
  "prevLogIndex",
  "matchIndex",
  "lastIncludedIndex",
  "snapshotIndex",
];
/**
 * How far the log is committed or applied. The `index` of an answer is numbered like lastApplied.
 */
const PROGRESS_FIELDS = ["commitIndex", "lastApplied", "leaderCommit", "commit", "index"];

/** What a program counts from 0. "from" is the number in `"log":[5,…]`. */
export type FromZero = readonly ("positions" | "progress" | "from" | "placeholder")[];

/** Infers the numbering from the first lines of an execution, while the logs are still empty. */
export class Indexing {
  /** Whether a line has had a -1, or a log from 0. Each -1 must go, also if nothing is shifted. */
  #needsConverting = false;
  /** Whether any index was -1, and whether one of PROGRESS_FIELDS was. */
  #hasMinusOne = false;
  #hasMinusOneProgress = false;
  /** Whether an empty log was said to end at index 0. A -1 elsewhere then shifts no position. */
  #hasPositionsFromOne = false;
  #hasLogFromZero = false;
  /** Whether the first log begins with a placeholder; null before the first log. */
  #hasPlaceholder: boolean | null = null;
  /** Whether the program gives its placeholder the index 1, so that each index is one too high. */
  #isPlaceholderAtOne = false;
  /** After a commitIndex above 1, the numbering no longer changes. 1 may be the placeholder. */
  #isFixed = false;
  /** A call is converted once, by the numbering that is known then. */
  readonly #converted = new WeakMap<Call, Call>();

  /** The header's, unless `fix` has overruled it. */
  #firstIndex: 0 | 1 | undefined;
  /** Whether the first commit index was 0 although the log was empty. Null before the first one. */
  #countsCommitted: boolean | null = null;

  constructor(firstIndex?: 0 | 1, fromZero?: FromZero) {
    this.#firstIndex = firstIndex;
    this.#needsConverting = firstIndex === 0;
    if (fromZero) this.fix(fromZero);
  }

  /** The numberings that a trace may have if it does not show its empty logs. Each is fixed. */
  static listPossible(firstIndex: 0 | 1 | undefined): readonly Indexing[] {
    const fix = (...fromZero: FromZero) => new Indexing(undefined, fromZero);
    return [
      fix(),
      fix("positions", "progress", "from"),
      fix("positions", "progress"),
      fix("positions", "from"),
      fix("placeholder", "from"),
      fix("placeholder"),
    ].filter(({ shift }) => shift !== firstIndex);
  }

  /** Sets the numbering, whatever the lines show. */
  fix(fromZero: FromZero): void {
    this.#firstIndex = undefined;
    this.#isFixed = true;
    this.#needsConverting = true;
    this.#hasMinusOne = fromZero.includes("positions");
    this.#hasMinusOneProgress = fromZero.includes("progress");
    this.#hasLogFromZero = fromZero.includes("from");
    this.#hasPlaceholder = fromZero.includes("placeholder");
  }

  /** The survey has found a commit index of -1 in a later line. */
  countCommitsFromZero(): void {
    this.#findMinusOne({ commitIndex: -1 });
  }

  /** Looks for a -1 in a state, a message or an answer. */
  #findMinusOne(fields: object | null): void {
    for (const name in fields) {
      const value: unknown = fields[name as keyof object];
      if (value instanceof Map ? ![...value.values()].includes(-1) : value !== -1) continue;
      this.#needsConverting = true;
      if (this.#isFixed) return;
      this.#hasMinusOne = true;
      this.#hasMinusOneProgress ||= PROGRESS_FIELDS.includes(name);
    }
  }

  /**
   * Looks for signs of the numbering in a line: a log that begins at 0, a placeholder, and the
   * index that goes with term 0.
   */
  saw({ state, received, sent, answered = [] }: Call): void {
    for (const each of [state, received, ...sent, ...answered]) this.#findMinusOne(each);
    const { log, commitIndex } = state;
    // This also holds after the numbering is fixed, so it comes before the return.
    this.#needsConverting ||= log?.from === 0;
    if (this.#isFixed) return;
    if (this.#firstIndex === 0)
      this.#countsCommitted ??= countsCommitted(state, [received, ...sent]);
    if (log !== undefined) {
      const isPlaceholder = log.from <= 1 && log.entries[0]?.term === 0;
      this.#hasLogFromZero ||= log.from === 0;
      // Only the first log decides. If it has only the placeholder and commitIndex is 1, then the
      // placeholder has the index 1.
      if (this.#hasPlaceholder === null && isPlaceholder) {
        this.#isPlaceholderAtOne ||= log.entries.length === 1 && commitIndex === 1;
      }
      this.#hasPlaceholder ??= isPlaceholder;
    }
    // The term 0 stands for the empty log, so its index shows where the log begins.
    for (const each of [state, received ?? {}, ...sent] as Partial<LoggedMessage>[]) {
      if ((each.lastLogTerm ?? each.prevLogTerm) !== 0) continue;
      const index = each.lastLogIndex ?? each.prevLogIndex;
      this.#hasPositionsFromOne ||= index === 0;
      // Term 0 at index 1 names the placeholder, unless a line has logged term 0 at index 0.
      this.#isPlaceholderAtOne ||=
        index === 1 && !this.#hasPositionsFromOne && this.#hasPlaceholder === true;
    }
  }

  /** What is added to a position, so that the first entry has index 1. */
  get shift(): number {
    if (this.#firstIndex !== undefined) return 1 - this.#firstIndex;
    if (this.#isPlaceholderAtOne) return -1;
    return this.#hasMinusOne && !this.#hasPositionsFromOne ? 1 : 0;
  }

  /** The numbering as a certificate states it. */
  get shifts() {
    const hasPlaceholder = this.#hasPlaceholder === true;
    const logFrom = Number(this.#hasLogFromZero) - Number(hasPlaceholder);
    return { positions: this.shift, progress: this.#progressShift, logFrom, hasPlaceholder };
  }

  /** The same, as `fix` takes it. */
  get fromZero(): FromZero {
    const parts = {
      positions: this.shift > 0,
      progress: this.#progressShift > 0,
      from: this.#hasLogFromZero,
    };
    return (["positions", "progress", "from"] as const).filter((it) => parts[it]);
  }

  get #progressShift(): number {
    if (this.#firstIndex === 1) return 0;
    if (this.#firstIndex === 0) return Number(this.#hasMinusOneProgress || !this.#countsCommitted);
    return this.#isPlaceholderAtOne ? -1 : Number(this.#hasMinusOneProgress);
  }

  /** Converts a call so that the first entry has index 1. */
  fromOne(call: Call): Call {
    // An initial state fixes nothing: it may have commits before any line has logged the numbering.
    this.#isFixed ||= !call.isInitial && (call.state.commitIndex ?? 0) > 1;
    if (!this.#needsConverting && this.#hasPlaceholder !== true) return call;
    const converted = this.#converted.getOrInsertComputed(call, () => ({
      ...call,
      received: call.received === null ? null : this.#message(call.received),
      sent: call.sent.map((message) => this.#message(message)),
      otherReceived: call.otherReceived && this.#shifted(call.otherReceived),
      otherSent: call.otherSent?.map((message) => this.#shifted(message)),
      state: this.#state(call.state),
      answered: call.answered?.map((answer) => this.#shifted(answer)),
    }));
    return converted;
  }

  #message(message: LoggedMessage): LoggedMessage {
    const hasPlaceholder = this.#isPlaceholderAtOne && message.entries?.[0]?.term === 0;
    return { ...this.#shifted(message), entries: message.entries?.slice(hasPlaceholder ? 1 : 0) };
  }

  /** Converts the indexes of a state, and removes the placeholder from its log. */
  #state(logged: LoggedState): LoggedState {
    const state = this.#shifted(logged);
    for (const name of ["nextIndex", "matchIndex"] as const) {
      const indexes = state[name];
      state[name] =
        indexes && new Map([...indexes].map(([peer, index]) => [peer, index + this.shift]));
    }
    if (state.log === undefined) return state;
    const first = this.#startOf(state.log, logged) - Number(this.#hasPlaceholder);
    // After a snapshot, the placeholder stands at the index of the snapshot.
    const start = this.#hasPlaceholder ? (state.snapshotIndex ?? 0) + 1 : 1;
    // A real entry in the place of the placeholder stays, so that the checker reports it.
    const isOverwritten = start === 1 && first === 0 && Boolean(state.log.entries[0]?.term);
    const skipped = isOverwritten ? 0 : Math.max(0, start - first);
    return { ...state, log: { from: first + skipped, entries: state.log.entries.slice(skipped) } };
  }

  /** The index of a log's first item, counted from 1. A whole log begins behind its snapshot. */
  #startOf({ from, isWhole }: LoggedLog, { snapshotIndex }: LoggedState): number {
    if (!isWhole) return from + Number(this.#hasLogFromZero);
    return snapshotIndex === undefined ? 1 : Math.max(1, from + Math.max(0, this.shift));
  }

  /** A copy of a state, a message or an answer, with its indexes counted from 1. */
  #shifted<Shape extends object>(fields: Shape): Shape {
    const own = { ...fields } as Record<string, unknown>;
    const progressShift = this.#progressShift;
    for (const name of [...POSITION_FIELDS, ...PROGRESS_FIELDS]) {
      const index = own[name];
      if (typeof index !== "number") continue;
      own[name] = Math.max(
        0,
        index + (PROGRESS_FIELDS.includes(name) ? progressShift : this.shift),
      );
    }
    return own as Shape;
  }
}

/** Whether a line has the commit index 0 before any entry. Null if it has no commit index. */
function countsCommitted(state: LoggedState, messages: readonly (LoggedMessage | null)[]) {
  const { commitIndex, log, lastLogIndex = -1, snapshotIndex = -1 } = state;
  const hasEntry = Boolean(log?.entries.length) || Math.max(lastLogIndex, snapshotIndex) >= 0;
  if (commitIndex !== undefined) return commitIndex === 0 && !hasEntry;

  const request = messages.find((it) => it?.leaderCommit !== undefined);
  return request ? request.leaderCommit === 0 && request.prevLogIndex === -1 : null;
}
