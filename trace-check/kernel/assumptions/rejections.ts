/**
 * A server acknowledges entry 2, and then rejects a request behind entry 2. A busy server may reject
 * anything, but one that has lost the entry does the same. This finds such a rejection, if no late
 * thread, later term, snapshot or removal from the cluster explains it.
 */
import type { Context } from "../entries.ts";
import type { Host } from "../host.ts";
import type { Header } from "../read/header.ts";
import type { Line } from "../read/read-line.ts";
import type { Message } from "../read/read-message.ts";
import { toKey } from "../same-message.ts";
import type { Excuses, Origin } from "./excuses.ts";
import { KeptEntries } from "./kept-entries.ts";
import { Removals } from "./removals.ts";

/** A server may ignore requests. Only so many wait for their replies. */
const MAX_WAITING = 64;

/** A rejection behind a kept entry. A campaign that a thread logs late may still explain it. */
interface Suspect {
  readonly origin: Origin;
  readonly term: number;
}

/** A rejection behind a kept entry that only a snapshot explains. */
interface Compacted extends Pick<Waiting, "term" | "index" | "end"> {
  readonly origin: Origin;
}

/** A request of a leader that a server has received, and may not have answered. */
interface Waiting {
  readonly from: number;
  readonly id: string | number | undefined;
  readonly term: number;
  /** Its previous entry, and its last one. */
  readonly index: number;
  readonly end: number;
  readonly hasEntries: boolean;
  /** Whether it names its previous entry, with a term. */
  readonly hasPrevious: boolean;
  /** Whether the server had acknowledged the previous entry before the request arrived. */
  readonly isBehindKept: boolean;
  /** `replacements` and `stores` of the server's entries at that time. */
  readonly replacements: number;
  readonly stores: number;
  /** The server's `compacted` at that time. */
  readonly compacted: Compacted | undefined;
  /** The server's suspect at that time, if it is of the request's term. */
  readonly suspect: Suspect | undefined;
  /** How many replies may have answered it. */
  replies: number;
}

class Server {
  readonly kept: KeptEntries;
  waiting: Waiting[] = [];
  /** The peers for which the replies cannot be counted. Only an id then names a request. */
  readonly uncounted = new Set<number>();
  /** The highest term in a message that it has sent or received. */
  term = 0;
  /** Missing lines may have brought anything up to this term. Infinite until a reply says which. */
  hiddenTerm = 0;
  /** Whether a state has had its log since its restart. That says more than a rejection does. */
  showsLog = false;
  /** The first one since its last campaign. */
  suspect: Suspect | undefined;
  /** The last one since its restart. A restart may bring back an older snapshot. */
  compacted: Compacted | undefined;

  constructor(start: number) {
    this.kept = new KeptEntries(start);
  }

  /** The server may have accepted these requests. */
  settle(requests: readonly Waiting[]): void {
    for (const { term, end } of requests) this.kept.store(term, end);
  }

  loseTrack(): void {
    this.hiddenTerm = Number.POSITIVE_INFINITY;
    this.waiting.length = 0;
    this.compacted = undefined;
  }

  restart(): void {
    this.settle(this.waiting);
    this.waiting = [];
    this.uncounted.clear();
    this.showsLog = false;
    this.compacted = undefined;
  }

  receiveRequest(request: Message): void {
    const { kind, from, id, term = this.term, index = 0, indexTerm = 0, count } = request;
    this.kept.receive(request, term);
    const isKnown = kind === "Entries" && request.index !== undefined;
    this.waiting.push({
      from,
      id: id === undefined ? undefined : toKey(id),
      term,
      index,
      end: kind === "Commit" ? index : index + (count ?? Number.POSITIVE_INFINITY),
      hasEntries: isKnown && Boolean(count),
      hasPrevious: isKnown && indexTerm > 0,
      isBehindKept: isKnown && indexTerm > this.hiddenTerm && this.kept.has(index, indexTerm, term),
      replacements: this.kept.replacements,
      stores: this.kept.stores,
      compacted: this.compacted,
      suspect: this.suspect?.term === term ? this.suspect : undefined,
      replies: 0,
    });
    if (this.waiting.length <= MAX_WAITING) return;
    const oldest = this.waiting.splice(0, 1);
    this.settle(oldest);
    for (const it of oldest) this.uncounted.add(it.from);
  }

