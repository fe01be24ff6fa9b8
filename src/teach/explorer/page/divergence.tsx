/**
 * The panel for a divergence: why the spec forbids the step, with the expected and the actual
 * values.
 */

import {
  type Divergence,
  type Explanation,
  reportSections,
  type Value,
} from "../../../../trace-check/browser.ts";
import { Answer } from "./code-text.tsx";
import { isList } from "./log-window.ts";
import type { StepFacts } from "./step-facts.ts";
import { ruleNamed } from "./texts.ts";
import { whyNotOf } from "./why-not.ts";

const HEADS: Readonly<Record<Divergence["kind"], string>> = {
  notEnabled: "The spec does not allow this action here.",
  mismatch: "The spec gives this action a different result.",
  violated: "A property is violated.",
  notSent: "Nobody sent the message that was received.",
};

interface Props {
  readonly divergence: Divergence;
  readonly facts: StepFacts;
}

export function DivergencePanel({ divergence, facts }: Props) {
  const { trace } = facts.step;
  const explanation = trace === null ? null : whyNotOf(divergence, trace);
  return (
    <div class="divergence" role="group" aria-label="Divergence">
      <p class="verdict fails">
        ✗ Here the spec and the code differ. <b>{HEADS[divergence.kind]}</b>
      </p>
      {explanation !== null && <WhyNot explanation={explanation} />}
      <table>
        <thead>
          <tr>
            <th scope="col">what</th>
            <th scope="col">by the spec</th>
            <th scope="col">as it was</th>
          </tr>
        </thead>
        <tbody>
          {divergence.findings.map(({ name, expected, actual }) => (
            <tr key={name}>
              <th scope="row">
                <code>{name}</code>
                <Sentence rule={name} />
              </th>
              <td>
                <ValueWords name={name} value={expected} other={actual} />
              </td>
              <td>
                <ValueWords name={name} value={actual} other={expected} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {divergence.decisions.length > 0 && (
        <p>
          The spec’s rules said:{" "}
          {divergence.decisions.map(({ rule, holds }) => (
            <span class="said" key={rule}>
              {rule} <Answer rule={rule} answer={holds} facts={facts} />
            </span>
          ))}
        </p>
      )}
      {trace !== null && (
        <p class="quiet">The servers and their logs are shown as they were before this step.</p>
      )}
    </div>
  );
}

/** What `lockstep check` says of the event, in the same words and under the same labels. */
export function WhyNot({ explanation }: { readonly explanation: Explanation }) {
  return (
    <dl class="why-not">
      {reportSections(explanation).map(({ label, sentences }) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            {sentences.map(({ text, facts }) => (
              <div class="reason" key={text}>
                {text}
                {facts.map((fact) => (
                  <p class="fact" key={fact}>
                    {fact}
                  </p>
                ))}
              </div>
            ))}
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Sentence({ rule }: { readonly rule: string }) {
  const known = ruleNamed(rule);
  return known === undefined ? null : <span class="sentence">{known.sentence}</span>;
}

interface ValueProps {
  /** The name of the variable or field. As in the reports, a null vote is shown as "nobody". */
  readonly name: string;
  readonly value: Value;
  /** What it is compared with. */
  readonly other: Value | undefined;
}

/** A value. The parts that differ from the other value are highlighted. */
function ValueWords({ name: named, value, other }: ValueProps) {
  if (isList(value) && value.some((each) => typeof each === "object")) {
    const others = isList(other) ? other : [];
    return (
      <>
        {value.map((each, i) => (
          <div key={JSON.stringify(each)}>
            <ValueWords name={named} value={each} other={others[i]} />
          </div>
        ))}
      </>
    );
  }
  if (isRecord(value)) {
    return (
      <>
        {Object.entries(value).map(([name, field]) => {
          const isSame = JSON.stringify(field) === JSON.stringify(fieldOf(other, name));
          return (
            <span class="field" key={name}>
              {name} {isSame ? plain(name, field) : <b class="differs">{plain(name, field)}</b>}
            </span>
          );
        })}
      </>
    );
  }
  return <>{plain(named, value)}</>;
}

function plain(name: string, value: Value): string {
  if (value === null) return name === "votedFor" ? "nobody" : "nothing";
  return typeof value === "string" ? value : JSON.stringify(value);
}

function isRecord(value: Value): value is Readonly<Record<string, Value>> {
  return typeof value === "object" && value !== null && !isList(value);
}

function fieldOf(value: Value | undefined, name: string): Value | undefined {
  return value !== undefined && isRecord(value) ? value[name] : undefined;
}
