/**
 * The messages from one server to another, of every type. For a received message it finds the lines
 * that may have sent it. Without an id there may be several. The first of them shows what the
 * receiver knows for certain, and the last one what it may know.
 */
import type { Call, LoggedMessage, OtherMessage } from "./call.ts";
import { haveSameParts, type Part, partsOf } from "./same-message.ts";

export type AnyMessage = LoggedMessage | OtherMessage;

/** At least this many recent messages can be found by their fields. */
const KEPT_BY_FIELDS = 256;

/** At least this many recent messages can be found by their ids. */
export const KEPT_BY_ID = 2000;

/** What is compared of a message. It has no entries, so that it needs little memory. */
interface Looks {
  readonly type: string;
  readonly term: number | undefined;
  readonly parts: readonly Part[];
}

/** How far the messages of a channel have come. A message that is further is none of them. */
interface Progress {
  readonly term: number;
  readonly index: number;
  readonly leaderCommit: number;
}

interface Sending<Stamp> extends Omit<Looks, "term">, Progress {
  readonly stamp: Stamp;
  /** The stamp of the first message with these looks and this id. */
  readonly first: Stamp;
  readonly isRepeated: boolean;
  /** The message before it that has the same id and other looks. */
  readonly sameId: Sending<Stamp> | undefined;
  isReceived: boolean;
}

/** The lines that may have sent a message. A stamp is what the user of a channel noted of a line. */
export interface Sources<Stamp> {
  /** Undefined if an earlier line may have sent it, which is forgotten. */
  readonly first: Stamp | undefined;
  readonly last: Stamp;
  /** Whether its id names one line. Then no line that is still to come has sent it. */
  readonly isExact: boolean;
}

const UNKNOWN: Progress = { term: Infinity, index: Infinity, leaderCommit: Infinity };
const NONE: Progress = { term: -1, index: -1, leaderCommit: -1 };

/** Messages that share an id are told apart by their looks, up to this many. */
const MAX_SAME_ID = 16;

export class Channel<Stamp> {
  /** The stamp of the last message that can no longer be found by its fields. */
  forgotten: Stamp | undefined;
  /** The same for a message that has an id. */
  forgottenById: Stamp | undefined;
  /** The types that the sender has logged. */
  readonly types = new Set<string>();
  #recent: Sending<Stamp>[] = [];
  #byId = new Map<string, Sending<Stamp>>();
  #olderById = new Map<string, Sending<Stamp>>();
  #lastOlder: Stamp | undefined;
  #forgottenProgress: Progress;
  #hasBareMessages = false;

  /** @param isComplete false if messages may have been sent before the channel was made */
  constructor(isComplete: boolean) {
    this.#forgottenProgress = isComplete ? NONE : UNKNOWN;
  }

  add(message: AnyMessage, stamp: Stamp): void {
    const { id, type } = message;
    const looks = looksOf(message);
    const sameId = id === undefined ? undefined : this.#withId(id);
    const earlier = alike(sameId, looks);
    const { term, index, leaderCommit } = progressOf(message);
    const sending: Sending<Stamp> = {
      type,
      term,
      parts: looks.parts,
      index,
      leaderCommit,
      stamp,
      first: earlier === undefined ? stamp : earlier.first,
      isRepeated: earlier !== undefined,
      sameId: chainLength(sameId) < MAX_SAME_ID ? sameId : undefined,
      isReceived: false,
    };
    if (this.types.size < KEPT_BY_FIELDS) this.types.add(type);
    if (this.#recent.push(sending) >= 2 * KEPT_BY_FIELDS) this.#forgetOldest();
    if (id === undefined) this.#hasBareMessages = true;
    else if (this.#byId.set(id, sending).size >= KEPT_BY_ID) {
      this.forgottenById = this.#lastOlder;
      this.#lastOlder = stamp;
      this.#olderById = this.#byId;
      this.#byId = new Map();
    }
  }

  /** Finds the sources of a received message. Undefined if no remembered line has sent it. */
  receive(message: AnyMessage): Sources<Stamp> | undefined {
    const looks = looksOf(message);
    const named = this.#named(message, looks);
    if (named !== undefined) {
      named.isReceived = true;
      return { first: named.first, last: named.stamp, isExact: !named.isRepeated };
    }
    const all = this.#alikeByFields(message, looks);
    const last = all.at(-1);
    if (last === undefined) return undefined;
    (all.find(({ isReceived }) => !isReceived) ?? last).isReceived = true;
    const isNew = isBeyond(progressOf(message), this.#forgottenProgress);
    return { first: isNew ? all[0]?.stamp : undefined, last: last.stamp, isExact: false };
  }

  /** Whether a message like this one was sent, and whether each such message has arrived. */
  stateOf(message: AnyMessage): "unsent" | "underWay" | "received" {
    const looks = looksOf(message);
    const named = this.#named(message, looks);
    const all = named === undefined ? this.#alikeByFields(message, looks) : [named];
    if (all.length === 0) return "unsent";
    return all.every(({ isReceived }) => isReceived) ? "received" : "underWay";
  }

  #withId(id: string): Sending<Stamp> | undefined {
    return this.#byId.get(id) ?? this.#olderById.get(id);
  }

  #named({ id }: AnyMessage, looks: Looks): Sending<Stamp> | undefined {
    return id === undefined ? undefined : alike(this.#withId(id), looks);
  }

  #alikeByFields({ id }: AnyMessage, looks: Looks): readonly Sending<Stamp>[] {
    if (id !== undefined && !this.#hasBareMessages) return [];
    return this.#recent.filter((each) => looksSame(each, looks));
  }

  #forgetOldest(): void {
    let { term, index, leaderCommit } = this.#forgottenProgress;
    for (const each of this.#recent.splice(0, KEPT_BY_FIELDS)) {
      term = Math.max(term, each.term);
      index = Math.max(index, each.index);
      leaderCommit = Math.max(leaderCommit, each.leaderCommit);
      this.forgotten = each.stamp;
    }
    this.#forgottenProgress = { term, index, leaderCommit };
  }
}

