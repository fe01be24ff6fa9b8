/** A small Raft under the chaos test, with each safe and each unsafe order of its writes. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../../src/check.ts";
import { run } from "../../../loggers/wire/folder.ts";
import { chooseCount, sample } from "../../../sample.ts";
import { makeTemporaryFolder } from "../../../temporary.ts";
import type { Line } from "../../damage/correct-runs.ts";
import { saveFiles, toText } from "../../suite/traces.ts";
import { SAFE, UNSAFE } from "./designs.ts";

const RUNS = chooseCount({ daily: 4, long: 24, soak: 120 });

function play(words: readonly string[], firstSeed = 1) {
  const folder = makeTemporaryFolder();
  const env = { LOCKSTEP_SEEDS: `${firstSeed}-${RUNS}`, LOCKSTEP_TRACES: folder };
  const result = run(["node", "play.ts", ...words].join(" "), import.meta.dirname, env);
  const read = (file: string) => readFileSync(file, "utf8").trimEnd().split("\n");
  const traces = globSync(join(folder, "*/*.ndjson")).map((file) =>
    read(file).map((line): Line => JSON.parse(line)),
  );
  return { ...result, traces };
}

const DAILY = ["book", "rejectsBeforeTerm", "replyBeforeVote", "cutBeforeSnapshot"];
const listDesigns = (all: typeof SAFE) =>
  sample(Object.entries(all), ([design]) => DAILY.includes(design));

test.for(listDesigns(SAFE))("%s is green", ([design, allow]) => {
  const { status, output } = play([design, ...allow]);
  expect(status, output).toBe(0);
  for (const name of allow) expect(output).toContain(`assumed: ${name}`);
});

test("the book's order is green on ordered links", () => {
  const { status, output } = play(["book", "ordered"]);
  expect(status, output).toBe(0);
});

/** A chaos test ends after a few red runs. So another one goes on with the next seed. */
function playAll(design: string): Line[][] {
  const traces: Line[][] = [];
  while (traces.length < RUNS) {
    const next = play([design], traces.length + 1);
    expect(next.traces, next.output).not.toEqual([]);
    traces.push(...next.traces);
  }
  return traces;
}

// Each trace is cut at that line, so no later crash can be the cause.
test.for(listDesigns(UNSAFE))("%s is red as soon as it occurs", async ([design, names]) => {
  const cut = playAll(design).flatMap((lines, at) => {
    const end = lines.findIndex(({ note }) => note === "early");
    return end < 0 ? [] : [[`${at}.ndjson`, toText({ lines: lines.slice(0, end) })] as const];
  });
  expect(cut).not.toEqual([]);
  const { rows } = await checkTraces(saveFiles(Object.fromEntries(cut)));
  const isFound = ({ accepted, causes, assumptions = [] }: (typeof rows)[number]) =>
    !accepted && [...causes, ...assumptions].some(({ name }) => names.includes(name));
  console.log(`${design}: in ${cut.length} of ${RUNS} runs, red in ${rows.filter(isFound).length}`);
  expect(rows.filter((row) => !isFound(row))).toEqual([]);
});
