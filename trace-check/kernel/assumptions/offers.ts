/**
 * The entries that a server may have. A certificate takes entries only where a line needs them, so
 * the spec's log is not enough. This adds all that the logged requests can have brought.
 */
import type { Context } from "../entries.ts";
import { itemsOf, termOf } from "../spec.ts";
import type { SpecMessage } from "../spec-message.ts";

/** Threads may handle requests in any order. So many that did not fit are tried again. */
const MAX_WAITING = 64;

/** What the leader of one term has offered. */
interface Offer {
  /** By the term of an entry: the highest index. One term's entries follow each other. */
  readonly reach: Map<number, number>;
  /** The requests whose previous entry the server lacks. */
  waiting: SpecMessage[];
  /** How many more requests could be accepted than were. */
  acceptable: number;
}

export class Offers {
  readonly #server: number;
  readonly #context: Context;
  /** By the term of the leader. */
  readonly #offers = new Map<number, Offer>();
  #snapshot = 0;
  /** Its log is a part of the log of this term's leader, so earlier offers are void. */
  #settledTerm = 0;
  /** Missing lines may have brought any entry up to this term. Undefined until a request says which. */
  #hiddenTerm: number | undefined = -1;

  constructor(server: number, context: Context) {
    this.#server = server;
    this.#context = context;
  }

  loseTrack(): void {
    this.#hiddenTerm = undefined;
  }

  /** It receives a request of a leader. */
  receive(request: SpecMessage): void {
    this.#hiddenTerm ??= request.term;
    const offer = this.#getOffer(request.term);
    if (request.type === "Commit") {
      this.#snapshot = Math.max(this.#snapshot, request.count);
      offer.acceptable++;
    } else if (!this.#take(request) && offer.waiting.push(request) > MAX_WAITING)
      offer.waiting.shift();
  }

  /** It sends entries as a leader. The certificate may drop them earlier than the server has. */
  send(request: SpecMessage): void {
    this.#extend(request);
  }

  /** A step has acknowledged entries. */
  settle({ term, index }: SpecMessage): void {
    if (term <= this.#settledTerm || !this.#isInSpec(index, term)) return;
    this.#settledTerm = term;
    for (const earlier of this.#offers.keys()) if (earlier < term) this.#offers.delete(earlier);
  }

  /** Whether it can have accepted a request of a term, which ends with this entry. */
  mayAccept(term: number, index: number, indexTerm: number): boolean {
    if (term < this.#settledTerm || this.#mayHaveEntry(index, indexTerm)) return true;
    this.#retry();
    return this.#mayHaveEntry(index, indexTerm);
  }

  /** Counts a positive reply that names no request. False if only unfit ones are left for it. */
  acceptAny(term: number): boolean {
    const offer = this.#offers.get(term);
    if (offer === undefined || term < this.#settledTerm) return true;
    if (offer.acceptable === 0) this.#retry();
    if (offer.acceptable === 0) return offer.waiting.length === 0;
    offer.acceptable--;
    return true;
  }

  #retry(): void {
    for (const offer of this.#offers.values())
      offer.waiting = offer.waiting
        .sort((a, b) => a.index - b.index)
        .filter((request) => !this.#take(request));
  }

  #take(request: SpecMessage): boolean {
    if (!this.#mayHaveEntry(request.index, request.indexTerm)) return false;
    this.#extend(request).acceptable++;
    return true;
  }

  #extend({ term, index, count, entries }: SpecMessage): Offer {
    const offer = this.#getOffer(term);
    if (count === 0) return offer;
    for (const entry of itemsOf(entries))
      offer.reach.set(termOf(entry), Math.max(offer.reach.get(termOf(entry)) ?? 0, ++index));
    return offer;
  }

  #mayHaveEntry(index: number, term: number): boolean {
    if (index <= Math.max(this.#snapshot, this.#context.entries.committedAtStart)) return true;
    if (term <= (this.#hiddenTerm ?? term) || this.#isInSpec(index, term)) return true;
    for (const { reach } of this.#offers.values()) if (index <= (reach.get(term) ?? 0)) return true;
    return false;
  }

  #isInSpec(index: number, term: number): boolean {
    const { spec } = this.#context;
    return index <= spec.lastIndex(this.#server) && spec.termAt(this.#server, index) === term;
  }

  #getOffer(term: number): Offer {
    if (!this.#offers.has(term))
      this.#offers.set(term, { reach: new Map(), waiting: [], acceptable: 0 });
    return this.#offers.get(term) as Offer;
  }
}
