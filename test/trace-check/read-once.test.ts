/** A clean pass parses each line once. The tests count, so a busy machine does not matter. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { chooseWorkers } from "../../src/cli/check/engine.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { checkTraces } from "../../trace-check/index.ts";
import {
  KEPT_BATCHES,
  type OnLineError,
  sectionsOf,
} from "../../trace-check/read/files/sections.ts";
import { Room, SharedReading } from "../../trace-check/read/files/shared-reading.ts";
import { invalid } from "../../trace-check/read/files/traces.ts";
import { runSync } from "../../trace-check/read/files/work.ts";
import { mapSections } from "../../trace-check/read/mapping/canonical.ts";
import { ROOT } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import type { Line } from "./damage/correct-runs.ts";
import { EMPTY, Script } from "./wire/script.ts";

/** A correct wire trace. No two of its lines are equal. */
function writeHeartbeats(count: number, change = (line: Line) => line): string[] {
  const script = new Script().elect(1, "2", 1);
  for (let beat = 0; beat < count; beat++) script.copy(1, "2", 1, EMPTY, []);
  return script.lines.map((line, at) => JSON.stringify(at === 0 ? line : change(line)));
}

/** How often the check of a folder parses each line after the header. */
async function countParses(lines: readonly string[], others: Record<string, string> = {}) {
  const folder = makeTemporaryFolder();
  const files = { "seed-1.ndjson": `${lines.join("\n")}\n`, ...others };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const counts = new Map<string, number>();
  const { parse } = JSON;
  const spy = vi.spyOn(JSON, "parse").mockImplementation((text, reviver) => {
    counts.set(text, (counts.get(text) ?? 0) + 1);
    return parse(text, reviver);
  });
  const report = await checkTraces(folder).finally(() => spy.mockRestore());
  expect(report).toMatchObject({ passed: true, certified: true });
  return { counts, ofLines: new Set(lines.slice(1).map((text) => counts.get(text))) };
}

const ONCE = new Set([1]);

test.each([
  ["a short wire trace", () => writeHeartbeats(50)],
  ["one with unknown fields", () => writeHeartbeats(600, (line) => ({ ...line, rack: "blue" }))],
  [
    "one in other spellings",
    () => writeHeartbeats(50).map((text) => text.replace("voteGranted", "vote_granted")),
  ],
  ["one that does not stay in memory", () => writeHeartbeats(16 * KEPT_BATCHES, addLongNote)],
  [
    "a handler trace",
    () => readFileSync(join(ROOT, "docs/examples/one-write.ndjson"), "utf8").trimEnd().split("\n"),
  ],
])("each line of %s is parsed once", async (_, write) => {
  expect((await countParses(write())).ofLines).toEqual(ONCE);
});

function addLongNote(line: Line): Line {
  return { ...line, note: "x".repeat(500) };
}

test("a text file beside a trace is not parsed, and costs no reading of the trace", async () => {
  const steps = "lockstep chaos steps\n71 start n1\n";
  const { counts, ofLines } = await countParses(writeHeartbeats(50), { "seed-1.steps": steps });
  expect(ofLines).toEqual(ONCE);
  expect(counts.has("71 start n1")).toBe(false);
});

test("lines that were read before a spelling was known are read again with it", async () => {
  const content = Buffer.from(writeHeartbeats(1).join("\n").replace("voteGranted", "granted"));
  const [section] = runSync(mapSections(await sectionsOf({ file: "a", content })));
  const readFirst = () => [...(section?.read() ?? [])].flat()[0];
  const before = readFirst();
  expect(section?.mapping?.known.size).toBe(1);
  expect(readFirst()).not.toBe(before);
  expect(readFirst()).toBe(readFirst());
});

describe("a shared reading", () => {
  /** Each batch has one line. */
  function share(count: number, invalidLine = 0) {
    function* open(onError?: OnLineError) {
      for (let line = 1; line <= count; line++) {
        try {
          if (line === invalidLine) invalid({ file: "a", line }, "", "it is wrong", "Correct it");
        } catch (error) {
          if (onError === undefined) throw error;
          onError(error as TraceFormatError);
          continue;
        }
        yield [{ value: {}, line }];
      }
    }
    const all = Array.from({ length: count }, (_, at) => at + 1);
    const valid = all.filter((line) => line !== invalidLine);
    return { reading: new SharedReading(open, new Room()), valid };
  }
  const listLines = (batches: Iterable<unknown>) =>
    ([...batches].flat() as { line: number }[]).map(({ line }) => line);

  test.each([3, KEPT_BATCHES, 2 * KEPT_BATCHES])("gives each reader all %i lines", (count) => {
    const { reading, valid } = share(count);
    const [overtaken, late] = [reading.read(), reading.read()];
    const firsts = [overtaken.next().value, late.next().value];
    expect(listLines(reading.read())).toEqual(valid);
    expect(listLines([firsts[0], ...overtaken])).toEqual(valid);
    reading.close();
    expect(listLines([firsts[1], ...late])).toEqual(valid);
    expect(listLines(reading.read())).toEqual(valid);
  });

  test.each([1, 5, KEPT_BATCHES + 5])("hides the invalid line %i from no reader", (line) => {
    const { reading, valid } = share(2 * KEPT_BATCHES, line);
    for (const _ of ["first", "second"]) {
      const onError = vi.fn();
      expect(listLines(reading.read(onError))).toEqual(valid);
      expect(onError).toHaveBeenCalledOnce();
      expect(() => [...reading.read()]).toThrow(TraceFormatError);
    }
    expect(() => [...share(2 * KEPT_BATCHES, line).reading.read()]).toThrow(TraceFormatError);
  });
});

test.each([
  [1, 1000, 1],
  [2, 50, 1],
  [2, 64, 2],
  [8, 50, 4],
  [8, 200, 6],
  [8, 1000, 8],
])("on %i cores, %i MB get %i threads", (cores, megabytes, threads) => {
  expect(chooseWorkers(megabytes * 2 ** 20, cores)).toBe(threads);
});
