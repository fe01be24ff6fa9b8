/** The fast way for a step trace passes only what the lenient way passes, with the same counts. */
import { gzipSync } from "node:zlib";
import { expect, test, vi } from "vitest";
import { RULES } from "../../src/trace/protocol/index.ts";
import { traceText } from "../../src/trace/writer.ts";
import {
  checkExactSteps,
  checkPaths,
  checkSteps,
  createFileEngine,
  sectionsOf,
  type TraceToCheck,
} from "../../trace-check/index.ts";
import { noteText } from "../../trace-check/read/files/note.ts";
import { checkExactExecution } from "../../trace-check/steps/exact-steps.ts";
import { listSeeds } from "../sample.ts";
import { mutate } from "../tla/engine/mutations.ts";
import { record } from "./record.ts";

const recorded = record({ seed: 31, events: 800, timeouts: 40, servers: 7, reads: 40 });
const text = traceText(recorded.header, recorded.events);
const [headerLine = "", ...lines] = text.trimEnd().split("\n");

const sourceOf = (content: string | Buffer, file = "trace") => ({
  file,
  content: Buffer.from(content),
});
const fast = (content: string | Buffer) => checkExactSteps([sourceOf(content)], { rules: RULES });
const lenient = async (content: string | Buffer) =>
  checkSteps(await sectionsOf(sourceOf(content)), RULES);

/** The trace with every third line changed. */
const mixed = (change: (line: string) => string) =>
  [headerLine, ...lines.map((line, number) => (number % 3 === 0 ? change(line) : line))].join("\n");

test.each(
  Object.entries({
    "usual lines": text,
    "CRLF, and blank lines": `${text.replaceAll("\n", "\r\n")}\r\n\n`,
    "no last newline": text.trimEnd(),
    // It is decompressed in small chunks, which end inside lines.
    gzip: gzipSync(text),
    "spaces in some lines": mixed((line) => ` ${line.replaceAll('":', '": ')} `),
    "notes in some lines": mixed((line) => line.replace(/\}$/, ',"note":"é"}')),
    "another order in some lines": mixed((line) =>
      JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(line)).reverse())),
    ),
    "a line that is longer than a chunk": gzipSync(
      text.replace(/"seq":5,/, `$&"note":"${"x".repeat(100_000)}",`),
    ),
    "variables of another role": text.replace(
      '"role":"Follower"',
      '$&,"votesGranted":["n1","n2"],"matchIndex":{},"round":3',
    ),
  }),
)("a file with %s gets the counts of the lenient way", async (_, content) => {
  const counts = await fast(content);
  expect(counts).toMatchObject({ events: lines.length });
  expect(counts).toEqual(await lenient(content));
});

test.each(
  Object.entries({
    "no event": `${headerLine}\n`,
    nothing: "",
    "a second trace": text + text,
    "a last line that is cut off": text.slice(0, -5),
    "an incomplete gzip": gzipSync(text).subarray(0, -4),
    "another spelling": text.replace('"prevLogIndex"', '"prev_log_index"'),
    "a double key": text.replace('"seq":9,', '"seq":9,"seq":9,'),
    "a double key in the header": text.replace('"version":1,', '"version":1,"version":1,'),
    "bytes that are not UTF-8": Buffer.from(text.replaceAll("set x", "\xff"), "latin1"),
    "one server of an execution": text.replace('"version":1,', '$&"server":"n1","execution":"e",'),
  }),
)("a file with %s is left to the lenient way", async (_, content) => {
  expect(await fast(content)).toBeNull();
});

test("a receipt beyond the look-ahead is left to the lenient way", async () => {
  const within = (lookAheadBytes: number, content: string) =>
    checkExactSteps([sourceOf(content)], { rules: RULES, lookAheadBytes });
  const padded = (note: string) => mixed((line) => line.replace(/\}$/, `,"note":"${note}"}`));
  const long = padded("x".repeat(1000));
  expect(await within(0, long)).toBeNull();
  expect(await within(0.9 * long.length, long)).toEqual(await lenient(long));
});

async function sectionsByServer({ header, events }: TraceToCheck) {
  const files = header.servers.map((server) => {
    const own = events.filter((event) => event.server === server);
    return sourceOf(traceText({ ...header, server, execution: "e" }, own), server);
  });
  return (await Promise.all(files.map(sectionsOf))).flat();
}

test("both ways agree on changed traces, in one file and in a file for each server", async () => {
  const base = record({ seed: 32, events: 200, timeouts: 40, compactions: 40 });
  const changed = listSeeds({ daily: 40, long: 200, soak: 2000 }).map((seed) => mutate(base, seed));
  const verdicts = new Set<boolean>();
  for (const trace of [base, ...changed]) {
    const whole = traceText(trace.header, trace.events);
    const counts = await fast(whole);
    if (counts !== null || trace === base) expect(counts).toEqual(await lenient(whole));
    const sections = await sectionsByServer(trace);
    const joined = await checkExactExecution(sections, RULES);
    if (joined !== null || trace === base)
      expect(joined).toEqual(await checkSteps(sections, RULES));
    verdicts.add(counts !== null && joined !== null);
  }
  expect(verdicts).toEqual(new Set([true, false]));
});

test("a check reads a valid, exact file once", async () => {
  const content = Buffer.from(text);
  // Each reading asks once for the memory of the bytes.
  const readings = vi.fn(() => Reflect.get(Uint8Array.prototype, "buffer", content));
  Object.defineProperty(content, "buffer", { get: readings });
  const result = await checkPaths([{ file: "trace", content }], { engine: createFileEngine(1) });
  expect(result.valid).toBe(1);
  expect(readings).toHaveBeenCalledOnce();
});

test("a valid step trace gets the note that --allow does not apply", async () => {
  const options = { engine: createFileEngine(1), allow: ["VoteIsFree"] };
  const { notes } = await checkPaths([sourceOf(text)], options);
  expect(notes.map(noteText)).toEqual([expect.stringContaining("--allow does not apply")]);
});
