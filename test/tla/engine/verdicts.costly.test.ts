import { expect, test } from "vitest";
import {
  createCompiledEngine,
  type TraceToCheck,
  type Value,
  type Verdict,
} from "../../../trace-check/index.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { record } from "../../trace-check/record.ts";
import { TLC_MILLISECONDS, tlcForTests } from "../../trace-check/tlc.ts";
import { mutate } from "./mutations.ts";

const tlc = tlcForTests();

const BASES: readonly TraceToCheck[] = [
  record({ seed: 11, events: 150, longestLog: 8, timeouts: 40, crashes: 15 }),
  record({ seed: 12, events: 150, longestLog: 8, timeouts: 60, crashes: 10, servers: 5 }),
  record({ seed: 13, events: 150, variables: ["currentTerm", "votedFor", "log", "role"] }),
];
const MUTATIONS_OF_EACH = Number(
  process.env.LOCKSTEP_MUTATIONS ?? chooseCount({ daily: 16, long: 100, soak: 3000 }),
);

const TRACES: readonly TraceToCheck[] = BASES.flatMap((base) => [
  base,
  ...Array.from({ length: MUTATIONS_OF_EACH }, (_, seed) => mutate(base, SEED_OFFSET + seed + 1)),
]);

/** Sets have no order of their own: arrays as sorted text. */
function unordered(value: Value): string {
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(unordered).sort().join()}]`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${name}:${unordered(field)}`).join()}}`;
}

/** A verdict to compare: all of it, the values of findings in no order of their elements. */
function comparable(verdict: Verdict): unknown {
  const { divergence } = verdict;
  if (divergence === null) return verdict;
  const findings = divergence.findings.map(({ name, expected, actual }) => ({
    name,
    expected: unordered(expected),
    actual: unordered(actual),
  }));
  return { ...verdict, divergence: { ...divergence, findings } };
}

/**
 * The reader rejects such a trace, but here the engines get it. To them it is not a restart, so its
 * lower commitIndex violates a property.
 */
function receivesInRestart(trace: TraceToCheck | undefined): boolean {
  const events = trace?.events ?? [];
  return events.some(({ action, received }) => action === "Restart" && received !== undefined);
}

test("the compiled spec and TLC agree on mutated traces: verdict, event, kind and findings", {
  timeout: TLC_MILLISECONDS + 1000 * MUTATIONS_OF_EACH,
}, async () => {
  const expected = await tlc().check(TRACES);
  const actual = await createCompiledEngine().check(TRACES);
  expect(actual.map(comparable)).toEqual(expected.map(comparable));
  // Steps of the spec keep its properties, so no trace that can be read has the kind "violated".
  const ofReadable = expected.filter((_, position) => !receivesInRestart(TRACES[position]));
  const kinds = new Set(ofReadable.map(({ divergence }) => divergence?.kind ?? "valid"));
  expect([...kinds].sort()).toEqual(["mismatch", "notEnabled", "notSent", "valid"]);
});

test("whole and incremental properties give the compiled spec the same verdicts", async () => {
  const incremental = await createCompiledEngine().check(TRACES);
  const whole = await createCompiledEngine({ wholeProperties: true }).check(TRACES);
  expect(whole).toEqual(incremental);
});
