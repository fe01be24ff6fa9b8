/**
 * A fault scenario: one server's write waits through a change of leader. The write first gets new
 * entries, and then a cut below them. Random faults almost never put both into one write.
 */
import type { Random } from "../../../support/random.ts";
import { serverIndexOf } from "../../moves/cluster.ts";
import type { Move } from "../../moves/move.ts";
import type { Host } from "./host.ts";
import type { World } from "./world.ts";

/** A broken core may answer for ever. The phase without faults reports that. */
const MAX_DELIVERIES = 300;

/** A first election may only spread the latest term. */
const ELECTIONS_A_SERVER = 2;

/**
 * Plays the scenario as far as the cluster allows. For example, two voters cannot replace a leader.
 *
 * @param makeMove records a move and makes it
 */
export function stallWrite(
  world: World,
  random: Random,
  clients: number,
  makeMove: (move: Move) => void,
): void {
  const { hosts } = world;
  const cluster = new DirectedCluster(world, clients, makeMove);
  for (const { server, serverIndex } of hosts)
    makeMove({ type: server === null ? "restart" : "persist", server: serverIndex });
  const leader = cluster.elect(hosts);
  if (leader === undefined) return;

  // A minority gets entries that the next leader will lack. Of three voters, that is the leader alone.
  const voters = leader.server?.configuration.voters ?? [];
  const canBeSpared = ({ id }: Host) => voters.length >= 5 || !voters.includes(id);
  const followers = hosts.filter((host) => host !== leader && canBeSpared(host));
  const slow = followers.length > 0 ? random.pick(followers) : leader;
  const minority = [leader, slow];
  cluster.write(leader, minority);
  cluster.stalled = slow;
  cluster.write(leader, minority);

  const majority = hosts.filter((host) => !minority.includes(host));
  const successor = cluster.elect(majority, [...majority, slow]);
  if (successor !== undefined) cluster.write(successor, [...majority, slow]);

  const server = slow.serverIndex;
  if (random.happens(750)) makeMove({ type: "persist", server });
  else makeMove({ type: "crash", server, survive: random.below(slow.pending.length + 1) });
}

/** A cluster in which messages arrive at once, but only within one side of a partition. */
class DirectedCluster {
  /** Its steps wait for its disk. */
  stalled: Host | null = null;
  readonly #world: World;
  readonly #clients: readonly number[];
  readonly #makeMove: (move: Move) => void;

  constructor(world: World, clients: number, makeMove: (move: Move) => void) {
    this.#world = world;
    this.#clients = Array.from({ length: clients }, (_, client) => client);
    this.#makeMove = makeMove;
  }

  /** Lets the candidates time out in turn, until one leads the side. */
  elect(candidates: readonly Host[], side = candidates): Host | undefined {
    for (let round = 0; round < ELECTIONS_A_SERVER; round++) {
      for (const host of candidates) {
        const leads = () => host.server?.role === "Leader";
        this.#makeMove({
          type: leads() ? "heartbeat" : "timeout",
          server: host.serverIndex,
          held: false,
        });
        this.#deliverWithin(side);
        if (leads()) return host;
      }
    }
    return undefined;
  }

  /** All clients ask the leader, and it sends their commands to the side. */
  write(leader: Host, side: readonly Host[]): void {
    const held = leader === this.stalled;
    this.#makeMove({ type: "ask", clients: this.#clients, server: leader.serverIndex, held });
    this.#deliverWithin(side);
  }

  #deliverWithin(side: readonly Host[]): void {
    const world = this.#world;
    const waiting = [...world.takeSent()];
    for (const [count, message] of waiting.entries()) {
      if (count === MAX_DELIVERIES) return;
      const receiver = world.hosts[serverIndexOf(message.to)] as Host;
      const move = world.messages?.deliveryOf(message, receiver === this.stalled);
      if (move !== undefined && side.includes(receiver)) this.#makeMove(move);
      waiting.push(...world.takeSent());
    }
  }
}
