/**
 * Each part of each check of the kernel is weakened in turn, and some case of the table must notice.
 * If none does, delete the part, or add an unsafe case with its twin, or give harmless-parts.ts a reason.
 */
import { expect, test } from "vitest";
import { answerOf, type CASES, CERTIFIED, type Kernel } from "./cases/index.ts";
import { changedCopy } from "./changed-copy.ts";
import { HARMLESS_PARTS } from "./harmless-parts.ts";
import { listWeakenings, withSwitches } from "./parts.ts";
import type { Run } from "./run.ts";

/** These take most of the time, and test only limits. */
const SLOW_CASES = ["too many unknown names", "too many moves"];
/** A change may make the kernel loop. */
const MAX_USES = 20_000;

/** @param reached gets each change whose place the run passes. No other one can change its answer. */
function ask(kernel: Kernel, run: Run, change: number | null, reached?: Set<number>) {
  let uses = 0;
  Reflect.set(globalThis, "isWeakened", (number: number) => {
    reached?.add(number);
    if (number === change && ++uses > MAX_USES) throw new Error("it loops");
    return number === change;
  });
  return answerOf(kernel, run).catch(String);
}

test("each part of a check has a case that fails without it, or a stated reason", async () => {
  const changes = listWeakenings().filter(({ of }) => of === "check");
  Reflect.set(globalThis, "isWeakened", () => false);
  // The cases come from the copy too, because their mappings are objects of the kernel.
  const kernel = await changedCopy<Kernel & { CASES: typeof CASES }>(
    ["trace-check/run/verify-files.ts", "test/trace-check/kernel/cases/index.ts"],
    (file, text) => withSwitches(file, text, changes),
  );
  const table = Object.values(kernel.CASES)
    .flat()
    .filter(([name]) => !SLOW_CASES.includes(name))
    .flatMap(([name, reason, write]) => [
      { name, run: write(false), expected: reason, reached: new Set<number>() },
      { name, run: write(true), expected: CERTIFIED, reached: new Set<number>() },
    ])
    .sort((a, b) => a.run.moves.length - b.run.moves.length);
  for (const { name, run, expected, reached } of table)
    expect(await ask(kernel, run, null, reached), name).toContain(expected);

  const isNoticed = async (change: number) => {
    for (const { run, expected, reached } of table)
      if (reached.has(change) && !(await ask(kernel, run, change)).includes(expected)) return true;
    return false;
  };
  const missed: string[] = [];
  for (const [number, { name }] of changes.entries())
    if (!(await isNoticed(number))) missed.push(name);

  console.log(`The cases notice ${changes.length - missed.length} of ${changes.length} changes.`);
  expect(changes.length).toBeGreaterThan(300);
  expect(missed.sort()).toEqual(Object.values(HARMLESS_PARTS).flat().sort());
});
