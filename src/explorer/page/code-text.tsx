/** A function of the implementation, with what its rules answered in the step. */

import type { ComponentChildren } from "preact";
import type { Configuration } from "../../core/index.ts";
import { counted } from "../../trace/counted.ts";
import type { RuleCall } from "../model/core-side.ts";
import { highlighted } from "./spec-text.tsx";
import type { StepFacts } from "./step-facts.ts";

const KEYWORD =
  /(\/\/[^\n]*|\/\*[\s\S]*?\*\/)|("[^"]*"|`[^`]*`)|\b(export|function|const|let|if|else|return|throw|new|for|of|true|false|null|void)\b/g;
const CALL = /\brules\.(\w+)\(/g;

interface Props {
  readonly text: string;
  /** Null for a step that was not taken. */
  readonly facts: StepFacts | null;
}

export function CodeText({ text, facts }: Props) {
  const parts: ComponentChildren[] = [];
  const asked = new Map<string, number>();
  let at = 0;
  for (const match of text.matchAll(CALL)) {
    const rule = `${match[1]?.charAt(0).toUpperCase()}${match[1]?.slice(1)}`;
    const end = closing(text, match.index + match[0].length);
    const turn = asked.get(rule) ?? 0;
    asked.set(rule, turn + 1);
    const answers = facts?.calls.filter((call) => call.rule === rule) ?? [];
    const answer = answers[Math.min(turn, answers.length - 1)];
    parts.push(...highlighted(text.slice(at, match.index), at, KEYWORD));
    parts.push(
      <span class={answer === undefined ? "conjunct unasked" : "conjunct"} key={match.index}>
        {text.slice(match.index, end)}
        {answer !== undefined && <Answer {...answer} facts={facts} />}
      </span>,
    );
    at = end;
  }
  parts.push(...highlighted(text.slice(at), at, KEYWORD));
  return (
    <pre class="text" role="region" tabindex={0} aria-label="The function in the implementation">
      {parts}
    </pre>
  );
}

/** What a rule answered: no verdict, so only one that speaks against the step is red. */
export function Answer({ rule, answer, facts }: RuleCall & Pick<Props, "facts">) {
  const isAgainst = facts?.against.has(rule);
  const isForgotten = rule === facts?.forgotten?.rule;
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

/** Where the parenthesis ends that was opened before a place. */
function closing(text: string, from: number): number {
  let depth = 1;
  let at = from;
  while (depth > 0 && at < text.length) {
    if (text[at] === "(") depth++;
    if (text[at] === ")") depth--;
    at++;
  }
  return at;
}
