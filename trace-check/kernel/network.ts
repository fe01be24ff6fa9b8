/**
 * Ties the logged messages to those of the spec. A sent message must be one that a step has sent. A
 * received one must be a copy of a sent one. A step may use only what its server has received.
 */

import type { TermOfReply } from "./assumptions/echoes.ts";
import { Replies } from "./assumptions/replies.ts";
import { type Context, configurationOf, votersOf } from "./entries.ts";
import type { Host } from "./host.ts";
import type { Header } from "./read/header.ts";
import { isSame, NONE, nameOf } from "./read/json.ts";
import type { Line } from "./read/read-line.ts";
import { claimsNothing, isReply, type Message } from "./read/read-message.ts";
import { type IsNeeded, Recent } from "./recent.ts";
import { Requests } from "./requests.ts";
import { hashMessage, looksSame } from "./same-message.ts";
import { itemsOf, termOf, tuple, type Value } from "./spec.ts";
import { entriesOf, type SpecMessage, specMessage } from "./spec-message.ts";
import { need, needSame, reject } from "./verdict.ts";

/** Its receiver takes no step `Hear`, so the message is evidence for no read. */
const NO_CLOCK = tuple([]);

/** Sent messages with equal logged fields. A received message may be a copy of any of them. */
export interface Copies {
  readonly logged: Message;
  /** The spec's message for the last one. Undefined if it claims or promises nothing. */
  message: SpecMessage | undefined;
  /** What `IsNeeded` calls the first one. */
  readonly firstStep: number;
  /** The spec's messages that they stand for, and that have not been received yet. */
  inFlight: SpecMessage[] | undefined;
  /** The sender's vector clock when it sent the last one. */
  clock: Value;
  /** How many were sent with an id since the last receipt. */
  unreceived: number;
}

export class Network {
  /** Whether any logged message was compared with one of the spec. */
  hasCompared = false;
  /** How many steps the certificate has taken. */
  steps = 0;
  #sends = 0;
  /** By the number of a step, the message that it sent. */
  readonly #bySteps = new Recent<unknown, SpecMessage>();
  /** By their hashes. */
  readonly #copies = new Recent<number, readonly Copies[]>();
  readonly #requests: Requests;
  readonly #replies: Replies;
  readonly #header: Header;
  readonly #context: Context;
  /** Whether some AppendEntries logs its entries, and whether some omits entries that it has. */
  #logsEntries = false;
  #omitsEntries = false;

  constructor(header: Header, context: Context) {
    this.#header = header;
    this.#context = context;
    this.#requests = new Requests(header.format);
    this.#replies = new Replies(context.reader.excuses);
  }

  /** Counts a step of a server, and keeps the message that it has sent. */
  addStep(host: Host, sent: Value | undefined): void {
    this.steps++;
    if (sent === undefined) return;
    const message = specMessage(sent, this.steps, host.incarnation);
    if (message.type === "Commit" && message.index > 0)
      message.lastEntry = this.#context.spec.entry(host.server, message.index);
    this.#bySteps.set(this.steps, message);
  }

  /** The message that a step has sent. */
  sentBy(step: unknown): SpecMessage {
    return this.#bySteps.get(step) ?? reject(`step ${step} has sent no message`);
  }

  restart(host: Host): void {
    this.#requests.restart(host);
    this.#replies.restart(host);
  }

