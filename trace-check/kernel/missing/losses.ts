/**
 * The spec has no step for a pre-vote or a rejection, but each may show where a log ends. In every
 * behavior, a server keeps a committed entry that it has acknowledged. So none explains a message
 * that shows the loss of such an entry. Nor does a log grow beyond that end without a request: see
 * ceiling.ts. Only logged lines count here, and no made-up ones.
 */

import type { Host } from "../host.ts";
import { NONE } from "../read/json.ts";
import type { Lines, Place } from "../read/lines.ts";
import type { Line } from "../read/read-line.ts";
import type { LogEnd } from "../read/read-log-end.ts";
import type { Message } from "../read/read-message.ts";
import type { Reader } from "../read/reader.ts";
import { Recent } from "../recent.ts";
import { toKey } from "../same-message.ts";
import type { SpecMessage } from "../spec-message.ts";
import { LASTING, need } from "../verdict.ts";
import { Ceiling } from "./ceiling.ts";

/** A reply finds its request among at least this many of the last ids. */
const KEPT_IDS = 4096;

const LACKS_ENTRY =
  "this message needs an entry that no logged request has brought, " +
  "and the server's earlier pre-vote or rejection shows a log without it";

const SHORTENED = { ...LASTING, cause: "shortenedLog", lacksWitness: true } as const;

/** A request of a leader that a server has received. */
interface Request {
  readonly term: number;
  readonly isSnapshot: boolean;
  /** Its last entry; 0 if it carries none. */
  readonly end: number;
  /** How much the server had acknowledged in that term by then. */
  readonly promised: number;
}

class Server {
  /** By term: the highest index that it has acknowledged, and the same at its last restart. */
  readonly promised = new Map<number, number>();
  beforeRestart: ReadonlyMap<number, number> = new Map();
  hasSnapshot = false;
  ceiling = new Ceiling();
  /**
   * Whether it has restarted or received anything since its first line or its last gap. Until then,
   * what it sends is from the missing lines.
   */
  isPastHole = false;
  /** Whether a state has had its log since its restart. That says more than a message does. */
  showsLog = false;
  /** By sender, and by sender and id. */
  readonly lastRequests = new Map<number, readonly Request[]>();
  readonly requests = new Recent<string, readonly Request[]>(KEPT_IDS);

  promise(term: number, index: number): void {
    if (index > (this.promised.get(term) ?? 0)) this.promised.set(term, index);
  }

  /** @param mayHideCall whether it may have stored entries in a call that it could not log any more */
  restart({ mayHideCall }: { mayHideCall: boolean }): void {
    this.beforeRestart = new Map(this.promised);
    this.showsLog = false;
    if (mayHideCall || !this.ceiling.outlastsRestart) this.ceiling = new Ceiling();
  }

  /** Requests that no line has may have brought it any entries. */
  loseTrack(): void {
    this.ceiling = new Ceiling();
    this.isPastHole = false;
  }

  receive(message: Message): void {
    const { kind, from, id, term = 0, index = 0, count } = message;
    const isSnapshot = kind === "Commit";
    const end = count ? index + count : 0;
    const request = { term, isSnapshot, end, promised: this.promised.get(term) ?? 0 };
    if (isSnapshot) this.ceiling.grant(index, term);
    else this.ceiling.receive(message);
    this.hasSnapshot ||= isSnapshot;
    this.lastRequests.set(from, [request]);
    if (id === undefined) return;

    const known = this.findRequests({ to: from, id });
    const isKnown = known.some(
      (it) => it.term === term && it.end === end && it.isSnapshot === isSnapshot,
    );
    this.requests.set(`${from} ${toKey(id)}`, isKnown ? known : [...known, request]);
  }

  /** Those that a reply may answer. Without an id, that is the last one. */
  findRequests({ to, id }: Pick<Message, "to" | "id">): readonly Request[] {
    if (id === undefined) return this.lastRequests.get(to) ?? NONE;
    const find = (each: unknown) => this.requests.get(`${to} ${toKey(each)}`);
    return find(id) ?? [id].flat().flatMap((each) => find(each) ?? NONE);
  }

  /**
   * It is held to what each request that the reply may answer demands.
   *
   * @param counted the index for which the certificate counts a reply that has none
   */
  acknowledge(reply: Message, counted = 0): void {
    const requests = reply.id === undefined ? NONE : this.findRequests(reply);
    const term = reply.id === undefined ? reply.term : requests[0]?.term;
    if (term === undefined || !areEntriesOf(term, requests)) return;

    const ends = requests.map(({ end }) => end);
    const index = reply.index ?? (ends.length > 0 ? Math.min(...ends) : 0);
    this.promise(term, index);
    need(Math.max(index, counted) <= this.ceiling.findLimit(term), LACKS_ENTRY, SHORTENED);
  }
}

