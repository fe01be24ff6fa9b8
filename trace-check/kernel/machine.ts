/** A server's state machine. It applies the committed entries in their order, and each once. */
import type { Entries } from "./entries.ts";
import type { Spec } from "./spec.ts";
import { reject } from "./verdict.ts";

export class StateMachine {
  /** Whether a line has had a list `applied`. Only then must each command be in such a list. */
  logsApplied = false;
  /** It holds the entries up to this index. Undefined after a start, until a line logs it. */
  #position: number | undefined;
  /** The highest index that it may have on disk: applied, or in a snapshot before a restart. */
  #stored = 0;
  /** The snapshots that the server has received, and that it has not loaded. */
  readonly #snapshots = new Set<number>();
  /** The highest snapshot that the server has received since it started. */
  #lastSnapshot = 0;
  /** The highest index of a read that it has served since it started. */
  #served = 0;
  /** The first entry that it passed before the first list, and that is not known to be empty. */
  #unlisted: number | undefined;
  readonly #server: number;
  readonly #spec: Spec;
  readonly #entries: Entries;

  constructor(server: number, spec: Spec, entries: Entries) {
    this.#server = server;
    this.#spec = spec;
    this.#entries = entries;
  }

  /** An upper bound for the index that it holds now. Without lists `applied` there is none. */
  get limit(): number {
    if (!this.logsApplied) return Number.POSITIVE_INFINITY;
    return Math.max(this.#position ?? this.#stored, this.#lastSnapshot);
  }

  /**
   * It may begin with up to this many entries from before the trace.
   *
   * @param position where it begins, if a line logs that
   */
  beginWith(index: number, position?: number): void {
    this.#stored = index;
    this.#position = position;
    if (index > (position ?? index)) this.receiveSnapshot(index);
  }

  restart(): void {
    this.#stored = Math.max(this.#stored, this.#lastSnapshot);
    this.#position = undefined;
    this.#lastSnapshot = 0;
    this.#served = 0;
  }

  receiveSnapshot(index: number): void {
    this.#snapshots.add(index);
    this.#lastSnapshot = Math.max(this.#lastSnapshot, index);
  }

  /** It has served a read from the state after this index. No later line may log less. */
  serve(index: number): void {
    this.#served = Math.max(this.#served, index);
  }

  /** A line has a list `applied`, which may be empty. */
  noteAppliedList(): void {
    if (this.#unlisted !== undefined)
      reject(`no list of applied commands has entry ${this.#unlisted}`);
    this.logsApplied = true;
  }

  /** It applies the entry at this index. @param value undefined if the line leaves it out */
  apply(index: number, value: unknown): void {
    this.#spec.take("Apply", this.#server, index);
    this.#skipTo(index - 1);
    this.#requireServed(index - 1);
    const entry = this.#spec.entry(this.#server, index);
    if (value === undefined) this.#entries.use(entry, index, "isApplied");
    else this.#entries.apply(value, entry, index);
    this.#moveTo(index);
  }

  /** A line logs `lastApplied`. */
  reach(index: number): void {
    this.#requireServed(index);
    if (index === this.#position) return;
    this.#spec.take("Apply", this.#server, index);
    this.#skipTo(index);
    this.#moveTo(index);
  }

  /**
   * It reaches this index without applying a logged entry. It starts from its position, its disk or
   * a snapshot, and skips the entries in between.
   */
  #skipTo(end: number): void {
    for (let index = end; !this.#mayHold(index); index--) {
      if (index === 0)
        reject(`the state machine goes back to entry ${end} without a restart or a snapshot`);
      const entry = this.#spec.entry(this.#server, index);
      if (this.logsApplied) this.#entries.skip(entry, index);
      else if (!this.#entries.isEmpty(entry)) this.#unlisted ??= index;
    }
  }

  /** It holds only this many entries. No read that it has served may have needed more. */
  #requireServed(count: number): void {
    for (; this.#served > count; this.#served--)
      if (!this.#entries.isEmpty(this.#spec.entry(this.#server, this.#served)))
        reject(`a read was served before the state machine had entry ${this.#served}`);
  }

  /** Whether it may be at this index without a step. A snapshot serves only once. */
  #mayHold(index: number): boolean {
    const isThere = this.#position === undefined ? index <= this.#stored : index === this.#position;
    return isThere || this.#snapshots.delete(index);
  }

  #moveTo(index: number): void {
    this.#position = index;
    this.#stored = Math.max(this.#stored, index);
  }
}
