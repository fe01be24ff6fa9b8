/** Whether a step `wait` is about a tenth of an election timeout. */
import { counted } from "../../support/counted.ts";
import type { Clock } from "../settings.ts";
import type { Lack } from "./standing.ts";

/** In waits. A library may add a lease and a random part, each as long as its timeout. */
const LONGEST = 60;
/** In waits. On a busy machine the waits grow, so this holds only in virtual time. */
const SHORTEST = 4;

/**
 * Undefined if the waits fit, or if there are too few timeouts to say.
 *
 * @param timeouts how many waits each server has let pass before a campaign
 */
export function findWrongPace(
  timeouts: readonly number[],
  clock: Clock,
  least: number,
): readonly Lack[] | undefined {
  const median = timeouts.toSorted((one, other) => one - other)[timeouts.length >> 1];
  if (median === undefined || timeouts.length < least) return undefined;
  const seen = `A server campaigned about ${counted(median, "wait")} after it had last heard a leader`;
  if (median > LONGEST) return [{ text: `${seen}. So the faults end after a few elections` }];
  // A transfer, or a bug, makes a server campaign at once. So one long timeout is enough.
  const isLong = clock !== "real" && timeouts.every((it) => it < SHORTEST);
  return isLong ? [{ text: `${seen}. So no fault can fall inside an election` }] : undefined;
}
