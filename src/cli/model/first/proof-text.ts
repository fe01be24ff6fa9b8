/** What the answer of `lockstep model First` says about the proof. */
import { claimOf } from "../../../prove/prover/kinds.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import { describeBreakingStep } from "../../breaking-step-text.ts";
import { describeHints } from "../../prove-report.ts";
import type { ChangedClaim } from "./coverage.ts";
import type { EditProof, ProofGap } from "./proof.ts";

const CHANGES: Readonly<Record<ChangedClaim["kind"], string>> = {
  property: "is a property, or a part of one",
  start: "gives the first state",
  assumption: "is an assumption",
  history: "writes a history variable, which the properties believe",
  theorem: "has other theorems or axioms",
};

/** Why safety is not proved, and what to do. */
export function describeGap(gap: ProofGap, { unprovedSteps }: EditProof): string[] {
  switch (gap.kind) {
    case "lost":
      return [
        `  z3 has not proved that ${claimOf(gap)}.`,
        ...(gap.source === undefined ? [] : [`  ${gap.source}`]),
        ...(gap.step === null ? [] : describeBreakingStep(gap.lemma, gap.step)),
        `  ${adviseOnLemma(gap.lemma, gap.stepsToLemma)}`,
        `  To repeat: ${keepWhole(`npx lockstep prove ${gap.proof} --only ${gap.lemma}:${gap.action}`)}`,
      ];
    case "lacksTool":
      return [`  The prover could not run: ${gap.message}`];
    case "unsupported":
      return [
        `  ${gap.message}`,
        "  The prover takes a new field or variable from its type: declare that in a type invariant, such as MessageTypeOK.",
      ];
    case "unprovedSteps":
      return [
        `  No proof of safety has these edits in a step: ${unprovedSteps.join(", ")}.`,
        "  The proofs take Next and CompleteNext. Add an action Xxx of an extension to CompleteNext, as DoXxx.",
      ];
  }
}

function adviseOnLemma(lemma: string, steps: number | null | undefined): string {
  if (steps === undefined)
    return "The edit is unsafe, or the proof needs a new lemma (docs/change-the-spec.md).";
  return steps === null
    ? `No random behavior from Init violates ${lemma}. If none can, add a lemma that excludes such a state (docs/change-the-spec.md).`
    : `A random behavior from Init violates ${lemma} after ${steps} steps. So the edit is unsafe, or that lemma or a ghost must change.`;
}

/** The edits that the user must read. */
export function describeClaims(claims: readonly ChangedClaim[]): string[] {
  return claims.map(({ definition, kind }) => `  Edited: ${definition} ${CHANGES[kind]}.`);
}

/** What each answer says after a proof, whether that holds or not. */
export function describeRemarks(proof: EditProof): string[] {
  const { foundHints, uneditedCopies, unreadVariables } = proof;
  const remarks = describeHints(foundHints);
  if (unreadVariables.length > 0)
    remarks.push(
      `No property reads these new variables: ${unreadVariables.join(", ")}. If one holds an answer to a client, nothing checks that answer.`,
    );
  if (uneditedCopies.length > 0)
    remarks.push(
      `These copies lack your edit, so it is not proved with snapshots, reads and changes of members: ${uneditedCopies.join(", ")}.`,
    );
  return remarks.map((line) => `  ${line}`);
}
