/** Tells an action that an edit has made needless from one whose edit was never tried. */
import type { ModelVerdict } from "../verdict.ts";
import type { SpecEdits } from "./spec-edits.ts";

/**
 * The actions that were never taken, and have no edit of their own. An edit is an action's own if
 * no action that was taken has it too.
 */
export function listNeedless({ actions, neverTaken }: ModelVerdict, edits: SpecEdits): string[] {
  const { uses, edited } = edits;
  // The scope of RaftComplete has the names of Raft.tla too, and none of a model.
  const reach = (names: readonly string[]) => uses.reach(uses.find("RaftComplete", names));
  const tried = reach(Object.keys(actions).filter((name) => !neverTaken.includes(name)));
  return neverTaken.filter((name) => {
    const parts = reach([name]);
    return edited.every((unit) => !parts.has(unit) || tried.has(unit));
  });
}
