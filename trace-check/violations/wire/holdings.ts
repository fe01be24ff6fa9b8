/**
 * The entries that one server may have at each of its lines: "What a server may have" in
 * spec/checker/Wire.tla.
 */

import { byKey, firstPosition } from "../../../src/support/collections.ts";
import type { At } from "../../read/wire/format.ts";
import type { Claim, Facts, Receipt, WireServer } from "./facts.ts";
import { isLater, type LogPoint } from "./logs.ts";
import type { Members } from "./members.ts";
import { endOf, namedBy, type WireRequest } from "./requests.ts";

const ALWAYS: At = -1;
const NEVER: At = Number.POSITIVE_INFINITY;
/** Stands for all entries of a term. */
const ANY_INDEX = Number.POSITIVE_INFINITY;

/** An entry that the server may have after one of its lines. */
export interface Gain extends LogPoint {
  readonly at: At;
}

/** The last entry that the server has acknowledged in a term. */
export interface Acknowledged {
  readonly inTerm: number;
  readonly point: LogPoint;
  readonly promise: Claim;
}

/** Values by the term and the index of an entry. */
type ByEntry<Value> = Map<number, Map<number, Value>>;

export class Holdings {
  readonly #facts: Facts;
  readonly #start: number;
  readonly #server: WireServer;
  /** The first line after which a request may have put the entry into the log. */
  readonly #since: ByEntry<At> = new Map();
  /** The first request of each later term that carries the entry. */
  readonly #resent: ByEntry<WireRequest[]> = new Map();
  /** By term: the line after which the server may have led it. */
  readonly #led = new Map<number, At>();
  /** The snapshots that reach further than all before them. */
  readonly #snapshots: WireRequest[] = [];
  /** In the order of the lines. Each is later than all before it. */
  readonly #latest: Gain[] = [];
  /** By rising term. */
  readonly #acknowledged: Acknowledged[] = [];

  /** Call it before a leader's own commits are added to its promises. */
  constructor(facts: Facts, members: Members, start: number, server: WireServer) {
    this.#facts = facts;
    this.#start = start;
    this.#server = server;
    const gains: Gain[] = [];
    for (const [term, { promise }] of byKey(server.tenures)) {
      const point = promise && facts.logs.pointAt(term, promise.index);
      if (promise && point) this.#acknowledged.push({ inTerm: term, point, promise });
      const at = this.#mayLeadAfter(members, term);
      if (at === undefined) continue;
      this.#led.set(term, at);
      gains.push({ term, index: ANY_INDEX, at });
    }
    for (const snapshot of server.snapshots) {
      const { index, indexTerm, term, at } = snapshot;
      if (index > (this.#snapshots.at(-1)?.index ?? -Infinity)) this.#snapshots.push(snapshot);
      // A snapshot without lastIncludedTerm may have entries up to the term of its request.
      gains.push(indexTerm === 0 ? { term, index: ANY_INDEX, at } : { term: indexTerm, index, at });
    }
    for (const receipt of server.receipts) this.#noteResent(receipt);
    // Threads may handle requests in any order. A request rests only on those that begin below it.
    for (const receipt of server.receipts.toSorted((a, b) => a.request.index - b.request.index)) {
      const gain = this.#take(members, receipt);
      if (gain !== undefined) gains.push(gain);
    }
    for (const gain of gains.sort((a, b) => a.at - b.at)) {
      const last = this.#latest.at(-1);
      if (last === undefined || isLater(gain, last)) this.#latest.push(gain);
    }
  }

  /** The vote after which the server may have led a term. Undefined if it has lost the election. */
  #mayLeadAfter(members: Members, term: number): At | undefined {
    const leader = this.#facts.leaders.get(term)?.server;
    if (leader !== undefined && leader !== this.#server) return undefined;
    const votes = [this.#server.name];
    for (const [voter, at] of this.#server.tenure(term).voters) {
      votes.push(voter);
      if (leader !== undefined || members.mayChange || members.canElect(votes, term)) return at;
    }
    return undefined;
  }

  #noteResent({ request, runs }: Receipt): void {
    let { index } = request;
    for (const run of runs) {
      if (run.term >= request.term) return;
      const byIndex = this.#resent.getOrInsertComputed(
        run.term,
        () => new Map<number, WireRequest[]>(),
      );
      while (index < run.index) {
        const requests = byIndex.getOrInsertComputed(++index, () => []);
        if (request.term > (requests.at(-1)?.term ?? 0)) requests.push(request);
      }
    }
  }

  /**
   * Adds the entries of a request, and returns the last. Undefined if the server had to reject it.
   */
  #take(members: Members, { request, runs }: Receipt): Gain | undefined {
    if ((request.shownBefore?.term ?? 0) > request.term) return undefined;
    const needsNoMessage =
      request.index <= this.#start || members.mayHaveWritten(this.#server.name, request.indexTerm);
    const at = Math.max(request.at, needsNoMessage ? ALWAYS : this.#hadSince(namedBy(request)));
    if (at === NEVER) return undefined;
    let { index } = request;
    for (const run of runs) {
      const byIndex = this.#since.getOrInsertComputed(run.term, () => new Map<number, At>());
      while (index < run.index) if (at < (byIndex.get(++index) ?? NEVER)) byIndex.set(index, at);
    }
    return { term: runs.at(-1)?.term ?? 0, index: endOf(request), at };
  }

  #inSnapshotSince(index: number): At {
    return this.#snapshots[firstPosition(this.#snapshots, (it) => it.index >= index)]?.at ?? NEVER;
  }

