/**
 * The most that a log can have after its server has shown its end. A server says "my log ends at 1",
 * and then receives only entry 3. A behavior could still give it entry 2: from a request before its
 * crash, or from a made-up one. So the ceiling goes by logged lines alone.
 */
import type { Message } from "../read/read-message.ts";

/** Older spans count as stored. That bounds the time for one claim. */
const MAX_SPANS = 64;

/** An entry. Its term is 0 if no line has it. */
export interface Point {
  readonly index: number;
  readonly indexTerm: number;
}

/** A part of the log of one term's leader: from behind a point up to `end`. */
interface Span extends Point {
  readonly term: number;
  readonly end: number;
}

/** It holds for one server, from one restart or gap to the next. */
export class Ceiling {
  /** What requests have brought. Threads may store them in any order, and long after their receipt. */
  #spans: readonly Span[] = [];
  /** The highest index that the log may have without any of the spans. */
  #granted = -1;
  #lastTerm = 0;
  /** The lowest end so far. A leader up to `lastTerm` may have cut the log back to it. */
  #shown: (Point & { readonly lastTerm: number }) | undefined;

  /** Whether it has shown the log that it has on disk. Another restart then brings nothing back. */
  outlastsRestart = false;

  get isShown(): boolean {
    return this.#shown !== undefined;
  }

  /** The server may have all entries up to here: by a snapshot, or because it has written them. */
  grant(index: number, term: number): void {
    this.#granted = Math.max(this.#granted, index);
    this.#lastTerm = Math.max(this.#lastTerm, term);
  }

  /** It receives an AppendEntries. */
  receive({ term = 0, index = 0, indexTerm = 0, count = 0 }: Message): void {
    // No log matches the term 0 for a compacted entry.
    if (index > 0 && indexTerm === 0) return;

    let span = { term, index, indexTerm, end: index + count };
    const apart: Span[] = [];
    for (const other of this.#spans) {
      if (other.term === term && other.index <= span.end && span.index <= other.end)
        span = { ...(other.index < span.index ? other : span), end: Math.max(other.end, span.end) };
      else apart.push(other);
    }

    const oldest = apart.push(span) > MAX_SPANS ? apart.shift() : undefined;
    this.grant(oldest?.end ?? -1, term);
    this.#spans = apart;
  }

  /** A pre-vote or a rejection shows the last entry. */
  show(end: Point): void {
    if (end.index >= (this.#shown?.index ?? Number.POSITIVE_INFINITY)) return;
    this.#shown = { ...end, lastTerm: this.#lastTerm };
    // Only a request that reaches into the log can have cut it back.
    this.outlastsRestart =
      this.#granted < 0 && this.#spans.every((it) => it.index > end.index || it.end === 0);
  }

  /**
   * The highest index at which the server can have had, in a term, the entry of that term's leader.
   *
   * @param isOwnLog whether any entry at that index will do, as for the claim of a candidate
   */
  findLimit(term: number, { isOwnLog = false } = {}): number {
    const shown = this.#shown;
    // A thread may send late what it has decided before the log was cut back.
    if (shown === undefined || term < shown.lastTerm) return Number.POSITIVE_INFINITY;

    let reach = this.#granted;
    let kept = shown.index;
    for (const span of this.#spans.toSorted((a, b) => a.index - b.index)) {
      if (span.index <= reach || mayHave(shown, span)) reach = Math.max(reach, span.end);
      // A log that lacks one entry of a leader lacks all its later ones.
      else if (span.term === term && !isOwnLog) kept = Math.min(kept, span.index - 1);
    }
    return Math.max(kept, reach);
  }
}

/** Whether a log that ends with `last` may have an entry. Terms never fall within a log. */
function mayHave(last: Point, { index, indexTerm }: Point): boolean {
  if (index > last.index) return false;
  if (last.indexTerm === 0) return true;
  return index === last.index ? indexTerm === last.indexTerm : indexTerm <= last.indexTerm;
}
