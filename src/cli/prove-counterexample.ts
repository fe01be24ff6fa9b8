/** The state in which a function of the core is wrong, for the report of `lockstep prove Code`. */

import type { Counterexample, Explanation } from "../prove/code-replay/counterexample.ts";
import { table } from "./progress.ts";
import { adviseOnLoops } from "./prove-loops.ts";

const indented = (lines: readonly string[]) => lines.map((line) => `  ${line}`);

function pairs(values: Readonly<Record<string, string>>): string[] {
  return indented(table(Object.entries(values)).split("\n"));
}

function linesOf({ server, state, call, calls, differences, changes }: Counterexample): string[] {
  const rows = differences.flatMap(({ what, code, spec, place }) => [
    [what, "code:", place === null ? code : `${code}  (${place})`],
    ["", "spec:", spec],
  ]);
  return [
    `The real function was run on ${server}, in this state. A cluster need not reach it.`,
    ...pairs(state),
    "The call:",
    ...indented([call, ...calls.map((each) => `  it called ${each}`)]),
    "What differs:",
    ...indented(table(rows).split("\n")),
    ...(Object.keys(changes).length > 0 ? ["What else the call changed:", ...pairs(changes)] : []),
  ];
}

/** The lines below the lost obligations of one function. */
export function explanationLines({
  counterexample,
  tried,
  failure,
  newFields,
  loops = [],
}: Explanation): string[] {
  if (newFields !== undefined) {
    return indented([
      `This depends on ${newFields.join(" and ")}. The proof takes a new field for any value of its type.`,
      "Compute the value where it is needed, or state its invariant in Represents of spec/proofs/Code.tla.",
    ]);
  }
  if (counterexample !== null) return indented(linesOf(counterexample));
  if (failure !== null)
    return indented([
      `No state was found: the search has failed (${failure}).`,
      ...adviseOnLoops(loops),
    ]);
  return indented([
    `No state was found: on ${tried} small states that meet the hypotheses of the proof,`,
    "the real function did not differ from the spec.",
    "The bug may need a rare state, or lie in a called function. Or a function's contract says too little for the proof.",
    ...adviseOnLoops(loops),
  ]);
}
