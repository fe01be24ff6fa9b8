/** The runs of the generator in the manual's names, so that a test can cut them. */
import type { Line } from "../damage/correct-runs.ts";
import { draw } from "../rates/draw.ts";
import { logCalls } from "../rates/logging.ts";

/** An even seed gives a correct run, and an odd one a run with a bug. */
export function drawLines(seed: number, format: "wire" | "handler"): Line[] {
  const { calls, on, files } = draw(seed, format);
  const [logged] = (files[0]?.lines ?? []) as Line[];
  const { execution, server, read, servers, voters, ...settings } = logged as Line;
  const name = (it: string | number) => (typeof it === "number" ? `n${it}` : it);
  const header = { ...settings, servers: servers.map(name), voters: voters?.map(name) };
  const plain = {
    rotated: false,
    appliedDecoded: false,
    askedUnwrapped: false,
    stampedEntries: false,
  };
  return [header, ...logCalls(calls, format, { ...on, ...plain })];
}
