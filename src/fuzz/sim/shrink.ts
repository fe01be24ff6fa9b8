import { deltaDebug } from "./delta-debugging.ts";
import { type Move, serversOf } from "./moves.ts";
import type { SimulationParameters } from "./parameters.ts";
import type { Schedule } from "./schedule.ts";

/** Says of each schedule whether it still fails in the same way. */
export type Failing = (schedules: readonly Schedule[]) => Promise<readonly boolean[]>;

/**
 * Makes a failing schedule as short and simple as possible. It removes moves, and simplifies the
 * remaining ones, while the schedule still fails.
 *
 * @param failing must be true of `schedule`
 * @param batchSize how many candidates to judge at a time
 */
export async function shrinkSchedule(
  schedule: Schedule,
  failing: Failing,
  batchSize: number,
): Promise<Schedule> {
  let best = schedule;
  for (;;) {
    const before = sizeOf(best);
    best = await shorten(best, failing, batchSize);
    best = await simplify(best, failing, batchSize);
    if (sizeOf(best) >= before) return await renameServers(best, failing);
  }
}

async function shorten(schedule: Schedule, failing: Failing, batchSize: number): Promise<Schedule> {
  const fails = (candidates: readonly (readonly Move[])[]) =>
    failing(candidates.map((moves) => ({ ...schedule, moves })));
  const moves = await deltaDebug(schedule.moves, fails, batchSize);
  return { ...schedule, moves };
}

/** The measure that shrinking reduces. The number of moves counts most, and then their details. */
function sizeOf(schedule: Schedule): number {
  let size = 1000 * schedule.moves.length;
  for (const move of schedule.moves) {
    if ("held" in move && move.held) size++;
    if (move.type === "deliver") size += Math.min(move.age, 99);
    if (move.type === "ask") size += move.clients.length;
    if (move.type === "change") size += move.learners.length;
    if (move.type === "crash") size += Math.min(move.survive, 99);
    if (move.type === "execute") size += Math.min(move.entries, 99);
  }
  return size;
}

/** Replaces each move with its simplest variant that still fails. */
async function simplify(
  schedule: Schedule,
  failing: Failing,
  batchSize: number,
): Promise<Schedule> {
  let best = schedule;
  const pending = schedule.moves.flatMap((move, index) =>
    simplerMoves(move).map((variant) => ({ index, variant })),
  );
  while (pending.length > 0) {
    const batch = pending.splice(0, batchSize);
    const candidates = batch.map(({ index, variant }) => replaceMove(best, index, variant));
    const verdicts = await failing(candidates);
    for (const [candidate, { index, variant }] of batch.entries()) {
      if (verdicts[candidate] !== true) continue;
      const together = replaceMove(best, index, variant);
      if (sizeOf(together) >= sizeOf(best)) continue;
      const [stillFails] = await failing([together]);
      if (stillFails === true) best = together;
    }
  }
  return best;
}

function replaceMove(schedule: Schedule, index: number, move: Move): Schedule {
  return { ...schedule, moves: schedule.moves.with(index, move) };
}

/** Simpler variants of a move, the simplest first. */
function simplerMoves(move: Move): readonly Move[] {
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

/** Numbers the servers in the order in which they appear, and drops those that do not. */
async function renameServers(schedule: Schedule, failing: Failing): Promise<Schedule> {
  // The first voters are the servers with the lowest numbers, so renumbering would change them.
  if (schedule.parameters.firstVoters > 0) return schedule;
  const order: number[] = [];
  for (const move of schedule.moves) {
    for (const server of serversOf(move)) if (!order.includes(server)) order.push(server);
  }
  const moves = schedule.moves.map((move) => withServers(move, (server) => order.indexOf(server)));
  const sizes: number[] = [];
  for (let servers = Math.max(1, order.length); servers <= schedule.parameters.servers; servers++) {
    sizes.push(servers);
  }
  const candidates = sizes.map((servers) => ({
    ...schedule,
    parameters: withSize(schedule.parameters, servers),
    moves,
  }));
  const verdicts = await failing(candidates);
  return candidates.find((_, candidate) => verdicts[candidate] === true) ?? schedule;
}

function withSize(parameters: SimulationParameters, servers: number): SimulationParameters {
  const downForGood = Math.min(parameters.downForGood, Math.floor((servers - 1) / 2));
  return { ...parameters, servers, downForGood };
}

/** The same move, with other numbers for the servers that make it. */
export function withServers(move: Move, rename: (server: number) => number): Move {
  switch (move.type) {
    case "deliver":
      return { ...move, from: rename(move.from), to: rename(move.to) };
    case "handover":
      return { ...move, server: rename(move.server), to: rename(move.to) };
    case "answer":
      return move;
    default:
      return { ...move, server: rename(move.server) };
  }
}
