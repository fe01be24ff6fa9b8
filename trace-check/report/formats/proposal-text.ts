/** What `--write-mapping` has written, what the traces would get with it, and what to do next. */

import { counted } from "../../../src/support/counted.ts";
import { keepWhole } from "../../../src/support/keep-whole.ts";
import { labelled } from "./failure-text.ts";
import { type MappingProposal, printable, Tally } from "./result.ts";
import { listGroups } from "./rows-text.ts";
import type { Style } from "./summary.ts";

/** It follows the report of the check. */
export function proposalText(proposal: MappingProposal, style: Style): string {
  const { file, guesses, ignored, blanks, rows, note, command } = proposal;
  const counts = [
    counted(guesses, "guess", "guesses"),
    counted(ignored, "ignored name"),
    ...(blanks.length === 0 ? [] : [`${counted(blanks.length, "line")} to fill in`]),
  ];
  const table = listGroups({ ...new Tally("").result(), rows }, false);
  const lines = [
    printable(`the proposed mapping is in ${keepWhole(file)}: ${counts.join(", ")}`),
    ...labelled("fill in", blanks.map(keepWhole)),
    ...table.map((line, at) => (at === 0 ? "  with it" : "").padEnd(13) + line),
    ...labelled("note", note === undefined ? [] : [`${note}.`]),
    ...describeNextStep(proposal, style),
    ...labelled("then run", command === undefined ? [] : [style.command(command)]),
  ];
  return `${lines.join("\n")}\n`;
}

function describeNextStep(
  { file, blanks, question, command }: MappingProposal,
  style: Style,
): readonly string[] {
  const compare = "Compare each guess and each ignore with your code.";
  if (blanks.length > 0)
    return labelled("to do", [
      `Fill in those lines. ${compare} Then check with --mapping ${file}.`,
    ]);
  if (question === undefined || command !== undefined) return labelled("to do", [compare]);

  const next = question.repeats || !question.command ? [] : [style.command(question.command)];
  return [
    ...labelled("line", question.logged === undefined ? [] : [keepWhole(question.logged)]),
    ...labelled("to do", [compare, question.message]),
    ...labelled("then run", next),
  ];
}
