/**
 * Checks AcknowledgedIsKept. A message may still bring the entry back, and another file may not be
 * read yet. So a loss fails only if it lasts until the end of the trace.
 */
import type { Call } from "../../read/handlers/call.ts";
import { type Answer, answerText } from "./answered-before.ts";
import type { ObservedLog } from "./observed-log.ts";
import { Violation } from "./violation.ts";

export class Kept {
  /** Null while some server may have the entry. */
  violation: Violation | null = null;
  readonly #logs = new Map<string, ObservedLog>();

  add(server: string, log: ObservedLog): void {
    this.#logs.set(server, log);
  }

  /**
   * Whether some server is known to have the entry, without a guess.
   *
   * @param isWaived whether an allowed rule was false, so that any line may have changed a log
   */
  isLogged({ index }: Answer, isWaived: boolean): boolean {
    return [...this.#logs.values()].some(
      (log) => log.mayHave(index) && log.isKnown(index, isWaived),
    );
  }

  /**
   * Returns a violation only for the line with which the entry is lost. `violation` keeps it until
   * some server may have the entry again. `write` is the acknowledgement with the highest index.
   */
  take(call: Call, write: Answer | null): Violation | null {
    if (write === null) return null;
    for (const log of this.#logs.values()) {
      if (!log.mayHave(write.index)) continue;
      this.violation = null;
      return null;
    }
    if (this.violation !== null) return null;
    const facts = `${answerText(write, call)} After this line no server has that entry, and none gets it back.`;
    this.violation = new Violation("AcknowledgedIsKept", call, facts, [write.index, null]);
    return this.violation;
  }
}