  /**
   * A line sends a message.
   *
   * @param step the step that has sent it in the spec, or 0
   * @param commits the steps that have announced the commits in the line's `commit` fields
   * @param received what the same line has received
   */
  send(
    logged: Message,
    step: unknown,
    commits: readonly unknown[],
    host: Host,
    received: readonly Message[],
  ): void {
    const message = step === 0 ? undefined : this.sentBy(step);
    const isVoid = message !== undefined && this.#lacksPreviousTerm(logged, message);
    if (message === undefined) this.#requireNoPromise(logged, host, received);
    else if (message.type === "Log") this.#compareLateRequest(logged, message, host);
    else if (isVoid) {
      this.#compare({ ...logged, indexTerm: undefined }, message, host, received);
      this.#context.reader.leaveUnread("a prevLogTerm of 0 for a compacted entry", 0);
      this.#context.reader.excuses.add("zeroPrevLogTerm");
    } else this.#compare(logged, message, host, received);
    const isAhead = this.#isAheadOfSender(logged, host);
    need(
      !isAhead || this.#repeatsTerm(logged, host, received),
      "a rejection has a later term than its sender, and no request has that term",
    );

    if (isReply(logged))
      host.unanswered[logged.to] = Math.max(0, (host.unanswered[logged.to] ?? 0) - 1);
    if (this.#isIgnored(logged)) return;

    const copies = this.#addCopy(logged, message, host);
    if (isAhead) copies.clock = NO_CLOCK;
    const commit = this.#namedCommit(logged, commits, host);
    if (message !== undefined && !isVoid) putInFlight(message, logged, copies);
    if (commit !== undefined) putInFlight(commit, logged, copies);
  }

  /** Records the assumptions that a message of a logged line needs. */
  review(logged: Message, step: unknown, host: Host, line: Line): void {
    // The tracer of etcd's raft lists no servers, and logs a reply before it is true.
    if (this.#header.format === "etcd") return;
    const message = step === 0 ? undefined : this.sentBy(step);
    if (message !== undefined && !this.#isAskOfRemoved(message))
      this.#replies.takeBallot(message, host);
    if (isReply(logged)) {
      const is = this.#sortTerm(logged, host, line);
      const requests = this.#requests.findAnswered(logged, host, line.received);
      if (requests !== undefined) this.#replies.takeAnswer(logged, requests, host, is);
      else if (logged.kind !== "Vote") this.#replies.takeUnpaired(logged, host, is);
      else if (message !== undefined) host.showTerm(logged.term);
      if (message?.type === "Ack") host.offers.settle(message);
    } else if (message !== undefined) {
      host.showTerm(logged.term);
      if (message.type === "Entries") host.offers.send(message);
      if (logged.to > this.#header.listed) this.#context.entries.fixedVoters.takeUnlisted();
    }
  }

  /** A candidate that the claimed log has removed has no vote of its own to count, so it may give one. */
  #isAskOfRemoved({ type, from, index, indexTerm }: SpecMessage): boolean {
    const { spec } = this.#context;
    if (type !== "Ask" || this.#header.goesByApplied) return false;
    const last = index > 0 && index <= spec.lastIndex(from) ? spec.entry(from, index) : undefined;
    if (last === undefined || termOf(last) !== indexTerm) return false;
    const { voters, newVoters, middleSets = [] } = votersOf(configurationOf(last));
    return ![voters, newVoters, ...middleSets].some((set) => set.includes(from));
  }

  /** A message that no step has sent must claim nothing, or be a reply that promises nothing. */
  #requireNoPromise(logged: Message, host: Host, received: readonly Message[]): void {
    if (claimsNothing(logged.kind)) return;
    const term = this.#context.spec.of("currentTerm", host.server);
    need(
      this.#requests.promisesNothing(logged, host, received, term),
      "no step sends this message",
    );
    this.#leaveReplyUnread(logged, logged.to);
  }

  /** A rejection may be evidence for a read, but not if it has a later term than its sender. */
  #isAheadOfSender({ kind, term = 0 }: Message, { server }: Host): boolean {
    if (kind !== "NegativeReply" || this.#header.format === "wire") return false;
    return term > this.#context.spec.of("currentTerm", server);
  }

  /** Whether a reply has the term of a request that it may answer. */
  #repeatsTerm(reply: Message, host: Host, received: readonly Message[]): boolean {
    const named = this.#requests.findAnswered(reply, host, received)?.map(({ term }) => term);
    return (named ?? host.waiting[reply.to]?.terms ?? NONE).some((it) => it === reply.term);
  }

  #sortTerm(reply: Message, host: Host, { received, state }: Line): TermOfReply {
    const { kind, term } = reply;
    if (kind !== "NegativeReply" || term === undefined || term === state.currentTerm) return "own";
    if (!this.#repeatsTerm(reply, host, received)) return "own";
    return state.currentTerm === undefined ? "ownOrRepeated" : "repeated";
  }

  /** Adds a sent message to those with the same logged fields, and returns them. */
  #addCopy(logged: Message, message: SpecMessage | undefined, host: Host): Copies {
    this.#sends++;
    const hash = hashMessage(logged);
    const clock = this.#context.spec.clock(host.server);
    let all = this.#copies.get(hash);
    let copies = all?.find((it) => looksSame(it.logged, logged));
    if (all === undefined || copies === undefined) {
      const firstStep = message?.step ?? -this.#sends;
      copies = { logged, message, firstStep, inFlight: undefined, clock, unreceived: 0 };
      all = all ? [...all, copies] : [copies];
    }
    this.#copies.set(hash, all);

    copies.message = message ?? copies.message;
    copies.clock = clock;
    if (message !== undefined && logged.id !== undefined) copies.unreceived++;
    return copies;
  }

  /** The sent copies of a received message. Undefined if it needs none, and null if it lacks them. */
  findCopies(logged: Message, host: Host): Copies | undefined | null {
    const mayHaveSender = logged.to === host.server && !this.#isIgnored(logged);
    const copies = mayHaveSender
      ? this.#copies.get(hashMessage(logged))?.find((it) => looksSame(it.logged, logged))
      : undefined;
    const isEmptyAck = logged.kind === "Ack" && logged.index === 0;
    const mayBeUnsent = (claimsNothing(logged.kind) || isEmptyAck) && logged.commit === undefined;
    return copies ?? (mayBeUnsent ? undefined : null);
  }

  /**
   * Ties a receipt to a step directly. Its sender has logged other fields, or has not logged it.
   * That may be a reply, which a handler returns, or a RequestVote.
   */
  matchStep(logged: Message, message: SpecMessage, sender: Host): Copies {
    const { spec, reader } = this.#context;
    const { isLogged, type, id = logged.id, index } = message;
    const isOwed = isReply(logged) && (sender.unanswered[message.to] ?? 0) > 0;
    const mayBeUnlogged = type === "Ask" || isOwed || (type === "Ack" && index === 0);
    const isSent = isLogged ? nameOf(logged.id ?? id) === nameOf(id) : mayBeUnlogged;
    need(isSent && logged.commit === undefined, "no earlier line sends this message", {
      cause: "unloggedSend",
    });
    needSame("the term of a message", logged.term, message.term);
    this.#compareEnvelope(logged, message);
    this.#compareClaim(logged, message);
    if (message.id === undefined) reader.leaveUnread("ids that only a receiver logs", logged.id);
    const clock = message.clock ?? spec.clock(message.to);
    return { logged, message, firstStep: message.step, inFlight: [message], clock, unreceived: 0 };
  }

  /** A line receives a message. */
  receive(logged: Message, copies: Copies | undefined, host: Host): void {
    if (copies !== undefined) {
      for (const each of copies.inFlight ?? []) each.isReceived = true;
      copies.inFlight = undefined;
      copies.unreceived = 0;
    }
    const message = copies?.message;
    if (message !== undefined && !isReply(logged)) host.receiveRequest(message);
    if (message?.type === "Commit") this.#compareVoters(logged, message);
    if (message?.type === "Entries") {
      this.#compareEntries(logged, message);
      if (host.lastAppendEntries === undefined || message.term >= termOf(host.lastAppendEntries))
        host.lastAppendEntries = message.value;
    }
    if (message === undefined && !claimsNothing(logged.kind)) {
      // In etcd's raft, an acknowledgement that arrives shows that its entries were stored.
      need(
        !logged.index || this.#header.format === "wire",
        "an acknowledgement arrives, and no step has sent it",
      );
      this.#leaveReplyUnread(logged, logged.from);
    }
    this.#requests.receive(logged, message, host, this.steps, copies?.firstStep ?? 0);
  }

  finish(): void {
    need(
      !(this.#logsEntries && this.#omitsEntries),
      "a request without entries has some in the spec",
    );
    this.#replies.finish();
    // Two periods without a message forget all, and so count the lost ones.
    this.forget(() => false);
    this.forget(() => false);
  }

  forget(isNeeded: IsNeeded): void {
    this.#bySteps.forget(({ step }) => isNeeded(step));
    this.#requests.forget(isNeeded);
    const isKept = ({ firstStep, message, inFlight }: Copies) =>
      isNeeded(firstStep) ||
      isNeeded(message?.step ?? 0) ||
      inFlight?.some(({ step }) => isNeeded(step));
    this.#copies.forget((all) => {
      if (all.some(isKept)) return true;
      for (const { logged, unreceived } of all)
        for (let count = 0; count < unreceived; count++)
          this.#context.reader.leaveUnread("the id of a lost message", logged.id);
      return false;
    });
  }

