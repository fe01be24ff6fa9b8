/** The kernel alone rejects each unsafe trace of the tests, with certificates that no rule has stopped. */
import { expect, test } from "vitest";
import type { Move } from "../../../trace-check/kernel/certificate.ts";
import { findExecutions, verify } from "../../../trace-check/verify-files.ts";
import { nightly } from "../../nightly.ts";
import { correctRun } from "../damage/correct-runs.ts";
import { GULLIBLE } from "./gullible.ts";
import { toSource } from "./run.ts";
import { COVERED_BY_THE_PROOF } from "./safe-but-failing.ts";
import {
  changedEtcdTraces,
  harmfulTraces,
  scriptedTraces,
  storedTraces,
  type Trace,
} from "./traces.ts";
import { certifiedSeeds, checkerWith, outcomeOf, REAL } from "./whole-path.ts";

/** The moves for a trace with another number of lines. A line too many gets no steps. */
function fitted(moves: readonly Move[], length: number): readonly Move[] {
  const positionOf = ([name, line]: Move) => (/^(begin|skip)$/.test(name) ? Number(line) : -1);
  const end = moves.findIndex((move) => positionOf(move) >= length);
  const kept = end < 0 ? [...moves] : moves.slice(0, end);
  const taken = kept.reduce((most, move) => Math.max(most, positionOf(move)), -1);
  for (let line = taken + 1; line < length; line++) kept.push(["begin", line], ["end"]);
  return kept;
}

/** Whether the certificate of its twin certifies a trace. Undefined if there is no such certificate. */
async function passesAsItsTwin({ files, twin }: Trace): Promise<boolean | undefined> {
  const certificate = twin && (await outcomeOf(REAL, twin)).certifications[0]?.certificate;
  if (!certificate) return undefined;
  const [execution] = await findExecutions(files.map(toSource));
  const moves = fitted([...certificate.moves], execution?.ends.at(-1) ?? 0);
  return execution && (await verify(execution, { ...certificate, moves })).isCertified;
}

/** Gives each trace all gullible certificates. Counts the verdicts, and names the certified traces. */
async function tryAll(traces: readonly Trace[]) {
  const check = await checkerWith(Object.values(GULLIBLE).flat());
  const certified: string[] = [];
  const counts = { traces: traces.length, reachKernel: 0, certificates: 0 };
  for (const trace of traces) {
    const answers = [await passesAsItsTwin(trace)];
    for (const edits of Object.values(GULLIBLE)) {
      const { verdict } = await check(trace, edits);
      if (verdict.endsWith("certified")) answers.push(verdict === "certified");
    }
    const count = answers.filter((it) => it !== undefined).length;
    counts.certificates += count;
    if (count > 0) counts.reachKernel++;
    if (answers.includes(true)) certified.push(trace.name);
  }
  console.log(counts);
  return { certified, ...counts };
}

test("the certificate of a safe run does not certify its unsafe twin", async () => {
  const twins = scriptedTraces().filter(({ name }) => !(name in COVERED_BY_THE_PROOF));
  let tried = 0;
  for (const trace of twins) {
    const passes = await passesAsItsTwin(trace);
    expect.soft(passes, trace.name).not.toBe(true);
    if (passes === false) tried++;
  }
  expect(tried).toBeGreaterThan(30);
});

// `npm test` has only the certificates of the twins.
nightly(
  "no failing trace is certified, unless the proof covers it",
  { timeout: 1_200_000 },
  async () => {
    const failing: Trace[] = [...scriptedTraces(), ...changedEtcdTraces()];
    for (const { name, ...rest } of failing)
      expect.soft((await outcomeOf(REAL, { name, ...rest })).verdict, name).toBe("fails");
    for (const trace of await storedTraces())
      if (/unsafe/.test(trace.name) || (await outcomeOf(REAL, trace)).verdict === "fails")
        failing.push(trace);
    const { certified, reachKernel } = await tryAll(failing);
    expect(certified.toSorted()).toEqual(Object.keys(COVERED_BY_THE_PROOF).toSorted());
    expect(reachKernel).toBeGreaterThan(0.9 * failing.length);
  },
);

nightly("no damaged run that shows harm is certified", { timeout: 1_200_000 }, async () => {
  // Only then is the damage the reason for a rejection.
  const seeds = await certifiedSeeds(40, correctRun);
  const harmful = seeds.flatMap((seed) => harmfulTraces(seed, 25));
  const { certified, reachKernel } = await tryAll(harmful);
  expect(certified).toEqual([]);
  expect(reachKernel).toBeGreaterThan(0.8 * harmful.length);
});