/** What is known of the log of one term's leader. */
class Term {
  leader = 0;
  /** The highest index that it has called committed, and the highest for which it counts itself. */
  committed = 0;
  ownCount = 0;
  /** The lowest index that has this term. */
  firstOwn = Number.POSITIVE_INFINITY;
  /** The lowest index that a server has acknowledged and lost, and the line that shows it. */
  lost = Number.POSITIVE_INFINITY;
  lostAt: Place | undefined;
}

export class Losses {
  readonly #servers: Server[] = [];
  readonly #terms = new Map<number, Term>();
  readonly #reader: Reader;
  readonly #place: Place;
  readonly #start: number;
  readonly #isWire: boolean;
  /** The spec's message for each logged one that does not say how far it reaches. */
  readonly #inSpec = new WeakMap<Message, SpecMessage>();

  /** @param start how many entries new servers begin with. A program need not count them. */
  constructor({ reader, place, header }: Lines, start: number) {
    this.#isWire = header.format === "wire";
    this.#reader = reader;
    this.#place = place;
    this.#start = start;
  }

  /** A step has made a server the leader of a term. */
  takeLeader(server: number, term: number): void {
    this.#getTerm(term).leader = server;
  }

  /** A step has sent an acknowledgement. A leader sends one to itself, and no line logs that. */
  takeAcknowledgement({ from, to, term, index }: SpecMessage): void {
    if (from === to) this.#getTerm(term).ownCount = index;
  }

  /** The certificate takes a logged message for this one. */
  tie(logged: Message, message: SpecMessage): void {
    const { kind, index, indexTerm, count } = logged;
    const reach = kind === "Entries" ? [index, indexTerm, count] : [index];
    if (reach.includes(undefined)) this.#inSpec.set(logged, message);
  }

  /** Only the receiver logs this message. */
  takeUnlogged({ type, from, term, index }: SpecMessage): void {
    if (type === "Ack") need(index <= this.findLimit(from, term), LACKS_ENTRY, SHORTENED);
  }

  /** The highest index that a server can acknowledge now. The search asks that too. */
  findLimit(server: number, term: number): number {
    return this.#servers[server]?.ceiling.findLimit(term) ?? Number.POSITIVE_INFINITY;
  }

