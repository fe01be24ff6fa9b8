/** Candidates for a simpler failure. Whether they still fail is for a trial to say. */
import { findKind } from "../kinds.ts";
import { type Move, measureDetails, renameServers, serversOf } from "../move.ts";
import type { SimulationParameters } from "../parameters.ts";
import type { Schedule } from "../schedule.ts";
import type { AnchoredMove, Calm } from "./anchored-moves.ts";

const SIZE_OF_A_MOVE = 10_000;

const SIZE_OF_A_SERVER = 1000;

/** The measure that shrinking reduces. The moves count most, then the servers, then details. */
export function sizeOf({ moves, parameters }: Schedule): number {
  let size = SIZE_OF_A_MOVE * moves.length + SIZE_OF_A_SERVER * parameters.servers;
  for (const move of moves) size += measureDetails(move);
  return size;
}

/** The moves that may have affected the last one. */
export function causesOfLast(moves: readonly AnchoredMove[]): AnchoredMove[] {
  // Going back from the last move: a move is a cause if its server later makes a cause, or if it
  // sent the message of one.
  const actorOf = (move: Move) => (move.type === "deliver" ? move.to : serversOf(move)[0]);
  const actors = new Set(moves.slice(-1).map(({ move }) => actorOf(move)));
  const senders = new Set<number | undefined>();
  const causes: AnchoredMove[] = [];
  for (const each of moves.toReversed()) {
    if (!actors.has(actorOf(each.move)) && !senders.has(each.id)) continue;
    actors.add(actorOf(each.move));
    senders.add(each.sender?.id);
    causes.push(each);
  }
  return causes.reverse();
}

/** Most runs end at their first failure. The beginning of such a run needs no trial. */
export function isOnlyCutShort(
  fewer: readonly AnchoredMove[],
  all: readonly AnchoredMove[],
): boolean {
  return fewer.every((each, position) => each === all[position]);
}

/** Only the inputs among some moves, with a calm network after each. */
export function calmInputsOf(moves: readonly AnchoredMove[], calm: Calm = {}): AnchoredMove[] {
  return moves.flatMap((each) => {
    const { move, hasSent } = each;
    if (findKind(move.type).isFlow) return [];
    if (move.type !== "tick") return { ...each, calm };
    const timeout = { type: "timeout", server: move.server, held: false } as const;
    return hasSent ? { ...each, move: timeout, calm } : [];
  });
}

/** The parameters of a cluster of another size. */
export function withSize(parameters: SimulationParameters, servers: number): SimulationParameters {
  const downForGood = Math.min(parameters.downForGood, Math.floor((servers - 1) / 2));
  const firstVoters = Math.min(parameters.firstVoters, servers);
  return { ...parameters, servers, downForGood, firstVoters };
}

/**
 * The same run in a cluster of only some of the servers.
 *
 * @param kept those servers, in their new order
 */
export function onlyWith(
  kept: readonly number[],
  schedule: Schedule,
  moves: readonly AnchoredMove[],
): [Schedule, AnchoredMove[]] {
  const voters = kept.filter((server) => server < schedule.parameters.firstVoters);
  const firstVoters = Math.max(voters.length, Math.min(1, schedule.parameters.firstVoters));
  const parameters = { ...withSize(schedule.parameters, kept.length), firstVoters };
  const renamed = moves.flatMap((each) => {
    const move = renameServers(each.move, kept);
    return move === null ? [] : { ...each, move };
  });
  return [{ ...schedule, parameters }, renamed];
}
