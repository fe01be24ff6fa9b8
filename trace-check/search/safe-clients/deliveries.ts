/**
 * Follows what each server knows of the others. Messages of every type count, even if they are not
 * about votes or logs. If several sent messages look the same, the spec gets the clock of the
 * latest one. This class also keeps what is certain, so that a verdict never rests on that guess in
 * silence.
 */

import type { Wait } from "../../read/files/causal-order.ts";
import { type Call, type LoggedMessage, sendsAnything } from "../../read/handlers/call.ts";
import {
  type AnyMessage,
  Channels,
  namedOrAll,
  type Sources,
} from "../../read/handlers/channel.ts";
import type { Cluster, Server } from "../safe-raft/cluster.ts";
import { isRejection, sentAs } from "../safe-raft/matching.ts";
import type { Clock } from "./spec.ts";

/** By the id of a server, the number of one of its lines. A missing number is 0. */
type Lines = readonly number[];

/**
 * A line, and the lines of other servers that certainly came before it: a vector clock. It takes
 * the place of a time if the lines are in separate files.
 */
export interface CausalMoment {
  readonly server: number;
  readonly line: number;
  readonly earlier: Lines;
}

/** A line, and the id of its server. */
export type ServerLine = Pick<CausalMoment, "server" | "line">;

/** The last line of a server that certainly came before a moment, or is that moment. */
export function lastLineOf(server: number, moment: CausalMoment): number {
  return server === moment.server ? moment.line : (moment.earlier[server] ?? 0);
}

/** Whether a chain of messages shows that `first` came before `second`, or is the same line. */
export function precedes(first: ServerLine, second: CausalMoment): boolean {
  return first.line <= lastLineOf(first.server, second);
}

/** What a server knows. Its messages carry that on. */
interface Knowledge {
  earlier: Lines;
  /** The last receipts that a later line of their sender's file may have sent. */
  inexact: Lines;
  /** Its clock, if each receipt is of the first message that looks the same. */
  sure: Clock;
}

/** What a sent message carries: the line that sent it, and what its sender knew then. */
interface Stamp extends CausalMoment, Readonly<Knowledge> {
  readonly earlier: Lines;
  readonly clock: Clock;
}

/** What a receipt brings: a clock, and its server's sure clock before it and after it. */
export interface Heard {
  readonly clock: Clock;
  readonly sureBefore: Clock;
  readonly sure: Clock;
}

const NO_LINES: Lines = [];

/** The line of a message that only its receiver has logged. */
const NOT_LOGGED = 0;

/** A message may be a duplicate, or not be logged. So these waits are the first to be given up. */
const WAIT_PRIORITIES = { received: -2, unsent: -1 };

export class Deliveries {
  /** Whether the lines so far came in the order of time. */
  isInOrder: boolean;
  readonly #cluster: Cluster;
  readonly #clockOf: (server: number) => Clock;
  readonly #channels: Channels<Stamp>;
  readonly #known: Knowledge[] = [];
  /** By receiver, and then by sender: the line of the last receipt. */
  readonly #receipts: number[][] = [];
  #names = new Set<string>();

  /** @param isComplete false if messages may have been sent before */
  constructor(
    cluster: Cluster,
    clockOf: (server: number) => Clock,
    { isComplete, isInOrder }: { isComplete: boolean; isInOrder: boolean },
  ) {
    this.#cluster = cluster;
    this.#clockOf = clockOf;
    this.#channels = new Channels({ isComplete });
    this.isInOrder = isInOrder;
  }

  momentOf(server: Server, { line }: Call): CausalMoment {
    return { server: server.id, line, earlier: this.#knownBy(server.id).earlier };
  }

  /** The part of a server's clock that rests on no guess. */
  readSureClock(server: number): Clock {
    const { sure } = this.#knownBy(server);
    return this.#clockOf(server).map((time, at) =>
      at === server - 1 ? time : Math.min(time, sure[at] ?? 0),
    );
  }

  /** Whether a server could have learned more about what followed a moment, in another order. */
  mayKnowMore(server: Server, since: CausalMoment): boolean {
    return this.#knownBy(server.id).inexact.some((line, id) => line > lastLineOf(id, since));
  }

  /** The servers whose messages a server has received in lines that may follow a moment. */
  sendersSince(server: number, since: CausalMoment): readonly number[] {
    const first = lastLineOf(server, since);
    return (this.#receipts[server] ?? []).flatMap((line, sender) => (line > first ? sender : []));
  }

  /** Gives the messages of a call what its server knows after it. */
  send(server: Server, call: Call): void {
    if (!sendsAnything(call)) return;
    const stamp = this.#stampOf(server.id, call.line);
    // The kernel lets no rejection with a later term than its sender's carry a clock.
    const isAhead = ({ voteGranted, term }: LoggedMessage) =>
      voteGranted === false && term > server.term;
    const tellsNothing = call.otherSent === undefined && call.sent.every(isAhead);
    this.#channels.send(
      call,
      tellsNothing ? { ...stamp, clock: [], sure: [] } : stamp,
      this.#servers,
    );
  }

