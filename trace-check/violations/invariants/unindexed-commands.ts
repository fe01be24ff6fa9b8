/**
 * Commands that a state machine applied before any line showed their entries. Without lastApplied,
 * their indexes are unknown. So the state machine's position is only a lower bound, until a later
 * line logs the entries.
 */
import type { AppliedValue } from "../../read/handlers/call.ts";
import { carries } from "../../read/handlers/entries.ts";
import { type KnownLog, LOOKAHEAD, nextCommand } from "./applied-list.ts";

export class UnindexedCommands {
  #values: AppliedValue[] = [];

  add(values: readonly AppliedValue[]): void {
    for (const value of values) this.#values.push(value);
    if (this.#values.length > 2 * LOOKAHEAD) this.#values = this.#values.slice(-LOOKAHEAD);
  }

  clear(): void {
    if (this.#values.length > 0) this.#values = [];
  }

  /**
   * The highest index up to which the commands after `start` are among these. It removes the values
   * that it passes.
   */
  reachFrom(log: KnownLog, start: number): number {
    let index = start;
    while (this.#values.length > 0) {
      const next = nextCommand(log, index, index + LOOKAHEAD);
      if (next === null) break;
      const entry = log.at(next);
      const offset = this.#values.findIndex((value) => carries(entry, value));
      if (offset < 0) break;
      this.#values.splice(0, offset + 1);
      index = next;
    }
    return index;
  }
}
