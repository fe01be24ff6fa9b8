/** How often the check parses a line, for each verdict. Unlike a time, that count is the same on any machine. */
import { expect, test } from "vitest";
import { generateTrace, type LongTrace } from "../../../tools/bench/long-trace.ts";
import { RECENT_CALLS } from "../../../trace-check/checks/certifying.ts";
import { checkPaths } from "../../../trace-check/run/check.ts";
import { createFileEngine } from "../../../trace-check/search/steps/watch.ts";
import type { Line } from "../damage/correct-runs.ts";
import { findVerdict } from "../rates/verdict.ts";

/** Just enough for the passes that forget. */
const LINES = 2 * RECENT_CALLS + 200;

const write = (format: LongTrace["format"], more: Partial<LongTrace> = {}): Line[] => [
  ...generateTrace({ format, lines: LINES, ...more }),
];

/** Counts for a line in the middle. The surveys read the first lines once more. */
async function countParses(lines: readonly Line[]) {
  const watched = JSON.stringify(lines[lines.length >> 1]);
  const { parse } = JSON;
  let parses = 0;
  JSON.parse = (text, reviver) => {
    if (text === watched) parses++;
    return parse(text, reviver);
  };
  try {
    return { verdict: (await findVerdict([{ lines }])).verdict, parses };
  } finally {
    JSON.parse = parse;
  }
}

function loseLine(lines: readonly Line[]): Line[] {
  const lost = lines.slice(0, -20).findLast(({ received }) => received?.entries);
  return lines.filter((it) => it !== lost);
}

const beginLate = ([header, ...lines]: readonly Line[]) => [
  { ...header, lateStart: true },
  ...lines.slice(50),
];
const INVALID = { server: "n1", sent: [{ type: "RequestVoteRequest", to: "n2", term: "soon" }] };
const SKIPS_AN_INDEX = [1, 3].map((index) => ({ server: "n2", applied: { index } }));

test.each<[name: string, verdict: string, parses: number, write: () => Line[]]>([
  ["calls", "PASSED", 1, () => write("handlers")],
  ["calls of 200 groups", "PASSED", 2, () => write("handlers", { groups: 200, lines: 2000 })],
  ["calls with a fault", "FAILED", 4, () => write("handlers", { fails: true })],
  ["calls with an invalid line", "NO VERDICT", 5, () => [...write("handlers"), INVALID]],
  ["late calls with a lost line", "UNCERTIFIED", 7, () => beginLate(loseLine(write("handlers")))],
  ["late calls with a fault", "FAILED", 7, () => beginLate(write("handlers", { fails: true }))],
  ["messages", "PASSED", 1, () => write("wire")],
  ["messages with a fault", "FAILED", 1, () => write("wire", { fails: true })],
  ["messages with an invalid line", "NO VERDICT", 1, () => [...write("wire"), INVALID]],
  ["messages with a skipped index", "UNCERTIFIED", 1, () => [...write("wire"), ...SKIPS_AN_INDEX]],
])("%s are %s, and a line is parsed %i times", async (_, verdict, parses, writeLines) => {
  expect(await countParses(writeLines())).toEqual({ verdict, parses });
});

test("even a short trace says what its check is doing", async () => {
  const lines = write("handlers", { lines: 20, fails: true }).map(
    (it) => `${JSON.stringify(it)}\n`,
  );
  const texts: string[] = [];
  let describe = () => "";
  const options = {
    engine: createFileEngine(1),
    onStage: (text: () => string) => {
      describe = text;
      texts.push(text());
    },
  };
  await checkPaths([{ file: "run", content: Buffer.from(lines.join("")) }], options);
  expect(texts).toEqual(["run: surveying the lines, pass 1: read 21 of 21 lines"]);
  // The trace is read once. A timer that asks again gets the later activity.
  expect(describe()).toMatch(/^run: finding the lines for the report/);
});
