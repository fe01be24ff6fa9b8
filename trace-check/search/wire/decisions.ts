/**
 * The messages of a server that need a step in a certain term. A thread may log a send late, so the
 * order of the lines is not that of the decisions. They are taken in the order of their terms.
 */
import { NONE } from "../../kernel/read/json.ts";
import { Recent } from "../../kernel/recent.ts";
import { MAX_REQUESTS_OF_ONE_ID } from "../../kernel/requests.ts";
import type { Send } from "./copies.ts";
import { type Copies, endOf, type Id } from "./copies.ts";
import type { History } from "./history.ts";
import type { Entry } from "./log-tree.ts";
import { Stuck } from "./stuck.ts";
import type { Line } from "./trace.ts";

export interface Decision {
  readonly send: Send;
  /** A reply counts in the term of its request. */
  readonly term: number;
  /** How often the server has restarted before. */
  readonly incarnation: number;
  /** The positions of the first and of the last line at which it can be taken. */
  readonly earliest: number;
  readonly latest: number;
  /** The RequestVote that it sends or grants. Undefined for one that comes after its election. */
  readonly claim: Copies | undefined;
  /** Whether it is a RequestVote whose step was taken before a restart. */
  readonly isRepeat: boolean;
  /** For an acknowledgement: what it may stand for, the highest index first. */
  readonly readings: readonly Reading[];
  /** Whether it may also stand for no message of the spec. */
  readonly isOptional: boolean;
  /** A log that the server has when it decides. */
  readonly holds: Entry | undefined;
}

/** An index that an acknowledgement may promise, once the request at this position has arrived. */
export interface Reading {
  readonly index: number;
  readonly position: number;
}

/** A request. Its index is where its entries end. */
interface Received extends Reading {
  readonly message: Copies;
  /** The highest term in which its receiver had decided anything by then. */
  readonly shownTerm: number;
}

/** An acknowledgement without an id or a matchIndex is tried for this many recent requests. */
const RECENT_REQUESTS = 16;

/** Until its sender is explained, a reply counts for the most that it could promise. */
export function promiseMost({ send, readings }: Decision): void {
  send.promise = send.message.kind === "Vote" ? 1 : (readings[0]?.index ?? 0);
}

/** The order in which a server takes its decisions. */
export function compareDecisions(a: Decision, b: Decision): number {
  return a.incarnation - b.incarnation || a.term - b.term || turnOf(a) - turnOf(b);
}

/** Within a term, a server campaigns and votes as early as it can: before its log grows. */
export function turnOf({ claim, earliest, latest }: Decision): number {
  return claim === undefined ? latest : earliest - 0.5;
}

/** Pairs the replies of one server with their requests, as the kernel's requests.ts does. */
export class DecisionReader {
  #incarnation = 0;
  #shownTerm = 0;
  /** The first RequestVote of its latest campaign. */
  #campaign: Decision | undefined;
  /** Whether it has led or followed in that term since. */
  #isCampaignOver = false;
  readonly #window: number;
  readonly #history: History;
  /** By term: the first request of each candidate, also from before a restart. */
  readonly #voteRequests = new Map<number, Received[]>();
  /** By sender, and then by id. */
  readonly #byId: Recent<Id, readonly Received[]>[] = [];
  /** By sender, and then by term: its latest requests with different ends. */
  readonly #recent: Map<number, Received[]>[] = [];
  /** The sender and the term of each request without entries. */
  readonly #sentNoEntries = new Set<string>();

  /** @param window how many requests of each sender it remembers at least */
  constructor(history: History, window: number) {
    this.#history = history;
    this.#window = window;
  }