  /**
   * Lets a server learn what the sender of its message knew.
   *
   * @param hear merges a clock into the server's
   */
  receive(server: Server, call: Call, hear: (heard: Heard) => void): void {
    const message = call.received ?? call.otherReceived;
    if (message === undefined) return;
    const names = namedOrAll(message.from, this.#servers);
    // For each possible sender: the lines that may have sent the message, or undefined if none is
    // remembered. `receive` also counts the receipt.
    const all = names.map((from) => this.#channels.of(from, server.name, message).receive(message));
    // Without a named sender every server counts, unless the id shows which one it was.
    const isSenderKnown = all.length === 1 || all.filter((each) => each?.isExact).length === 1;
    for (let position = 0; position < all.length; position++) {
      const found = all[position];
      // The id identifies the sender, and it is another server.
      if (isSenderKnown && all.length > 1 && !found?.isExact) continue;
      const sender = this.#cluster.server(names[position] as string);
      const sources = found ?? this.#unknownSources(sender, server, message);
      const { last } = sources;
      // The sender had come at least as far as the first line that may have sent the message.
      const certain = isSenderKnown ? sources.first : undefined;
      const known = this.#knownBy(server.id);
      const sureBefore = known.sure;
      if (certain?.sure.some((time, at) => time > (sureBefore[at] ?? 0)))
        known.sure = joinClocks(sureBefore, certain.sure);
      // The spec gets the latest clock that the message may carry.
      if (last !== undefined) hear({ clock: last.clock, sureBefore, sure: known.sure });
      if (!this.isInOrder)
        this.#learnOrder({ server: server.id, line: call.line }, sender.id, sources, certain);
    }
  }

  /**
   * In separate files, records which lines came before a receipt.
   *
   * @param certain the stamp of a line that certainly came before it
   */
  #learnOrder(
    receipt: ServerLine,
    sender: number,
    { last, isExact }: Partial<Sources<Stamp>>,
    certain: Stamp | undefined,
  ): void {
    const known = this.#knownBy(receipt.server);
    this.#receipts[receipt.server] ??= [];
    (this.#receipts[receipt.server] as number[])[sender] = receipt.line;
    // The sending line, and all that came before it, came before this receipt.
    if (certain) known.earlier = joined(known.earlier, certain.earlier, certain);
    // Unless an id names the line, a line that is not read yet may have sent the message. The
    // server also inherits such receipts from the sender. `mayKnowMore` reads them.
    const inexact = isExact ? undefined : receipt;
    if (inexact || last?.inexact.length)
      known.inexact = joined(known.inexact, last?.inexact ?? NO_LINES, inexact);
  }

  /**
   * In merged files, a call waits until a matching message is sent that no other call has received.
   */
  waitOf(call: Call): Wait | null {
    const message = call.received ?? call.otherReceived;
    const server = message?.from;
    if (message === undefined || server === undefined || server === call.server) return null;
    const state = this.#channels.of(server, call.server, message).stateOf(message);
    return state === "underWay" ? null : { server, waitPriority: WAIT_PRIORITIES[state] };
  }

  /**
   * The sources of a message that no remembered line has sent. If its sender has not logged it, it
   * may carry all that the sender knows now. The result has no `first`, because no line is certain.
   * It has no `last` either if no stamp of a forgotten message is kept.
   */
  #unknownSources(sender: Server, server: Server, message: AnyMessage): Partial<Sources<Stamp>> {
    const { isEmpty, forgotten, forgottenById } = this.#channels.of(
      sender.name,
      server.name,
      message,
    );
    // A channel forgets messages, and `sentAs` does not. But `sentAs` knows no other types, and it
    // accepts a rejection without a sender.
    const canLookUp = !("isOther" in message || isRejection(message));
    const isSent = canLookUp && sentAs(this.#cluster, message) !== undefined;
    const isSentWithId = isSent && message.id !== undefined;
    const isUnlogged = canLookUp && !isSent;
    // An empty channel may mean that the sender never logs this type. Without an id, a match by
    // `sentAs` may be an earlier message that only looks the same.
    const mayBeUnlogged = isEmpty && !isSentWithId;
    if (mayBeUnlogged || isUnlogged) return { last: this.#stampOf(sender.id, NOT_LOGGED) };
    // It is no longer remembered, or it was sent before the first read.
    const last = message.id === undefined ? forgotten : forgottenById;
    return { ...(last && { last }), isExact: isSentWithId };
  }

  #stampOf(server: number, line: number): Stamp {
    const { earlier, inexact } = this.#knownBy(server);
    const [clock, sure] = [this.#clockOf(server), this.readSureClock(server)];
    return { server, line, earlier, inexact, clock, sure };
  }

  #knownBy(server: number): Knowledge {
    this.#known[server] ??= { earlier: NO_LINES, inexact: NO_LINES, sure: [] };
    return this.#known[server];
  }

  /** The names of all servers. A server may join at any line. */
  get #servers(): ReadonlySet<string> {
    const { servers } = this.#cluster;
    if (this.#names.size < servers.length) this.#names = new Set(servers.map(({ name }) => name));
    return this.#names;
  }
}

/** For each server, the latest of these lines. */
function joined(a: Lines, b: Lines, more: ServerLine | undefined): Lines {
  const lines: number[] = [];
  const length = Math.max(a.length, b.length, (more?.server ?? 0) + 1);
  for (let server = 0; server < length; server++) {
    const own = server === more?.server ? more.line : 0;
    lines.push(Math.max(a[server] ?? 0, b[server] ?? 0, own));
  }
  return lines;
}

function joinClocks(a: Clock, b: Clock): Clock {
  const length = Math.max(a.length, b.length);
  return Array.from({ length }, (_, at) => Math.max(a[at] ?? 0, b[at] ?? 0));
}
