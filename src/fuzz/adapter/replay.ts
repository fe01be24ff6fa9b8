/** Makes a schedule of a run of another Raft, and replays a schedule. */
import type { Schedule } from "../sim/schedule.ts";
import {
  judgeProgressAsLeft,
  judgeProgressWithout,
  PROGRESS_LIMITS,
  PROGRESS_PROPERTIES,
  subsetsOf,
} from "./progress.ts";
import { AdapterWorld, type Subject } from "./world.ts";

/** Repeats a schedule. A move that is not possible is skipped. */
export async function replay(
  subject: Subject,
  schedule: Schedule,
  limits = PROGRESS_LIMITS,
): Promise<AdapterWorld> {
  const { parameters, adapter } = schedule;
  let world = await makeMoves(subject, schedule);
  if (!adapter?.heals) {
    world.finish();
    return world;
  }
  if (adapter.staysDown) {
    await judgeProgressAsLeft(world, limits);
    return world;
  }
  // An older schedule says only how many servers stay down. So try each set of that size, from the
  // same start.
  await judgeProgressWithout(world, [], limits);
  const count = Math.min(parameters.downForGood, Math.floor((parameters.servers - 1) / 2));
  for (const down of count === 0 ? [] : subsetsOf(world.hosts, count)) {
    if (world.violation !== null) break;
    world = await makeMoves(subject, schedule);
    await judgeProgressWithout(
      world,
      down.map(({ id }) => id),
      limits,
    );
  }
  return world;
}

async function makeMoves(subject: Subject, schedule: Schedule): Promise<AdapterWorld> {
  const world = new AdapterWorld(subject, schedule.parameters, schedule.adapter?.seed ?? 0);
  await world.flush();
  for (const move of schedule.moves) {
    if (world.violation === null && world.apply(move)) await world.flush();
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
}: AdapterWorld): Schedule {
  const heals = healedAt !== null && PROGRESS_PROPERTIES.includes(violation?.property ?? "");
  const needed = heals ? records.slice(0, healedAt) : records;
  const moves = needed.flatMap(({ move }) => move ?? []);
  const adapter = heals ? { seed, heals, staysDown: true } : { seed, heals };
  return { parameters, forgotten: null, adapter, moves };
}
