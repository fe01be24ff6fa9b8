/** The gaps of each server, and what is known of that server while its lines are taken. */

import type { LineShape } from "../../../kernel/missing/gaps.ts";
import { countLostLines } from "../../../kernel/read/decode.ts";
import type { Line } from "../../../kernel/read/read-line.ts";
import type { Message } from "../../../kernel/read/read-message.ts";
import { Requests } from "../opening.ts";
import { EMPTY } from "../tree.ts";

/** So many lines on each side of a gap show what has happened in it. */
export const NEAR = 200;

/**
 * Lines of one server that a wire trace has lost. The server numbers its lines with `seq`, so the
 * trace shows how many are lost, but not what they had. For example, s1 logs `seq` 7 and then `seq`
 * 10. That is a gap of size 2, and the search may make up two lines for it. If s2 logs a vote from
 * s1 that no line sends, one of the two may send that vote.
 *
 * The size is a limit that the kernel checks. Without it, one lost line could excuse any number of
 * missing messages.
 */
export interface Gap {
  /** How many logged lines of its server come before it, and how many lines it has lost. */
  readonly at: number;
  readonly size: number;
  /** How many indexes the state machine skips here, at most. Each may need one of its lines. */
  skipped: number;
  /** What other servers have logged as received from it. */
  readonly sent: Message[];
  /** The hashes of the messages that an earlier try has put here in vain. */
  readonly misplaced: Set<number>;
}

/** A made-up line in a gap, with all that its server could receive there. */
export interface GapLine extends Line {
  readonly gap: Gap;
  /** Whether it sends a message of which no line has either end. */
  readonly isInvented: boolean;
}

/** One server while its lines are taken. */
export class Track {
  readonly id: number;
  readonly positions: number[] = [];
  /** By their places. */
  readonly gaps = new Map<number, Gap>();
  taken = 0;
  /** The highest term that it has shown, its last vote, and the last log that it has acknowledged. */
  term = 0;
  vote: Message | undefined;
  log = EMPTY;
  requests = new Requests();
  /** By their hashes: the latest messages that are on their way to it, and the last gap that has got each. */
  readonly underWay = new Map<number, { readonly message: Message; gap?: Gap }>();
  readonly #read: (position: number) => Line;
  readonly #shape: LineShape;
  /** Its last applied index, and the gaps after that line. */
  #applied = 0;
  readonly #sinceApplied: Gap[] = [];
  #seq: number | undefined;

  constructor(id: number, read: (position: number) => Line, shape: LineShape) {
    this.id = id;
    this.#read = read;
    this.#shape = shape;
  }

  /** The gap before its next line, if there is one. */
  get gap(): Gap | undefined {
    return this.gaps.get(this.taken);
  }

  add({ seq, applied = [] }: Line, position: number): void {
    const at = this.positions.push(position) - 1;
    const size = countLostLines(seq, this.#seq);
    if (size > 0) this.gaps.set(at, { at, size, skipped: 0, sent: [], misplaced: new Set() });
    this.#seq = seq;

    if (size > 0) this.#sinceApplied.push(this.gaps.get(at) as Gap);
    for (const { index = 0 } of applied) {
      for (const gap of this.#sinceApplied.splice(0))
        gap.skipped = Math.max(0, index - this.#applied - 1);
      this.#applied = index;
    }
  }

  /** Goes back to its first line, with empty gaps. */
  rewind(): void {
    Object.assign(this, {
      taken: 0,
      term: 0,
      vote: undefined,
      log: EMPTY,
      requests: new Requests(),
    });
    this.underWay.clear();
    for (const { sent } of this.gaps.values()) sent.length = 0;
  }

  readLines(first: number, count: number): Line[] {
    return this.positions.slice(first, first + count).map(this.#read);
  }

  hasRoom({ sent, size }: Gap, message: Message): boolean {
    return (
      sent.length < size ||
      this.#shape.countLines([{ received: [], sent: [...sent, message] }]) <= size
    );
  }
}
