/**
 * Two moments at which memory and disk may differ. The next write often repairs that, so random
 * restarts come too late.
 *
 * - A write fails, its request comes again, and the server restarts.
 * - A server restarts just after it has changed its state, but not its disk.
 */
import { isDeepStrictEqual } from "node:util";
import type { Random } from "../../../../support/random.ts";
import { serverIndexOf } from "../../../moves/cluster.ts";
import { canCrash } from "../progress/quorums.ts";
import type { Summary } from "../protocol/answer.ts";
import type { AdapterHost } from "../world/host.ts";
import type { AdapterWorld, MoveRecord, Packet } from "../world/world.ts";
import type { Moves } from "./steering.ts";

/** In thousandths: the runs in which writes fail on purpose. */
const RUN_RATE = 500;
/** In thousandths: the kinds of writes that fail in such a run. Each is drawn when it is first seen. */
const KIND_RATE = 500;

/** A Raft that writes late by design would restart all the time. */
const MAX_UNSTORED_RESTARTS = 3;
/** In thousandths. The other servers go on, and may then make a promise that is not stored. */
const UNSTORED_RATE = 600;

/** So many of the latest requests to a server are kept. */
const KEPT_REQUESTS = 4;
/** A Raft may begin a new write whenever one ends. */
const MAX_FLUSHES = 8;

/** A request that has not arrived. Its fields have the format's names. */
interface Request {
  readonly packet: Packet;
  readonly type: string;
  readonly term: number;
  /** The last index that it would add to a log; 0 for none. */
  readonly lastIndex: number;
}

/** What is known of one server. */
interface Storage {
  state: Summary;
  disk: unknown;
  isAheadOfDisk: boolean;
  /** Whether it is ahead of its disk, and has just changed its state or sent a message. */
  isDue: boolean;
  requests: Request[];
}

/**
 * Watches the moves of one run, and adds its own between two rounds of the scheduler.
 *
 * A moment is a point of a run at which a restart is likely to show a lost write. For example, s2
 * grants a vote, but its `disk` stays the same and no write is pending. If s2 restarts now, it has
 * forgotten the vote. One write later, the bug would be hidden.
 */
export class StorageMoments {
  readonly #world: AdapterWorld;
  readonly #random: Random;
  readonly #failsWrites: boolean;
  readonly #servers: readonly Storage[];
  readonly #seenKinds = new Set<string>();
  #restarts = 0;

  constructor(world: AdapterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#failsWrites = world.offers.storageFails === true && random.happens(RUN_RATE);
    this.#servers = world.hosts.map(({ state, disk }) => ({
      state,
      disk,
      isAheadOfDisk: false,
      isDue: false,
      requests: [],
    }));
  }

  /** Call it after each move. */
  note(record: MoveRecord): void {
    const { host, call, sent = [] } = record;
    const own = this.#storageOf(host);
    const hasChanged = differsInDurableState(own.state, host.state);
    if (hasChanged || own.isAheadOfDisk) {
      const mayHaveWritten = call?.do === "start" || host.pendingWrites > 0;
      own.isAheadOfDisk = !mayHaveWritten && isDeepStrictEqual(own.disk, host.disk);
      own.isDue = own.isAheadOfDisk && (own.isDue || hasChanged || sent.length > 0);
    }
    own.state = host.state;
    own.disk = host.disk;
    if (this.#failsWrites) this.#noteRequests(record);
  }

  /** The moves of a moment that has come; null if none has. */
  next(): Moves | null {
    if (!canCrash(this.#world)) return null;
    for (const host of this.#world.hosts) {
      if (!host.isUp) continue;
      if (this.#restartsUnstored(host)) return [{ type: "restart", server: host.serverIndex }];
      const request = this.#storageOf(host).requests.find((each) => this.#fails(host, each));
      if (request !== undefined) return this.#failWrite(host, request.packet);
    }
    return null;
  }

  #restartsUnstored(host: AdapterHost): boolean {
    const own = this.#storageOf(host);
    if (!own.isDue || this.#restarts === MAX_UNSTORED_RESTARTS) return false;
    own.isDue = false;
    const restarts = this.#random.happens(UNSTORED_RATE);
    if (restarts) this.#restarts++;
    return restarts;
  }

  /** Each kind of write gets the same chance, however often it occurs. */
  #fails(host: AdapterHost, request: Request): boolean {
    const kind = nameWrite(host.state, request);
    if (kind === null || this.#seenKinds.has(kind)) return false;
    this.#seenKinds.add(kind);
    const isPossible = this.#world.isPossible({ type: "failStorage", server: host.serverIndex });
    return isPossible && this.#random.happens(KIND_RATE);
  }

  *#failWrite(host: AdapterHost, packet: Packet): Moves {
    const server = host.serverIndex;
    yield { type: "failStorage", server };
    for (let left = 2; left > 0 && host.isUp; left--) {
      yield this.#world.messages.deliveryOf(packet);
      for (let flushes = 0; flushes < MAX_FLUSHES && host.pendingWrites > 0; flushes++)
        yield { type: "flush", server };
    }
    yield { type: "restart", server };
  }

  #noteRequests({ host, received, sent = [], lines = [] }: MoveRecord): void {
    const own = this.#storageOf(host);
    if (received !== undefined)
      own.requests = own.requests.filter(({ packet }) => packet !== received);
    if (sent.length === 0) return;

    const messages = lines.flatMap((line) => line.sent);
    for (const [position, packet] of sent.entries()) {
      const message = messages[position];
      if (message === undefined || !message.type.endsWith("Request")) continue;
      const { type, term = 0, prevLogIndex = 0, entries = [], lastIncludedIndex = 0 } = message;
      const lastIndex = entries.length > 0 ? prevLogIndex + entries.length : lastIncludedIndex;
      const { requests = [] } = this.#servers[serverIndexOf(packet.to)] ?? {};
      if (requests.push({ packet, type, term, lastIndex }) > KEPT_REQUESTS) requests.shift();
    }
  }

  #storageOf({ serverIndex }: AdapterHost): Storage {
    return this.#servers[serverIndex] as Storage;
  }
}

function differsInDurableState(one: Summary, other: Summary): boolean {
  return (
    one.term !== other.term ||
    one.vote !== other.vote ||
    one.lastIndex !== other.lastIndex ||
    one.snapshotIndex !== other.snapshotIndex
  );
}

/** The kind of write that a request is likely to cause. Null if it is likely to cause none. */
function nameWrite(state: Summary, { type, term, lastIndex }: Request): string | null {
  const hasLaterTerm = term > state.term;
  const mayVote = type === "RequestVoteRequest" && !state.vote;
  const writesInTerm = term === state.term && (mayVote || lastIndex > state.commitIndex);
  return hasLaterTerm || writesInTerm ? `${type} ${hasLaterTerm}` : null;
}
