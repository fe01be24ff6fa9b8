/** How often the verdict is right, on runs of a Raft whose oracle knows the truth. */

import { beforeAll, expect, test } from "vitest";
import { isLong, isSoak, listSeeds } from "../../sample.ts";
import { countAllowed } from "./chance.ts";
import { type Drawn, draw, TRUTHS } from "./draw.ts";
import { HARD_CASES } from "./hard-cases.ts";
import { DESIGNS, FORMATS, NAMES, SLIPS, STYLES, type Switch } from "./switches.ts";
import { findVerdict, type Outcome, VERDICTS } from "./verdict.ts";

type Result = Omit<Drawn, "run" | "calls" | "files"> & Outcome;

const results: Result[] = [];
const hardCases = new Set<string>();

const select = (fits: (result: Result) => unknown) => results.filter(fits);
const isPlain = ({ bug, slip }: Result) => !bug && !slip;
const isSparse = ({ format }: Result) => format === "no-log" || format === "no-state";
const summarize = ({ seed, format, bug, slip, verdict, why }: Result) =>
  `draw(${seed}), ${format}, ${bug ?? "correct"}, ${slip ?? "no slip"}: ${verdict} ${why}`;

beforeAll(async () => {
  for (const seed of listSeeds({ daily: 60, long: 250, soak: 1000 })) {
    const drawn = draw(seed);
    const { run, calls, files, ...labels } = drawn;
    const result = { ...labels, ...(await findVerdict(files)) };
    results.push(result);
    for (const [name, isIn] of Object.entries(HARD_CASES))
      if (isPlain(result) && isIn(drawn)) hardCases.add(name);
  }
  if (isLong) printTables();
});

/** The tables of docs/measurements.md. */
function printTables(): void {
  const byTruth = TRUTHS.map((truth) => [truth, countVerdicts((it) => it.truth === truth)]);
  console.table(Object.fromEntries(byTruth));
  console.table({
    "correct: wire, or whole states": countVerdicts((it) => isPlain(it) && !isSparse(it)),
    "correct: no log, or no state": countVerdicts((it) => isPlain(it) && isSparse(it)),
    "correct: a logging mistake": countVerdicts(({ bug, slip }) => !bug && slip),
  });
}

/** With no option, a pass that needs an assumption is UNCERTIFIED. */
function countVerdicts(fits: (result: Result) => unknown) {
  const runs = select(fits);
  const count = (verdict: string) =>
    runs.filter((it) => (it.assumptions ? "UNCERTIFIED" : it.verdict) === verdict).length;
  return { runs: runs.length, ...Object.fromEntries(VERDICTS.map((it) => [it, count(it)])) };
}

test("no run is FAILED unless a bug has acted, even with a mistake in its logging", () => {
  expect(select(({ bug, slip }) => !bug && slip)).not.toEqual([]);
  expect(select(({ truth }) => truth === "bug never acted")).not.toEqual([]);
  expect(select((it) => !it.hasActed && it.verdict === "FAILED").map(summarize)).toEqual([]);
});

test.for([
  { percent: 99, sparse: false, name: "wire traces and whole states" },
  { percent: 85, sparse: true, name: "handler traces without a log or a state" },
])("$percent % of the correct $name are certified", ({ percent, sparse }) => {
  const runs = select((it) => isPlain(it) && isSparse(it) === sparse);
  const missed = runs.filter(({ verdict }) => verdict !== "PASSED").map(summarize);
  // The checker is tuned on the fixed seeds, so they keep the higher bound.
  const allowed = countAllowed(runs.length, isSoak ? percent / 100 : 0.99);
  expect(missed.length, missed.join("\n")).toBeLessThanOrEqual(allowed);
});

test("95 % of the certified wire traces and whole states need no assumption", () => {
  const runs = select((it) => isPlain(it) && !isSparse(it) && it.verdict === "PASSED");
  const missed = runs.flatMap((it) => (it.assumptions ? summarize(it) + it.assumptions : []));
  if (isLong) console.log([`${missed.length} of ${runs.length} need one`, ...missed].join("\n"));
  expect(missed.length, missed.join("\n")).toBeLessThanOrEqual(countAllowed(runs.length, 0.95));
});

test("visible harm is FAILED. Behind a logging mistake, it may be a question", async () => {
  const runs = select(({ truth }) => truth === "visible harm");
  const missed = runs.filter(
    ({ slip, verdict }) => verdict !== "FAILED" && !(slip && verdict === "NO VERDICT"),
  );
  expect(runs).not.toEqual([]);
  // The generator leaves out an empty list. Only its user knows that, so the check may ask.
  const answer = "line.applied=applied|[]";
  for (const result of missed) {
    expect(result.verdict, summarize(result)).toBe("NO VERDICT");
    const answered = await findVerdict(draw(result.seed).files, { read: [answer] });
    expect(answered.verdict, summarize(result)).toBe("FAILED");
  }
});

// In many of the others, the bug never acts.
test("a third of the runs with a bug and no logging mistake are FAILED", () => {
  const runs = select(({ bug, slip }) => bug && !slip);
  const missed = runs.filter(({ verdict }) => verdict !== "FAILED");
  expect(missed.length).toBeLessThanOrEqual(countAllowed(runs.length, 1 / 3));
});

test("the correct runs have each hard case and each format", () => {
  expect(hardCases).toEqual(new Set(Object.keys(HARD_CASES)));
  expect(new Set(select(isPlain).map(({ format }) => format))).toEqual(
    new Set(Object.keys(FORMATS)),
  );
});

test("the runs have each design and each way of logging", () => {
  const all = [
    ...Object.keys({ ...DESIGNS, ...STYLES }),
    ...NAMES,
    ...(isLong ? SLIPS : []),
  ] as Switch[];
  expect(all.filter((name) => !results.some(({ on }) => on[name]))).toEqual([]);
});