  /** Adds the decisions of a line. @throws Stuck at a positive reply that answers no request */
  read({ position, isRestart, received, sent }: Line, decisions: Decision[]): void {
    if (isRestart) {
      this.#incarnation++;
      this.#byId.length = 0;
      this.#recent.length = 0;
      this.#sentNoEntries.clear();
    }
    for (const message of received)
      this.#receive({ message, position, index: endOf(message), shownTerm: this.#shownTerm });
    for (const send of sent) {
      const decision = this.#findDecision(send, position);
      if (decision === undefined) continue;
      decisions.push(...this.#joinCampaign(decision));
      if (!decision.isOptional) this.#shownTerm = Math.max(this.#shownTerm, decision.term);
      send.term = decision.term;
      promiseMost(decision);
    }
  }

  /** Forgets the other terms. @returns the requests that a reply without an id may still answer */
  keepTerms(isKept: (term: number) => boolean): readonly Copies[] {
    const open: Copies[] = [];
    for (const byTerm of [this.#voteRequests, ...this.#recent])
      for (const [term, requests] of byTerm ?? NONE)
        if (isKept(term)) for (const { message } of requests) open.push(message);
        else byTerm.delete(term);
    return open;
  }

  #receive(received: Received): void {
    const { message } = received;
    const { kind, from, term, ids } = message;
    if (
      kind === "Ask" &&
      this.#voteRequestOf(from, term, { isLate: this.#isLate(message) }) === undefined
    )
      this.#voteRequests.set(term, [...(this.#voteRequests.get(term) ?? []), received]);
    if (isFromLeader(message)) {
      if (message.entries.length === 0 && !message.isDone)
        this.#sentNoEntries.add(`${from} ${term}`);
      this.#recent[from] ??= new Map();
      const recent = this.#recent[from].getOrInsertComputed(term, () => []);
      if (!recent.some(({ index }) => index === received.index)) recent.push(received);
      if (recent.length > RECENT_REQUESTS) recent.shift();
    } else if (kind !== "Ask" && kind !== "PreVote") return;
    if (ids === undefined) return;
    this.#byId[from] ??= new Recent(this.#window);
    const id = typeof ids === "object" ? `${ids}` : ids;
    const known: readonly Received[] = this.#byId[from].get(id) ?? NONE;
    const isAlike = ({ message: it }: Received) =>
      it.kind === kind && it.term === term && endOf(it) === endOf(message);
    // The kernel accepts no more than this, and a longer list would make the search slow.
    const isAdded = known.length <= MAX_REQUESTS_OF_ONE_ID && !known.some(isAlike);
    this.#byId[from].set(id, isAdded ? [...known, received] : known);
  }

  /** Undefined if the message needs no step in its own term. */
  #findDecision(send: Send, position: number): Decision | undefined {
    const { message } = send;
    const { kind, term, index = 0, indexTerm } = message;
    if (kind === "Vote") return this.#vote(send, position);
    if (kind === "Ack") return this.#acknowledgement(send, position);
    if (kind !== "Ask" && kind !== "Entries") return undefined;
    const decision = this.#plain(send, term, 0, position);
    decision.claim = kind === "Ask" && !this.#isLate(message) ? message : undefined;
    decision.holds = this.#history.find(index, indexTerm);
    return decision;
  }

  /**
   * A server may restart, and ask again in a term in which it has led or followed since. It could
   * have sent the same request in its campaign, so the step is taken there.
   *
   * @returns that step's decision, and then the one of this line. For any other, only itself.
   */
  #joinCampaign(decision: Decision): readonly Decision[] {
    const { send, term, claim, holds, incarnation } = decision;
    const first = this.#campaign;
    const { kind } = send.message;
    if (term === first?.term && (kind === "Entries" || kind === "Ack")) this.#isCampaignOver = true;
    if (kind !== "Ask" || claim === undefined) return [decision];

    if (first === undefined || first.term < term) {
      this.#campaign = decision;
      this.#isCampaignOver = false;
    } else if (
      this.#isCampaignOver &&
      first.term === term &&
      first.holds === holds &&
      first.incarnation < incarnation
    )
      return [
        { ...decision, incarnation: first.incarnation },
        { ...decision, claim: undefined, isRepeat: true },
      ];
    return [decision];
  }

