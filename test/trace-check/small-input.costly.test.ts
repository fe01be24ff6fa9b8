import * as fc from "fast-check";
import { expect, test } from "vitest";
import { equal, record, recordShape, tuple } from "../../src/tla/engine/runtime.ts";
import type { State } from "../../src/tla/engine/spec.ts";
import type { Value } from "../../src/tla/engine/values.ts";
import { compile } from "../../trace-check/kernel/spec.ts";
import { readHandlerHeader } from "../../trace-check/read/handlers/call.ts";
import { Cluster } from "../../trace-check/search/safe-raft/cluster.ts";
import { MAX_INITIAL_INDEX } from "../../trace-check/search/safe-raft/start.ts";
import { HEADER } from "./handlers/lines.ts";
import { appending, checkWithHeap, replicating } from "./small-input.setup.ts";

test("initial snapshots at the limit need little memory", async () => {
  const state = { currentTerm: 1, log: [], snapshotIndex: MAX_INITIAL_INDEX, snapshotTerm: 1 };
  const initial = HEADER.servers.map((server) => ({ server, initial: true, state }));
  const campaigns = { ...state, currentTerm: 2, votedFor: "n1", role: "Candidate" };
  const lines = [HEADER, ...initial, { server: "n1", state: campaigns }];
  expect(await checkWithHeap(160, lines, "--allow=exceedsLimit")).toMatchObject({
    exitCode: 0,
    engine: "compiled",
    basis: { committed: MAX_INITIAL_INDEX },
  });
});

test("a trace that fills the heap has no verdict, and the report says how to get one", async () => {
  expect(await checkWithHeap(48, appending(10_000), "--engine=compiled")).toMatchObject({
    exitCode: 3,
    passed: false,
    malformed: [{ message: expect.stringContaining("--max-old-space-size") }],
  });
});

test("large batches end in the message about memory, and not in an abort of V8", async () => {
  const leader = { currentTerm: 1, votedFor: "n1", role: "Leader" };
  const calls = Array.from({ length: 1000 }, (_, call) => {
    const applied = Array.from({ length: 64 }, (_, at) => `put k${at} ${call}`);
    const log = [64 * call + 1, applied.map((command) => ({ term: 1, command }))];
    return { server: "n1", applied, state: { ...leader, log, commitIndex: 64 * (call + 1) } };
  });
  const header = { ...HEADER, servers: ["n1"] };
  const { malformed, uncertified } = await checkWithHeap(56, [header, ...calls]);
  expect(malformed[0]?.message ?? uncertified[0]?.reason).toContain("--max-old-space-size=224");
  expect(await checkWithHeap(56, [header, ...calls.slice(0, 20)])).toMatchObject({
    certified: true,
  });
});

test.each([
  [64, 50, 2000],
  [48, 5, 24_000],
])(
  "a heap of %i MiB gives advice for a wire trace with %i batches of %i",
  async (heap, ...size) => {
    const { malformed, uncertified } = await checkWithHeap(heap, replicating(...size));
    expect(malformed[0]?.message ?? uncertified[0]?.reason).toContain("--max-old-space-size");
  },
);

test("very long commands end in the message about memory too", async () => {
  const lengthen = (_: string, value: unknown) =>
    typeof value === "string" && /^c\d$/.test(value) ? value.padEnd(8_000_000, "x") : value;
  const lines = JSON.parse(JSON.stringify(replicating(3, 1), lengthen));
  const { malformed, uncertified } = await checkWithHeap(64, lines);
  expect(malformed[0]?.message ?? uncertified[0]?.reason).toContain("--max-old-space-size");
});

test("a small heap still has room for a large batch, and for a long command", async () => {
  const lines = JSON.stringify(replicating(2, 2000)).replaceAll('"c7"', `"${"x".repeat(2 ** 19)}"`);
  expect(await checkWithHeap(64, JSON.parse(lines))).toMatchObject({ certified: true });
});

test.each([
  ["its steps", 96, 400],
  ["its certificate", 56, 200],
])("a trace is UNCERTIFIED if only %s would fill the heap", async (_, mebibytes, entries) => {
  expect(await checkWithHeap(mebibytes, appending(entries), "--engine=compiled")).toMatchObject({
    exitCode: 1,
    certified: false,
    uncertified: [{ reason: expect.stringContaining("--max-old-space-size") }],
  });
});

test("IsStart and Init give the same result for a compressed start as for the original", async () => {
  const { spec, start } = new Cluster(readHandlerHeader(HEADER), false);
  const entryShape = recordShape(["term", "command", "configuration"]);
  const startShape = recordShape(
    "currentTerm votedFor log commitIndex committed firstTerm leader".split(" "),
  );
  const entries = [1, 1, 2].map((term, at) => record(entryShape, [term, at, start.configuration]));
  // Most logs are parts of one log, so that many starts are valid. Some have one other entry.
  const part = fc.record({ length: fc.nat(8), commit: fc.nat(3), other: fc.nat(40) });
  let compared = 0;
  const agrees = fc.property(
    fc.nat(4),
    fc.nat(8),
    fc.tuple(part, part, part, part),
    (a, b, parts) => {
      const [committed, ...logs] = parts.map(({ length, other }) =>
        tuple(
          Array.from(
            { length },
            (_, at) => entries[at === other ? 1 : at < a ? 0 : at < b ? 1 : 2] as Value,
          ),
        ),
      );
      const commits = tuple(parts.slice(1).map(({ commit }) => commit));
      const fields = [
        tuple([2, 2, 2]),
        tuple([0, 0, 0]),
        tuple(logs),
        commits,
        committed as Value,
        3,
        0,
      ];
      const whole = record(startShape, fields);
      const isValid = spec.begin(whole, [false, false, false], false);
      const compiled = compile("SafeSteps", 3);
      const { IsStart, StepsInit } = compiled.operators as Record<
        string,
        (...all: unknown[]) => unknown
      >;
      // Asking for a rule gives the compiled spec the whole start again.
      spec.holds("none");
      expect(isValid).toBe(IsStart?.(spec.dialect, whole));
      if (!isValid) return;
      const state: State = compiled.blank();
      StepsInit?.(state, () => {
        for (const name of compiled.variables)
          expect(equal(state[name] as Value, spec.state[name] as Value), name).toBe(true);
        compared++;
      });
    },
  );
  await fc.assert(agrees, { seed: 1, numRuns: 1000 });
  expect(compared).toBeGreaterThan(100);
  expect(compared).toBeLessThan(900);
});
