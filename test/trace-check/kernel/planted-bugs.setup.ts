import { expect } from "vitest";
import type { Edit } from "./changed-copy.ts";
import type { Bug } from "./planted-bugs.ts";
import { COVERED_BY_THE_PROOF } from "./safe-but-failing.ts";
import { changedEtcdTraces, scriptedTraces, storedTraces, type Trace } from "./traces.ts";
import { checkerWith, outcomeOf, REAL } from "./whole-path.ts";

export const editOf = ([, ...edit]: Bug): Edit => edit;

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
export async function plant(
  bugs: readonly Bug[],
  always: readonly Edit[],
): Promise<readonly string[]> {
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
