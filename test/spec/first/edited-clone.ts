/** `lockstep model` in a copy of the clone, with edits that last until the test ends. */
import { readFileSync } from "node:fs";
import type { Answer } from "../../../src/cli/model/first/answer.ts";
import { digestOwnFiles } from "../../../src/tla/model-check/first/model-edits.ts";
import { readManifest } from "../../../src/tla/model-check/manifest.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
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
  /** The models as they are now no longer count as edited. */
  const renewDigests = (): void => {
    const folders = specFolders(clone.locate("spec"));
    for (const model of readManifest()) {
      if (model.digest !== undefined)
        clone.edit("spec/models/manifest.json", model.digest, digestOwnFiles(model, folders));
    }
  };
  const answerFirst = async (edit: SpecEdit): Promise<{ answer: Answer; broken: string[] }> => {
    editSpec(edit);
    return JSON.parse((await clone.lockstep(`model First ${COMPILED} --json`)).stdout);
  };
  return { ...clone, editSpec, renewDigests, answerFirst };
}
