import { expect } from "vitest";
import type { Edit } from "./changed-copy.ts";
import type { Bug } from "./planted-bugs.ts";
import { CERTIFIABLE } from "./safe-but-failing.ts";
import { changedEtcdTraces, scriptedTraces, storedTraces, type Trace } from "./traces.ts";
import { checkerWith, outcomeOf, REAL } from "./whole-path.ts";

export const editOf = ([, ...edit]: Bug): Edit => edit;

/** Correct runs that count from 0. They fail here only because no survey asks about their numbering. */
const CORRECT = /guesses\/samples\/ask-(counts-from-zero-with-whole-state|snapshot-at-index-zero)/;

/** Each bug checks all traces, so the long recorded runs are left out. */
async function unsafeTraces(): Promise<readonly Trace[]> {
  const short = (await storedTraces()).filter(
    ({ name, files }) =>
      !CORRECT.test(name) &&
      files.every(({ name, bytes }) => !name.endsWith(".gz") && bytes.length < 20_000),
  );
  const failing: Trace[] = [];
  for (const trace of [...scriptedTraces(), ...changedEtcdTraces(), ...short])
    if (!CERTIFIABLE.includes(trace.name) && (await outcomeOf(REAL, trace)).verdict === "fails")
      failing.push(trace);
  return failing;
}

let unsafe: readonly Trace[] | undefined;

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
  unsafe ??= await unsafeTraces();

  const counts = Object.fromEntries(bugs.map(([name]) => [name, 0]));
  for (const trace of unsafe) {
    const answerWith = async (name: string, more: readonly Edit[], reached?: Set<Edit>) => {
      const { verdict, certifications } = await check(trace, [...always, ...more], reached);
      expect.soft(verdict, `${name}: ${trace.name}`).not.toBe("certified");
      const passesRules = verdict === "uncertified";
      return passesRules ? JSON.stringify(certifications.map((it) => it.verdict)) : undefined;
    };

    const reached = new Set<Edit>();
    const without = await answerWith("no bug", [], reached);
    for (const [position, [name]] of bugs.entries()) {
      const edit = edits[position] as Edit;
      const answer = reached.has(edit) ? await answerWith(name, [edit]) : without;
      if (answer !== undefined && answer !== without) counts[name] = (counts[name] ?? 0) + 1;
    }
  }
  console.log(`Of ${unsafe.length} unsafe traces, only the kernel has stopped:`, counts);
  return Object.keys(counts).filter((name) => counts[name] === 0);
}
