import { EvaluationError, SpecError } from "./errors.ts";
import { SPEC_EDITS } from "./generated/edits.ts";
import type { SpecEdits } from "./spec.ts";

/** If it is false, a trace can fail, but nothing is certified and no verdict is PASSED. */
export const IS_SPEC_PROVED: boolean = isUnedited(SPEC_EDITS);

/** The reason that such a verdict gives. */
export const SPEC_IS_UNPROVED = "the edited spec is not proved";

/** What a JSON report gets in addition. It is empty if the spec is proved. */
export const UNPROVED_FIELDS: { readonly unprovedSpec?: SpecEdits } = IS_SPEC_PROVED
  ? {}
  : { unprovedSpec: SPEC_EDITS };

function isUnedited({ edited, ignored }: SpecEdits): boolean {
  return edited.length + ignored.length === 0;
}

/** How a new constant of the spec gets a value in all models and all checks of traces at once. */
export function adviseOnConstant(name: string): string {
  return `If it is no set of servers, write a definition with its value in place of the CONSTANT: ${name} == …. See docs/change-the-spec.md#a-new-constant.`;
}

/** One line that names the edits, if the error or its cause is from evaluating an edited spec. */
export function blameEdits(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  const cause = error instanceof EvaluationError ? error : error.cause;
  if (!(cause instanceof SpecError)) return null;
  // A declaration is not among the edits, and `model` reads the spec without a build.
  const { reason } = cause.facts;
  if (reason?.code === "unassignedConstant")
    return `The constant ${reason.name} of the spec has no value. ${adviseOnConstant(reason.name)}`;
  if (SPEC_EDITS.edited.length === 0) return null;

  const problem = error.message.replaceAll("\n", " ").replace(/\.$/, "");
  return `${problem}. Correct or undo your edit of the spec: ${SPEC_EDITS.edited.join("; ")}.`;
}

/** The lines that a command prints before its work. There are none if the spec is proved. */
export function describeUnprovedSpec(edits = SPEC_EDITS): string[] {
  if (isUnedited(edits)) return [];
  return [
    "The spec is edited and not proved, so no verdict certifies anything.",
    ...edits.edited.map((name) => `  edited: ${name}`),
    ...edits.ignored.map((sentence) => `  ignored: ${sentence}`),
    "  To prove it, run in the clone: npx lockstep model --accept spec",
  ];
}
