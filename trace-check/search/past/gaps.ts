/**
 * Makes up the lines that a wire trace has lost at its gaps in `seq`. If one end of a message is
 * logged, the gap gets the other. Servers that have a gap together may also have talked in it.
 */
import { countLostLines } from "../../kernel/decode.ts";
import type { Header } from "../../kernel/header.ts";
import type { PackedLines } from "../../kernel/packed-lines.ts";
import type { Line } from "../../kernel/read-line.ts";
import type { Message } from "../../kernel/read-message.ts";
import { byKey, obtain } from "../../violations/wire/collections.ts";
import { isLater } from "../../violations/wire/logs.ts";
import { hashCopies } from "../wire/copies.ts";
import { isEvidence, matters } from "../wire/trace.ts";
import {
  findLastIndex,
  isOfLeader,
  makeLine,
  makeReply,
  makeRequest,
  makeVoteRequest,
} from "./made-up.ts";
import { Requests } from "./opening.ts";
import { EMPTY, type Log, LogTree } from "./tree.ts";

/** So many lines on each side of a gap show what has happened in it. */
const NEAR = 200;

/** One server while its lines are taken. */
class Track {
  readonly id: number;
  readonly positions: number[] = [];
  taken = 0;
  seq: number | undefined;
  /** The highest term that it has shown, its last vote, and the last log that it has acknowledged. */
  term = 0;
  vote: Message | undefined;
  log = EMPTY;
  readonly requests = new Requests();
  /** By their hashes: the latest messages that are on their way to it. */
  readonly underWay = new Map<number, Message>();
  /** The messages that other servers receive from it, and that no line sends. */
  unsent: { readonly message: Message; readonly position: number }[] = [];

  constructor(id: number) {
    this.id = id;
  }
}

/**
 * All lines in a causal order, with made-up ones at the gaps. A logged line is its position.
 *
 * @param read gives a logged line
 */
export function fillGaps(
  header: Header,
  packed: PackedLines,
  read: (position: number) => Line,
  preface: readonly Line[],
) {
  return new GapFiller(header, packed.length, read, preface).fill();
}

class GapFiller {
  readonly #header: Header;
  readonly #read: (position: number) => Line;
  readonly #tree = new LogTree();
  readonly #tracks: readonly Track[];
  readonly #sent = new Set<number>();
  /** The terms whose leader has sent a request so far. */
  readonly #led = new Set<number>();
  readonly #lines: (number | Line)[] = [];