  #plain(send: Send, term: number, earliest: number, latest: number): Mutable<Decision> {
    return {
      send,
      term,
      incarnation: this.#incarnation,
      earliest,
      latest,
      claim: undefined,
      isRepeat: false,
      readings: NONE,
      isOptional: false,
      holds: undefined,
    };
  }

  #voteRequestOf(candidate: number, term: number, { isLate = false } = {}): Received | undefined {
    return this.#voteRequests
      .get(term)
      ?.find(({ message }) => message.from === candidate && this.#isLate(message) === isLate);
  }

  #isLate({ term, index = 0, indexTerm }: Copies): boolean {
    return this.#history.isAfterElection(term, index, indexTerm);
  }

  /** The requests that a reply names. Undefined if it has no id. */
  #named({ ids, to }: Copies): readonly Received[] | undefined {
    if (ids === undefined) return undefined;
    const withId = (id: Id): readonly Received[] => this.#byId[to]?.get(id) ?? NONE;
    return typeof ids === "object" ? ids.flatMap(withId) : withId(ids);
  }

  #vote(send: Send, position: number): Decision | undefined {
    const { message } = send;
    const named = this.#named(message);
    const voteRequests = named?.filter((it) => it.message.kind === "Ask");
    const term = voteRequests === undefined ? message.term : termAmong(voteRequests, message);
    const mayBePreVote = named?.some((it) => it.message.kind === "PreVote") === true;
    const voteRequest = term === undefined ? undefined : this.#voteRequestOf(message.to, term);
    if (voteRequest === undefined && mayBePreVote) return undefined;
    // Its candidate had seen the end of the election before this vote was sent.
    if (this.#voteRequestOf(message.to, message.term, { isLate: true })) return undefined;
    if (voteRequest === undefined) throw new Stuck(position, NO_REQUEST, "unloggedRequest");
    const decision = this.#plain(send, voteRequest.message.term, voteRequest.position, position);
    decision.claim = voteRequest.message;
    return decision;
  }

  #acknowledgement(send: Send, position: number): Decision | undefined {
    const { message } = send;
    const named = this.#named(message)?.filter((it) => isFromLeader(it.message));
    if (named?.length && named.every(isLateSnapshot)) return undefined;
    const isOptional = mayPromiseNothing(message, named, this.#sentNoEntries);
    if (isOptional && !send.isDelivered) return undefined;
    const term = named === undefined ? message.term : termAmong(named, message);
    if (term === undefined && isOptional) return undefined;
    if (term === undefined) throw new Stuck(position, NO_REQUEST, "unloggedRequest");
    const requests = named?.filter((it) => it.message.term === term);
    const readings =
      message.index === undefined
        ? keepPossible(requests ?? this.#recent[message.to]?.get(term) ?? NONE, send, {
            isOptional,
          })
        : [{ index: message.index, position: requests === undefined ? 0 : firstOf(requests) }];
    const highest = readings[0]?.index ?? 0;
    if (isOptional && highest === 0) return undefined;
    const decision = this.#plain(send, term, firstOf(readings), position);
    decision.readings = readings;
    decision.isOptional = isOptional;
    decision.holds = this.#history.leaderships.get(term)?.last.upTo(highest);
    return decision;
  }
}

type Mutable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

const NO_REQUEST = "a positive reply answers no request that its server has received";

const isLateSnapshot = ({ message, shownTerm }: Received) =>
  message.kind === "Commit" && message.term < shownTerm;

/** The highest first. If the reply needs a step and none is possible, the kernel says why. */
function keepPossible(
  requests: readonly Reading[],
  { limit }: Send,
  { isOptional }: { isOptional: boolean },
): readonly Reading[] {
  const possible = requests.filter(({ index }) => index <= (limit ?? index));
  return (possible.length > 0 || isOptional ? possible : requests).toSorted(byIndex);
}

function byIndex(one: Reading, other: Reading): number {
  return other.index - one.index;
}

function firstOf(readings: readonly Reading[]): number {
  return readings.reduce((first, { position }) => Math.min(first, position), Infinity);
}

function isFromLeader({ kind }: Copies): boolean {
  return kind === "Entries" || kind === "Commit";
}

/** The term of the request that a reply answers: its own if it can be, or else the latest. */
function termAmong(requests: readonly Received[], { term }: Copies): number | undefined {
  return requests.some((it) => it.message.term === term) ? term : requests.at(-1)?.message.term;
}

function mayPromiseNothing(
  { index, isPositive, to, term }: Copies,
  named: readonly Received[] | undefined,
  sentNoEntries: ReadonlySet<string>,
) {
  if (index !== undefined) return index === 0;
  if (isPositive === undefined) return true;
  if (named === undefined) return sentNoEntries.has(`${to} ${term}`);
  return named.some(({ message }) => message.entries.length === 0 && !message.isDone);
}