  /** @param peer the end of the reply that its line must name. It may leave out the other one. */
  #leaveReplyUnread(reply: Message, peer: number): void {
    const { kind, from, to, term, id, isPositive, index, values, raw } = reply;
    const all = [peer, term, id, isPositive, index, kind, peer === to ? from : to];
    const logged = raw ?? all.filter((it) => it !== undefined).slice(0, values);
    this.#context.reader.leaveUnread("replies that promise nothing", logged);
  }

  /**
   * A leader may send the term 0 for an entry that it has compacted. The rest of that request must
   * be true. No log matches it, so it never arrives in the spec, and no step can use it.
   */
  #lacksPreviousTerm({ kind, indexTerm }: Message, message: SpecMessage): boolean {
    const isUnknown = kind === "Entries" && indexTerm === 0 && message.indexTerm > 0;
    return isUnknown && this.#header.format === "wire";
  }

  /**
   * A slow thread may build its RequestVote when the log has an entry of that term already. The
   * election is over then. StoreLog shows that the claim is true, and GrantVote cannot use that
   * step's message. So no vote for this request can count.
   */
  #compareLateRequest(logged: Message, message: SpecMessage, host: Host): void {
    const { kind, term, index = 0, indexTerm } = logged;
    need(kind === "Ask" && this.#header.format === "wire", "no line can send a stored log");
    needSame("the sender of a message", logged.from, message.from);
    needSame("the restarts before a message", host.incarnation, message.incarnation);
    needSame("the term of a message", term, message.term);
    needSame("the last term of a late RequestVote", indexTerm, message.term);
    const entry = itemsOf(entriesOf(message.value))[index - 1];
    needSame("the term at that index", indexTerm, entry && termOf(entry));
  }

  /** A message that claims nothing is only evidence for a read, and a wire trace has no reads. */
  #isIgnored({ kind, commit }: Message): boolean {
    return this.#header.format === "wire" && claimsNothing(kind) && commit === undefined;
  }

  /** Compares a sent message with the spec's. */
  #compare(logged: Message, message: SpecMessage, host: Host, received: readonly Message[]): void {
    this.hasCompared = true;
    this.#compareEnvelope(logged, message);
    // A wire trace logs no state. Only this check limits what a server remembers after a restart.
    const isRepeatedVote = message.type === "Vote" && message.isLogged;
    if (this.#header.format === "wire" && !isRepeatedVote)
      need(
        message.incarnation === host.incarnation || this.#mayAskAgain(message),
        "the spec has sent this message before a restart",
      );

    const hasTermOfRequest =
      isReply(logged) && this.#requests.requireAnswer(logged, message, host, received);
    // A higher term makes the receiver of a snapshot wait longer: see CommitIsNotAhead.
    const isOldSnapshot = message.type === "Commit" && (logged.term as number) < message.term;
    if (!hasTermOfRequest && !isOldSnapshot)
      needSame("the term of a message", logged.term, message.term);
    else if (logged.term !== message.term)
      this.#context.reader.leaveUnread("the term of a late message", logged.term);
    if (logged.count !== undefined) this.#logsEntries ||= logged.values !== 0;
    else if (message.type === "Entries" && message.count > 0) this.#omitsEntries = true;
    this.#compareClaim(logged, message);
  }

  /** A restarted server may repeat a RequestVote, if it still has that term and exactly that log. */
  #mayAskAgain({ type, from, term, index, indexTerm }: SpecMessage): boolean {
    const { spec } = this.#context;
    const end = spec.lastIndex(from);
    const now = ["Ask", spec.of("currentTerm", from), end, end && termOf(spec.entry(from, end))];
    return isSame([type, term, index, indexTerm], now);
  }

  #compareEnvelope(logged: Message, message: SpecMessage): void {
    needSame("the type of a message", logged.kind, message.type);
    needSame("the sender of a message", logged.from, message.from);
    needSame("the receiver of a message", logged.to, message.to);
  }

  #compareClaim(logged: Message, message: SpecMessage): void {
    // A heartbeat that names no entry has the index 0.
    const index = logged.index ?? (message.type === "Entries" ? 0 : message.index);
    needSame("the index in a message", index, message.index);
    needSame("the term at that index", logged.indexTerm ?? message.indexTerm, message.indexTerm);
    if (message.type === "Commit") needSame("done", logged.isDone, message.count > 0);
    if (message.type === "Commit") this.#compareVoters(logged, message);
    if (message.type !== "Entries") return;
    needSame("leaderCommit", logged.leaderCommit ?? message.leaderCommit, message.leaderCommit);
    this.#compareEntries(logged, message);
  }

  #compareVoters({ configuration }: Message, { lastEntry, index }: SpecMessage): void {
    if (configuration !== undefined && lastEntry !== undefined)
      this.#context.entries.compareSnapshot(
        configuration,
        lastEntry,
        index,
        this.#header.votersChange,
      );
  }

  #compareEntries({ count, entries = [], to }: Message, message: SpecMessage): void {
    needSame("the number of entries", count ?? message.count, message.count);
    if (entries.length === 0) return;
    const own = itemsOf(message.entries);
    const isToWitness = this.#header.witnesses.includes(to);
    for (const [offset, logged] of entries.entries())
      this.#context.entries.compare(
        logged,
        own[offset] as Value,
        message.index + offset + 1,
        isToWitness,
      );
  }

  /** The spec's message for the commit that a logged message announces: see TellCommit. */
  #namedCommit(
    { commit, to }: Message,
    steps: readonly unknown[],
    host: Host,
  ): SpecMessage | undefined {
    if (commit === undefined) return undefined;
    const [index, term] = commit;
    const fits = (it: SpecMessage) =>
      it.type === "Commit" &&
      it.count === 0 &&
      it.from === host.server &&
      it.to === to &&
      it.index === index &&
      it.indexTerm === term;
    const message = steps.map((step) => this.sentBy(step)).find(fits);
    return message ?? reject("no step announces the committed entry that the message names");
  }
}

/** A line has sent the spec's message. From now on, a receipt of one of the copies delivers it. */
function putInFlight(message: SpecMessage, logged: Message, copies: Copies): void {
  // A message that is logged twice has no single id.
  message.id = message.isLogged ? undefined : logged.id;
  message.clock ??= copies.clock;
  message.isLogged = true;
  if (message.isReceived) return;
  if (copies.inFlight === undefined) copies.inFlight = [message];
  else copies.inFlight.push(message);
}
