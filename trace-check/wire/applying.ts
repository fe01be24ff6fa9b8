/** Checks AppliedInOrder: the order in which one server gives entries to its state machine. */
import type { Findings } from "./findings.ts";
import type { AppliedEvent } from "./format.ts";

/** A state machine from one start of its server to the next. */
export class ApplyOrder {
  #last: AppliedEvent | undefined;
  /** How many snapshots the server has received, less the times that it has gone back. */
  #snapshots = 0;
  #lowestSnapshot = Number.POSITIVE_INFINITY;

  /** A server may install an old snapshot, and then apply the entries behind it again. */
  sawSnapshot(index: number): void {
    this.#snapshots++;
    this.#lowestSnapshot = Math.min(this.#lowestSnapshot, index);
  }

  /**
   * The indexes must rise. A gap is no fault, because a logger may leave out entries.
   *
   * @param term orders the finding among the others
   */
  apply(event: AppliedEvent, term: number, findings: Findings): void {
    const { server, index, at, command } = event;
    const last = this.#last;
    // A line without a command may only repeat how far the server has come.
    if (command === undefined && index === last?.index) return;
    this.#last = event;
    if (last === undefined || index > last.index) return;
    if (this.#snapshots-- > 0 && this.#lowestSnapshot < index) return;
    const when = index === last.index ? "twice" : `after index ${last.index}`;
    const text = `${server} applies index ${index} ${when}, with no restart or snapshot to take it back`;
    findings.add({ rule: "AppliedInOrder", term, at, evidence: [last.at], text });
  }
}
