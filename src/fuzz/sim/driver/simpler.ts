/** Candidates for a simpler failure. Whether they still fail is for a trial to say. */
import { type Move, serversOf } from "../moves.ts";
import type { SimulationParameters } from "../parameters.ts";
import type { Schedule } from "../schedule.ts";
import type { AnchoredMove, Calm } from "./anchored-moves.ts";

const SIZE_OF_A_MOVE = 10_000;

const SIZE_OF_A_SERVER = 1000;

const MAX_SIZE_OF_A_DETAIL = 99;

/** The measure that shrinking reduces. The moves count most, then the servers, then details. */
export function sizeOf({ moves, parameters }: Schedule): number {
  let size = SIZE_OF_A_MOVE * moves.length + SIZE_OF_A_SERVER * parameters.servers;
  for (const move of moves) {
    // The shrinker keeps a variant of `simplerMoves` only if it lowers this size.
    if ("held" in move && move.held) size++;
    if (move.type === "deliver") size += Math.min(move.age, MAX_SIZE_OF_A_DETAIL);
    if (move.type === "ask") size += move.clients.length;
    if (move.type === "change") size += move.learners.length;
    if (move.type === "crash") size += Math.min(move.survive, MAX_SIZE_OF_A_DETAIL);
    if (move.type === "execute") size += Math.min(move.entries, MAX_SIZE_OF_A_DETAIL);
  }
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

/** The moves that a calm network makes by itself. */
const FLOW: readonly Move["type"][] = ["deliver", "flush", "apply", "persist", "execute"];

/** Only the inputs among some moves, with a calm network after each. */
export function calmInputsOf(moves: readonly AnchoredMove[], calm: Calm = {}): AnchoredMove[] {
  return moves.flatMap((each) => {
    const { move, hasSent } = each;
    if (FLOW.includes(move.type)) return [];
    if (move.type !== "tick") return { ...each, calm };
    const timeout = { type: "timeout", server: move.server, held: false } as const;
    return hasSent ? { ...each, move: timeout, calm } : [];
  });
}

/** Simpler variants of a move, the simplest first. */
export function simplerMoves(move: Move): readonly Move[] {
  // A variant is kept only if `sizeOf` counts the detail that it simplifies.
  switch (move.type) {
    case "timeout":
    case "heartbeat":
    case "compact":
    case "handover":
      return move.held ? [{ ...move, held: false }] : [];
    case "deliver": {
      const ages = [0, Math.floor(move.age / 2), move.age - 1].filter((age) => age < move.age);
      const younger = [...new Set(ages)].filter((age) => age >= 0).map((age) => ({ ...move, age }));
      return move.held ? [{ ...move, held: false }, ...younger] : younger;
    }
    case "ask": {
      const single = move.clients.map((client) => ({ ...move, clients: [client] }));
      const fewer = move.clients.length > 1 ? single : [];
      return move.held ? [{ ...move, held: false }, ...fewer] : fewer;
    }
    case "change": {
      const simpler = move.learners.length > 0 ? [{ ...move, learners: [] }] : [];
      return move.held ? [{ ...move, held: false }, ...simpler] : simpler;
    }
    case "crash":
      return move.survive > 0 ? [{ ...move, survive: 0 }] : [];
    case "execute":
      return move.entries > 1 ? [{ ...move, entries: 1 }] : [];
    case "read":
      return move.again ? [{ ...move, again: false }] : [];
    default:
      return [];
  }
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
  const renamed = moves.map((each) => ({ ...each, move: renamedIn(each.move, kept) }));
  const isPossible = ({ move }: AnchoredMove) =>
    !serversOf(move).includes(-1) && (move.type !== "change" || move.voters.length > 0);
  return [{ ...schedule, parameters }, renamed.filter(isPossible)];
}

/**
 * The move with each server's position in `kept` as its index. A server that is not kept gets -1,
 * or is left out of a list.
 */
function renamedIn(move: Move, kept: readonly number[]): Move {
  const rename = (server: number) => kept.indexOf(server);
  const renameAll = (servers: readonly number[]) =>
    servers
      .map(rename)
      .filter((server) => server >= 0)
      .sort();
  switch (move.type) {
    case "deliver":
      return { ...move, from: rename(move.from), to: rename(move.to) };
    case "handover":
      return { ...move, server: rename(move.server), to: rename(move.to) };
    case "change": {
      const [voters, learners] = [renameAll(move.voters), renameAll(move.learners)];
      return { ...move, server: rename(move.server), voters, learners };
    }
    case "answer":
      return move;
    default:
      return { ...move, server: rename(move.server) };
  }
}
