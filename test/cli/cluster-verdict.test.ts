/** What `lockstep cluster` reports about a run, and how it exits. */

import { describe, expect, test } from "vitest";
import type { CommandIo } from "../../src/cli/command.ts";
import { noChaos } from "../../src/server/cluster/chaos/injector.ts";
import { History, type HistoryVerdict } from "../../src/server/cluster/workload/history.ts";
import { parseClusterArguments } from "../../src/server/commands/cluster/arguments.ts";
import {
  type CheckedRun,
  documentOf,
  exitCodeOf,
  summaryText,
  verdictOf,
} from "../../src/server/commands/cluster/summary.ts";
import { withoutMarks } from "../../src/support/keep-whole.ts";
import { ACTIONS } from "../../src/trace/format.ts";
import { emptyBasis, Tally } from "../../trace-check/index.ts";

const io: CommandIo = { stdout: () => {}, stderr: () => {}, env: {}, color: false };

/** A run in which everything but the history is correct. */
function runWith(history: HistoryVerdict): CheckedRun {
  return {
    options: parseClusterArguments(["--seed", "1", "--out", "nowhere-that-exists"]),
    seconds: 1,
    result: {
      traces: ["s1.ndjson"],
      chaos: noChaos(),
      history,
      historyFile: "history.jsonl",
      acknowledged: 1,
      lost: null,
      difference: null,
      failures: [],
      memberChanges: null,
      clientFailures: {},
      interruptedAfter: null,
      seconds: 1,
    },
    check: {
      ...new Tally("compiled").result(),
      traces: 1,
      events: 9,
      valid: 1,
      invalid: 0,
      coverage: Object.fromEntries(
        ACTIONS.map((action) => [action, 1]),
      ) as CheckedRun["check"]["coverage"],
      rules: null,
      eventsPerSecond: 1,
      divergences: [],
      differences: [],
      allowed: [],
      basis: emptyBasis(),
      malformed: [],
      notes: [],
    },
  };
}

/** The history of a client that reads a key which nobody has written. */
function historyOfRead(value: string | null): HistoryVerdict {
  const history = new History(() => {});
  history.answer(history.invoke(1, { type: "get", key: "k" }), { status: "done", value });
  return history.finish();
}

describe("what lockstep cluster reports about a run", () => {
  test("uses singular and plural correctly", () => {
    const text = withoutMarks(summaryText(runWith(historyOfRead(null)), io));
    expect(text).toContain("1 operation on 1 key, as one store could have answered it");
    expect(text).toContain("1 acknowledged command, on the disks of a majority");
    expect(text).not.toMatch(/\b1 [a-z]+s\b/);
  });

  test("holds if everything was decided, and nothing is wrong", () => {
    const run = runWith(historyOfRead(null));
    expect(verdictOf(run)).toBe("holds");
    expect(exitCodeOf(run)).toBe(0);
    expect(withoutMarks(summaryText(run, io))).toContain("PASSED: everything holds.");
    expect(JSON.parse(documentOf(run))).toMatchObject({ holds: true, verdict: "holds" });
  });

  test("is violated where a history is not linearizable", () => {
    const run = runWith(historyOfRead("from nowhere"));
    expect(verdictOf(run)).toBe("violated");
    expect(exitCodeOf(run)).toBe(1);
    expect(JSON.parse(documentOf(run))).toMatchObject({ holds: false, verdict: "violated" });
  });

  test("is undecided if a history is too large to check", () => {
    const run = runWith({ ...historyOfRead(null), undecided: ["k"] });
    expect(verdictOf(run)).toBe("undecided");
    expect(exitCodeOf(run)).toBe(3);
    const text = withoutMarks(summaryText(run, io));
    expect(text).not.toContain("PASSED");
    expect(text).toContain("some histories are too large to check");
    expect(text).toMatch(/^\? linearizable .*; too large to check: k,/m);
    expect(text).toContain("Again: lockstep cluster");
    expect(JSON.parse(documentOf(run))).toMatchObject({ holds: false, verdict: "undecided" });
    const violated: CheckedRun = { ...run, result: { ...run.result, failures: ["s1 ended"] } };
    expect(exitCodeOf(violated)).toBe(1);
  });
});

test("faults that Windows cannot have are unsupported there, and named", () => {
  const parse = () => parseClusterArguments(["--chaos", "--out", "nowhere-that-exists"], "win32");
  expect(parse).toThrow("--chaos pauses processes by SIGSTOP, which Windows does not have");
});

test("the command that repeats a run has every option of its load", () => {
  const out = ["--out", "nowhere-that-exists"];
  const options = parseClusterArguments(["--pause", "0", "--burst", "5", "--clients", "2", ...out]);
  const { again } = JSON.parse(documentOf({ ...runWith(historyOfRead(null)), options }));
  expect(parseClusterArguments([...again.split(" ").slice(2), ...out])).toEqual(options);
});
