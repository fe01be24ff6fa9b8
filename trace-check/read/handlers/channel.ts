/**
 * The messages from one server to another, of every type. For a received message it finds the lines
 * that may have sent it. Without an id there may be several. The first of them shows what the
 * receiver knows for certain, and the last one what it may know.
 */
import type { Call, LoggedMessage, OtherMessage } from "./call.ts";
import { haveSameParts, type MessagePart, partsOf } from "./same-message.ts";

export type AnyMessage = LoggedMessage | OtherMessage;

/** At least this many recent messages of a type can be found by their fields. */
const KEPT_BY_FIELDS = 256;

/** At least this many recent messages of a type can be found by their ids. */
export const KEPT_BY_ID = 2000;

/** A channel distinguishes this many types. A program may put a number into the name of each. */
const MAX_TYPES = 256;

/**
 * The lines that may have sent a message. A stamp is what the user of a channel noted of a line.
 */
export interface Sources<Stamp> {
  /** Undefined if an earlier line may have sent it, which is forgotten. */
  readonly first: Stamp | undefined;
  readonly last: Stamp;
  /** Whether its id names one line. Then no line that is still to come has sent it. */
  readonly isExact: boolean;
}

/** The sent messages that look the same. It has no entries, so that it needs little memory. */
interface Sendings<Stamp> {
  readonly term: number;
  readonly parts: readonly MessagePart[];
  first: Stamp | undefined;
  last: Stamp;
  isExact: boolean;
  /** How many more of them were sent than received. */
  unreceived: number;
  /** The highest term of the messages up to these, and the highest indexes in that term. */
  readonly maxTerm: number;
  readonly maxIndex: number;
  readonly maxCommit: number;
}

type MessageReach = Pick<Sendings<unknown>, "maxTerm" | "maxIndex" | "maxCommit">;

/** The reach of the forgotten messages, if some were sent before the channel was made. */
const ANYTHING: MessageReach = { maxTerm: Infinity, maxIndex: Infinity, maxCommit: Infinity };
/** The reach of no messages. It is below every term and index. */
const NOTHING: MessageReach = { maxTerm: -1, maxIndex: -1, maxCommit: -1 };

/** The messages of one type from one server to another. */
export class Channel<Stamp> {
  /** The stamp of the last message that can no longer be found by its fields. */
  forgotten: Stamp | undefined;
  /** The same for a message that has an id. */
  forgottenById: Stamp | undefined;
  /** In the order of their last lines. */
  readonly #recent: Sendings<Stamp>[] = [];
  #byId = new Map<string, Sendings<Stamp>>();
  #olderById = new Map<string, Sendings<Stamp>>();
  /** The stamp of the last message in `#olderById`. It becomes `forgottenById` with that map. */
  #lastOlder: Stamp | undefined;
  /** How far the messages reach that `#recent` has dropped. One beyond that is none of them. */
  #forgottenReach: MessageReach;
  readonly #keptById: number;
  /** Whether each message has had an id, and no two different ones the same. */
  #hasOwnIds = true;
  /** A cache: a message is looked up when its line may wait, and again when the line is taken. */
  #lookedUp: AnyMessage | undefined;
  #found: Sendings<Stamp> | undefined;

  /** @param isComplete false if messages may have been sent before the channel was made */
  constructor(isComplete: boolean, keptById: number) {
    this.#keptById = keptById;
    this.#forgottenReach = isComplete ? NOTHING : ANYTHING;
  }

  /** Whether the sender has logged no message of this type. */
  get isEmpty(): boolean {
    return this.#recent.length === 0;
  }

