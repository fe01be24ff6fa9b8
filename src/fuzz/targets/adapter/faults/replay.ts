/** Makes a schedule of a run of another Raft, and replays a schedule. */

import type { Move } from "../../../moves/move.ts";
import type { Schedule } from "../../../moves/schedule.ts";
import type { Stage } from "../../../moves/shrink/script.ts";
import {
  checkProgressAsLeft,
  checkProgressWithout,
  PROGRESS_LIMITS,
  PROGRESS_PROPERTIES,
  type ProgressLimits,
} from "../progress/progress.ts";
import { subsetsOf } from "../progress/quorums.ts";
import { limitToSchedule, storeDemands } from "../world/checks/demands.ts";
import { AdapterWorld, type Subject } from "../world/world.ts";

/**
 * Gives moves one by one. A schedule is a fixed list, but a script may read the run that its moves
 * are made in. For example, it can deliver whichever vote the last move has sent.
 */
type Script = (stage: Stage, world: AdapterWorld) => Iterable<Move>;

/**
 * Repeats a schedule. A move that is not possible is skipped.
 *
 * @param script gives the moves, in place of the schedule
 */
export function replay(
  subject: Subject,
  schedule: Schedule,
  script: Script = () => schedule.moves,
  limits = PROGRESS_LIMITS,
): Promise<AdapterWorld> {
  const run = () => makeReplay(subject, schedule, script, limits);
  return subject.senders?.settle(run) ?? run();
}

async function makeReplay(
  subject: Subject,
  schedule: Schedule,
  script: Script,
  limits: ProgressLimits,
): Promise<AdapterWorld> {
  const { parameters, adapter } = schedule;
  let world = await makeMoves(subject, schedule, script);
  if (!adapter?.heals) {
    world.finish();
    return world;
  }
  if (adapter.staysDown) {
    world.closingPhase = adapter.closingPhase ?? null;
    await checkProgressAsLeft(world, limits);
    world.finish();
    return world;
  }
  // An older schedule says only how many servers stay down. So try each set of that size, from the
  // same start.
  await checkProgressWithout(world, [], limits);
  const count = Math.min(parameters.downForGood, Math.floor((parameters.servers - 1) / 2));
  for (const down of count === 0 ? [] : subsetsOf(world.hosts, count)) {
    if (world.violation !== null) break;
    world = await makeMoves(subject, schedule, script);
    await checkProgressWithout(
      world,
      down.map(({ id }) => id),
      limits,
    );
  }
  world.finish();
  return world;
}

async function makeMoves(
  subject: Subject,
  schedule: Schedule,
  script: Script,
): Promise<AdapterWorld> {
  const demands = limitToSchedule(subject.demands, schedule.adapter);
  const seed = schedule.adapter?.seed ?? 0;
  const world = new AdapterWorld({ ...subject, demands }, schedule.parameters, seed);
  // A new world has queued the first starts of its servers.
  await world.flush();
  const { parameters, records, messages, hosts } = world;
  const workOf = (server: number): Move | null => {
    const host = hosts[server];
    if (!host?.isUp || host.pendingWrites + host.pendingApplies === 0) return null;
    return { type: host.pendingWrites > 0 ? "flush" : "apply", server };
  };
  for (const move of script({ parameters, records, messages, workOf }, world)) {
    if (world.violation !== null) break;
    // Each move is made before the next is taken, because a script may read its result.
    if (world.apply(move)) await world.flush();
  }
  return world;
}

/** The schedule that repeats a failure. A lack of progress needs only the moves before the phase that failed. */
export function scheduleOf({
  parameters,
  seed,
  records,
  healedAt,
  violation,
  skips,
  trace,
  demands,
  order,
  closingPhase,
}: AdapterWorld): Schedule {
  // Any other violation is repeated by all its moves, even if it occurred in such a phase.
  const heals = healedAt !== null && PROGRESS_PROPERTIES.includes(violation?.property ?? "");
  const needed = heals ? records.slice(0, healedAt) : records;
  const moves = needed.flatMap(({ move }) => move ?? []);
  const used = skips.listUsed(trace.allowed, { heals, failure: violation?.explanation ?? "" });
  const adapter = {
    seed,
    heals,
    ...(heals && { staysDown: true, ...storeDemands(demands, violation?.property) }),
    ...(heals && order !== "asSent" && { order }),
    ...(heals && closingPhase !== null && { closingPhase }),
    ...(used.length > 0 && { skips: used }),
    ...(skips.allow.length > 0 && { allow: skips.allow }),
  };
  return { parameters, forgotten: null, adapter, moves };
}
