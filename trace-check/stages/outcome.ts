/** The last stage: gathers what the reports show of a decision. It changes no verdict. */
import type { TraceFormatError } from "../../src/trace/error.ts";
import { type CertifiedPart, NOT_SOUGHT } from "../checks/certifying.ts";
import type { Checked, Found, Shown } from "../checks/checked.ts";
import type { Work } from "../read/files/work.ts";
import { locationText } from "../report/formats/certification.ts";
import type { Decision } from "../verdict/decide.ts";
import type { Accusation, SeenHarm } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

/** An execution that has a verdict. */
export type Outcome = Shown & {
  readonly part: CertifiedPart;
  readonly notes: readonly string[];
  /** If it is FAILED: the finding that the report explains, and the first harm if there is any. */
  readonly broken?: Accusation | undefined;
  readonly harm?: SeenHarm | null;
};

/** @throws TraceFormatError with the question, for NO VERDICT */
export function* report(decision: Decision<Found>, checked: Checked): Work<Outcome> {
  const { part, notes, shown } = checked;
  switch (decision.verdict) {
    case "FAILED": {
      const { first, harm } = decision;
      const seen = harm && { file: harm.file, line: harm.line, rule: harm.rule, text: harm.text };
      return { ...(yield* first.show()), part: NOT_SOUGHT, notes, broken: first, harm: seen };
    }
    case "NO VERDICT":
      throw decision.open ? withStake(decision.question, decision.open) : decision.question;
    case "PASSED":
    case "UNCERTIFIED":
      if (shown === null) throw new RangeError("an invalid trace has passed");
      return { ...shown, part, notes };
  }
}

/** It names lines and no values, because the values may be the checker's own defaults. */
function withStake(question: TraceFormatError, open: Accusation): Question {
  if (question instanceof Question && question.atStake !== undefined) return question;

  const rule = open.reads.includes("sending") ? "WasSent" : open.rule;
  const lines = open
    .listEvidence()
    .map((it) => (it.file === open.file ? it.line : locationText(it)));
  const evidence =
    lines.length === 0 ? "" : ` That rests on these lines: ${[...new Set(lines)].join(", ")}.`;
  const atStake = `If nothing is missing, ${locationText(open)} fails by ${rule}.${evidence}`;
  return new Question(question, { ...question, atStake });
}
