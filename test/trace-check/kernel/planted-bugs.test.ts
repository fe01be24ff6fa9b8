/** No bug outside the kernel gets an unsafe trace certified. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { nightly } from "../../nightly.ts";
import { type Edit, ROOT, withEdits } from "./changed-copy.ts";
import { GULLIBLE } from "./gullible.ts";
import { BEFORE_THE_VERDICT, type Bug, IN_THE_SEARCH } from "./planted-bugs.ts";
import { COVERED_BY_THE_PROOF } from "./safe-but-failing.ts";
import { changedEtcdTraces, scriptedTraces, storedTraces, type Trace } from "./traces.ts";
import { checkerWith, outcomeOf, REAL } from "./whole-path.ts";

const editOf = ([, ...edit]: Bug): Edit => edit;

test("each of at least 50 bugs has its place in the source", () => {
  const bugs = [...BEFORE_THE_VERDICT, ...IN_THE_SEARCH];
  expect(bugs.length).toBeGreaterThanOrEqual(50);
  for (const edit of [...bugs.map(editOf), ...Object.values(GULLIBLE).flat()]) {
    const file = `trace-check/${edit[0]}`;
    const source = readFileSync(join(ROOT, file), "utf8");
    expect.soft(() => withEdits(file, source, [edit])).not.toThrow();
  }
});

test("an edit of an unknown file is an error", () => {
  const edit: Edit = ["gone.ts", "«true»", "false"];
  expect(() => withEdits("trace-check/wire.ts", "", [edit])).toThrow("does not exist");
});

/** Each bug checks all traces, so the long recorded runs are left out. */
async function unsafeTraces(): Promise<readonly Trace[]> {
  const short = (await storedTraces()).filter(({ files }) =>
    files.every(({ name, bytes }) => !name.endsWith(".gz") && bytes.length < 20_000),
  );
  const unsafe: Trace[] = [];
  for (const trace of [...scriptedTraces(), ...changedEtcdTraces(), ...short])
    if (!(trace.name in COVERED_BY_THE_PROOF) && (await outcomeOf(REAL, trace)).verdict === "fails")
      unsafe.push(trace);
  return unsafe;
}

/**
 * Plants each bug, and expects that no trace is certified.
 *
 * @param always the edits that are on beside each bug
 * @returns the bugs that have changed nothing for the kernel, and so show nothing
 */
async function plant(bugs: readonly Bug[], always: readonly Edit[]): Promise<readonly string[]> {
  const edits = bugs.map(editOf);
  const check = await checkerWith([...always, ...edits]);
  const traces = await unsafeTraces();
  const answersWith = async (name: string, more: readonly Edit[]) => {
    const answers: (string | undefined)[] = [];
    for (const trace of traces) {
      const { verdict, certifications } = await check(trace, [...always, ...more]);
      expect.soft(verdict, `${name}: ${trace.name}`).not.toBe("certified");
      const passesRules = verdict === "uncertified";
      answers.push(
        passesRules ? JSON.stringify(certifications.map((it) => it.verdict)) : undefined,
      );
    }
    return answers;
  };
  const without = await answersWith("no bug", []);
  const counts: Record<string, number> = {};
  for (const [position, [name]] of bugs.entries()) {
    const answers = await answersWith(name, [edits[position] as Edit]);
    counts[name] = answers.filter((it, at) => it !== undefined && it !== without[at]).length;
  }
  console.log(`Of ${traces.length} unsafe traces, only the kernel has stopped:`, counts);
  return Object.keys(counts).filter((name) => counts[name] === 0);
}

const SLOW = { timeout: 1_200_000 };

nightly("a bug that lets an unsafe trace pass the rules gets it no certificate", SLOW, async () => {
  const harmless = await plant(BEFORE_THE_VERDICT, []);
  expect(harmless.length).toBeLessThan(BEFORE_THE_VERDICT.length / 5);
});

nightly("a bug in the search gets no unsafe trace certified, with blind rules", SLOW, async () => {
  const harmless = await plant(IN_THE_SEARCH, GULLIBLE["leaves the step out"]);
  expect(harmless.length).toBeLessThan(IN_THE_SEARCH.length / 5);
});
