/** Which election timers an adapter's answers have reset. An adapter without ticks leaves them to us. */
import type { Summary } from "../protocol/answer.ts";
import type { AdapterHost } from "./host.ts";
import type { MoveRecord } from "./move-record.ts";

/** If the adapter does not report `timerReset`, a vote or a message from the leader counts as a reset. */
export class TimerResets {
  /** By server. */
  readonly #isReset: boolean[] = [];
  #areReported = false;

  /** @param isReset the field `timerReset` of the answer */
  note({ host, received }: MoveRecord, before: Summary, isReset: unknown): void {
    const { state } = host;
    // Once any answer has had the field, an answer without it means that there was no reset.
    this.#areReported ||= typeof isReset === "boolean";
    const hasVoted =
      typeof state.vote === "string" && (state.vote !== before.vote || state.term !== before.term);
    this.#isReset[host.serverIndex] ||= this.#areReported
      ? isReset === true
      : hasVoted || received?.leaderTerm === state.term;
  }

  clear(): void {
    this.#isReset.length = 0;
  }

  /** Whether a call has reset this server's timer since the last `take`. */
  take({ serverIndex }: Pick<AdapterHost, "serverIndex">): boolean {
    const isReset = this.#isReset[serverIndex] === true;
    this.#isReset[serverIndex] = false;
    return isReset;
  }
}
