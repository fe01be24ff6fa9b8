/** A proposal ignores what it has not understood. So an `ignore` in a file supports no failure. */
import { isIgnoring } from "../../kernel/read/mapping.ts";
import type { Rule } from "../../kernel/read/notation.ts";
import type { Work } from "../../read/files/work.ts";
import type { Sample } from "../../read/mapping/sample.ts";
import { writePrefix } from "../../read/mapping/spellings.ts";
import { ALL_VALUES } from "../../verdict/doubt.ts";
import type { Accusation } from "../../verdict/findings.ts";
import { Question } from "../../verdict/question.ts";
import { locate, nameSome } from "./ask.ts";
import type { Doubts } from "./doubts.ts";
import { mayExplainFailure } from "./effects.ts";
import { stands } from "./reading.ts";
import { findProposal } from "./refine.ts";
import { isBetter, type Trials } from "./trial.ts";

/** @param ofFile the entries of `--mapping` */
export function* doubtIgnores(
  sample: Sample,
  trials: Trials,
  ofFile: readonly Rule[],
): Work<Partial<Doubts>> {
  const { plain, stated } = trials;
  const binding = stated.filter((rule) => !ofFile.includes(rule) || !mayBeProposed(rule));
  if (plain.accusations.length === 0 || binding.length === stated.length) return {};

  const proposal = yield* findProposal(sample, binding, trials, { matters: mayExplainFailure });
  const { guesses, trial, census } = proposal;
  const explaining = guesses.filter(mayExplainFailure);
  if (explaining[0] === undefined || !isBetter(trial, plain)) return {};

  const entries = guesses.map(({ text }) => text);
  const question = new Question(locate(explaining[0], census), {
    cause: "ignoredName",
    problem: `the mapping ignores a name that may explain a failure. With ${nameSome(entries)}, ${trial.clause}`,
    remedy: `If that is right, write it in place of the ignore. If not, write ${explaining.map(writeDenial).join(" and ")} in the mapping`,
  });
  return {
    unknowns: [
      {
        doubts: ALL_VALUES,
        askAbout: (it: Accusation) => (stands(it, proposal) ? null : question),
      },
    ],
  };
}

/** A proposal never writes `TYPE=Other`, and it ignores a field of entries only as a guess. */
function mayBeProposed(rule: Rule): boolean {
  return isIgnoring(rule) && rule.place !== "entry" && rule.text !== writeDenial(rule);
}

/** `a=a` says that a field has no other name. */
function writeDenial({ place, field, selector }: Rule): string {
  return field === "kind"
    ? `${selector?.text}=Other`
    : `${writePrefix(place, selector?.text)}${field}=${field}`;
}
