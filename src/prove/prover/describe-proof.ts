/** What a proof evaluates, for the search for edits that a pass would ignore. */
import type { Check } from "../../tla/edits/unchecked.ts";
import type { Modules } from "../../tla/edits/uses.ts";

const LISTS = ["Lemmas", "Consequences", "Steps"];

/** A proof evaluates its theorems, and the lists that outline.ts reads. */
export function describeProof(root: string, modules: Modules): Check {
  return {
    subject: "this proof",
    root,
    modules,
    behavior: ["ProofInit", "ProofNext"],
    claims: ["Shapes", "Types", "Kept", "Stages", ...LISTS, ...LISTS.map((name) => `More${name}`)],
    evaluates: ({ kind }) => kind === "theorem",
  };
}
