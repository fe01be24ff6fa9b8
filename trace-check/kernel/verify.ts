/** The kernel's entry point. README.md in this folder explains what its verdict means. */
import { FormatError } from "../../src/trace/error.ts";
import type { GuessChange } from "./assumptions/fixed-voters.ts";
import type { Move, Reading, Start } from "./certificate.ts";
import type { Section } from "./read/header.ts";
import { Lines, type ParsedLine, type Place } from "./read/lines.ts";
import type { IsNeeded } from "./recent.ts";
import { Replay } from "./replay.ts";
import type { Observer } from "./spec.ts";
import { type NotCertified, need, Rejection, type Verdict } from "./verdict.ts";

/**
 * A certificate may have this many moves, and 30 more for each value of its trace.
 * @limit traces
 */
export const MAX_EXTRA_MOVES = 200_000;
const MOVES_PER_VALUE = 30;

/**
 * Checks that a certificate explains every line of an execution. Both may come in parts. It never
 * throws: after any error it does nothing more, and the verdict is "not certified".
 */
export class Kernel {
  rejection: NotCertified | undefined;
  /** Whether that rejection is marked as LASTING. */
  isLasting = false;
  lines!: Lines;
  #replay!: Replay;
  #moves = 0;
  readonly #place: Place;
  readonly #seemsToChange: GuessChange;

  constructor(sections: readonly Section[], reading: Reading, seemsToChange: GuessChange) {
    this.#seemsToChange = seemsToChange;
    this.#place = { file: sections[0]?.file ?? "", line: sections[0]?.headerLine ?? 1 };
    this.#run(() => {
      this.lines = new Lines(sections, reading, this.#place);
    });
  }

  /** Adds lines of the trace. Their positions count from `first`. */
  add(section: number, lines: readonly ParsedLine[], first: number): void {
    this.#run(() => {
      let position = first;
      for (const line of lines) this.lines.add(section, line, position++);
    });
  }

  /** Begins the behavior. A wire trace must have all its lines by now. */
  begin(start: Start, observer?: Observer): void {
    this.#run(() => {
      this.#replay ??= new Replay(this.lines, start, this.#seemsToChange, observer);
    });
  }

  take(moves: Iterable<Move>): void {
    this.#run(() => {
      const limit = MAX_EXTRA_MOVES + MOVES_PER_VALUE * this.lines.values;
      for (const move of moves) {
        need(this.#moves++ < limit, "the certificate is far longer than its trace");
        this.#replay.move(move);
      }
    });
  }

  /** Forgets old messages and requests. A later move that needs one is rejected. */
  forget(isNeeded: IsNeeded): void {
    this.#run(() => this.#replay.forget(isNeeded));
  }

  /** Call it when all lines of the trace are added. */
  finish(): Verdict {
    return this.#run(() => this.#replay.finish()) ?? (this.rejection as NotCertified);
  }

  #run<Result>(work: () => Result): Result | undefined {
    try {
      if (this.rejection === undefined) return work();
    } catch (error) {
      const reason =
        error instanceof Rejection || error instanceof FormatError
          ? error.message
          : `the certificate is damaged (${error})`;
      const { cause, isLasting, showsNothing, lacksWitness } =
        error instanceof Rejection ? error : new Rejection();
      const marks = {
        ...(cause && { cause }),
        ...(showsNothing && { showsNothing }),
        ...(lacksWitness && { lacksWitness }),
      };
      this.rejection = { isCertified: false, ...this.#place, reason, ...marks };
      this.isLasting = isLasting;
    }
    return undefined;
  }
}