  /**
   * The requests that a reply may answer. They wait until there are as many replies as requests.
   *
   * @param ids of its request. Without them, it may answer each request of its receiver.
   */
  takeAnswered(to: number, ids: readonly unknown[] | undefined): readonly Waiting[] {
    const keys = ids?.map(toKey);
    const answered = this.waiting.filter(
      ({ from, id }) => from === to && (keys === undefined || keys.some((it) => it === id)),
    );
    for (const request of answered) request.replies += keys?.length ?? 1;
    if (answered[0] === undefined) this.uncounted.add(to);
    else if (answered[0].replies >= answered.length)
      this.waiting = this.waiting.filter((it) => !answered.includes(it));
    if (keys !== undefined || !this.uncounted.has(to)) return answered;
    this.settle(answered);
    return [];
  }
}

export class Rejections {
  readonly #servers: Server[] = [];
  readonly #removals: Removals;
  readonly #excuses: Excuses;
  readonly #context: Context;
  readonly #isWire: boolean;

  constructor(header: Header, context: Context) {
    this.#removals = new Removals(header.voters);
    this.#excuses = context.reader.excuses;
    this.#context = context;
    this.#isWire = header.format === "wire";
  }

  /** Call it for each logged line. */
  takeLine(line: Line, { followsHole }: Pick<Host, "followsHole">): void {
    const { isRestart, received, sent, state, applied } = line;
    const server = this.#getServer(line.server);
    if (isRestart) server.restart();
    // A process can be killed after it has handled a request, and before it has logged the call.
    if (isRestart && !this.#isWire) server.kept.missRequest();
    server.showsLog ||= (state.log ?? state.lastLogIndex) !== undefined;
    if (followsHole || server.showsLog) server.loseTrack();
    if (server.showsLog) return;

    server.kept.learnCommit(state.commitIndex ?? state.lastApplied ?? applied?.at(-1)?.index);
    for (const message of received) this.#takeReceipt(server, message);
    for (const message of sent) this.#takeSend(server, message, line);
  }

  finish(): void {
    for (const server of this.#servers)
      this.#excuses.addAt("rejectedAfterAck", server?.suspect?.origin);
  }

  #getServer(number: number): Server {
    this.#servers[number] ??= new Server(this.#context.entries.committedAtStart);
    return this.#servers[number];
  }

  #takeReceipt(server: Server, message: Message): void {
    const { kind, term = 0, commit } = message;
    if (kind === "Entries" || kind === "Commit") server.receiveRequest(message);
    if (kind === "Vote" && term >= server.term) server.kept.lead(term);
    server.kept.learnCommit(commit?.[0]);
    // The reply to a pre-vote may bring a term too.
    server.term = Math.max(server.term, term);
  }