/** The channels between all servers. */
export class Channels<Stamp> {
  readonly #isComplete: boolean;
  /** By sender, and then by receiver. */
  readonly #channels = new Map<string, Map<string, Channel<Stamp>>>();

  /** @param isComplete false if messages may have been sent before */
  constructor(isComplete: boolean) {
    this.#isComplete = isComplete;
  }

  between(from: string, to: string): Channel<Stamp> {
    let channels = this.#channels.get(from);
    if (channels === undefined) {
      channels = new Map();
      this.#channels.set(from, channels);
    }
    let channel = channels.get(to);
    if (channel === undefined) {
      channel = new Channel(this.#isComplete);
      channels.set(to, channel);
    }
    return channel;
  }

  /** Adds the messages of a call. One that names no receiver goes to all of `servers`. */
  send({ server, sent, otherSent }: Call, stamp: Stamp, servers: ReadonlySet<string>): void {
    for (const message of sent) this.between(server, message.to).add(message, stamp);
    for (const message of otherSent ?? []) {
      for (const to of namedOrAll(message.to, servers))
        this.between(server, to).add(message, stamp);
    }
  }
}

/** The server with this name, or all if there is no name. A client's name gives none. */
export function namedOrAll(name: string | undefined, servers: ReadonlySet<string>) {
  if (name === undefined) return [...servers];
  return servers.has(name) ? [name] : [];
}

function looksOf(message: AnyMessage): Looks {
  const { type, term, id } = message;
  // An unknown type may have any field under the name `term`, so that is not compared.
  if ("isOther" in message) return { type, term: undefined, parts: [id] };
  return { type, term, parts: partsOf(message) };
}

/** A field that is left out counts as -1, so it never makes a message new. */
function progressOf(message: AnyMessage): Progress {
  if ("isOther" in message) return NONE;
  const { term, prevLogIndex, entries, matchIndex = -1, leaderCommit = -1 } = message;
  const index = prevLogIndex === undefined ? matchIndex : prevLogIndex + (entries?.length ?? 0);
  return { term, index, leaderCommit };
}

function isBeyond(own: Progress, others: Progress): boolean {
  if (others === NONE || own.term > others.term) return true;
  return own.index > others.index || own.leaderCommit > others.leaderCommit;
}

function looksSame(sent: Looks, received: Looks): boolean {
  if (sent.type !== received.type) return false;
  // A pre-vote may be read as a known message in one line, and as an unknown one in the other.
  if (sent.parts.length !== received.parts.length)
    return haveSameParts(sent.parts.slice(-1), received.parts.slice(-1));
  return sent.term === (received.term ?? sent.term) && haveSameParts(sent.parts, received.parts);
}

function alike<Stamp>(first: Sending<Stamp> | undefined, looks: Looks) {
  let sending = first;
  while (sending !== undefined && !looksSame(sending, looks)) sending = sending.sameId;
  return sending;
}

function chainLength(sending: Sending<unknown> | undefined): number {
  return sending === undefined ? 0 : 1 + chainLength(sending.sameId);
}
