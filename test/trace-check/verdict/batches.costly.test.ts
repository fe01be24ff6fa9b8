/** Generated runs under faults, whose lists have each batch command by command, and no `log`. */
import { describe, expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { listSeeds } from "../../sample.ts";
import type { Line } from "../damage/correct-runs.ts";
import { logCalls } from "../rates/logging.ts";
import { writeFiles } from "../rates/names.ts";
import { simulate } from "../rates/raft/simulation.ts";
import type { Format, Switches } from "../rates/switches.ts";
import { findVerdict } from "../rates/verdict.ts";

const VARIED = [
  "five",
  "noop",
  "snapshots",
  "applyThread",
  "durableMachine",
  "smallMessages",
  "pipelining",
  "asyncWrites",
  "retries",
  "sessions",
  "equalCommands",
  "appliesEmpty",
  "resumed",
] as const;

/** In their second halves, a list or an answer looks like harm. */
const HARD_SEEDS = [12, 13, 19];
const SEEDS = new Set([...listSeeds({ daily: 3, long: 24, soak: 100 }), ...HARD_SEEDS]);

function record(seed: number, format: Format) {
  const random = new Random(seed);
  const on: Switches = { batches: true, preVote: true };
  for (const name of VARIED) on[name] = random.happens(400);
  const run = simulate(seed, on, undefined, { isRare: false });
  const lines = logCalls(run.calls, format, on).map(
    (it): Line => ({ ...it, applied: it.applied?.flat() }),
  );
  const check = (some: readonly Line[], header: Line = {}) =>
    findVerdict(
      writeFiles(run, some, format, on).map((file) => ({
        ...file,
        lines: [...(file.lines as Line[])].map((it) => (it.format ? { ...it, ...header } : it)),
      })),
    );
  return { on, lines, check };
}

describe.each(["no-log", "no-state"] as const)("%s", (format) => {
  test.each([...SEEDS])("run %i passes, unless a list has a wrong command", async (seed) => {
    const { on, lines, check } = record(seed, format);
    // Without lastApplied, equal commands after a snapshot fit at several indexes.
    const isOpen = on.equalCommands && format === "no-state";
    expect((await check(lines)).verdict).toMatch(isOpen ? /PASSED|UNCERTIFIED/ : /PASSED/);
    expect((await check(lines.slice(lines.length >> 1), { lateStart: true })).verdict).not.toBe(
      "FAILED",
    );

    const long = lines.findLast(({ applied }) => applied?.length > 1);
    if (long === undefined) return;
    long.applied[1] = { op: "add", value: -1 };
    const { verdict, why } = await check(lines);
    // Without states, the check may be unable to divide a list after a snapshot. It asks for `log`.
    const mayAsk = on.snapshots && format === "no-state";
    if (mayAsk && verdict === "NO VERDICT") expect(why).toContain("Add `log` to the state");
    else expect(verdict).toBe("FAILED");
  });
});
