/** Traces of one cluster share the compiled spec. Each must get the verdict that it gets alone. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import type { State } from "../../src/tla/engine/spec.ts";
import type { TraceEvent } from "../../src/trace/format.ts";
import { traceText } from "../../src/trace/writer.ts";
import { Events, Names, TraceWalk } from "../../trace-check/browser.ts";
import { checkSteps, sectionsOf, type TraceToCheck } from "../../trace-check/index.ts";
import { test } from "../temporary.ts";
import { mutate } from "../tla/engine/mutations.ts";
import { record } from "./record.ts";

const OF_ALL = { events: 300, timeouts: 60, crashes: 15, compactions: 10, reads: 10 };

/** The same execution where nobody logs nextIndex. */
function withoutNextIndex(trace: TraceToCheck): TraceToCheck {
  const variables = trace.header.variables.filter((variable) => variable !== "nextIndex");
  const events = trace.events.map(({ changed, ...event }): TraceEvent => {
    const { nextIndex: _, ...left } = changed ?? {};
    return Object.keys(left).length === 0 ? event : { ...event, changed: left };
  });
  return { ...trace, header: { ...trace.header, variables }, events };
}

const valid = record({ ...OF_ALL, seed: 31 });
const traces: readonly TraceToCheck[] = [
  valid,
  withoutNextIndex(record({ ...OF_ALL, seed: 32 })),
  record({ ...OF_ALL, seed: 33, servers: 5 }),
  ...Array.from({ length: 8 }, (_, seed) => mutate(valid, seed + 1)),
];

interface Walking {
  readonly walk: TraceWalk;
  readonly events: number;
  readonly records: Events;
  now: State;
  position: number;
  last: ReturnType<TraceWalk["step"]> | null;
}

function start(trace: TraceToCheck): Walking {
  const names = new Names(trace.header.servers);
  const walk = new TraceWalk(trace, names);
  const records = new Events(trace.events, names);
  return {
    walk,
    records,
    events: trace.events.length,
    now: walk.initial(),
    position: 0,
    last: null,
  };
}

/** Checks the next event. False if there is none, or the last one diverged. */
function goOn(walking: Walking): boolean {
  const { last, position, events, walk } = walking;
  if (position === events || (last !== null && "kind" in last)) return false;
  const step = walk.step(walking.now, walking.records.at(position));
  walking.last = step;
  walking.position++;
  if ("after" in step) walking.now = step.after;
  return true;
}

function toEnd(walkings: readonly Walking[]): readonly Walking[] {
  let left = walkings;
  while (left.length > 0) left = left.filter(goOn);
  return walkings;
}

const resultOf = ({ position, last, now }: Walking) => ({ position, last, now });

test("traces that are checked alternately, one event each, get the same results as alone", () => {
  const alone = traces.flatMap((trace) => toEnd([start(trace)])).map(resultOf);
  const inTurns = toEnd(traces.map(start)).map(resultOf);
  expect(inTurns).toEqual(alone);
  const isWhole = alone.map(({ position }, each) => position === traces[each]?.events.length);
  expect(isWhole.slice(0, 3)).toEqual([true, true, true]);
  expect(isWhole.filter((whole) => !whole).length).toBeGreaterThan(2);
});

test("files that are checked together get the same results as alone", async ({ folder }) => {
  const files = traces.map((_, each) => join(folder, `${each}.ndjson`));
  for (const [each, { header, events }] of traces.entries()) {
    await writeFile(files[each] ?? "", traceText(header, events));
  }
  const checkFile = async (file: string) =>
    await checkSteps(await sectionsOf({ file }), null).catch(String);
  const alone = [];
  for (const file of files) alone.push(await checkFile(file));
  const atOnce = await Promise.all(files.map((file) => checkFile(file)));
  expect(atOnce).toEqual(alone);
  expect(alone.slice(0, 3)).toMatchObject(Array(3).fill({ events: expect.any(Number) }));
});
