/** The actions of the spec: what its next-state relation chooses from. */

import type { Argument, Definition, SpecTree } from "../../../src/tla/compiler/tree.ts";
import { appliedIn, operandsOf } from "../../../src/tla/declared/syntax.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";

/** The next-state relation of spec/RaftComplete.tla. */
export const NEXT = "CompleteNext";
/** The prefix of an action's name there: `DoRestart(s)`. */
export const DO = "Do";

/** The actions that a formula chooses from, through operators that only choose. */
export function stepsIn(formula: Argument, spec: SpecTree): readonly Definition[] {
  const definition = appliedIn(formula, spec);
  if (definition?.name.startsWith(DO)) return [definition];
  if (definition !== null) return stepsIn(definition.body, spec);
  const choices = operandsOf(formula, "$BoundedExists", "$DisjList", "\\lor");
  if (choices !== null) return choices.flatMap((each) => stepsIn(each, spec));
  const { module, line } = formula.place;
  throw new RefusedError(
    `${NEXT} must choose from actions named ${DO}Xxx: see module ${module}, line ${line}.`,
  );
}
