/** A function of the implementation, with what its rules answered in the step. */

import type { Configuration } from "../../../core/index.ts";
import { counted } from "../../../support/counted.ts";
import type { RuleCall } from "../model/core-side.ts";
import { MarkedText } from "./marked-text.tsx";
import type { StepFacts } from "./step-facts.ts";

const KEYWORD =
  /(\/\/[^\n]*|\/\*[\s\S]*?\*\/)|("[^"]*"|`[^`]*`)|\b(export|function|const|let|if|else|return|throw|new|for|of|true|false|null|void)\b/g;
const CALL = /\brules\.(\w+)\(?/g;

/** What the code's rules returned in a step, or for a step that is not enabled. */
export type Answers = Pick<StepFacts, "calls" | "against" | "forgotten">;

interface Props {
  readonly text: string;
  readonly facts: Answers;
}

export function CodeText({ text, facts }: Props) {
  const occurrences = new Map<string, number>();
  const marks = [...text.matchAll(CALL)].map(({ 0: call, 1: name = "", index: start }) => {
    const rule = `${name.charAt(0).toUpperCase()}${name.slice(1)}`;
    const end = call.endsWith("(") ? endOfCall(text, start + call.length) : start + call.length;
    const occurrence = occurrences.get(rule) ?? 0;
    occurrences.set(rule, occurrence + 1);
    const answers = facts.calls.filter((each) => each.rule === rule);
    // The nth call in the text gets the nth answer of its rule. If there are fewer, it gets the
    // last.
    const answer = answers[Math.min(occurrence, answers.length - 1)];
    if (answer === undefined) return { start, end, kind: "unasked", chip: null };
    const kind = facts.against.has(rule) ? "false" : "asked";
    return { start, end, kind, chip: <Answer {...answer} facts={facts} /> };
  });
  // If a rule is an operand of another, only the outer one is marked.
  const outer = marks.filter(
    (mark) => !marks.some((it) => it.start < mark.start && mark.end <= it.end),
  );
  const label = "The function in the implementation";
  return <MarkedText text={text} marks={outer} pattern={KEYWORD} label={label} />;
}

/**
 * A rule's answer. False is not an error by itself, so only a rule that forbids the step is red.
 */
export function Answer({ rule, answer, facts }: RuleCall & Pick<Props, "facts">) {
  const isAgainst = facts.against.has(rule);
  const isForgotten = rule === facts.forgotten?.rule;
  if (isForgotten && !isAgainst) return <span class="chip against">forgotten</span>;
  const kind = isAgainst ? "against" : "effect";
  const mark = isAgainst ? "✗" : "→";
  return (
    <span class={`chip ${kind}`}>
      {mark} {answerWords(answer)}
    </span>
  );
}

export function answerWords(answer: unknown): string {
  if (answer === null) return "null";
  if (isConfiguration(answer)) return answer.voters.join(" ");
  return Array.isArray(answer) ? counted(answer.length, "entry", "entries") : String(answer);
}

function isConfiguration(answer: unknown): answer is Configuration {
  return typeof answer === "object" && answer !== null && "voters" in answer;
}

/** The offset after the parenthesis that closes the one opened just before `from`. */
function endOfCall(text: string, from: number): number {
  let depth = 1;
  let at = from;
  while (depth > 0 && at < text.length) {
    if (text[at] === "(") depth++;
    if (text[at] === ")") depth--;
    at++;
  }
  return at;
}