  /** Records a sent message, together with the earlier ones that look the same. */
  add(message: AnyMessage, stamp: Stamp): void {
    const { id } = message;
    const parts = partsOfAny(message);
    // `named` is the record with this id. `earlier` is the last record that looks like this
    // message. `before` is the last record of all.
    const named = id === undefined ? undefined : this.#withId(id);
    // While all ids are unique, a new id shows a new message, and no search is needed.
    const isNewId = id !== undefined && named === undefined && this.#hasOwnIds;
    const earlier = isNewId ? undefined : this.#find(message, parts);
    const before = this.#recent.at(-1) ?? NOTHING;
    // `earlier` may agree only in the parts that both have. A repeat has exactly the same parts.
    const isSame = earlier?.parts.every((part, position) => part === parts[position]) === true;
    // The new message may change the result of the cached search.
    this.#lookedUp = undefined;
    // A repeat of the last message, such as a heartbeat, needs no record of its own.
    if (isSame && earlier === before) {
      earlier.last = stamp;
      earlier.isExact = false;
      earlier.unreceived++;
      return;
    }
    // Otherwise a forgotten line may have sent a message that looks the same.
    const isFirst = id !== undefined || isBeyond(message, this.#forgottenReach);
    const term = termOf(message);
    // Indexes are compared only within the highest term. A message that omits its index may have
    // any.
    const reach = (own: number, others: number) => {
      if (term === before.maxTerm) return Math.max(own, others);
      return term > before.maxTerm ? own : others;
    };
    const ownFirst = isFirst ? stamp : undefined;
    const sendings = {
      term,
      parts,
      // Callers take `first` as certain. So it must never be later than a line that may have sent
      // this.
      first: earlier ? earlier.first : ownFirst,
      last: stamp,
      isExact: id !== undefined && earlier === undefined,
      unreceived: (earlier?.unreceived ?? 0) + 1,
      maxTerm: Math.max(term, before.maxTerm),
      maxIndex: reach(indexOf(message) ?? Infinity, before.maxIndex),
      maxCommit: reach(commitOf(message) ?? Infinity, before.maxCommit),
    };
    this.#keepByFields(sendings);
    // `named` differs from `earlier` if a different message has this id. Ids alone then no longer
    // find messages, and `#find` searches by fields too.
    this.#hasOwnIds &&= id !== undefined && named === earlier;
    if (id !== undefined) this.#keepById(id, sendings);
  }

  /** When the list is full, its older half is forgotten. */
  #keepByFields(sendings: Sendings<Stamp>): void {
    if (this.#recent.push(sendings) < 2 * KEPT_BY_FIELDS) return;
    const lastForgotten = this.#recent.splice(0, KEPT_BY_FIELDS).at(-1) as Sendings<Stamp>;
    this.forgotten = lastForgotten.last;
    if (this.#forgottenReach !== ANYTHING) this.#forgottenReach = lastForgotten;
  }

  /** The ids are in two generations. When the newer one is full, the older one is forgotten. */
  #keepById(id: string, sendings: Sendings<Stamp>): void {
    if (this.#byId.set(id, sendings).size < this.#keptById) return;
    this.forgottenById = this.#lastOlder;
    this.#lastOlder = sendings.last;
    this.#olderById = this.#byId;
    this.#byId = new Map();
  }

  /**
   * Counts a receipt, and finds the sources of its message. Undefined if no remembered line has
   * sent it.
   */
  receive(message: AnyMessage): Sources<Stamp> | undefined {
    const parts = partsOfAny(message);
    const found = this.#lookedUp === message ? this.#found : this.#find(message, parts);
    if (found === undefined) return undefined;
    if (found.unreceived > 0) found.unreceived--;
    if (message.id !== undefined && found.isExact) return found;
    // A receiver that logs fewer fields than the sender may mean an earlier, different message.
    const isVague = found.parts.some((it, at) => it !== undefined && parts[at] === undefined);
    if (!isVague) return found;
    const oldest = this.#recent.find((each) => looksLike(each, message, parts));
    const first = isBeyond(message, this.#forgottenReach) ? oldest?.first : undefined;
    return { first, last: found.last, isExact: false };
  }

  /** Whether a message like this one was sent, and whether each such message has arrived. */
  stateOf(message: AnyMessage): "unsent" | "underWay" | "received" {
    if (this.#lookedUp !== message) this.#found = this.#find(message, partsOfAny(message));
    this.#lookedUp = message;
    if (this.#found === undefined) return "unsent";
    return this.#found.unreceived > 0 ? "underWay" : "received";
  }

  #withId(id: string): Sendings<Stamp> | undefined {
    return this.#byId.get(id) ?? this.#olderById.get(id);
  }

  /** The last messages that look like this one. */
  #find(message: AnyMessage, parts: readonly MessagePart[]): Sendings<Stamp> | undefined {
    if (message.id !== undefined) {
      const named = this.#withId(message.id);
      if (named !== undefined && looksLike(named, message, parts)) return named;
      if (this.#hasOwnIds) return undefined;
    }
    for (let position = this.#recent.length - 1; position >= 0; position--) {
      const sendings = this.#recent[position] as Sendings<Stamp>;
      if (looksLike(sendings, message, parts)) return sendings;
      // The reach covers all earlier messages too, so none of them can match.
      if (isBeyond(message, sendings)) break;
    }
    return undefined;
  }
}

/** The channels between all servers. */
export class Channels<Stamp> {
  readonly #isComplete: boolean;
  readonly #keptById: number;
  /** By sender, receiver and type. */
  readonly #channels = new Map<string, Map<string, Map<string, Channel<Stamp>>>>();

  /**
   * @param isComplete false if messages may have been sent before
   * @param keptById how many recent messages of a channel can at least be found by their ids
   */
  constructor({ isComplete, keptById = KEPT_BY_ID }: { isComplete: boolean; keptById?: number }) {
    this.#keptById = keptById;
    this.#isComplete = isComplete;
  }

  /** The channel for the type of a message. It is created on first use. */
  of(from: string, to: string, { type }: AnyMessage): Channel<Stamp> {
    const known = this.#channels.get(from)?.get(to)?.get(type);
    if (known !== undefined) return known;
    const receivers = this.#channels.get(from) ?? new Map();
    const types = receivers.get(to) ?? new Map();
    const channel = new Channel<Stamp>(this.#isComplete, this.#keptById);
    // Messages of further types count as not logged by their sender.
    if (types.size < MAX_TYPES) types.set(type, channel);
    this.#channels.set(from, receivers.set(to, types));
    return channel;
  }

  /** Adds the messages of a call. One that names no receiver goes to all of `servers`. */
  send({ server, sent, otherSent }: Call, stamp: Stamp, servers: ReadonlySet<string>): void {
    for (const message of sent) this.of(server, message.to, message).add(message, stamp);
    if (otherSent === undefined) return;
    for (const message of otherSent) {
      for (const to of namedOrAll(message.to, servers))
        this.of(server, to, message).add(message, stamp);
    }
  }
}

/** The server with this name, or all if there is no name. A client's name gives none. */
export function namedOrAll(name: string | undefined, servers: ReadonlySet<string>) {
  if (name === undefined) return [...servers];
  return servers.has(name) ? [name] : [];
}

function partsOfAny(message: AnyMessage): readonly MessagePart[] {
  return "isOther" in message ? [message.id] : partsOf(message);
}

/** An unknown type may have anything under the name `term`, so that is not compared. */
function termOf(message: AnyMessage): number {
  return "isOther" in message ? 0 : message.term;
}

/** The last index that a message names. Undefined if it omits that. A rejection names none. */
function indexOf(message: AnyMessage): number | undefined {
  if ("isOther" in message) return undefined;
  const { prevLogIndex, entries, matchIndex, success } = message;
  if (success === false) return NOTHING.maxIndex;
  if (prevLogIndex === undefined || entries === undefined) return matchIndex;
  return prevLogIndex + entries.length;
}

function commitOf(message: AnyMessage): number | undefined {
  return "isOther" in message ? undefined : message.leaderCommit;
}

/** Whether a message has come further than some others, so that it is none of them. */
function isBeyond(message: AnyMessage, { maxTerm, maxIndex, maxCommit }: MessageReach): boolean {
  const term = termOf(message);
  if (term !== maxTerm) return term > maxTerm;
  const index = indexOf(message) ?? NOTHING.maxIndex;
  return index > maxIndex || (commitOf(message) ?? NOTHING.maxCommit) > maxCommit;
}

/** Whether a message agrees with sent ones in its term, and in the parts that both have. */
function looksLike(
  sent: Sendings<unknown>,
  message: AnyMessage,
  parts: readonly MessagePart[],
): boolean {
  // A pre-vote may be read as a known message in one line, and as an unknown one in the other.
  // Then only the last part, the id, is compared.
  if (sent.parts.length !== parts.length)
    return haveSameParts(sent.parts.slice(-1), parts.slice(-1));
  return sent.term === termOf(message) && haveSameParts(sent.parts, parts);
}
