/** What a server's lines `stored` show, as far as the plan aims at it. The check has the rules. */
import { isObject } from "../../support/unknown.ts";

/** A disk that safe designs have too. Only a crash shows whether it does harm. */
export type Doubt =
  /** It has a vote that this candidate has not asked for in this term. */
  | { readonly is: "vote"; readonly candidate: string }
  /** It has an entry of a later term than its own, or a gap. */
  | { readonly is: "log" };

export class StoredDisk {
  /** The writes since the server's last message. */
  writes = 0;
  #term = 0;
  #vote = "";
  #voteTerm: number | undefined;
  #last = 0;
  #lastTerm = 0;
  #hasGap = false;
  /** The last term in which each candidate has asked this server. */
  readonly #asked = new Map<string, number>();

  noteAsked(candidate: string, term: number): void {
    this.#asked.set(candidate, Math.max(term, this.#asked.get(candidate) ?? 0));
  }

  /** Takes one write. */
  store(changes: unknown): void {
    this.writes++;
    for (const change of [changes].flat().filter(isObject)) {
      const { term, vote, voteTerm, deleteFrom, deleteTo, snapshot, first, terms } = change;
      if (typeof term === "number") this.#term = term;
      if (typeof voteTerm === "number") this.#voteTerm = voteTerm;
      if (vote !== undefined) this.#vote = String(vote ?? "");
      if (typeof deleteFrom === "number" && !(Number(deleteTo) < this.#last))
        [this.#last, this.#lastTerm, this.#hasGap] = [deleteFrom - 1, 0, false];
      if (typeof snapshot === "number" && snapshot >= this.#last)
        [this.#last, this.#hasGap] = [snapshot, false];
      if (typeof first === "number" && Array.isArray(terms)) this.#append(first, terms);
    }
  }

  /** @param own the server's name */
  findDoubt(own: string): Doubt | undefined {
    const candidate = this.#vote;
    const isOfThisTerm = (this.#voteTerm ?? this.#term) === this.#term;
    const isAsked = candidate === own || (this.#asked.get(candidate) ?? 0) >= this.#term;
    if (candidate !== "" && isOfThisTerm && !isAsked) return { is: "vote", candidate };
    const isAhead = this.#term > 0 && this.#lastTerm > this.#term;
    return isAhead || this.#hasGap ? { is: "log" } : undefined;
  }

  #append(first: number, terms: readonly unknown[]): void {
    this.#hasGap = this.#last > 0 && first > this.#last + 1;
    this.#last = first + terms.length - 1;
    this.#lastTerm = Number(terms.at(-1));
  }
}
