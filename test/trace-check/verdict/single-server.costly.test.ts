/** Generated runs of one server, with crashes. No message shows its entries. */
import { expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { listSeeds } from "../../sample.ts";
import type { Line } from "../damage/correct-runs.ts";
import { logCalls } from "../rates/logging.ts";
import { writeFiles } from "../rates/names.ts";
import { simulate } from "../rates/raft/simulation.ts";
import type { Switches } from "../rates/switches.ts";
import { findVerdict } from "../rates/verdict.ts";

const VARIED = [
  "batches",
  "noop",
  "snapshots",
  "applyThread",
  "durableMachine",
  "retries",
  "reads",
  "sessions",
  "resumed",
] as const;

/** Without lastApplied, a batch makes a read look early. */
const HARD_SEEDS = [83];

/** The fields that a logger may leave out of each state. */
const OMISSIONS = [
  [],
  ["lastApplied"],
  ["lastLogIndex", "lastLogTerm"],
  ["lastLogIndex", "lastLogTerm", "commitIndex"],
  ["lastLogIndex", "lastLogTerm", "role"],
];

function omit(line: Line, fields: readonly string[]): Line {
  if (line.initial) return line;
  const kept = Object.entries(line.state).filter(([name]) => !fields.includes(name));
  return { ...line, state: Object.fromEntries(kept) };
}

test("a correct run passes with its log, and is not accused without it", async () => {
  const accused: string[] = [];
  let runsWithCommits = 0;
  const seeds = [...new Set([...listSeeds({ daily: 6, long: 100, soak: 300 }), ...HARD_SEEDS])];

  for (const seed of seeds) {
    const random = new Random(seed);
    const on: Switches = {};
    for (const name of VARIED) on[name] = random.happens(400);
    const run = simulate(seed, on, undefined, { isRare: false, size: 1 });
    if (run.calls.some(({ state }) => state.commit > 0)) runsWithCommits++;

    const splitsBatches = random.happens(500);
    const check = (lines: readonly Line[]) => {
      const split = lines.map((it) => ({ ...it, applied: it.applied?.flat() }));
      return findVerdict(writeFiles(run, splitsBatches ? split : lines, "handler", on));
    };
    const { verdict } = await check(logCalls(run.calls, "handler", on));
    expect(verdict, `seed ${seed}`).toBe("PASSED");

    const withEnds = logCalls(run.calls, "no-log", on);
    const traces = OMISSIONS.map((fields) => withEnds.map((it) => omit(it, fields)));
    for (const [form, lines] of [...traces, logCalls(run.calls, "no-state", on)].entries()) {
      const { verdict, why } = await check(lines);
      if (verdict === "FAILED") accused.push(`seed ${seed}, form ${form}: ${why}`);
    }
  }

  expect(accused).toEqual([]);
  expect(runsWithCommits).toBeGreaterThan(seeds.length / 2);
});
