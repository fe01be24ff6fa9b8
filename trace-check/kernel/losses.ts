/**
 * The spec has no step for a pre-vote or a rejection, but each may show where a log ends. In every
 * behavior, a server keeps a committed entry that it has acknowledged. So none explains a message
 * that shows the loss of such an entry. Only logged lines count here, and no made-up ones.
 */
import { NONE } from "./json.ts";
import type { Place } from "./lines.ts";
import type { Line } from "./read-line.ts";
import type { LogEnd } from "./read-log-end.ts";
import type { Message } from "./read-message.ts";
import type { Reader } from "./reader.ts";
import { Recent } from "./recent.ts";
import { toKey } from "./same-message.ts";
import type { SpecMessage } from "./spec-message.ts";
import { need } from "./verdict.ts";

/** A reply finds its request among at least this many of the last ids. */
const KEPT_IDS = 4096;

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
  /** By sender, and by sender and id. */
  readonly lastRequests = new Map<number, readonly Request[]>();
  readonly requests = new Recent<string, readonly Request[]>(KEPT_IDS);

  promise(term: number, index: number): void {
    if (index > (this.promised.get(term) ?? 0)) this.promised.set(term, index);
  }

  receive({ kind, from, id, term = 0, index = 0, count }: Message): void {
    const isSnapshot = kind === "Commit";
    const end = count ? index + count : 0;
    const request = { term, isSnapshot, end, promised: this.promised.get(term) ?? 0 };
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

  /** It is held only to what each request that the reply may answer demands. */
  acknowledge(reply: Message): void {
    const requests = reply.id === undefined ? NONE : this.findRequests(reply);
    const term = reply.id === undefined ? reply.term : requests[0]?.term;
    if (term === undefined || !areEntriesOf(term, requests)) return;

    const ends = requests.map(({ end }) => end);
    this.promise(term, reply.index ?? (ends.length > 0 ? Math.min(...ends) : 0));
  }
}

/** What is known of the log of one term's leader. */
class Term {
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

  /** @param start how many entries new servers begin with. A program need not count them. */
  constructor(reader: Reader, place: Place, start: number) {
    this.#reader = reader;
    this.#place = place;
    this.#start = start;
  }

  /** A step has sent an acknowledgement. A leader sends one to itself, and no line logs that. */
  takeAcknowledgement({ from, to, term, index }: SpecMessage): void {
    if (from === to) this.#getTerm(term).ownCount = index;
  }

  /** Call it after the steps of a logged line. */
  takeLine({ server: number, isRestart, received, sent }: Line): void {
    this.#servers[number] ??= new Server();
    const server = this.#servers[number];
    if (isRestart) server.beforeRestart = new Map(server.promised);

    for (const message of received) {
      if (message.kind === "Entries") this.#readLeaderLog(message);
      if (message.kind === "Entries" || message.kind === "Commit") server.receive(message);
    }

    for (const message of sent) {
      const { kind, term = 0, leaderCommit = 0, logEnd } = message;
      if (logEnd !== undefined) this.#compare(server, message, logEnd);
      if (kind === "Ack" && message.isPositive) server.acknowledge(message);
      if (kind !== "Entries") continue;
      this.#readLeaderLog(message);
      server.promise(term, Math.min(leaderCommit, this.#getTerm(term).ownCount));
    }
  }

  /** A leader may call an entry committed only after its loss has shown. */
  finish(): void {
    for (const { committed, lost, lostAt } of this.#terms.values()) {
      if (lost <= committed) Object.assign(this.#place, lostAt);
      need(lost > committed, "the server's log lacks a committed entry that it has acknowledged");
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
    // Some programs say 0 for a log that a snapshot has emptied.
    if (logEnd.index <= 0 && server.hasSnapshot) return;
    const { omitted, numbering } = this.#reader;
    const end = omitted.roundUp(logEnd.index) + numbering.positions;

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

function areEntriesOf(term: number, requests: readonly Request[]): boolean {
  return requests.every((it) => it.term === term && !it.isSnapshot);
}
