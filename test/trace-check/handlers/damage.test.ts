import { expect, test } from "vitest";
import { checkTraces, HandlerJudge } from "../../../src/check.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { isLong } from "../../nightly.ts";
import { damaged, isUnsafe, type Line, validLines } from "./damage.ts";
import { filesOf, verdictOf } from "./lines.ts";

const [EXECUTIONS, COPIES] = isLong ? [400, 250] : [16, 80];

/** Any other error than that of a malformed trace fails the test. */
function passes([header, ...calls]: readonly Line[]): boolean {
  try {
    const judge = new HandlerJudge(header);
    for (const call of calls) judge.take(call);
    return judge.explain() === null;
  } catch (error) {
    if (error instanceof TraceFormatError) return false;
    throw error;
  }
}

test("no damaged trace passes whose states are unsafe, and none breaks the checker", {
  timeout: 3_600_000,
}, async () => {
  const counts = { traces: 0, unsafe: 0, passed: 0 };
  for (let seed = 1; seed <= EXECUTIONS; seed++) {
    const valid = validLines(seed);
    expect(
      [isUnsafe(valid), passes(valid), verdictOf(await checkTraces(filesOf(valid)))],
      `seed ${seed}`,
    ).toEqual([false, true, "passes"]);
    let state = seed;
    const random = (bound: number) => {
      state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
      return Math.floor((state / 2 ** 32) * bound);
    };
    for (let copy = 0; copy < COPIES; copy++) {
      const lines = damaged(valid, random);
      // Reading costs more than judging, so every tenth copy takes that way: as one file, or as several.
      const report =
        copy % 10 === 0 ? await checkTraces(copy % 20 === 0 ? { lines } : filesOf(lines)) : null;
      const hasPassed = report?.passed ?? passes(lines);
      const unsafe = isUnsafe(lines);
      if ((unsafe && hasPassed) || report?.malformed.some(({ isInternal }) => isInternal)) {
        const faults = lines.filter((line) => !valid.includes(line)).slice(0, 2);
        expect
          .soft(
            `seed ${seed}, copy ${copy}: ${report && verdictOf(report)} ${JSON.stringify(faults)}`,
          )
          .toBe("");
      }
      counts.traces++;
      counts.unsafe += Number(unsafe);
      counts.passed += Number(hasPassed);
    }
  }
  if (isLong) console.log(counts);
  expect(counts.unsafe).toBeGreaterThan(counts.traces / 10);
  expect(counts.passed).toBeGreaterThan(counts.traces / 20);
});
