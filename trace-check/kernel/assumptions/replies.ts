/**
 * A reply may need no step, and its term may be unread. This finds those among them that the
 * paper's Raft cannot have sent. It goes by the logged lines, so another certificate cannot hide one.
 */

import type { Host } from "../host.ts";
import type { Message } from "../read/read-message.ts";
import type { Request } from "../requests.ts";
import type { SpecMessage } from "../spec-message.ts";
import { type Answer, Echoes, type TermOfReply } from "./echoes.ts";
import type { Excuses, Origin } from "./excuses.ts";

export class Replies {
  readonly #excuses: Excuses;
  readonly #echoes: Echoes;
  /** A program may never set the term in some sort of reply. These sorts have had a term. */
  readonly #withTerm = new Set<string>();
  /** By sort: the first reply whose term has fallen to 0. */
  readonly #fallenToZero = new Map<string, Origin>();

  constructor(excuses: Excuses) {
    this.#excuses = excuses;
    this.#echoes = new Echoes(excuses);
  }

  restart(host: Host): void {
    this.#echoes.restart(host);
    // `TermAfterRestart` of spec/extensions/PowerLoss.tla. SafeRaft still guards each term that others rely on.
    host.shownTerm = host.storedTerm ?? host.shownTerm;
  }

  /** A line sends a reply to one of these requests. */
  takeAnswer(reply: Message, requests: readonly Request[], host: Host, is: TermOfReply): void {
    // The reply to a pre-vote may have a term that nobody is in.
    if (requests.length === 0 || requests.some(({ kind }) => kind === "PreVote")) return;
    const [{ kind, term: requestTerm = 0 }] = requests as [Request];
    const { term, isPositive } = reply;

    const hasFallen = requests.every((it) => (term ?? it.shownTerm) < it.shownTerm);
    const isLater = requests.every((it) => it.term !== undefined && it.term < (term ?? 0));
    this.#takeTerm(`${kind} ${isPositive}`, reply, host, { is, request: kind, hasFallen, isLater });
    if (isPositive) this.#takeAcceptance(reply, requests, host);

    // A handler may fill in its reply before it adopts the term. Its next reply must have that term.
    // Only a RequestVote may be rejected without adopting its term (Raft, section 6).
    if ((isPositive || kind !== "Ask") && requests.length === 1) host.showTerm(requestTerm);
  }

  /** A line sends an acknowledgement or a rejection, and its request is unknown. */
  takeUnpaired(reply: Message, host: Host, is: TermOfReply): void {
    const { to, term, index, isPositive } = reply;
    const waiting = host.waiting[to];
    if (term === undefined || waiting === undefined) return;
    const hasFallen = term < waiting.shownTerm;
    const isLater = waiting.terms.every((it) => it < term);
    const request = reply.isAboutVote ? "Ask" : "Entries";
    this.#takeTerm(`unpaired ${isPositive}`, reply, host, { is, request, hasFallen, isLater });
    host.showTerm(waiting.leaderTerm);
    if (!isPositive) return;

    if (waiting.areStale && index !== 0) this.#excuses.add("staleRequestAccepted");
    else if (!host.offers.acceptAny(term) && index === undefined)
      this.#excuses.add("uncheckedHeartbeat");
  }

  /** A line sends this message. The spec lets a candidate vote for another server, and not lead. */
  takeBallot({ type, term, to }: SpecMessage, { server, ballots }: Host): void {
    if (type !== "Ask" && (type !== "Vote" || to === server)) return;
    if ((ballots.get(term) ?? type) !== type) this.#excuses.add("voteForRival");
    ballots.set(term, type);
  }

  finish(): void {
    this.#echoes.finish();
    for (const sort of this.#withTerm)
      this.#excuses.addAt("fallenTerm", this.#fallenToZero.get(sort));
  }

  #takeTerm(sort: string, reply: Message, host: Host, answer: Answer): void {
    const { is, hasFallen } = answer;
    const { term } = reply;
    if (term) this.#withTerm.add(sort);
    if (is !== "own") {
      this.#echoes.takeRepeated(reply, host, answer);
      return;
    }
    this.#echoes.takeOwn(reply, host, answer);
    if (!hasFallen) return;
    if (term) this.#excuses.add("fallenTerm");
    else if (!this.#fallenToZero.has(sort)) this.#fallenToZero.set(sort, this.#excuses.mark());
  }

  #takeAcceptance(
    { index, term: own = 0 }: Message,
    requests: readonly Request[],
    { offers }: Host,
  ): void {
    // etcd's raft rejects a stale request by an acknowledgement of index 0 in its own term.
    const isStale = ({ term = 0, shownTerm }: Request) =>
      term < shownTerm && !(index === 0 && own > term);
    const fitsLog = ({ kind, term = 0, end, endTerm }: Request) =>
      kind !== "Entries" || offers.mayAccept(term, end, endTerm);

    if (requests.every(isStale)) this.#excuses.add("staleRequestAccepted");
    else if (index === undefined && !requests.some(fitsLog))
      this.#excuses.add("uncheckedHeartbeat");
  }
}
