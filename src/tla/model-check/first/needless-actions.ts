/** Tells an action that an edit has made needless from one whose edit was never tried. */
import { differsByNewActions } from "../../edits/additions.ts";
import type { ModelVerdict } from "../verdict.ts";
import type { SpecEdits } from "./spec-edits.ts";

interface Untaken {
  /** They have no edit of their own. An edit is an action's own if no taken action has it too. */
  readonly excused: readonly string[];
  /** Those of them that the user should hear of: actions of the spec, and no steps of a model. */
  readonly needless: readonly string[];
}

/** Sorts the actions that a passing model has never taken. */
export function sortUntaken({ actions, neverTaken }: ModelVerdict, edits: SpecEdits): Untaken {
  const { uses, edited } = edits;
  // The scope of RaftComplete has the names of Raft.tla too, and none of a model.
  const find = (names: readonly string[]) => uses.find("RaftComplete", names);
  const tried = uses.reach(find(Object.keys(actions).filter((name) => !neverTaken.includes(name))));
  // A list that has only gained actions has no edit but those.
  const untried = edited.filter((unit) => !tried.has(unit) && !differsByNewActions(unit, edits));

  const excused = neverTaken.filter((name) => {
    const parts = uses.reach(find([name]));
    return !untried.some((unit) => parts.has(unit));
  });
  const needless = find(excused).filter((unit) => !tried.has(unit) && !unit.name.endsWith("Step"));
  return { excused, needless: needless.map(({ name }) => name) };
}
