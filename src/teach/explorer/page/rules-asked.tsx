/** The rules that a step asked: what each means, and what the spec and the code answered. */
import { Answer } from "./code-text.tsx";
import type { StepFacts } from "./step-facts.ts";
import { sources } from "./texts.ts";

export function RulesAsked({ facts }: { readonly facts: StepFacts }) {
  const asked = sources.rules.filter(({ name }) => facts.calls.some(({ rule }) => rule === name));
  if (asked.length === 0) return null;
  return (
    <details class="rules-asked" open>
      <summary>What the rules answered in the code</summary>
      <ul>
        {asked.map((rule) => (
          <li key={rule.name}>
            <code>{rule.name}</code>{" "}
            <Answer
              answer={facts.calls.findLast((call) => call.rule === rule.name)?.answer}
              rule={rule.name}
              facts={facts}
            />
            <span class="sentence">
              {rule.name === facts.forgotten?.rule ? (
                <>
                  <s>{rule.sentence}</s> <b class="fails">Forgotten: {rule.forgotten}</b>
                </>
              ) : (
                rule.sentence
              )}{" "}
              <span class="section">§{rule.section}</span>
            </span>
          </li>
        ))}
      </ul>
    </details>
  );
}
