/** The law of advice: whoever follows all of it still sees the next bug. */

import { expect, test } from "vitest";
import { chooseCount, isLong, SEED_OFFSET } from "../../sample.ts";
import { checkTraces } from "../assuming.ts";
import { saveFiles } from "../suite/traces.ts";
import { drawProgram, type Program, type Recording } from "./programs.ts";
import { TrustingUser } from "./trusting-user.ts";

const TESTS = [0, 1, 2];
const SCHEDULES_FOR_NEXT_BUG = 4;
/** The advice checks the first runs many times, so they are shorter. */
const CALLS = { first: 120, later: 300 };

/** The rules that a trace breaks if its author says all that they know. */
async function listBroken({ lines, trueSettings, trueHeader }: Recording) {
  const { rows } = await checkTraces(
    { lines: lines.with(0, { ...lines[0], ...trueHeader }) },
    { read: trueSettings },
  );
  return rows.flatMap(({ verdict, causes }) =>
    verdict === "FAILED" ? causes.map(({ name }) => name) : [],
  );
}

/** A run that the next bug fails. No name can tell it from a known fault that breaks the same rules. */
async function recordNextBug(program: Program, known: readonly string[]) {
  for (let schedule = 0; schedule < SCHEDULES_FOR_NEXT_BUG; schedule++) {
    const recording = program.record(TESTS.length + schedule, program.nextBug, CALLS.later);
    if ((await listBroken(recording)).some((rule) => !known.includes(rule))) return recording;
  }
  return null;
}

/** Null if the next bug does not show in this program's tests. */
async function tryProgram(seed: number) {
  const program = drawProgram(seed);
  const recordings = TESTS.map((it) => program.record(it, program.knownFault, CALLS.first));
  const changed = seed % TESTS.length;
  const known = program.knownFault ? await listBroken(recordings[changed] as Recording) : [];
  const planted = await recordNextBug(program, known);
  if (planted === null) return null;

  const user = new TrustingUser(saveFiles({}));
  const before = await user.followAdvice(recordings);
  // Another red row would turn the job red too, and so hide a miss.
  const row = (await user.runJob(recordings.with(changed, planted))).rows[changed];
  const advice = [user.mapping?.replace(/#.*/g, "").trim(), ...user.expectations];
  return {
    miss: row?.accepted === false ? [] : `${program.name}, after ${advice.join("\n")}`,
    wasGreen: before.accepted,
    hasMapping: user.mapping !== undefined,
    hasExpectation: user.expectations.length > 0,
    isInExpectedTrace: before.rows[changed]?.expected !== undefined,
  };
}

test("the next bug turns the job red", { timeout: 3_600_000 }, async () => {
  const tried: NonNullable<Awaited<ReturnType<typeof tryProgram>>>[] = [];
  const count = chooseCount({ daily: 5, long: 20, soak: 200 });
  for (let seed = SEED_OFFSET + 1; tried.length < count; seed++) {
    const result = await tryProgram(seed);
    if (result !== null) tried.push(result);
    if (result !== null && isLong) console.log(seed, JSON.stringify(result));
  }

  const hardCases = ["wasGreen", "hasMapping", "hasExpectation", "isInExpectedTrace"] as const;
  const counts = Object.fromEntries(
    hardCases.map((name) => [name, tried.filter((it) => it[name]).length]),
  );
  if (isLong) console.log({ folders: tried.length, ...counts });
  expect(tried.flatMap(({ miss }) => miss)).toEqual([]);
  expect(hardCases.filter((name) => counts[name] === 0)).toEqual([]);
});
