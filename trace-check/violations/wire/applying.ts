/** Checks AppliedInOrder: the order in which one server gives entries to its state machine. */

import type { AppliedEvent, At } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import type { Findings } from "./findings.ts";

/** A state machine has gone from one index to a command that is not the next. */
export interface Jump {
  readonly after: number;
  readonly to: AppliedEvent;
  readonly evidence: readonly At[];
  /** If it is the first command after a restart: that restart. */
  readonly restart: At | undefined;
}

/** A state machine from one start of its server to the next. */
export class ApplyOrder {
  /** The first line with a command, and the last. */
  #first: AppliedEvent | undefined;
  #last: AppliedEvent | undefined;
  /** The lowest index of that last line and of the lines after it. */
  #reached = Number.NEGATIVE_INFINITY;
  /** How many snapshots the server has received, less the times that it has gone back. */
  #snapshots = 0;
  #lowestSnapshot = Number.POSITIVE_INFINITY;

  /** The highest index that its lines have applied. */
  #highest: number | undefined;

  readonly #start: { readonly at?: At; readonly reach: number };

  /** @param start its restart, and the highest index that the server may have had by then */
  constructor(start: { readonly at?: At; readonly reach: number } = { reach: NO_INDEX }) {
    this.#start = start;
  }

  /**
   * Call it before `apply`. After a restart, it may begin behind any entry that its server had.
   *
   * @returns undefined if the line follows the ones before it
   */
  findJump(to: AppliedEvent, { lacksLines }: { lacksLines: boolean }): Jump | undefined {
    const restart = this.#highest === undefined ? this.#start.at : undefined;
    const after = this.#highest ?? Math.min(to.index, lacksLines ? to.index : this.#start.reach);
    this.#highest = Math.max(after, to.index);
    if (to.command === undefined || to.index <= after + 1) return undefined;
    return { after, to, evidence: this.#last ? [this.#last.at] : [], restart };
  }

  /** A server may install an old snapshot, and then apply the entries behind it again. */
  sawSnapshot(index: number): void {
    this.#snapshots++;
    this.#lowestSnapshot = Math.min(this.#lowestSnapshot, index);
  }

  /**
   * The indexes must rise.
   *
   * @param term orders the finding among the others
   */
  apply(event: AppliedEvent, term: number, findings: Findings): void {
    const { server, index, at, command } = event;
    const last = this.#last;
    // A line without a command may be a restored snapshot, or come from another thread.
    if (command === undefined) {
      this.#reached = Math.min(this.#reached, index);
      return;
    }
    const goesBack = index <= this.#reached;
    this.#first ??= event;
    this.#last = event;
    this.#reached = index;
    if (last === undefined || !goesBack) return;
    // A snapshot may be a list of commands, which the server replays.
    const fitsSnapshot = this.#lowestSnapshot < index || index <= this.#first.index;
    if (this.#snapshots-- > 0 && fitsSnapshot) return;
    const when = index === last.index ? "twice" : `after index ${last.index}`;
    const text = `${server} applies index ${index} ${when}, with no restart or snapshot to take it back`;
    findings.add({
      rule: "AppliedInOrder",
      term,
      at,
      evidence: [last.at],
      text,
      indexes: [index, last.index],
    });
  }
}
