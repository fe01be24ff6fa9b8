/** What a step changed in its server, according to the spec and to the code, and what it sent. */

import { isSame, type TracedState } from "../../../fuzz/replay/server-state.ts";
import {
  LOGGED_VARIABLES,
  type LoggedVariable,
  messageSentence,
} from "../../../trace/protocol/index.ts";
import { commandWords } from "../model/members.ts";
import type { StepFacts } from "./step-facts.ts";

export function Changes({ facts }: { readonly facts: StepFacts }) {
  const { before, after, core, step } = facts;
  const codeTookStep = typeof core !== "string";
  const rows = LOGGED_VARIABLES.filter(
    (name) => !isSame(before[name], after[name]) || (codeTookStep && !agrees(core, after, name)),
  );
  const sent = step.event.sent ?? [];
  return (
    <div class="changes">
      <h3>What changed in {step.event.server}</h3>
      {!codeTookStep && <p class="no-step">The code made no step: {core}.</p>}
      {rows.length === 0 && <p>None of its variables.</p>}
      {rows.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">variable</th>
              <th scope="col">before</th>
              <th scope="col">by the spec</th>
              {codeTookStep && <th scope="col">by the code</th>}
            </tr>
          </thead>
          <tbody>
            {rows.map((name) => (
              <tr key={name} class={!codeTookStep || agrees(core, after, name) ? "" : "diverged"}>
                <th scope="row">
                  <code>{name}</code>
                </th>
                <td class="was">{shown(before[name])}</td>
                <td class="is">{shown(after[name])}</td>
                {codeTookStep && (
                  <td class="is">
                    {shown(core[name])} {agrees(core, after, name) ? "✓" : "✗"}
                  </td>
                )}
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {sent.length > 0 && (
        <>
          <h3>What it sent</h3>
          <ul>
            {sent.map((message) => (
              <li key={message.id}>{messageSentence(message)}</li>
            ))}
          </ul>
        </>
      )}
    </div>
  );
}

function agrees(core: TracedState, after: TracedState, name: LoggedVariable): boolean {
  return isSame(core[name], after[name]);
}

function shown(value: TracedState[LoggedVariable]): string {
  if (value === null) return "nobody";
  if (typeof value !== "object") return String(value);
  if (!Array.isArray(value)) {
    return Object.entries(value)
      .map(([peer, index]) => `${peer}: ${index}`)
      .join(", ");
  }
  if (value.length === 0) return "empty";
  return value
    .map((each) =>
      typeof each === "string" ? each : `${each.term}:${commandWords(each.command ?? "no-op")}`,
    )
    .join(" ");
}
