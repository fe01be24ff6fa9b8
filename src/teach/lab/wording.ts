/** Fits the words of a failure to one student. */

import type { Counterexample } from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import type { Language } from "./languages.ts";

/**
 * The checker reports a wrong value of the state under the name of its field, in the words of a
 * trace. By that name: the rule, and what it demands.
 */
const RULES_OF_FIELDS: Readonly<Record<string, readonly [rule: string, demand: string]>> = {
  snapshotTerm: [
    "SnapshotHasItsTerm",
    "{snapshotTerm} must be the term of the last entry in the snapshot (§7).",
  ],
};

/**
 * Spells the names in braces as the student's language does.
 *
 * @param hasHints whether the failure says how to correct it
 */
export function forStudent(
  counterexample: Counterexample,
  { spell }: Language,
  hasHints: boolean,
): Counterexample {
  const { advice, firstWrongStep: step, ...rest } = inFieldsOfSkeleton(counterexample, spell);
  // Only the lab's own failures have advice. Other texts may quote the student's braces.
  const spelled = (text: string) => (advice === undefined ? text : withNames(text, spell));
  return {
    ...rest,
    explanation: spelled(rest.explanation),
    ...(advice !== undefined && hasHints && { advice: spelled(advice) }),
    // The lab has no option --allow, and a student uses no library.
    firstWrongStep: step && {
      ...step,
      allow: null,
      known: undefined,
      instead: hasHints ? step.instead : "",
    },
  };
}

function withNames(text: string, spell: Language["spell"]): string {
  return text.replace(/\{(\w+)\}/g, (_, name) => spell(name));
}

/** A student sees moves and the fields of the skeleton, and no lines of a trace. */
function inFieldsOfSkeleton(
  counterexample: Counterexample,
  spell: Language["spell"],
): Counterexample {
  const { property, wrongValue, firstWrongStep: step } = counterexample;
  if (step === null || wrongValue === undefined) return counterexample;
  const { part: field, right, wrong } = wrongValue;
  const [rule = property, demand = ""] = RULES_OF_FIELDS[property] ?? [];
  const name = /^\w+$/.test(field) ? spell(field) : field;
  return {
    ...counterexample,
    property: rule,
    explanation:
      `${withNames(demand, spell)} After the last move, ${name} is ${wrong}, and must be ${right}.`.trim(),
    firstWrongStep: { ...step, instead: step.instead.replace(field, name) },
  };
}
