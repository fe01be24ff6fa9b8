/**
 * The evidence of a finding proves it. The background says how it came about: where the accused server
 * got the entries and its term, and when it restarted. One pass over the trace finds all of it.
 */

import type { Work } from "../../read/files/work.ts";
import type { At, MessageEvent, WireEvent } from "../../read/wire/format.ts";
import type { WireReader } from "../../read/wire/read.ts";
import type { WireFinding } from "../../violations/wire/findings.ts";
import { isMessage, keyOf } from "./wire-evidence.ts";
import { Elections, findEnd, LateRequest } from "./wire-suspects.ts";

/** So many recent sends to the accused server are kept, and so many of the first in each term. */
const RECENT_SENDS = 1024;
const FIRST_SENDS = 16;

export interface Background {
  /** The events that the evidence may lack. */
  readonly causes: readonly WireEvent[];
  /** The evidence and the causes, each message with both its ends. */
  readonly drawn: readonly WireEvent[];
  /** The sets of servers that send messages only to each other. */
  readonly clusters: readonly (readonly string[])[];
  /** By event: what it has to do with the failure, as a clause. */
  readonly remarks: ReadonlyMap<At, string>;
  /** The advice, if a cause suggests another than the rule's usual one. */
  readonly instead: string | undefined;
}

const DELETES_TOO_MUCH =
  "It should delete entries only from a conflict on. Its log ends as if each request cut off the entries behind it, and a late request has then erased acknowledged ones.";
const ACKNOWLEDGES_LATE =
  "Its acknowledgement is logged after this message. It should check the term of a request and append its entries in one step, so that no election comes in between.";
const WINS_TWICE =
  "It has won this term twice. It should persist currentTerm before it campaigns, and so begin a later term after a restart.";
const BOTH_HAVE_VOTES =
  "Both servers have got votes in this term. Each server should persist currentTerm and votedFor before it sends, and a candidate should wait for a majority.";

/** Reads the trace again, and finds the causes of a finding. */
export function* readBackground(
  reader: WireReader,
  failing: WireEvent,
  evidence: readonly WireEvent[],
  finding: WireFinding,
): Work<Background> {
  const past = new Past(failing, finding);
  const elections = new Elections(finding.term);
  const clusters = new Map<string, string[]>();
  const drawn = new Map([failing, ...evidence].map((event) => [event.at, event]));
  const ends = [...drawn.values()]
    .filter(isMessage)
    .filter((it) => it.at !== failing.at || it.kind === "received");
  const wanted = new Set(
    ends.map((it) => `${it.kind === "sent" ? "received" : "sent"} ${keyOf(it)}`),
  );
  const terms = new Set(ends.map(({ message }) => message.term));

  yield* reader.read((event) => {
    past.take(event);
    if (event.server !== failing.server || event.at <= failing.at) elections.take(event);
    if ("message" in event)
      join(clusters, event.message.from ?? event.server, event.message.to ?? event.server);
    if (!isMessage(event) || !terms.has(event.message.term)) return;
    if (wanted.delete(`${event.kind} ${keyOf(event)}`)) drawn.set(event.at, event);
  });

  const leaders = finding.rule === "OneLeaderPerTerm" ? [failing, ...evidence] : [failing];
  const rivals = elections.listRivals(leaders.map(({ server }) => server));
  const causes: readonly Cause[] = [
    ...past.causes,
    ...rivals.flatMap(({ ask, votes }) => [
      { event: ask as MessageEvent },
      ...Array.from(votes.values(), (event) => ({ event, send: elections.findSend(event) })),
    ]),
  ];
  for (const { event, send = event } of causes) drawn.set(event.at, event).set(send.at, send);

  const remarks = new Map([...describeReplies([...drawn.values()]), ...past.listRemarks()]);
  for (const { ask } of rivals.slice(1))
    remarks.set((ask as MessageEvent).at, `another election of term ${finding.term}`);
  const winsTwice = rivals.filter(({ server }) => server === failing.server).length > 1;
  const ofElections = winsTwice ? WINS_TWICE : rivals.length > 0 ? BOTH_HAVE_VOTES : undefined;
  const isAfter = (it: WireEvent) => it.server === failing.server && it.at > failing.at;
  const ofOrder = finding.lost !== undefined && evidence.some(isAfter) && ACKNOWLEDGES_LATE;

  return {
    remarks,
    instead: past.hasCutItsLog ? DELETES_TOO_MUCH : ofOrder || ofElections,
    causes: causes.map(({ event }) => event),
    drawn: [...drawn.values()].sort((a, b) => a.at - b.at),
    clusters: [...new Set(clusters.values())].filter(({ length }) => length > 1),
  };
}

/** The term of a leader's request that is sent. */
function findLedTerm(event: WireEvent): number | undefined {
  const isLeading = event.kind === "sent" && event.message.type === "AppendEntriesRequest";
  return isLeading ? event.message.term : undefined;
}

