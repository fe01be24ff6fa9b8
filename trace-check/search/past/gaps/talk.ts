/** Servers that have a gap together may have talked in it, so that no line has either end of a message. */

import { byKey } from "../../../../src/support/collections.ts";
import type { Header } from "../../../kernel/read/header.ts";
import type { Line } from "../../../kernel/read/read-line.ts";
import type { Message } from "../../../kernel/read/read-message.ts";
import { isLater } from "../../../violations/wire/logs.ts";
import { isEvidence } from "../../wire/trace.ts";
import { findKnownCommit } from "../demands.ts";
import {
  findLastIndex,
  findNamed,
  findToldCommit,
  makeReply,
  makeRequest,
  makeVoteRequest,
} from "../made-up.ts";
import { Requests } from "../opening.ts";
import { EMPTY, type Log, type LogTree } from "../tree.ts";
import type { Track } from "./track.ts";

/** Lets a server send a message in its gap, if a later line turns out to need that. */
type Offer = (track: Track, message: Message) => void;

/** By each server that is in a gap: what it is known to do next. */
type Ahead = ReadonlyMap<Track, readonly Line[]>;

export class Talk {
  /** The terms whose leader has sent a request so far. */
  readonly led = new Set<number>();
  /** The requests that the trace has, at either end. None of them is invented again. */
  readonly logged = new Requests();
  readonly #header: Header;
  readonly #tree: LogTree;
  readonly #offer: Offer;

  constructor(header: Header, tree: LogTree, offer: Offer) {
    this.#header = header;
    this.#tree = tree;
    this.#offer = offer;
  }

  invent(ahead: Ahead): void {
    const lastTerms = new Map(
      [...ahead].map(([track, lines]) => [
        track,
        Math.min(...listSends(lines).map(({ term = 0 }) => term)),
      ]),
    );
    for (const [term, { leader }] of byKey(this.#tree.terms)) {
      const isPresent = (it: Track) => it.term <= term && term <= (lastTerms.get(it) as number);
      const present = new Map([...ahead].filter(([track]) => isPresent(track)));
      this.#askForLoggedVotes(present, term);

      const track = [...present.keys()].find(({ id }) => id === leader);
      if (track === undefined) continue;
      if (!this.led.has(term)) this.#elect(track, present, term);
      this.#replicate(track, present, term);
    }
  }

  #askForLoggedVotes(present: Ahead, term: number): void {
    const { base = EMPTY, claims } = this.#tree.get(term);
    for (const [voter, lines] of present)
      for (const { to, id } of this.#listOrphans(voter, lines, "Vote", term)) {
        const candidate = [...present.keys()].find((it) => it.id === to);
        const envelope = { from: to, to: voter.id, term, id };
        if (candidate) this.#offer(candidate, makeVoteRequest(envelope, claims.get(to) ?? base));
      }
  }

  #elect(leader: Track, present: Ahead, term: number): void {
    const { base = EMPTY, claims } = this.#tree.get(term);
    for (const [voter, lines] of present) {
      const hasVoted = [voter.vote, ...listSends(lines)].some(
        (it) => it?.kind === "Vote" && it.term === term,
      );
      if (voter === leader || hasVoted || claims.has(voter.id) || isLater(voter.log, base))
        continue;
      const request = makeVoteRequest({ from: leader.id, to: voter.id, term }, base);
      this.#offer(leader, request);
      this.#offer(voter, makeReply(request));
    }
  }

  /** Gives each follower the entries that its next lines show, and then their commit index. */
  #replicate(leader: Track, present: Ahead, term: number): void {
    const tree = this.#tree;
    const whole = tree.findLog(term);
    // The leader's next commit index may be from the gap. A later one needs logged replies.
    const shown = [...present.values()].map(findFirstCommit);
    const committed = tree.share(whole, tree.cut(tree.trunk, Math.max(...shown)));
    const followers = [...present].filter(([track]) => track !== leader);
    const send = (follower: Track, end: Log, id?: unknown, commit = 0) => {
      const envelope = { from: leader.id, to: follower.id, term, id };
      const request = makeRequest(tree, envelope, end, tree.share(follower.log, end).index, commit);
      this.#offer(leader, request);
      return request;
    };

    const lastRequests = followers.map(([follower, lines]) => {
      const log = tree.share(this.#findNextLog(lines) ?? committed, whole);
      const orphans = this.#listOrphans(follower, lines, "Ack", term);
      const requests = orphans.map(({ index = log.index, id }) => ({
        end: tree.cut(whole, index),
        id,
      }));
      for (const { end, id } of requests) send(follower, end, id);
      for (const end of [log, tree.cut(committed, this.#findLongest(lines, whole))])
        if (!tree.has(follower.log, end)) this.#offer(follower, makeReply(send(follower, end)));
      return requests.at(-1) ?? { end: log, id: undefined };
    });

    for (const [at, [follower, lines]] of followers.entries()) {
      const known = tree.cut(committed, findFirstCommit(lines));
      const { end, id } = lastRequests[at] as { end: Log; id: unknown };
      if (known.index > end.index) send(follower, known, undefined, known.index);
      else if (known.index > 0) send(follower, end, id, known.index);
    }
  }

  /** The most that a server can have acknowledged of a log, by its next campaign. */
  #findLongest(lines: readonly Line[], log: Log): number {
    const claim = listSends(lines).find(({ kind }) => kind === "Ask");
    return (claim === undefined ? log : this.#tree.share(findNamed(claim), log)).index;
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
    for (const [key, { message }] of track.underWay) if (key >= 0) later.add(message);
    const isOrphan = (it: Message) =>
      ![track.requests, later, ...(it.id === undefined ? [] : [this.logged])].some((all) =>
        all.find(it, this.#header),
      );
    return lines.flatMap(({ received, sent }) => {
      for (const message of received) later.add(message);
      return sent.filter(
        (it) => it.kind === kind && it.term === term && it.index !== 0 && isOrphan(it),
      );
    });
  }
}

function listSends(lines: readonly Line[]): Message[] {
  return lines.flatMap(({ sent }) => sent).filter(isEvidence);
}

/** What a server takes for committed, before a message in these lines can have told it. */
function findFirstCommit(lines: readonly Line[]): number {
  let known = 0;
  let told = 0;
  for (const line of lines) {
    told = Math.max(told, ...line.received.map(findToldCommit));
    const index = Math.max(findKnownCommit(line), ...line.sent.map(findToldCommit));
    if (index > told) known = Math.max(known, index);
    if (line.seq !== undefined && line.sent.some((it) => it.kind === "Entries" && it.index)) break;
  }
  return known;
}
