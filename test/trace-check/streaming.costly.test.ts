import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { beforeAll, expect, test } from "vitest";
import { traceText } from "../../src/trace/writer.ts";
import {
  checkPaths,
  checkSteps,
  createCompiledEngine,
  createFileEngine,
  Receipts,
  readWords,
  sectionsOf,
} from "../../trace-check/index.ts";
import { isLong } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { mutate } from "../tla/engine/mutations.ts";
import { record } from "./record.ts";

const folder = makeTemporaryFolder();

beforeAll(async () => {
  const bases = [
    record({ seed: 21, events: 400, timeouts: 60, crashes: 15 }),
    record({ seed: 22, events: 400, timeouts: 60, crashes: 10, servers: 5 }),
  ];
  for (const [position, base] of bases.entries()) {
    const text = traceText(base.header, base.events);
    await writeFile(join(folder, `${position}-valid.ndjson`), text);
    await writeFile(join(folder, `${position}-torn.ndjson`), text.slice(0, -20));
    for (let seed = 1; seed <= (isLong ? 25 : 6); seed++) {
      const { header, events } = mutate(base, seed);
      await writeFile(join(folder, `${position}-${seed}.ndjson`), traceText(header, events));
    }
  }
});

test("a streamed file gets the same verdict as one that is loaded whole", async () => {
  const words = readWords();
  const options = { words, countRules: true };
  const whole = await checkPaths([folder], { ...options, engine: createCompiledEngine() });
  const inOneGo = await checkPaths([folder], { ...options, engine: createFileEngine(1) });
  expect({ ...inOneGo, eventsPerSecond: 0 }).toEqual({ ...whole, eventsPerSecond: 0 });
  expect(whole.valid).toBeGreaterThan(2);
  expect(whole.invalid).toBeGreaterThan(5);
  expect(whole.malformed.length).toBeGreaterThan(2);
});

const recorded = record({ seed: 24, events: 2500, timeouts: 60, servers: 5 });
const text = traceText(recorded.header, recorded.events);
const sectionsIn = (content: string | Buffer) =>
  sectionsOf({ file: "trace", content: Buffer.from(content) });

test.each(
  Object.entries({
    "as the format has it": text,
    "with a byte-order mark and CRLF": `\ufeff${text.replaceAll("\n", "\r\n")}`,
    compressed: gzipSync(text),
    "in UTF-16": Buffer.from(`\ufeff${text}`, "utf16le"),
    "behind a logger's prefix": text.replace(/^\{/gm, "12:00 INFO {"),
    "in snake case": text.replaceAll('"prevLogIndex"', '"prev_log_index"'),
    "in UTF-16 with CR alone": Buffer.from(
      `\ufeff${text}`.replaceAll("\n", "\r").replace('"name":"', "$&上"),
      "utf16le",
    ),
  }),
)("a trace %s is checked while it is read", async (_, content) => {
  expect(await checkSteps(await sectionsIn(content), null)).toMatchObject({ events: 2500 });
});

test("receipts are counted in the lines as in the events", async () => {
  const inLines = await Receipts.in(
    await sectionsIn(text.replaceAll('"received":', '"received" : ')),
  );
  const ids = recorded.events.flatMap(({ sent = [] }) => sent.map(({ id }) => id));
  const expected = ids.map(
    (id) => recorded.events.filter(({ received }) => received === id).length,
  );
  expect(ids.map((id) => inLines.count(id))).toEqual(expected);
  expect(new Set(expected).size).toBeGreaterThan(1);
});

test("a receipt that the count misses does not change the verdict", async () => {
  const content = Buffer.from(text.replaceAll('"received":"n', '"received":"\\u006e'));
  expect(await checkSteps(await sectionsIn(content), null)).toBeNull();
  const options = { engine: createFileEngine(1), words: new Map() };
  expect(await checkPaths([{ file: "trace", content }], options)).toMatchObject({ valid: 1 });
});

test("many receipts, many messages and an id far ahead are not forgotten early", () => {
  const receipts = new Receipts();
  for (let i = 0; i < 300; i++) receipts.add("a:1:1");
  for (let i = 0; i < 3; i++) receipts.add("a:1:6");
  for (const id of ["a:1:4", "a:2000000000:1"]) receipts.add(id);
  const ids = ["a:1:1", "a:1:2", "a:1:4", "a:1:6", "a:2000000000:1"];
  expect(ids.map((id) => receipts.count(id))).toEqual([Number.POSITIVE_INFINITY, 0, 1, 3, 1]);
});