  #hadSince({ index, term }: LogPoint): At {
    if (term === 0) return ALWAYS;
    const received = this.#since.get(term)?.get(index) ?? NEVER;
    const hidden = this.#server.missing.findFirst({ index, term });
    return Math.min(received, hidden, this.#led.get(term) ?? NEVER, this.#inSnapshotSince(index));
  }

  /** Whether the server may have had an entry at any time before a line. */
  mayHaveHad(point: LogPoint, at: At): boolean {
    return this.#hadSince(point) < at;
  }

  /** The latest entry that the server may have had before a line. Its index may be infinite. */
  latestBefore(at: At): Gain | undefined {
    return this.#latest[firstPosition(this.#latest, (it) => it.at >= at) - 1];
  }

  /**
   * The acknowledgement which shows that the server has replaced an entry before `term`. Undefined
   * if there is none, or if a message before the line may have brought the entry back.
   */
  replacementOf(point: LogPoint, term: number, at: At): Acknowledged | undefined {
    const all = this.#acknowledged;
    const last = all[firstPosition(all, (it) => it.inTerm >= term) - 1];
    if (last === undefined || point.term >= last.inTerm) return undefined;
    if (this.#server.missing.hides(last.inTerm + 1, at)) return undefined;
    const { logs, findings } = this.#facts;
    if (findings.hasBrokenLog) return undefined;
    const index = Math.min(point.index, last.point.index);
    const [was, is] = [logs.pointBelow(point, index), logs.pointBelow(last.point, index)];
    if (index <= this.#start || !was || !is || was.term === is.term) return undefined;
    const resent = this.#resent.get(point.term)?.get(point.index) ?? [];
    const again = resent[firstPosition(resent, (it) => it.term > last.inTerm)]?.at ?? NEVER;
    return Math.min(again, this.#inSnapshotSince(point.index)) < at ? undefined : last;
  }

  /**
   * The first request before a line that carries an entry. It searches, so call it only for a
   * report.
   */
  receiptOf({ index, term }: LogPoint, at: At): WireRequest | undefined {
    return this.#server.receipts.find(
      ({ request, runs }) =>
        request.at < at &&
        request.index < index &&
        runs.find((run) => run.index >= index)?.term === term,
    )?.request;
  }
}
