/** Finds the logged messages that look the same, by the kernel's standard in `looksSame`. */

import { NONE } from "../../kernel/read/json.ts";
import type { Voters } from "../../kernel/read/read-entry.ts";
import { KINDS, type Kind, type Message } from "../../kernel/read/read-message.ts";
import { hashMessage, toKey } from "../../kernel/same-message.ts";

export type Id = ReturnType<typeof toKey>;

export interface LoggedEntry {
  readonly term: number;
  readonly configuration: Voters | undefined;
}

/** One logged send. */
export interface Send {
  readonly message: Copies;
  /** The copy before it, if both were under way together. */
  earlier: Send | undefined;
  /** Whether any line receives it. */
  isDelivered: boolean;
  /** The number of its decision in the agenda of its sender, or -1. */
  decision: number;
  /**
   * For a positive reply (a granted vote or an acknowledgement): its term in the spec, and the most
   * that its receiver may count. A vote is 1.
   */
  term: number;
  promise: number;
  /** For an acknowledgement without matchIndex: see limits.ts. */
  limit: number | undefined;
  /**
   * The numbers of the steps that send it, and that send the commit which it names. 0 for none. Once
   * its line is written, a send without a step has a negative number, as in `IsNeeded`.
   */
  step: number;
  commitStep: number;
}

/** All logged messages that look the same. A receipt may be a copy of any that was sent. */
export interface Copies {
  readonly kind: Kind;
  readonly from: number;
  readonly to: number;
  /** In a message that claims nothing, it is only a clue. */
  readonly term: number;
  /** Its id, or the ids that a reply lists. */
  readonly ids: Id | readonly Id[] | undefined;
  readonly isPositive: boolean | undefined;
  /** Undefined in an acknowledgement without matchIndex. */
  readonly index: number | undefined;
  readonly indexTerm: number;
  readonly leaderCommit: number;
  readonly entries: readonly LoggedEntry[];
  /** Whether it completes a snapshot. */
  readonly isDone: boolean;
  readonly commit: Message["commit"];
  readonly rest: string | undefined;
  readonly hash: number;
  /** Other messages with the same hash. */
  next: Copies | undefined;
  /** The copy that was sent first. order.ts sets these four. */
  first: Send | undefined;
  /** The last of the copies that were sent since the last receipt. */
  underWay: Send | undefined;
  /** How many later lines send a copy, and receive one. Another message with its hash counts too. */
  unsent: number;
  unreceived: number;
}

/** An even number. It also has the fields that `hashMessage` leaves out. */
export function hashCopies(message: Message): number {
  const { kind, index, isPositive, isDone } = message;
  const flags = (index === undefined ? 4 : 0) + (isPositive ? 2 : 0) + (isDone ? 1 : 0);
  return 2 * (hashMessage(message) ^ (8 * KINDS.indexOf(kind) + flags));
}

/** Keeps each message from the first line that has it to the last. */
export class CopiesTable {
  readonly #byHash = new Map<number, Copies>();
  readonly #hashes: Int32Array;
  /** By the high bits of a hash: the place of the first one that has them. */
  readonly #starts: Int32Array;
  readonly #shift: number;
  /** By their length. */
  readonly #lastEntries = new Map<number, readonly LoggedEntry[]>();

  /** @param hashes sorted: the hash of each receipt in the trace, and that of each send plus 1 */
  constructor(hashes: Int32Array) {
    this.#hashes = hashes;
    this.#shift = Math.clz32(1 + (hashes.length >> 3));
    this.#starts = new Int32Array(2 ** (31 - this.#shift));
    for (let at = hashes.length - 1; at >= 0; at--)
      this.#starts[(hashes[at] as number) >> this.#shift] = at;
  }

  *[Symbol.iterator](): Generator<Copies> {
    for (const first of this.#byHash.values())
      for (let it: Copies | undefined = first; it; it = it.next) yield it;
  }

  /** Counts a send or a receipt that has had its turn. */
  count(message: Copies, left: "unsent" | "unreceived"): void {
    message[left]--;
    if (message.unsent + message.unreceived === 0) this.#byHash.delete(message.hash);
  }

  copiesOf(message: Message): Copies {
    const { id } = message;
    const ids = Array.isArray(id) ? id.map(toKey) : id === undefined ? undefined : toKey(id);
    // A pre-vote has the term that its sender would begin.
    const term = message.term === undefined ? 0 : message.term - Number(message.kind === "PreVote");
    const hash = hashCopies(message);
    const next = this.#byHash.get(hash);
    for (let known = next; known; known = known.next)
      if (
        known.term === term &&
        isCopy(message, known) &&
        (known.ids === ids || `${known.ids}` === `${ids}`)
      )
        return known;
    const copies = {
      kind: message.kind,
      from: message.from,
      to: message.to,
      term,
      ids,
      isPositive: message.isPositive,
      index: message.index,
      indexTerm: message.indexTerm ?? 0,
      leaderCommit: message.leaderCommit ?? 0,
      entries: this.#share(message.entries ?? NONE),
      isDone: message.isDone === true,
      commit: message.commit,
      rest: message.rest,
      hash,
      next,
      first: undefined,
      underWay: undefined,
      unsent: 0,
      unreceived: 0,
    };
    let at = this.#starts[hash >> this.#shift] as number;
    while ((this.#hashes[at] as number) < hash) at++;
    for (; this.#hashes[at] === hash; at++) copies.unreceived++;
    for (; this.#hashes[at] === hash + 1; at++) copies.unsent++;
    this.#byHash.set(hash, copies);
    return copies;
  }

  /** The search reads only the terms and the voters of entries. So many messages can share a list. */
  #share(entries: NonNullable<Message["entries"]>): readonly LoggedEntry[] {
    const last = this.#lastEntries.get(entries.length);
    const isAlike = last?.every(
      (it, at) => it.term === entries[at]?.term && it.configuration === entries[at]?.configuration,
    );
    if (last && isAlike) return last;
    const own = entries.map((it) =>
      it.term === undefined ? { ...it, term: 0 } : (it as LoggedEntry),
    );
    this.#lastEntries.set(own.length, own);
    return own;
  }
}

function isCopy(message: Message, known: Copies): boolean {
  return (
    message.kind === known.kind &&
    message.from === known.from &&
    message.to === known.to &&
    message.isPositive === known.isPositive &&
    message.index === known.index &&
    (message.indexTerm ?? 0) === known.indexTerm &&
    (message.leaderCommit ?? 0) === known.leaderCommit &&
    (message.count ?? 0) === known.entries.length &&
    (message.isDone === true) === known.isDone &&
    message.commit?.[0] === known.commit?.[0] &&
    message.commit?.[1] === known.commit?.[1] &&
    message.rest === known.rest
  );
}

/** The highest index that a reply to this request acknowledges. A part of a snapshot has none. */
export function endOf({ kind, index = 0, entries, isDone }: Copies): number {
  return kind === "Entries" || isDone ? index + entries.length : 0;
}