  #takeSend(server: Server, message: Message, line: Line): void {
    const { kind, term = 0, index = 0, count = 0 } = message;
    if (kind === "Ack") this.#takeAck(server, message, line);
    else if (kind === "NegativeReply" && !message.isAboutVote)
      this.#takeRejection(server, message, line);
    else if (kind === "Entries" || kind === "Commit") {
      this.#removals.take(message);
      server.kept.lead(term);
      server.kept.learnCommit(index + count);
    } else if (kind === "Ask" && term > (server.suspect?.term ?? term)) {
      // It may have left that term before the rejection, which then only repeats the request's term.
      server.suspect = undefined;
    }
    if (kind !== "PreVote") server.term = Math.max(server.term, term);
  }

  #findAnswered(server: Server, { to, id }: Message, { received }: Line): readonly Waiting[] {
    if (this.#isWire) return server.takeAnswered(to, id === undefined ? id : [id].flat());
    // In a handler trace, an id need not name a request. A call answers the one that it has received.
    const last = received.at(-1);
    const isOfCall = last?.from === to && (last.kind === "Entries" || last.kind === "Commit");
    const isWaiting = isOfCall && received.length === 1 && server.waiting.at(-1)?.from === to;
    return isWaiting ? server.waiting.splice(-1) : server.takeAnswered(to, undefined);
  }

  #takeAck(server: Server, reply: Message, line: Line): void {
    const requests = this.#findAnswered(server, reply, line);
    server.settle(requests);
    const [first] = requests;
    const isOfOneTerm = requests.every(({ term }) => term === first?.term);
    // It accepts a request that came after the rejection, so it had not left the term.
    if (first !== undefined && requests.every(({ suspect }) => suspect === first.suspect))
      this.#excuses.addAt("rejectedAfterAck", first.suspect?.origin);
    const compacted = first?.compacted;
    if (reply.isPositive && requests.every((it) => refutesSnapshot(it, compacted, reply)))
      this.#excuses.addAt("rejectedAfterAck", compacted?.origin);

    // Some programs accept a heartbeat without a look at their log.
    const isImplied = isOfOneTerm && requests.every(({ hasEntries }) => hasEntries);
    const ends = isImplied ? requests.map(({ end }) => end) : [];
    const index = reply.index ?? (ends.length > 0 ? Math.min(...ends) : 0);
    const term = isOfOneTerm ? (first?.term ?? reply.term) : reply.term;
    if (term === undefined || !reply.isPositive || term < (reply.term ?? term)) return;
    if (server.hiddenTerm === Number.POSITIVE_INFINITY) server.hiddenTerm = server.term;
    server.kept.store(term, index);
    server.kept.acknowledge(term, index);
  }

  #takeRejection(server: Server, reply: Message, line: Line): void {
    const requests = this.#findAnswered(server, reply, line);
    // It may have accepted the others.
    if (requests.length > 1) server.settle(requests);
    const [first] = requests;
    const isStale = ({ term }: Waiting) => term < Math.max(server.term, reply.term ?? 0);
    if (first === undefined || requests.some(isStale)) return;

    const { kept, waiting, uncounted } = server;
    const mayBeCompacted = ({ index }: Waiting) => {
      const mayFollow = waiting.some((it) => it.index <= index && index < it.end);
      return kept.mayBeCompacted(index, { mayFollow });
    };
    if (!requests.every((it) => this.#mustHavePrevious(server, reply, it))) {
      // A thread may have stored the entry between the receipt and the reply.
      const isCurrent = first.stores === kept.stores && uncounted.size === 0;
      if (isCurrent && requests.length === 1 && first.hasPrevious)
        kept.lack(first.term, first.index);
    } else if (!requests.some(mayBeCompacted))
      server.suspect ??= { origin: this.#excuses.mark(), term: server.term };
    else if (requests.length === 1) {
      const { term, index, end } = first;
      server.compacted = { origin: this.#excuses.mark(), term, index, end };
    }
  }

  /** Whether the server must have the entry before a request, in its log or in a snapshot. */
  #mustHavePrevious({ kept }: Server, reply: Message, request: Waiting): boolean {
    // A thread may have handled an earlier leader's request between the receipt and the reply.
    if (!request.isBehindKept || request.replacements !== kept.replacements) return false;
    return !this.#removals.mayHaveErased(reply.from, request.index);
  }
}

/**
 * Whether an accepted request shows that no snapshot has caused an earlier rejection. That snapshot
 * would cover the previous entry of this request too. But index 0 needs no comparison, and a server
 * may cut a request that reaches beyond its snapshot. It may also answer with its commit index.
 */
function refutesSnapshot(
  request: Waiting,
  rejected: Compacted | undefined,
  reply: Message,
): boolean {
  const { term, index, end, hasEntries, compacted } = request;
  if (rejected === undefined || compacted !== rejected || term !== rejected.term) return false;
  const isAccepted = hasEntries && (reply.term ?? term) === term && (reply.index ?? end) === end;
  return isAccepted && index > 0 && index < rejected.index && end <= rejected.end;
}
