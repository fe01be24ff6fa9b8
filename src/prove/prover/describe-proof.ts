/** What a proof evaluates, for the search for edits that a pass would ignore. */
import type { Check } from "../../tla/edits/unchecked.ts";
import type { Modules } from "../../tla/edits/uses.ts";

/** A proof evaluates its theorems, and the lists that outline.ts reads. */
export function describeProof(root: string, modules: Modules): Check {
  return {
    subject: "this proof",
    root,
    modules,
    behavior: ["ProofInit", "ProofNext"],
    claims: ["Shapes", "Types", "Lemmas", "Consequences", "Steps", "Kept", "Stages"],
    evaluates: ({ kind }) => kind === "theorem",
  };
}
