/** The last stage: gathers what the reports show of a decision. It changes no verdict. */

import { type CertifiedPart, NOT_SOUGHT } from "../checks/certifying.ts";
import type { Checked, Found, Shown } from "../checks/checked.ts";
import type { Note } from "../read/files/note.ts";
import type { Work } from "../read/files/work.ts";
import { asEvents } from "../report/explain/calls/as-events.ts";
import { explainCall } from "../report/explain/calls/explain-call.ts";
import { MEANINGS } from "../report/explain/meanings.ts";
import { locationText } from "../report/formats/certification.ts";
import { listBroken } from "../report/formats/rows.ts";
import type { Decision } from "../verdict/decide.ts";
import type { Accusation, HelpingSetting, SeenHarm } from "../verdict/findings.ts";
import { Guessed, Question } from "../verdict/question.ts";

/** An execution that has a verdict. */
export type Outcome = Shown & {
  readonly part: CertifiedPart;
  readonly notes: readonly Note[];
  /** If it is FAILED: the finding that the report explains, and the first harm if there is any. */
  readonly broken?: Accusation | undefined;
  readonly harm?: SeenHarm | null;
  /** If it is FAILED: the setting with which the check gets past that line. */
  readonly setting?: HelpingSetting | undefined;
  /** If it is FAILED: whether it has messages of an unknown type. */
  readonly needsMapping?: boolean | undefined;
};

/** @throws TraceFormatError with the question, for NO VERDICT */
export function* report(decision: Decision<Found>, checked: Checked): Work<Outcome> {
  const { part, notes, shown } = checked;
  switch (decision.verdict) {
    case "FAILED": {
      const { first, harm, open } = decision;
      const seen = harm && describeHarm(harm);
      const explained = yield* addEarlierStop(yield* first.show(), open);
      return { ...explained, part: NOT_SOUGHT, notes, broken: first, harm: seen };
    }
    case "NO VERDICT":
      throw decision.open?.doubt
        ? yield* withStake(decision.open.doubt, decision.open)
        : decision.question;
    case "PASSED":
    case "UNCERTIFIED":
      if (shown === null) throw new RangeError("an invalid trace has passed");
      return { ...shown, part, notes };
  }
}

function describeHarm({ file, line, rule, text, isConsequence }: Found): SeenHarm {
  return { file, line, rule, text, ...(isConsequence && { isConsequence }) };
}

/** It names lines and no values, because the values may be the checker's own defaults. */
function* withStake(question: Question, open: Found): Work<Question> {
  if (question.atStake !== undefined) return question;

  const rule = open.reads.includes("sending") ? "WasSent" : open.rule;
  const lines = open
    .listEvidence()
    .map((it) => (it.file === open.file ? it.line : locationText(it)));
  const evidence =
    lines.length === 0 ? "" : ` That rests on these lines: ${[...new Set(lines)].join(", ")}.`;
  const atStake = `If nothing is missing, ${locationText(open)} fails by ${rule}.${evidence}`;
  if (!(question instanceof Guessed)) return new Question(question, { ...question, atStake });
  return new Guessed(question, { ...question, atStake, rulesAtStake: yield* nameRules(open) });
}

/** A failure behind a line at which the search has stopped on a guess. That line may be its cause. */
function* addEarlierStop(shown: Shown, open: Found | undefined): Work<Shown> {
  if (!(open?.doubt instanceof Guessed) || !("ready" in shown)) return shown;
  const { checked } = shown.ready;
  if (!checked?.explanation) return shown;

  const hint = `The cause may be in ${locationText(open)}, which fails by ${open.rule} if nothing is missing. ${open.doubt.remedy}.`;
  const explanation = {
    ...checked.explanation,
    hints: [hint, ...checked.explanation.hints],
    rulesAtStake: yield* nameRules(open),
  };
  return { ready: { ...shown.ready, checked: { ...checked, explanation } } };
}

/** The names by which `--expect` would accept it as a failure. */
function* nameRules(open: Found): Work<readonly string[]> {
  const shown = yield* open.show();
  const checker = "checker" in shown ? shown.checker : null;
  const explanation = checker?.failure
    ? explainCall(checker, checker.failure, asEvents(checker), new Map(MEANINGS))
    : "ready" in shown && shown.ready.checked?.explanation;
  const [cause] = explanation ? listBroken(explanation) : [];
  return [cause?.name ?? open.rule, ...(cause?.fits ? [cause.fits] : [])];
}
