/**
 * A chaos test logs each change of the voters that it asks a server for. Such a line explains one
 * change that no message carries. This follows spec/checker/PlannedChanges.tla, for one server.
 */

import { isSame } from "../read/json.ts";
import { type PlannedChange, votersAfter } from "../read/read-chaos.ts";
import type { Voters } from "../read/read-entry.ts";

/** A server's role and term in the spec, and the highest term that its messages have shown. */
export interface Standing {
  readonly role: string;
  readonly term: number;
  readonly shownTerm: number;
}

export class PlannedChanges {
  /** The requests that no change has used, the oldest first. All are of `#term`. */
  #open: PlannedChange[] = [];
  #term = 0;
  /** Those that came before the last restart. */
  #beforeRestart: readonly PlannedChange[] = [];
  /** The term that it had shown before its last restart, or 0 if it has led since. */
  #interruptedTerm = 0;

  /** The test asks for a change, and never reports it as rejected. */
  ask(change: PlannedChange, { role, term, shownTerm }: Standing): void {
    if (role !== "Leader" || shownTerm > term || this.#interruptedTerm >= term) return;
    if (term !== this.#term) this.#open = [];
    this.#term = term;
    this.#open.push(change);
  }

  restart(shownTerm: number): void {
    this.#interruptedTerm = shownTerm;
    this.#beforeRestart = [...this.#open];
  }

  /** The server sends an AppendEntries. */
  lead(): void {
    this.#interruptedTerm = 0;
    if (this.#beforeRestart.length === 0) return;
    this.#open = this.#open.filter((it) => !this.#beforeRestart.includes(it));
    this.#beforeRestart = [];
  }

  /** The server appends a change. Returns whether a request explains it, and uses that one up. */
  explain(term: number, old: Voters, next: Voters): boolean {
    if (term !== this.#term || next.newVoters.length > 0) return false;
    const at = this.#open.findIndex((it) => isSame(votersAfter(old, it), next.voters));
    if (at >= 0) this.#open.splice(at, 1);
    return at >= 0;
  }
}
