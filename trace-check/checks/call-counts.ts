/** Counts what calls show, for a report on lines that the search has not taken. */

import { type Basis, emptyBasis } from "../read/basis.ts";
import type { Call } from "../read/handlers/call.ts";

export class CallCounts {
  calls = 0;
  readonly #basis = emptyBasis();
  /** By server: the lines of its calls. */
  readonly #lines = new Map<string, number[]>();
  readonly #terms = new Map<string, number>();
  readonly #leaders = new Set<string>();

  get basis(): Basis {
    return { ...this.#basis, servers: [...this.#lines.keys()], leaders: this.#leaders.size };
  }

  /** The number of a call among those of its server that could be read, from 1. */
  findNumber({ server, line }: Call): number {
    return (this.#lines.get(server) ?? []).lastIndexOf(line) + 1;
  }

  /** Takes the next call, with indexes from 1. */
  take({ server, line, state, sent, isInitial, isRestart }: Call): void {
    if (isInitial) return;
    this.calls++;
    this.#lines.getOrInsertComputed(server, () => []).push(line);

    const append = sent.find(({ type }) => type === "AppendEntriesRequest");
    const term = state.currentTerm ?? sent.at(-1)?.term ?? this.#terms.get(server) ?? 0;
    this.#terms.set(server, term);
    if (state.role === "Leader" || append) this.#leaders.add(`${append?.term ?? term} ${server}`);

    const basis = this.#basis;
    basis.highestTerm = Math.max(basis.highestTerm, term);
    basis.committed = Math.max(basis.committed, state.commitIndex ?? append?.leaderCommit ?? 0);
    if (isRestart) basis.restarts++;
  }
}
