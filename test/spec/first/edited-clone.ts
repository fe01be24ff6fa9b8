/** `lockstep model` in a copy of the clone, with edits that last until the test ends. */
import { readFileSync } from "node:fs";
import type { Answer } from "../../../src/cli/model/first/answer.ts";
import { useCopiedClone } from "../../tools/copied-clone.ts";
import { applyAll, type SpecEdit } from "./text-edits.ts";

export const COMPILED = "--engine compiled --workers 1";

export function useEditedClone() {
  const clone = useCopiedClone();
  const editSpec = (edit: SpecEdit): void => {
    for (const [module, steps] of Object.entries(edit)) {
      const path = `spec/${module}.tla`;
      const edited = applyAll(readFileSync(clone.locate(path), "utf8"), steps);
      clone.edit(path, /[\s\S]+/, edited.replaceAll("$", "$$$$"));
    }
  };
  const answerFirst = async (edit: SpecEdit): Promise<{ answer: Answer; broken: string[] }> => {
    editSpec(edit);
    return JSON.parse((await clone.lockstep(`model First ${COMPILED} --json`)).stdout);
  };
  return { ...clone, editSpec, answerFirst };
}
