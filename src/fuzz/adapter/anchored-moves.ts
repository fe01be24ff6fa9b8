/**
 * Moves that stay meaningful when others are removed. A schedule names a message by its age, which
 * changes with every removed move. Here a delivery names the move that sent its message.
 */
import { serverIndexOf } from "../sim/cluster.ts";
import type { Move } from "../sim/moves.ts";
import type { Schedule } from "../sim/schedule.ts";
import { judgeProgressAsLeft, type ProgressLimits } from "./progress.ts";
import { scheduleOf } from "./replay.ts";
import { AdapterWorld, type Packet, type Subject } from "./world.ts";

export interface AnchoredMove {
  /** The position of its move in the run that it is from. */
  readonly id: number;
  readonly move: Move;
  /** For a delivery: the id of the sender, and which of its messages of that link and type it is. */
  readonly sender?: { readonly id: number; readonly rank: number } | undefined;
  readonly hasSent: boolean;
  /** If present, every message arrives after the move, and every write ends. */
  readonly calm?: Calm;
}

/** The exceptions to a calm network. */
export interface Calm {
  /** The server whose messages and work wait. */
  readonly cutOff?: number;
  /** The server whose work waits. */
  readonly slow?: number;
}

/** What a delivery does if the move that sent its message is gone. */
export type WithoutSender = "skip" | "takeLatest";

/** A cluster that does not come to rest gets the next move after so many. */
const MAX_CALM_MOVES = 150;

/** The moves that a failed run has made, up to the phase without faults if that has failed. */
export function anchoredMovesOf(world: AdapterWorld): AnchoredMove[] {
  const { records, healedAt } = world;
  const needed = scheduleOf(world).adapter?.heals ? records.slice(0, healedAt ?? 0) : records;
  return needed.flatMap(({ move, received, sent = [] }, id) => {
    if (move === null) return [];
    const isAlike = (each: Packet) => each.to === received?.to && each.type === received.type;
    const alike = received && (records[received.sentIn]?.sent ?? []).filter(isAlike);
    const sender = received && { id: received.sentIn, rank: alike?.indexOf(received) ?? 0 };
    return { id, move, sender, hasSent: sent.length > 0 };
  });
}

/**
 * Makes these moves on a new cluster. A move that is not possible is skipped.
 *
 * @param schedule gives the cluster, the adapter's seed, and whether progress is judged at the end
 */
export async function playAnchored(
  subject: Subject,
  { parameters, adapter }: Schedule,
  moves: readonly AnchoredMove[],
  withoutSender: WithoutSender,
  limits?: ProgressLimits,
): Promise<AdapterWorld> {
  const player = new Player(
    new AdapterWorld(subject, parameters, adapter?.seed ?? 0),
    withoutSender,
  );
  await player.start();
  for (const each of moves) await player.make(each);
  const { world } = player;
  if (adapter?.heals) await judgeProgressAsLeft(world, limits);
  else world.finish();
  return world;
}

class Player {
  readonly world: AdapterWorld;
  readonly #withoutSender: WithoutSender;
  /** By the id of a move: what it has sent in this run. */
  readonly #sentBy = new Map<number, readonly Packet[]>();
  /** In the order of their sending. */
  readonly #undelivered = new Set<Packet>();

  constructor(world: AdapterWorld, withoutSender: WithoutSender) {
    this.world = world;
    this.#withoutSender = withoutSender;
  }

  async start(): Promise<void> {
    await this.#flush();
    for (const [id, { sent = [] }] of this.world.records.entries()) this.#sentBy.set(id, sent);
  }

  async make({ id, move, sender, calm }: AnchoredMove): Promise<void> {
    const { world } = this;
    if (world.violation !== null) return;
    const isMade =
      move.type === "deliver" ? this.#deliver(this.#packetOf(move, sender)) : world.apply(move);
    if (isMade) this.#sentBy.set(id, await this.#flush());
    for (let count = 0; calm && count < MAX_CALM_MOVES; count++) {
      if (world.violation !== null || !this.#makeCalmMove(calm)) return;
      await this.#flush();
    }
  }

  #packetOf(move: Move & { type: "deliver" }, sender: AnchoredMove["sender"]): Packet | undefined {
    const fits = ({ from, to, type }: Packet) =>
      type === move.message && serverIndexOf(from) === move.from && serverIndexOf(to) === move.to;
    const own = this.#sentBy.get(sender?.id ?? -1)?.filter(fits) ?? [];
    const packet = own[sender?.rank ?? 0] ?? own.at(-1);
    if (packet !== undefined || this.#withoutSender === "skip") return packet;
    return [...this.#undelivered].findLast(fits);
  }

  #deliver(packet: Packet | undefined): boolean {
    if (packet === undefined) return false;
    this.#undelivered.delete(packet);
    return this.world.deliver(packet);
  }

  /** Ends a write or an apply, or else delivers the oldest message. @returns false if nothing waits */
  #makeCalmMove({ cutOff, slow }: Calm): boolean {
    const { hosts } = this.world;
    const busy = hosts.find(
      (it) =>
        it.isUp &&
        ![cutOff, slow].includes(it.serverIndex) &&
        it.pendingWrites + it.pendingApplies > 0,
    );
    if (busy !== undefined)
      return this.world.apply({
        type: busy.pendingWrites > 0 ? "flush" : "apply",
        server: busy.serverIndex,
      });
    const oldest = [...this.#undelivered].find(
      ({ from, to }) => serverIndexOf(from) !== cutOff && serverIndexOf(to) !== cutOff,
    );
    this.#deliver(oldest);
    return oldest !== undefined;
  }

  /** Makes the queued moves. @returns what they have sent */
  async #flush(): Promise<readonly Packet[]> {
    const { records } = this.world;
    const before = records.length;
    await this.world.flush();
    const sent = records.slice(before).flatMap((record) => record.sent ?? []);
    for (const packet of sent) this.#undelivered.add(packet);
    return sent;
  }
}
