/** What the report of a chaos test has before and after that of its check. */
import type { Clock, Settings } from "../../chaos/settings.ts";
import type { ChaosTest } from "../../chaos/test.ts";

const CLIENT_LEFT = "The test ended before its last run.";
const REPEATS: Readonly<Record<Clock, string>> = {
  real: "A seed does not fix threads and timers, so the failure may need several tries.",
  seeded: "In virtual time, a seed gives the same run again.",
  own: "A seed does not fix your test's own chance, so the failure may need several tries.",
};

/** The one place that decides whether a chaos test is green. */
export function describeEnding(
  test: ChaosTest,
  settings: Settings,
  isAccepted: boolean,
  folder: string,
): { readonly isGreen: boolean; readonly before: string; readonly after: string } {
  const { problem, totals, isOver } = test;
  const { redSeed } = test.checks;
  // A red trace ends the test early, so it explains any lack of runs.
  const isExplained = redSeed !== undefined && totals.usesNetwork;
  const lack = isExplained ? undefined : isOver ? totals.findLack(settings) : CLIENT_LEFT;
  // Among other traces, `check` accepts one with nothing to check. But that run has ended the test.
  const silence = isAccepted && redSeed !== undefined ? describeSilence(redSeed) : undefined;
  const reason = problem?.text ?? lack ?? silence;
  if (isAccepted && reason === undefined) {
    const notes = totals.listNotes(settings).map((note) => `chaos: ${note}\n`);
    return { isGreen: true, before: "", after: notes.join("") };
  }

  const seeds = problem?.seeds ?? (redSeed === undefined ? [] : [redSeed]);
  const range = seeds.length > 1 ? `${Math.min(...seeds)}-${Math.max(...seeds)}` : seeds[0];
  const again = `To repeat it, put LOCKSTEP_SEEDS=${range} before your test's command.\n${REPEATS[settings.clock]}\n`;
  return {
    isGreen: false,
    before: `The chaos test failed.\n${reason === undefined ? "" : `${reason.trimEnd()}\nThe check of its traces says:\n`}`,
    after: `\nThe traces and their steps are in ${folder}\n${range === undefined ? "" : again}`,
  };
}

function describeSilence(seed: number): string {
  return `The run with seed ${seed} has logged no message about votes or logs. Either no server campaigned, or the test does not log each message.`;
}
