/** `lockstep model` in a copy of the clone, with edits that last until the test ends. */
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import type { Answer } from "../../../src/cli/model/first/answer.ts";
import { digestOwnFiles } from "../../../src/tla/model-check/first/model-edits.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { ROOT } from "../../cli/program.ts";
import { isLong } from "../../sample.ts";
import { useCopiedClone } from "../../tools/copied-clone.ts";
import { applyAll, define, type SpecEdit } from "./text-edits.ts";

export const COMPILED = "--engine compiled --workers 1";

/** For a test of the search. The proofs would take a minute. */
export const UNPROVED = "--allow Unproved";

export function useEditedClone() {
  const clone = useCopiedClone();
  const lockstep = isLong ? clone.lockstep : clone.lockstepAgain;
  const editSpec = (edit: SpecEdit): void => {
    for (const [module, steps] of Object.entries(edit)) {
      const path = relative(ROOT, specFile(`${module}.tla`));
      const edited = applyAll(readFileSync(clone.locate(path), "utf8"), steps);
      clone.edit(path, /[\s\S]+/, edited.replaceAll("$", "$$$$"));
    }
  };
  /** The models as they are now no longer count as edited. */
  const renewDigests = (): void => {
    const folders = specFolders(clone.locate("spec"));
    for (const model of readManifest()) {
      if (model.digest !== undefined)
        clone.edit("spec/models/manifest.json", model.digest, digestOwnFiles(model, folders));
    }
  };
  /** The models then take a second each, and have hardly more than one election. */
  const shrinkBudgets = (): void => {
    const budget = "{[Nothing EXCEPT !.replications = 1, !.compactions = 1, !.surprises = 1]}";
    editSpec({
      MCFirst: [define("Budgets", "Budgets == {Budget(1, 1, 1, 1)}")],
      MCFirstFour: [define("FourBudgets", "FourBudgets == {Budget(1, 1, 1, 0)}")],
      MCFirstFive: [define("FiveBudgets", "FiveBudgets == {Budget(2, 0, 0, 1)}")],
      MCFirstComplete: [
        define("Budgets", `Budgets == ${budget}`),
        define("WatchedNext", "WatchedNext == FirstNext"),
      ],
      MCFirstCompleteFour: [define("FourBudgets", "FourBudgets == {Nothing}")],
    });
    clone.edit("spec/models/manifest.json", /"behaviours": 60,/g, '"behaviours": 2,');
    renewDigests();
  };
  /** The answer of the search alone. */
  const answerFirst = async (edit: SpecEdit): Promise<{ answer: Answer; broken: string[] }> => {
    editSpec(edit);
    const report = JSON.parse(
      (await lockstep(`model First ${COMPILED} ${UNPROVED} --json`)).stdout,
    );
    // The engine does not run a model whose error may be its own. That is no verdict either.
    const isRejected = /is not run: .*to its UNCHANGED/s.test(report.error ?? "");
    if (isRejected) return { answer: "no-verdict", broken: [] };
    return report.answer === "needs-review" ? { ...report, answer: "holds" } : report;
  };
  return { ...clone, lockstep, editSpec, renewDigests, shrinkBudgets, answerFirst };
}
