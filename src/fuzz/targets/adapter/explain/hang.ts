/**
 * Prepares a hang for the shrinker. With the user's time limit, each attempt would take too long.
 * For example, a hang is found after 5 s, and all other answers come within 0.25 s. Each attempt
 * then waits only 0.25 s, and only the result is tried with 5 s again.
 */

import type { Schedule } from "../../../moves/schedule.ts";
import { parseSchedule } from "../../../moves/schedule-file.ts";
import type { Find } from "../../../moves/shrink/explain.ts";
import { type Counterexample, counterexampleOf } from "../counterexample/counterexample.ts";
import { replay, scheduleOf } from "../faults/replay.ts";
import type { AdapterWorld, Subject } from "../world/world.ts";
import { failureOf } from "./failure.ts";

/** The limits for an answer that are tried, in seconds. */
const SHORT_LIMITS = [0.25, 1];

const hangs = ({ violation }: AdapterWorld) => violation?.property === "NeverHangs";

/**
 * The attempts get the first short limit that every answer before the hang keeps. The result must
 * then hang with the user's limit too, so a slow call is not taken for the hang.
 */
export async function shrinkableHang(
  subject: Subject,
  unshrunk: Counterexample,
): ReturnType<Find<Counterexample>["repeat"]> {
  const { adapter } = subject;
  const long = parseSchedule(unshrunk.schedule);
  const counterexampleFor = async (short: Schedule) => {
    adapter.hurry?.(null);
    await adapter.takeOutput();
    const world = await replay({ ...subject, keepsOutput: true }, short);
    return hangs(world) ? await counterexampleOf(world) : unshrunk;
  };
  for (const seconds of adapter.hurry ? SHORT_LIMITS : []) {
    adapter.hurry?.(seconds);
    const world = await replay(subject, long);
    if (!hangs(world)) break;
    if (scheduleOf(world).moves.length === long.moves.length)
      return { failure: failureOf(subject, world, { secondsOfAHang: seconds }), counterexampleFor };
  }
  adapter.hurry?.(null);
  return { counterexample: unshrunk };
}
