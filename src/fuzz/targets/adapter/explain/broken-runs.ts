/**
 * Shrinking and the search for harm make many unusual runs. In one of them a Raft may get into a
 * state that its adapter cannot show. That run says nothing, so it is dropped.
 */

import { type Adapter, AdapterError } from "../protocol/protocol.ts";
import { OpenQuestion } from "../world/checks/checked-trace.ts";

/** After so many in a row, the adapter is broken and not the runs. */
const MAX_IN_A_ROW = 50;

/**
 * Counts the runs without a verdict of one piece of work.
 *
 * A run is broken if it ends with an `AdapterError`. For example, a Raft that has already broken a
 * rule sends a message to a server that does not exist. That run is dropped, and the next one is
 * tried.
 */
export class BrokenRuns {
  count = 0;
  readonly #adapter: Adapter;
  #inARow = 0;

  constructor(adapter: Adapter) {
    this.#adapter = adapter;
  }

  /** Null for a broken run. @throws AdapterError if no run gets a verdict any more */
  async drop<Result>(run: Promise<Result>): Promise<Result | null> {
    try {
      const result = await run;
      this.#inARow = 0;
      return result;
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
      this.count++;
      // A shorter run may lack the one message that has a field.
      if (error instanceof OpenQuestion) return null;
      if (++this.#inARow === MAX_IN_A_ROW) throw error;
      // After a wrong line, answers may be left in the pipe.
      this.#adapter.close?.();
      return null;
    }
  }
}
