/** Gives a model that may have been written for an earlier SafeRaft its earlier result. */
import { releaseLine } from "../../tla/model-check/custom/release-line.ts";
import { withRelease } from "../../tla/model-check/custom/releases.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import { findIgnored } from "../../tla/model-check/verdict.ts";
import { counted } from "../progress.ts";
import type { CustomVerdict } from "./custom-text.ts";

interface Checked {
  readonly custom: CustomModel;
  readonly verdicts: readonly CustomVerdict[];
}

/**
 * Checks the model. If it may be an old one, a pass is followed by a search of the earlier texts in
 * two cases: `--expect` names another result, or the model uses an operator whose meaning has changed.
 * An earlier text never hides a violation, because it is tried only after a pass.
 * Nor does it accuse the model, which may have been written for the current text.
 */
export async function checkWithEarlierTexts<Result extends Checked>(
  custom: CustomModel,
  check: (custom: CustomModel) => Promise<Result>,
): Promise<Result> {
  const current = await check(custom);
  const hasPassed = current.verdicts.every((each) => each.result === "pass" && !each.ignoresSpec);
  if (custom.undated === undefined || !hasPassed) return current;
  const isExpected = current.verdicts.every(({ ok }) => ok);
  if (isExpected && !custom.undated.usesRedefined) return current;

  const states = counted(current.verdicts[0]?.distinctStates ?? 0, "distinct state");
  const why = `its result differs from that with the current text, which is no violation in ${states}`;
  for (const release of custom.undated.possible) {
    // A model that cannot be evaluated with this text was not written for it.
    const earlier = await check(withRelease(custom, release, why)).catch(() => null);
    if (earlier === null) continue;
    if (!isExpected && earlier.verdicts.every(({ ok }) => ok)) return earlier;
    const failure = earlier.verdicts.find(({ result }) => result === "fail");
    if (failure === undefined) continue;

    const ambiguity = `add "${releaseLine("current")}" or "${releaseLine(release)}" to ${custom.model.config}`;
    const problem = `The current SafeRaft has no violation. That of release ${release} has a counterexample to ${failure.violated ?? "a property"}. Choose that release to see its steps.`;
    const verdicts = current.verdicts.map((each) => ({
      ...each,
      ambiguity,
      ok: false,
      problems: [problem, ...each.problems],
    }));
    return { ...current, verdicts };
  }
  return current;
}

/** The warning for a model that has got an earlier text without asking for it. */
export function warnOfEarlierText({ earlier, model }: CustomModel): readonly string[] {
  if (!earlier?.why) return [];
  return [
    `This model is checked with SafeRaft of release ${earlier.release}, because ${earlier.why}.\n` +
      `To choose, add one line to ${model.config}: "${releaseLine(earlier.release)}" or "${releaseLine("current")}".`,
  ];
}

/** The warning for a model that has got earlier texts because of one of its names. */
export function warnOfNameClash({ clash }: CustomModel): readonly string[] {
  if (clash === undefined) return [];
  return [
    `This model is checked with ${clash.modules.join(", ")} of release ${clash.release}, because it defines ${clash.name}, which the current text has too.\n` +
      `To check the current text, and any edit of it, rename your ${clash.name}.`,
  ];
}

/** The one line to add, for a model that has failed and may be an old one. */
export function adviseEarlierText(custom: CustomModel): readonly string[] {
  const { undated, model } = custom;
  // A text with which the model cannot pass is no remedy.
  const release = undated?.possible.find(
    (each) => findIgnored(model, withRelease(custom, each, null)).problems.length === 0,
  );
  if (release === undefined) return [];
  return [
    `If the model was written for an earlier release, name it in a line of ${model.config}: ${releaseLine(release)}`,
  ];
}

/** What to say before a search that all values of `MiddleSets` make slow. */
export function warnOfSlowSearch(custom: CustomModel): readonly string[] {
  if (!custom.undated?.isSlow) return [];
  return [
    `Next tries any number of voter sets, which is slow. For at most two, add this line to ${custom.model.config}: CONSTANT MiddleSets = {{}}`,
    ...adviseEarlierText(custom),
  ];
}
