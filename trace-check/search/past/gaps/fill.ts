/**
 * Makes up the lines that a wire trace has lost at its gaps in `seq`. If one end of a message is
 * logged, the gap gets the other. Each gap first gets all that it could have, and is then pruned.
 */

import type { Start } from "../../../kernel/certificate.ts";
import type { Header } from "../../../kernel/read/header.ts";
import type { Lines } from "../../../kernel/read/lines.ts";
import type { Line } from "../../../kernel/read/read-line.ts";
import type { Message } from "../../../kernel/read/read-message.ts";
import { isLater } from "../../../violations/wire/logs.ts";
import { hashCopies } from "../../wire/copies.ts";
import { isEvidence, matters } from "../../wire/trace.ts";
import { findLastIndex, makeLine } from "../made-up.ts";
import { LogTree } from "../tree.ts";
import { compareSends, LostSends } from "./lost-sends.ts";
import { Pruner } from "./prune.ts";
import { Talk } from "./talk.ts";
import { type Gap, type GapLine, NEAR, Track } from "./track.ts";

/** A trace, and what comes before its first line. */
interface Subject {
  readonly header: Header;
  readonly start: Start | undefined;
  readonly preface: readonly Line[];
  /** Gives a logged line. */
  readonly read: (position: number) => Line;
}

/** A lost send that leaves some line unexplained is tried in other gaps, so often in all. */
const MAX_TRIES = 4;

/** All lines in a causal order, with made-up ones at the gaps. A logged line is its position. */
export function fillGaps(subject: Subject, lines: Lines): readonly (number | Line)[] {
  const { header, start, preface, read } = subject;
  const tree = new LogTree();
  const filler = new GapFiller(subject, lines, tree);
  let best = { all: [] as (number | Line)[], faults: Number.POSITIVE_INFINITY };

  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const pruner = new Pruner(filler.fill(preface), lines.shape, (it) =>
      filler.lost.isReceived(it),
    );
    const all = pruner.prune({ header, start, tree }, preface, read);
    if (pruner.suspects.size < best.faults) best = { all, faults: pruner.suspects.size };

    const crowded = [...pruner.suspects].filter(({ sent }) => sent.length > 0);
    if (crowded.length === 0) break;
    for (const { sent, misplaced } of crowded) for (const it of sent) misplaced.add(hashCopies(it));
  }
  return best.all;
}

class GapFiller {
  readonly lost: LostSends;
  readonly #header: Header;
  readonly #read: (position: number) => Line;
  readonly #tree: LogTree;
  readonly #isInOrder: boolean;
  readonly #talk: Talk;
  readonly #tracks: readonly Track[];
  readonly #sent = new Set<number>();
  /** By each open gap: the hashes of the messages that are invented for it. */
  readonly #invented = new Map<Gap, Set<number>>();
  #lines: (number | GapLine)[] = [];

