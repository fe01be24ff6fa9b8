import { isSoak } from "../../sample.ts";

/** The most misses that a rate allows. New seeds get three standard deviations more. */
export function countAllowed(runs: number, rate: number): number {
  const mean = runs * (1 - rate);
  return Math.ceil(mean + (isSoak ? 3 * Math.sqrt(mean * rate) : 0));
}
