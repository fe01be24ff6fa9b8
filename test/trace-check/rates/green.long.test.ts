/** How many correct runs are green with no option: they have a certificate without an assumption. */
import { beforeAll, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { countAllowed } from "./chance.ts";
import { type Drawn, draw } from "./draw.ts";
import { VERDICTS } from "./verdict.ts";

const RUNS = chooseCount({ long: 150, soak: 1000 });

const LOGGINGS = ["whole", "reads without ids", "no log, or no state"] as const;
type Logging = (typeof LOGGINGS)[number];

const results: { logging: Logging; verdict: string | undefined; summary: string }[] = [];

/** The leader confirms a read by the id of a message, so a trace without ids lacks that evidence. */
function sortLogging({ format, on }: Drawn): Logging {
  if (format === "no-log" || format === "no-state") return "no log, or no state";
  return format === "handler" && on.reads && on.noIds && !on.noClients
    ? "reads without ids"
    : "whole";
}

const select = (logging: Logging) => results.filter((it) => it.logging === logging);
const listRed = (logging: Logging) =>
  select(logging).flatMap(({ verdict, summary }) => (verdict === "PASSED" ? [] : summary));

function countVerdicts(logging: Logging) {
  const runs = select(logging);
  const count = (verdict: string) => runs.filter((it) => it.verdict === verdict).length;
  return { runs: runs.length, ...Object.fromEntries(VERDICTS.map((it) => [it, count(it)])) };
}

beforeAll(async () => {
  // An even seed gives a correct run.
  for (let seed = SEED_OFFSET + (SEED_OFFSET % 2); results.length < RUNS; seed += 2) {
    const drawn = draw(seed);
    if (drawn.slip) continue;
    const [row] = (await checkTraces(drawn.files)).rows;
    const { name, cause = name } = row?.causes[0] ?? {};
    const summary = `draw(${seed}), ${drawn.format}: ${row?.verdict} ${cause}`;
    results.push({ logging: sortLogging(drawn), verdict: row?.verdict, summary });
  }

  // A table of docs/measurements.md.
  console.table(Object.fromEntries(LOGGINGS.map((it) => [it, countVerdicts(it)])));
  console.log(LOGGINGS.flatMap(listRed).join("\n"));
});

test("no correct run is FAILED", () => {
  expect(results.filter(({ verdict }) => verdict === "FAILED")).toEqual([]);
});

test.for([
  ["whole", 0.99],
  ["no log, or no state", 0.85],
] as const)("the logging %s is green at the rate %s", ([logging, rate]) => {
  const [runs, red] = [select(logging).length, listRed(logging)];
  expect(runs).toBeGreaterThan(RUNS / 10);
  expect(red.length, red.join("\n")).toBeLessThanOrEqual(countAllowed(runs, rate));
});