  constructor(
    { header, preface, read }: Subject,
    { packed, shape, isOneFile }: Lines,
    tree: LogTree,
  ) {
    this.#header = header;
    this.#read = read;
    this.#tree = tree;
    this.#talk = new Talk(header, tree, (track, message) => this.#offer(track, message));
    this.#tracks = Array.from({ length: header.size }, (_, at) => new Track(at + 1, read, shape));

    this.lost = new LostSends(this.#tracks);
    for (const line of preface) tree.add(line);
    for (let position = 0; position < packed.length; position++) {
      const line = read(position);
      tree.add(line);
      this.#get(line.server).add(line, position);
      this.lost.add(line, position);
      for (const message of line.sent) this.#talk.logged.add(message);
    }
    tree.close();
    this.#isInOrder = isOneFile && this.lost.isInOrder();
  }

  #begin(preface: readonly Line[]): void {
    this.#lines = [];
    this.#sent.clear();
    this.#talk.led.clear();
    for (const track of this.#tracks) track.rewind();
    for (const line of preface) this.#note(line);
    this.lost.place(this.#read, (message) => this.#isAwaited(message));
  }

  /**
   * A gap ends as late as it can, so that the gaps of several servers overlap. But in one file that
   * has the order of time, it gets no message from a later line.
   */
  fill(preface: readonly Line[]): readonly (number | GapLine)[] {
    this.#begin(preface);
    const isReady = ({ line }: { line: Line }) => !line.received.some((it) => this.#isAwaited(it));
    const readHead = (track: Track) => {
      const position = track.positions[track.taken];
      return position === undefined ? [] : [{ track, position, line: this.#read(position) }];
    };
    const heads = this.#tracks.flatMap(readHead);
    for (;;) {
      heads.sort((a, b) => a.position - b.position);

      const due = this.#isInOrder ? heads.slice(0, 1) : heads;
      const ready = due.find((it) => it.track.gap === undefined && isReady(it));
      const awaited = ready
        ? []
        : due.flatMap(({ line }) => line.received.filter((it) => this.#isAwaited(it)));
      if (this.#sendAwaited(awaited.filter((it) => this.#isLost(it)))) continue;

      const leaving = ready ?? due.find(isReady);
      // A later line may send an equal message, so that this one did not look lost.
      if (leaving === undefined && this.#sendAwaited(awaited)) continue;

      const next = leaving ?? heads.find(isReady) ?? heads[0];
      if (next === undefined) return this.#lines;
      if (next.track.gap !== undefined) this.#endGap(next.track);
      next.track.taken++;
      heads.splice(heads.indexOf(next), 1, ...readHead(next.track));
      this.#note(next.line);
      this.#lines.push(next.position);
    }
  }

  #get(server: number): Track {
    return this.#tracks[server - 1] as Track;
  }

  #isAwaited(message: Message): boolean {
    const isEmptyAck = message.kind === "Ack" && message.index === 0;
    return isEvidence(message) && !isEmptyAck && !this.#sent.has(hashCopies(message));
  }

  #isLost(message: Message): boolean {
    const sender = this.#tracks[message.from - 1];
    return sender?.gap?.sent.some((it) => hashCopies(it) === hashCopies(message)) === true;
  }

  #note({ server, received, sent }: Line): void {
    const track = this.#get(server);
    for (const message of received) {
      track.requests.add(message);
      track.underWay.delete(hashCopies(message));
    }

    for (const message of sent.filter(matters)) {
      const { kind, term = 0, index } = message;
      this.#sent.add(hashCopies(message));
      this.#post(message, hashCopies(message));
      if (isEvidence(message)) track.term = Math.max(track.term, term);
      if (kind === "Vote") track.vote = message;
      if (kind === "Entries") this.#talk.led.add(term);
      if (kind !== "Ack") continue;
      const end = index ?? findLastIndex(track.requests.find(message, this.#header) ?? message);
      const log = this.#tree.cut(this.#tree.findLog(term), end);
      if (isLater(log, track.log)) track.log = log;
    }
  }

  #post(message: Message, key: number): void {
    const underWay = this.#tracks[message.to - 1]?.underWay.set(key, { message });
    if (underWay && underWay.size > NEAR) underWay.delete(underWay.keys().next().value as number);
  }

  /** An invented message may be pruned. So nothing waits for it, and it replaces no logged one. */
  #offer(track: Track, message: Message): void {
    const invented = this.#invented.getOrInsertComputed(track.gap as Gap, () => new Set());
    if (invented.has(hashCopies(message))) return;
    invented.add(hashCopies(message));
    this.#write(track, [message], { isInvented: true });
    this.#post(message, -1 - hashCopies(message));
  }

  /** A server in its gap receives all that is under way, and then sends. */
  #write(track: Track, sent: readonly Message[] = [], { isInvented = false } = {}): void {
    const gap = track.gap as Gap;
    // A message stays under way, because a later gap may have more room for it.
    const arrivals = [...track.underWay.values()].filter((it) => it.gap !== gap);
    for (const arrival of arrivals) {
      arrival.gap = gap;
      if (track.underWay.has(hashCopies(arrival.message))) track.requests.add(arrival.message);
    }

    const line = makeLine(track.id, { sent });
    if (!isInvented) this.#note(line);
    const received = arrivals.map(({ message }) => message);
    if (received.length + sent.length > 0) this.#lines.push({ ...line, received, gap, isInvented });
  }

  /** Sends the earliest of these messages whose sender is in a gap. @returns whether there is one */
  #sendAwaited(messages: readonly Message[]): boolean {
    const [first] = messages.filter(({ from }) => this.#tracks[from - 1]?.gap).sort(compareSends);
    if (first === undefined) return false;
    this.#invent();
    this.#write(this.#get(first.from), [first]);
    return true;
  }

  #endGap(track: Track): void {
    this.#invent();
    for (const message of this.#listLost(track)) this.#write(track, [message]);
    this.#write(track);
    this.#invented.delete(track.gap as Gap);
  }

  #listLost({ gap }: Track): Message[] {
    return gap?.sent.filter((it) => this.#isAwaited(it)) ?? [];
  }

  #invent(): void {
    const lookAhead = (track: Track) => [
      makeLine(track.id, { sent: this.#listLost(track) }),
      ...track.readLines(track.taken, NEAR),
    ];
    const inGap = this.#tracks.filter(({ gap }) => gap !== undefined);
    if (inGap.length > 1) this.#talk.invent(new Map(inGap.map((it) => [it, lookAhead(it)])));
  }
}
