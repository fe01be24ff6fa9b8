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
  /** "" is no vote. */
  vote = "";
  /** Whether a write has moved the vote to a later term, and has left its candidate as it was. */
  mayTearVote = false;
  /** The term of the last entry, or 0 if that is unknown. */
  lastTerm = 0;
  #term = 0;
  #voteTerm: number | undefined;
  #last = 0;
  #hasGap = false;
  /** The last term in which each candidate has asked this server, or has led it. */
  readonly #asked = new Map<string, number>();

  noteAsked(candidate: string, term: number): void {
    this.#asked.set(candidate, Math.max(term, this.#asked.get(candidate) ?? 0));
  }

  /** Takes one write. */
  store(changes: unknown): void {
    this.writes++;
    const all = [changes].flat().filter(isObject);
    const before = this.#termOfVote;
    for (const change of all) {
      const { term, vote, voteTerm, deleteFrom, deleteTo, snapshot, first, terms } = change;
      if (typeof term === "number") this.#term = term;
      if (typeof voteTerm === "number") this.#voteTerm = voteTerm;
      if (vote !== undefined) this.vote = String(vote ?? "");
      if (typeof deleteFrom === "number" && !(Number(deleteTo) < this.#last))
        [this.#last, this.lastTerm, this.#hasGap] = [deleteFrom - 1, 0, false];
      if (typeof snapshot === "number" && snapshot >= this.#last)
        [this.#last, this.#hasGap] = [snapshot, false];
      if (typeof first === "number" && Array.isArray(terms)) this.#append(first, terms);
    }
    this.mayTearVote ||= this.#termOfVote > before && all.every((it) => it.vote === undefined);
  }

  /** @param own the server's name */
  findDoubt(own: string): Doubt | undefined {
    const candidate = this.vote;
    const isOfThisTerm = this.#termOfVote === this.#term;
    const isAsked = candidate === own || (this.#asked.get(candidate) ?? 0) >= this.#term;
    if (candidate !== "" && isOfThisTerm && !isAsked) return { is: "vote", candidate };
    const isAhead = this.#term > 0 && this.lastTerm > this.#term;
    return isAhead || this.#hasGap ? { is: "log" } : undefined;
  }

  get #termOfVote(): number {
    return this.#voteTerm ?? this.#term;
  }

  #append(first: number, terms: readonly unknown[]): void {
    this.#hasGap = this.#last > 0 && first > this.#last + 1;
    this.#last = first + terms.length - 1;
    this.lastTerm = Number(terms.at(-1));
  }
}