/** An acknowledgement without an index covers the request that has its id. */
function* describeReplies(events: readonly WireEvent[]): Generator<[At, string]> {
  const messages = events.filter(isMessage);
  for (const { at, message: reply } of messages) {
    if (!reply.success || reply.matchIndex !== undefined || reply.id === undefined) continue;
    const request = messages.find(
      ({ message: { type, from, to, id } }) =>
        type === "AppendEntriesRequest" &&
        id === reply.id &&
        from === reply.to &&
        to === reply.from,
    );
    if (request) yield [at, `up to index ${findEnd(request)}`];
  }
}

function join(clusters: Map<string, string[]>, one: string, other: string): void {
  const own = clusters.getOrInsertComputed(one, () => [one]);
  const others = clusters.getOrInsertComputed(other, () => [other]);
  if (own === others) return;
  own.push(...others);
  for (const server of others) clusters.set(server, own);
}

interface Cause {
  readonly event: WireEvent;
  readonly key?: string;
  send?: WireEvent | undefined;
}

/** What the accused server has logged before the failure. */
class Past {
  #term = 0;
  /** Its latest request in the term of the failing one, until it sees a later term. */
  #request: MessageEvent | undefined;
  readonly #failing: WireEvent;
  readonly #indexes: readonly number[];
  /** The latest cause of each kind. A number is the index of an entry. */
  readonly #causes = new Map<"term" | "restart" | "late" | "led" | number, Cause>();
  readonly #lost: number | undefined;
  readonly #late: LateRequest | undefined;
  #recent = new Map<string, WireEvent>();
  #older = new Map<string, WireEvent>();
  /** With a file for each server, a send may be read long before its receipt. */
  readonly #kept = new Map<string, MessageEvent[]>();

  constructor(failing: WireEvent, { indexes = [], lost }: WireFinding) {
    this.#failing = failing;
    this.#lost = lost;
    this.#late = lost === undefined ? undefined : new LateRequest(lost);
    this.#indexes = indexes;
  }

  get causes(): readonly Cause[] {
    const isSuspected = this.#late?.findSuspect(this.#failing) !== undefined;
    return [...this.#causes].flatMap(([kind, it]) => (kind !== "late" || isSuspected ? it : []));
  }

  get hasCutItsLog(): boolean {
    return this.#late?.explains(this.#failing) ?? false;
  }

  listRemarks(): ReadonlyMap<At, string> {
    const remarks = new Map<At, string>();
    const late = this.#late?.findSuspect(this.#failing);
    if (late) remarks.set(late.at, `it ends before entry ${this.#lost}, and may have erased it`);
    const led = this.#causes.get("led")?.event;
    if (led) remarks.set(led.at, "its last request as the leader of that term");
    return remarks;
  }

  take(event: WireEvent): void {
    const { server, at } = this.#failing;
    if (event.kind === "sent" && event.message.to === server) this.#takeSend(event);
    if (event.server !== server || event.at >= at) return;

    if (event.kind === "restarted") {
      this.#causes.set("restart", { event });
      this.#late?.restart();
    }
    if (!isMessage(event)) return;
    if (event.message.term > this.#term) {
      if (this.#request) this.#causes.set("led", { event: this.#request });
      this.#term = event.message.term;
      this.#causes.set("term", this.#toCause(event));
    }
    const ledTerm = findLedTerm(this.#failing);
    if (ledTerm === this.#term && findLedTerm(event) === ledTerm) this.#request = event;
    if (event.kind !== "received" || event.message.type !== "AppendEntriesRequest") return;

    // A request of an old term does not bring a lost entry back.
    if (this.#late && event.message.term < this.#term) return;
    for (const index of this.#listCarried(event)) this.#causes.set(index, this.#toCause(event));
    if (this.#late?.take(event)) this.#causes.set("late", this.#toCause(event));
  }

  #listCarried({ message: { prevLogIndex = 0, entries = [] } }: MessageEvent): readonly number[] {
    return this.#indexes.filter(
      (index) => index > prevLogIndex && index <= prevLogIndex + entries.length,
    );
  }

  #listAlike(event: MessageEvent): MessageEvent[] {
    const { from, term, type } = event.message;
    return this.#kept.getOrInsertComputed(
      `${from} ${term} ${type} ${this.#listCarried(event)}`,
      () => [],
    );
  }

  #takeSend(event: MessageEvent): void {
    const key = keyOf(event);
    for (const cause of this.#causes.values()) if (cause.key === key) cause.send ??= event;
    if (event.at > this.#failing.at) return;

    if (this.#recent.size === RECENT_SENDS) [this.#older, this.#recent] = [this.#recent, new Map()];
    this.#recent.set(key, event);
    if (event.file === this.#failing.file) return;
    const alike = this.#listAlike(event);
    if (alike.length < FIRST_SENDS) alike.push(event);
  }

  #toCause(event: MessageEvent): Cause {
    if (event.kind === "sent") return { event };
    const key = keyOf(event);
    const recent = this.#recent.get(key) ?? this.#older.get(key);
    return { event, key, send: recent ?? this.#listAlike(event).find((it) => keyOf(it) === key) };
  }
}