  /** Call it after the steps of a logged line. */
  takeLine(line: Line, { followsHole }: Pick<Host, "followsHole">): void {
    const { server: number, isRestart, received, sent, state } = line;
    this.#servers[number] ??= new Server();
    const server = this.#servers[number];
    if (followsHole) server.loseTrack();
    if (isRestart) server.restart({ mayHideCall: !this.#isWire });
    server.isPastHole ||= isRestart || received.length > 0;
    server.hasSnapshot ||= Boolean(state.snapshotIndex);
    server.showsLog ||= (state.log ?? state.lastLogIndex) !== undefined;
    if (server.showsLog && !server.ceiling.isShown) return;

    for (const logged of received) {
      const message = this.#complete(logged);
      if (message.kind === "Entries") this.#readLeaderLog(message);
      if (message.kind === "Entries" || message.kind === "Commit") server.receive(message);
    }

    for (const logged of sent) this.#takeSend(server, logged);
  }

  /** A handler trace may leave out parts of a request, and the id of a reply need not name one. */
  #complete(logged: Message): Message {
    if (this.#isWire) return logged;
    const { index, indexTerm, count } =
      (logged.kind !== "Ack" && this.#inSpec.get(logged)) || logged;
    return { ...logged, index, indexTerm, count, id: undefined };
  }

  #takeSend(server: Server, logged: Message): void {
    const message = this.#complete(logged);
    const {
      kind,
      from,
      term = 0,
      index = 0,
      indexTerm = 0,
      count = 0,
      leaderCommit = 0,
      logEnd,
    } = message;
    // Its threads still work on requests from missing lines, which may bring any entries.
    if (server.isPastHole && answersUnlogged(server, message))
      server.ceiling.grant(Number.POSITIVE_INFINITY, term);
    if (logEnd !== undefined && !server.showsLog) this.#compare(server, message, logEnd);
    if (kind === "Ack" && message.isPositive)
      server.acknowledge(message, this.#inSpec.get(logged)?.index);
    // A leader may write entries, and never send them.
    if (kind === "Ask" && this.#terms.get(indexTerm)?.leader !== from)
      need(index <= server.ceiling.findLimit(term - 1, { isOwnLog: true }), LACKS_ENTRY, SHORTENED);
    if (kind === "Entries" || kind === "Commit") server.ceiling.grant(index + count, term);
    if (kind !== "Entries") return;
    this.#readLeaderLog(message);
    server.promise(term, Math.min(leaderCommit, this.#getTerm(term).ownCount));
  }

  /** A leader may call an entry committed only after its loss has shown. */
  finish(): void {
    for (const { committed, lost, lostAt } of this.#terms.values()) {
      if (lost <= committed) Object.assign(this.#place, lostAt);
      need(lost > committed, "the server's log lacks a committed entry that it has acknowledged", {
        cause: "shortenedLog",
      });
    }
  }

  #getTerm(term: number): Term {
    if (!this.#terms.has(term)) this.#terms.set(term, new Term());
    return this.#terms.get(term) as Term;
  }

  #readLeaderLog({ term = 0, index = 0, indexTerm, entries = NONE, leaderCommit = 0 }: Message) {
    const own = this.#getTerm(term);
    const offset = [indexTerm, ...entries.map((it) => it.term)].indexOf(term);
    if (offset >= 0) own.firstOwn = Math.min(own.firstOwn, index + offset);
    own.committed = Math.max(own.committed, leaderCommit);
  }

  #compare(server: Server, message: Message, logEnd: LogEnd): void {
    const { omitted, numbering } = this.#reader;
    const hasPromisedAfter = (position: number) =>
      listEarlierPromises(server, message, logEnd).some(([, it]) => it > position);
    // In a log that counts from 0, the index 0 with a term may be all that the server has promised.
    const isFirstEntry = () =>
      numbering.positions > 0 && logEnd.indexTerm > 0 && !hasPromisedAfter(numbering.positions);
    // Some programs say 0 for a log that a snapshot has emptied.
    if (logEnd.index <= 0 && server.hasSnapshot && !isFirstEntry()) {
      if (hasPromisedAfter(0)) this.#reader.excuses.add("zeroLogEnd");
      return;
    }
    const end = omitted.roundUp(logEnd.index) + numbering.positions;

    if (server.isPastHole && hasLookedAtLog(server, message, logEnd)) {
      const { indexTerm } = logEnd;
      server.ceiling.show(
        end < this.#start ? { index: this.#start, indexTerm: 0 } : { index: end, indexTerm },
      );
    }

    for (const [term, promised] of listEarlierPromises(server, message, logEnd)) {
      const own = this.#getTerm(term);
      const endsInEarlierTerm = logEnd.indexTerm > 0 && logEnd.indexTerm < term;
      const kept = endsInEarlierTerm ? Math.min(end, own.firstOwn - 1) : end;
      const lost = Math.max(kept, this.#start) + 1;
      if (lost <= promised && lost < own.lost)
        Object.assign(own, { lost, lostAt: { ...this.#place } });
    }
  }
}

/**
 * A thread may send a message late. So it surely follows only the promises from before a restart,
 * of earlier terms, or from before the request with its id.
 */
function listEarlierPromises(
  server: Server,
  message: Message,
  { term }: LogEnd,
): readonly (readonly [term: number, index: number])[] {
  // A pre-vote may have the term that its sender would begin.
  const isPreVote = message.kind === "PreVote";
  const ofEarlierTerms = [...server.promised].filter(([its]) => its < term - Number(isPreVote));
  const earlier = [...server.beforeRestart, ...ofEarlierTerms];
  if (isPreVote) return earlier;

  // The rejection of a stale request need not look at the log.
  const requests = server.findRequests(message);
  if (requests.length === 0 || !areEntriesOf(term, requests)) return NONE;
  if (message.id === undefined) return earlier;
  return [...earlier, [term, Math.min(...requests.map(({ promised }) => promised))]];
}

/** The rejection of a stale request need not. NATS gives a rejection the term of its last entry. */
function hasLookedAtLog(server: Server, message: Message, { term }: LogEnd): boolean {
  if (message.kind === "PreVote") return true;
  const requests = server.findRequests(message);
  return requests.length > 0 && requests.every((it) => it.term >= term && !it.isSnapshot);
}

function answersUnlogged(server: Server, reply: Message): boolean {
  const isToLeader = reply.kind === "Ack" || (reply.kind === "NegativeReply" && reply.logEnd);
  return Boolean(isToLeader) && reply.id !== undefined && server.findRequests(reply).length === 0;
}

function areEntriesOf(term: number, requests: readonly Request[]): boolean {
  return requests.every((it) => it.term === term && !it.isSnapshot);
}
