/** A message that is received and never sent lies in a gap of its sender. Its values show in which. */

import { firstPosition } from "../../../../src/support/collections.ts";
import type { Line } from "../../../kernel/read/read-line.ts";
import { isReply, type Message } from "../../../kernel/read/read-message.ts";
import { hashCopies } from "../../wire/copies.ts";
import { findLastIndex, isOfLeader } from "../made-up.ts";
import { type Gap, NEAR, type Track } from "./track.ts";

/** A logged message, and the number of its line among those of its server. */
interface Landmark {
  readonly message: Message;
  readonly at: number;
}

/** So many gaps on each side of the likely place are compared. */
const NEAR_GAPS = 3;

/** A message without a logged send, and the places among the lines of its sender where it can be. */
interface LostSend {
  readonly message: Message;
  readonly earliest: number;
  readonly latest: number;
}

/** Where a message is logged first. */
interface Sighting {
  readonly position: number;
  readonly at: number;
}

export class LostSends {
  readonly #tracks: readonly Track[];
  /** By their hashes. */
  readonly #sends = new Map<number, Sighting>();
  readonly #receipts = new Map<number, Sighting>();

  constructor(tracks: readonly Track[]) {
    this.#tracks = tracks;
  }

  /** Takes a logged line, after its track has. */
  add({ server, received, sent }: Line, position: number): void {
    const sighting = { position, at: (this.#tracks[server - 1] as Track).positions.length - 1 };
    for (const message of sent)
      this.#sends.getOrInsertComputed(hashCopies(message), () => sighting);
    for (const message of received)
      this.#receipts.getOrInsertComputed(hashCopies(message), () => sighting);
  }

  /** Whether no message is logged as received before it is logged as sent. */
  isInOrder(): boolean {
    return [...this.#receipts].every(
      ([hash, { position }]) => (this.#sends.get(hash)?.position ?? 0) <= position,
    );
  }

  /** Whether a logged line receives it. */
  isReceived(message: Message): boolean {
    return this.#receipts.has(hashCopies(message));
  }

  /** Adds each lost send to its gap. @param needsSend false for a message that the past has sent */
  place(read: (position: number) => Line, needsSend: (message: Message) => boolean): void {
    const lost: LostSend[] = [];
    for (const [hash, receipt] of this.#receipts) {
      if (this.#sends.has(hash)) continue;
      const message = read(receipt.position).received.find(
        (it) => hashCopies(it) === hash,
      ) as Message;
      if (needsSend(message) && message.from > 0) lost.push(this.#bound(message, receipt));
    }

    lost.sort((a, b) => compareSends(a.message, b.message));
    for (const track of this.#tracks)
      chooseGaps(
        track,
        lost.filter(({ message }) => message.from === track.id),
      );
  }

  /** A reply follows its request. And a send comes before all that its receiver has sent back since. */
  #bound(message: Message, receipt: Sighting): LostSend {
    const receiver = this.#tracks[message.to - 1] as Track;
    const listSends = (first: number, count: number) =>
      receiver
        .readLines(first, count)
        .flatMap(({ sent }) => sent.filter(({ to }) => to === message.from));
    const findArrival = (it: Message) => this.#receipts.get(hashCopies(it))?.at ?? [];

    const later = listSends(receipt.at, NEAR).filter(
      (it) => (this.#sends.get(hashCopies(it))?.at ?? 0) >= receipt.at,
    );
    const isRequest = (it: Message) =>
      isReply(message) && !isReply(it) && it.id !== undefined && it.id === message.id;
    const request = listSends(Math.max(0, receipt.at - NEAR), Math.min(NEAR, receipt.at)).findLast(
      isRequest,
    );
    const [asked = -1] = request ? [findArrival(request)].flat() : [];

    const goesOn = receiver
      .readLines(receipt.at + 1, NEAR)
      .some(({ received }) =>
        received.some((it) => it.from === message.from && this.#sends.has(hashCopies(it))),
      );
    const last = (this.#tracks[message.from - 1] as Track).positions.length - Number(goesOn);
    return { message, earliest: asked + 1, latest: Math.min(last, ...later.flatMap(findArrival)) };
  }
}

/** Gives each message to the gap that puts the fewest logged messages on its wrong side. */
function chooseGaps(track: Track, lost: readonly LostSend[]): void {
  // A crash may have cut off the last lines. The usual search makes those up.
  const end: Gap = {
    at: track.positions.length,
    size: Number.POSITIVE_INFINITY,
    skipped: 0,
    sent: [],
    misplaced: new Set(),
  };
  const gaps = [...track.gaps.values(), end];
  const sides = new Map<Gap, Landmark[]>();
  const listSides = (gap: Gap) =>
    sides.getOrInsertComputed(gap, () => listLandmarks(track, gap.at));

  for (const { message, earliest, latest } of lost) {
    const weigh = (gap: Gap) =>
      listSides(gap).reduce((sum, it) => sum + Math.sign(compareWith(message, it.message)), 0);
    const likely = firstPosition(
      gaps,
      (it) => it.at > latest || (it.at >= earliest && weigh(it) <= 0),
    );
    const near = gaps.slice(Math.max(0, likely - NEAR_GAPS), likely + NEAR_GAPS);

    const marks = near.flatMap(listSides);
    const findCost = (gap: Gap) => {
      const isWrong = (it: Landmark) =>
        (it.at < gap.at ? -1 : 1) * compareWith(message, it.message) > 0;
      const isPossible = earliest <= gap.at && gap.at <= latest && track.hasRoom(gap, message);
      const doubts = 2 * Number(!isPossible) + Number(gap.misplaced.has(hashCopies(message)));
      const isCrowded = gap.sent.length + gap.skipped >= gap.size;
      return marks.filter(isWrong).length + Number(isCrowded) / 2 + doubts * (marks.length + 1);
    };
    const costs = near.map(findCost);
    near[costs.indexOf(Math.min(...costs))]?.sent.push(message);
  }
}

function listLandmarks(track: Track, gap: number): Landmark[] {
  const first = Math.max(0, gap - NEAR / 4);
  return track
    .readLines(first, NEAR / 2)
    .flatMap(({ received, sent }, offset) =>
      [...received, ...sent].map((message) => ({ message, at: first + offset })),
    );
}

/** Positive if a lost send likely follows a logged message of its server; 0 if nothing shows that. */
function compareWith(lost: Message, logged: Message): number {
  if (logged.kind === "PreVote" || logged.kind === "Other") return 0;
  const isSent = logged.from === lost.from;
  const byTerm = (lost.term ?? 0) - (logged.term ?? 0);
  if (byTerm !== 0) return isSent ? byTerm : 0;

  const isOfPeer = (isSent ? logged.to : logged.from) === lost.to;
  // Each server may have its own counter, so only ids of one origin are compared.
  const hasSameOrigin = (isReply(lost) === isReply(logged)) === isSent;
  if (isOfPeer && hasSameOrigin && typeof lost.id === "number" && typeof logged.id === "number")
    return lost.id - logged.id || (isReply(lost) ? 1 : -1);
  if (logged.kind === "NegativeReply") return 0;

  const byIndex =
    findLastIndex(lost) && findLastIndex(logged) && findLastIndex(lost) - findLastIndex(logged);
  const byPhase = Number(isOfCampaign(logged)) - Number(isOfCampaign(lost));
  return byPhase || (isSent ? compareSends(lost, logged) : 0) || (isOfPeer ? byIndex : 0);
}

function isOfCampaign({ kind }: Message): boolean {
  return kind === "Ask" || kind === "Vote";
}

/** The message that claims least was likely sent first. */
export function compareSends(one: Message, other: Message): number {
  return (
    (one.term ?? 0) - (other.term ?? 0) ||
    Number(isOfLeader(one)) - Number(isOfLeader(other)) ||
    (one.leaderCommit ?? 0) - (other.leaderCommit ?? 0)
  );
}
