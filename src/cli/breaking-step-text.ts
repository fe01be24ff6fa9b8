/** A step that breaks a lemma, in the words of a counterexample. */
import type { BreakingStep } from "../prove/prover/breaking-step.ts";
import { type PrintedValue, parseState, showValue } from "../tla/engine/printed-value.ts";
import { changesBetween, plain, showSteps } from "../tla/model-check/counterexample.ts";

/** What each part of a state is unless the report shows it. */
const EMPTY = ["0", "Nil", "{}", "<<>>", "FALSE", '"Follower"'];

export function describeBreakingStep(lemma: string, step: BreakingStep): string[] {
  const { action, parameters, relevant, ghosts } = step;
  const before = parse(step.before);
  const changes = changesBetween(before, parse(step.after));
  const parts = [...before]
    .filter(([name]) => relevant.includes(name))
    .flatMap(([name, value]) => listParts(name, value))
    .map((line) => `        ${plain(line)}`);
  const ofProof = ghosts.length === 0 ? "" : ` Only the proof has ${ghosts.join(", ")}.`;
  return [
    `  This step breaks ${lemma}. Its state has the invariant, but may be unreachable.${ofProof}`,
    "   1  A state, without the parts that are 0, Nil, Follower or empty",
    ...parts,
    showSteps([{ number: 2, action, parameters, changes }]),
  ];
}

function parse(state: BreakingStep["before"]) {
  const lines = Object.entries(state).map(([name, value]) => `/\\ ${name} = ${value}`);
  return parseState(lines.join("\n"));
}

function listParts(place: string, value: PrintedValue): string[] {
  if (value.kind === "function")
    return [...value.parts].flatMap(([key, part]) => listParts(`${place}[${key}]`, part));
  const shown = showValue(value);
  return EMPTY.includes(shown) ? [] : [`${place} = ${shown}`];
}