  constructor(
    header: Header,
    count: number,
    read: (position: number) => Line,
    preface: readonly Line[],
  ) {
    this.#header = header;
    this.#read = read;
    this.#tracks = Array.from({ length: header.size }, (_, at) => new Track(at + 1));

    const logged = new Set<number>();
    for (const line of preface) this.#tree.add(line);
    for (let position = 0; position < count; position++) {
      const line = read(position);
      this.#tree.add(line);
      this.#get(line.server).positions.push(position);
      for (const message of line.sent) logged.add(hashCopies(message));
    }
    this.#tree.close();

    for (const line of preface) this.#note(line);
    for (let position = 0; position < count; position++)
      for (const message of read(position).received)
        if (this.#isAwaited(message) && !logged.has(hashCopies(message)))
          this.#tracks[message.from - 1]?.unsent.push({ message, position });
  }

  /** A gap ends as late as it can, so that the gaps of several servers overlap. */
  fill(): readonly (number | Line)[] {
    for (;;) {
      const heads = this.#tracks
        .filter(({ positions, taken }) => taken < positions.length)
        .map((track) => ({ track, position: track.positions[track.taken] as number }))
        .sort((a, b) => a.position - b.position)
        .map((head) => ({ ...head, line: this.#read(head.position) }));
      const open = heads.filter(({ track, line }) => countLostLines(line.seq, track.seq) > 0);
      const isReady = ({ line }: { line: Line }) =>
        !line.received.some((it) => this.#isAwaited(it));

      const ready = heads.find((it) => !open.includes(it) && isReady(it));
      const inGap = open.map(({ track }) => track);
      if (
        ready === undefined &&
        this.#sendAwaited(
          heads.flatMap(({ line }) => line.received),
          inGap,
        )
      )
        continue;

      const next = ready ?? open.find(isReady) ?? heads[0];
      if (next === undefined) return this.#lines;
      if (open.includes(next)) this.#endGap(next.track, inGap);
      next.track.taken++;
      next.track.seq = next.line.seq;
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

  #note({ server, received, sent }: Line): void {
    const track = this.#get(server);
    for (const message of received) {
      track.requests.add(message);
      track.underWay.delete(hashCopies(message));
    }

    for (const message of sent.filter(matters)) {
      const { kind, to, term = 0, index } = message;
      this.#sent.add(hashCopies(message));
      const underWay = this.#tracks[to - 1]?.underWay.set(hashCopies(message), message);
      if (underWay && underWay.size > NEAR) underWay.delete(underWay.keys().next().value as number);

      if (isEvidence(message)) track.term = Math.max(track.term, term);
      if (kind === "Vote") track.vote = message;
      if (kind === "Entries") this.#led.add(term);
      if (kind !== "Ack") continue;
      const end = index ?? findLastIndex(track.requests.find(message, this.#header) ?? message);
      const log = this.#tree.cut(this.#tree.findLog(term), end);
      if (isLater(log, track.log)) track.log = log;
    }
  }

  /** A server in its gap receives all that is under way, and then sends. */
  #write(track: Track, sent: readonly Message[] = []): void {
    const line = makeLine(track.id, { received: [...track.underWay.values()], sent });
    this.#note(line);
    if (line.received.length + sent.length > 0) this.#lines.push(line);
  }

  /** Sends the earliest lost message that a line waits for. @returns whether there is one */
  #sendAwaited(receipts: readonly Message[], inGap: readonly Track[]): boolean {
    const isLost = (message: Message) =>
      this.#isAwaited(message) &&
      inGap.some(({ unsent }) =>
        unsent.some((it) => hashCopies(it.message) === hashCopies(message)),
      );
    const [first] = receipts.filter(isLost).sort(compareSends);
    if (first === undefined) return false;
    this.#talk(inGap);
    this.#write(this.#get(first.from), [first]);
    return true;
  }

  #endGap(track: Track, inGap: readonly Track[]): void {
    this.#talk(inGap);
    for (const message of this.#listLost(track)) this.#write(track, [message]);
    this.#write(track);
  }

  /** What a server has sent in this gap, and not in a later one. */
  #listLost(track: Track): Message[] {
    const { positions, taken } = track;
    track.unsent = track.unsent.filter(({ message }) => this.#isAwaited(message));
    if (track.unsent.length === 0) return [];

    const endsPart = (position: number, at: number) => {
      const next = positions[at + 1];
      return (
        at >= taken &&
        (next === undefined || countLostLines(this.#read(next).seq, this.#read(position).seq) > 0)
      );
    };
    const end = positions.find(endsPart);
    const isLastGap = end === positions.at(-1);
    const own = track.unsent.filter(({ position }) => isLastGap || position < (end as number));
    return own.map(({ message }) => message).sort(compareSends);
  }

  /** What a server is known to do next: its lost sends, and its lines after the gap. */
  #lookAhead(track: Track): readonly Line[] {
    const logged = track.positions.slice(track.taken, track.taken + NEAR).map(this.#read);
    return [makeLine(track.id, { sent: this.#listLost(track) }), ...logged];
  }

  /** Makes up the messages of which both ends are lost. */
  #talk(inGap: readonly Track[]): void {
    if (inGap.length < 2) return;
    const ahead = new Map(inGap.map((track) => [track, this.#lookAhead(track)]));
    const sends = new Map<Track, Message[]>();
    const listSends = (track: Track) =>
      obtain(sends, track, () =>
        (ahead.get(track) ?? []).flatMap(({ sent }) => sent).filter(isEvidence),
      );

    for (const [term, { leader: id, base = EMPTY, claims }] of byKey(this.#tree.terms)) {
      const present = inGap.filter(
        (it) => it.term <= term && listSends(it).every((sent) => (sent.term ?? 0) >= term),
      );

      for (const voter of present)
        for (const vote of this.#listOrphans(voter, ahead.get(voter) ?? [], "Vote", term)) {
          const envelope = { from: vote.to, to: voter.id, term, id: vote.id };
          if (present.includes(this.#get(vote.to)))
            this.#write(this.#get(vote.to), [
              makeVoteRequest(envelope, claims.get(vote.to) ?? base),
            ]);
          this.#write(voter);
        }

      const leader = present.find((it) => it.id === id);
      if (leader === undefined) continue;
      const peers = present.filter((it) => it !== leader);
      const lines = ahead.get(leader) ?? [];
      if (!this.#led.has(term)) {
        const isFree = (it: Track) =>
          !claims.has(it.id) &&
          ![it.vote, ...listSends(it)].some((sent) => sent?.kind === "Vote" && sent.term === term);
        this.#elect(leader, peers.filter(isFree), term, base);
        const first = lines
          .flatMap(({ received, sent }) => [...received, ...sent])
          .find((it) => it.term === term && isEvidence(it));
        if (first?.kind === "Ask" || first?.kind === "Vote") continue;
      }

      // The leader's next commit index may be from the gap. A later one needs logged replies.
      const next = [leader, ...peers]
        .flatMap(listSends)
        .find((it) => it.kind === "Entries" && it.index);
      const log = this.#tree.findLog(term);
      const committed = this.#tree.share(
        log,
        this.#tree.cut(this.#tree.trunk, next?.leaderCommit ?? 0),
      );
      for (const peer of peers)
        this.#replicate(leader, peer, ahead.get(peer) ?? [], term, committed);
    }
  }

  #elect(leader: Track, voters: readonly Track[], term: number, claim: Log): void {
    for (const voter of voters.filter(({ log }) => !isLater(log, claim))) {
      const request = makeVoteRequest({ from: leader.id, to: voter.id, term }, claim);
      this.#write(leader, [request]);
      this.#write(voter, [makeReply(request)]);
    }
  }

  /** Gives a follower the entries that its next lines show. */
  #replicate(
    leader: Track,
    follower: Track,
    lines: readonly Line[],
    term: number,
    committed: Log,
  ): void {
    const tree = this.#tree;
    const whole = tree.findLog(term);
    const shown = this.#findNextLog(lines);
    const log = shown === undefined ? committed : tree.share(shown, whole);
    const send = (end: Log, id?: unknown) => {
      const envelope = { from: leader.id, to: follower.id, term, id };
      const request = makeRequest(tree, envelope, end, tree.share(follower.log, end).index);
      this.#write(leader, [request]);
      return request;
    };

    if (!tree.has(follower.log, log)) this.#write(follower, [makeReply(send(log))]);
    for (const { index = log.index, id } of this.#listOrphans(follower, lines, "Ack", term)) {
      send(tree.cut(whole, index), id);
      this.#write(follower);
    }
  }

  /** What a server must have had before these lines. Undefined if they do not show it. */
  #findNextLog(lines: readonly Line[]): Log | undefined {
    const requests = new Requests();
    for (const { received, sent } of lines) {
      for (const message of received) requests.add(message);
      for (const message of sent) {
        const { kind, term = 0, index = 0, indexTerm = 0 } = message;
        if (kind === "Ask") return { index, term: indexTerm };
        if (kind === "Entries") return this.#tree.get(term).base;
        const request =
          kind === "Ack" &&
          message.index !== 0 &&
          (requests.find(message, this.#header) ?? message);
        if (request && findLastIndex(request) > 0)
          return this.#tree.cut(this.#tree.findLog(term), request.index ?? 0);
      }
    }
    return undefined;
  }

  /** The positive replies in these lines whose requests no line has. */
  #listOrphans(
    track: Track,
    lines: readonly Line[],
    kind: "Vote" | "Ack",
    term: number,
  ): Message[] {
    const later = new Requests();
    for (const message of track.underWay.values()) later.add(message);
    const isOrphan = (it: Message) =>
      ![track.requests, later].some((all) => all.find(it, this.#header));
    return lines.flatMap(({ received, sent }) => {
      for (const message of received) later.add(message);
      return sent.filter(
        (it) => it.kind === kind && it.term === term && it.index !== 0 && isOrphan(it),
      );
    });
  }
}

/** The message that claims least was likely sent first. */
function compareSends(one: Message, other: Message): number {
  return (
    (one.term ?? 0) - (other.term ?? 0) ||
    Number(isOfLeader(one)) - Number(isOfLeader(other)) ||
    (one.leaderCommit ?? 0) - (other.leaderCommit ?? 0)
  );
}
