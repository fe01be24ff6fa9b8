/** An operator may erase the disk of a removed server, and add that server again. */
import { NONE } from "../read/json.ts";
import type { Voters } from "../read/read-entry.ts";
import type { Message } from "../read/read-message.ts";

export class Removals {
  /** The entry of the latest configuration that a leader has sent. */
  #latest = { index: 0, term: 0 };
  /** By voter: the index since which it has been one. A learner may be removed without a sign. */
  #joins: ReadonlyMap<number, number>;

  constructor(voters: readonly number[]) {
    this.#joins = new Map(voters.map((server) => [server, 0]));
  }

  /** Whether a server may have lost an entry while it was out of the cluster. */
  mayHaveErased(server: number, index: number): boolean {
    return index < (this.#joins.get(server) ?? Number.POSITIVE_INFINITY);
  }

  /** A leader sends an AppendEntries or a snapshot. */
  take({ index = 0, indexTerm = 0, configuration, entries = NONE }: Message): void {
    if (configuration !== undefined) this.#change(configuration, index, indexTerm);
    let at = index;
    for (const { configuration, term = 0 } of entries) {
      at++;
      if (configuration !== undefined) this.#change(configuration, at, term);
    }
  }

  #change({ voters: old, newVoters, middleSets = NONE }: Voters, index: number, term: number) {
    const latest = this.#latest;
    if (term < latest.term || (term === latest.term && index <= latest.index)) return;

    const voters = [...old, ...middleSets.flat(), ...newVoters];
    this.#joins = new Map(voters.map((server) => [server, this.#joins.get(server) ?? index]));
    this.#latest = { index, term };
  }
}
