import { expect, test } from "vitest";
import { batches, prepare } from "../../trace-check/search/tlc/prepare.ts";
import { literalModules } from "../../trace-check/search/tlc/workspace.ts";
import { record } from "./record.ts";
import { TLC_MILLISECONDS, tlcForTests } from "./tlc.ts";

const tlc = tlcForTests();

const traces = [3, 5, 3, 3, 5, 2].map((servers, position) =>
  prepare(record({ seed: position + 1, servers, events: 100 })),
);

/** The batches, each as the positions of its traces. */
function placesIn(all: typeof traces, limits = { events: 1e6, bytes: 1e9 }) {
  return batches(all, limits)
    .map((batch) => batch.map((trace) => all.indexOf(trace)))
    .sort();
}

test("traces of one cluster size are batched together, in their order", () => {
  expect(placesIn(traces)).toEqual([[0, 2, 3], [1, 4], [5]]);
});

test("traces whose members change are batched together, whoever votes at first", () => {
  const recorded = record({ seed: 1, servers: 3, events: 50 });
  const [one = "", ...others] = recorded.header.servers;
  const begun = [undefined, [one], others].map((voters) =>
    prepare({ ...recorded, header: { ...recorded.header, ...(voters && { voters }) } }),
  );
  expect(placesIn(begun)).toEqual([[0], [1, 2]]);
});

test("a batch is cut at its events, and at its bytes", () => {
  expect(placesIn(traces, { events: 250, bytes: 1e9 })).toEqual([[0, 2], [1, 4], [3], [5]]);
  expect(placesIn(traces, { events: 1e6, bytes: 1 })).toEqual([[0], [1], [2], [3], [4], [5]]);
});

test("literals are cut into modules that SANY can parse", () => {
  const [trace] = traces;
  if (trace === undefined) throw new Error("no trace");
  const events = Array.from({ length: 300 }, () => trace.events).flat();
  const modules = literalModules([{ ...trace, events }]);
  expect(modules.size).toBeGreaterThan(3);
  for (const lines of modules.values()) expect(lines.join().length).toBeLessThan(6_000_000);
});

test("verdicts come in the order of the traces, whatever the batches", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const mixed = [3, 5, 3].map((servers, position) =>
    record({ seed: position + 1, servers, events: 60 }),
  );
  const verdicts = await tlc({ eventsPerRun: 100 }).check(mixed);
  expect(verdicts.map(({ trace }) => trace)).toEqual(mixed.map(({ name }) => name));
  expect(verdicts.every(({ divergence }) => divergence === null)).toBe(true);
});
