/** Finds the logged messages that look the same, by the kernel's standard in `looksSame`. */

import { NONE } from "../../kernel/json.ts";
import type { Voters } from "../../kernel/read-entry.ts";
import type { Kind, Message } from "../../kernel/read-message.ts";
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
  isDelivered: boolean;
  /** The number of its decision in the agenda of its sender, or -1. */
  decision: number;
  /**
   * For a positive reply (a granted vote or an acknowledgement): its term in the spec, and the most
   * that its receiver may count. A vote is 1.
   */
  term: number;
  promise: number;
  /** The numbers of the steps that send it, and that send the commit which it names. 0 for none. */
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
  /** Other messages with the same hash. */
  next: Copies | undefined;
  /** The copy that was sent first. order.ts sets these three. */
  first: Send | undefined;
  /** The last of the copies that were sent since the last receipt. */
  underWay: Send | undefined;
  /** How many copies are still to be sent. */
  unsent: number;
  /** The position of the last reply that may answer it, or -1. decisions.ts sets it. */
  lastReply: number;
}

/** A hash table. A Map with a text for each message would cost more than the rest of the search. */
export class CopiesTable {
  readonly #buckets: (Copies | undefined)[];
  /** By their length. */
  readonly #lastEntries = new Map<number, readonly LoggedEntry[]>();

  constructor(lines: number) {
    this.#buckets = new Array(Math.max(1024, lines)).fill(undefined);
  }

  copiesOf(message: Message): Copies {
    const { id } = message;
    const ids = Array.isArray(id) ? id.map(toKey) : id === undefined ? undefined : toKey(id);
    // A pre-vote has the term that its sender would begin.
    const term = message.term === undefined ? 0 : message.term - Number(message.kind === "PreVote");
    const bucket = hashMessage(message) % this.#buckets.length;
    for (let known = this.#buckets[bucket]; known; known = known.next)
      if (
        known.term === term &&
        isCopy(message, known) &&
        (known.ids === ids || `${known.ids}` === `${ids}`)
      )
        return known;
    const copies = newCopies(message, term, ids, this.#share(message.entries ?? NONE));
    copies.next = this.#buckets[bucket];
    this.#buckets[bucket] = copies;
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

function newCopies(
  message: Message,
  term: number,
  ids: Copies["ids"],
  entries: readonly LoggedEntry[],
): Copies {
  return {
    kind: message.kind,
    from: message.from,
    to: message.to,
    term,
    ids,
    isPositive: message.isPositive,
    index: message.index,
    indexTerm: message.indexTerm ?? 0,
    leaderCommit: message.leaderCommit ?? 0,
    entries,
    isDone: message.isDone === true,
    commit: message.commit,
    rest: message.rest,
    next: undefined,
    first: undefined,
    underWay: undefined,
    unsent: 0,
    lastReply: -1,
  };
}

/** The highest index that a reply to this request acknowledges. A part of a snapshot has none. */
export function endOf({ kind, index = 0, entries, isDone }: Copies): number {
  return kind === "Entries" || isDone ? index + entries.length : 0;
}
