/**
 * Writes a verdict as workflow commands of GitHub Actions, which annotate lines of files. GitHub
 * shows ten errors for each step, and truncates each. So the last annotation counts the others, and
 * the log has all of them in full.
 */

import { counted } from "../../../src/support/counted.ts";
import { withoutMarks } from "../../../src/support/keep-whole.ts";
import { layOut } from "../../../src/support/layout.ts";
import { withoutRunnerCommands } from "../../../src/support/runner-commands.ts";
import { cutAtLine, distinctKindsFirst, type Outline, type ReportedFailure } from "./outline.ts";
import { pathInRepository } from "./repository.ts";

const MAX_ANNOTATIONS = 10;
const MAX_CHARACTERS = 4096;

/** The annotations, and then the text of each failure that they do not show in full. */
export function githubReport({ failures, uncertified = [], warning, summary }: Outline): string {
  const all = distinctKindsFirst(failures);
  const shown = all.length > MAX_ANNOTATIONS ? all.slice(0, MAX_ANNOTATIONS - 1) : all;
  const others = all.slice(shown.length);
  // One annotation for all the others, at the place of the first; none if there are no others.
  const more = others.slice(0, 1).map((first) => ({
    ...first,
    title: `and ${others.length} more`,
    text: `There are ${counted(all.length, "failure")}. The log of this step has all of them.`,
  }));
  const notShownInFull = [
    ...shown.filter(({ text }) => layOut(text).length > MAX_CHARACTERS),
    ...others,
  ];
  return [
    ...[...shown, ...more].map((failure) => annotation("error", failure)),
    // GitHub shows ten warnings too, and the next line may need one.
    ...uncertified.slice(0, MAX_ANNOTATIONS - 1).map((each) => annotation("warning", each)),
    ...(warning === null ? [] : [`::warning title=not proved::${escaped(warning, IN_TEXT)}`]),
    withoutRunnerCommands(layOut([...notShownInFull.map(({ text }) => text), summary].join("\n"))),
  ].join("\n");
}

/** One workflow command. GitHub needs a line, so an error about a whole file is at line 1. */
function annotation(level: "error" | "warning", failure: ReportedFailure): string {
  const { file, line, title, text } = failure;
  const location =
    file === "" ? "" : `file=${escaped(pathInRepository(file))},line=${Math.max(1, line)},`;
  const message = cutAtLine(withoutRunnerCommands(layOut(text)), MAX_CHARACTERS);
  return `::${level} ${location}title=${escaped(title)}::${escaped(message, IN_TEXT)}`;
}

const IN_TEXT = /[%\r\n]/g;
const IN_PROPERTY = /[%\r\n:,]/g;

function escaped(text: string, special = IN_PROPERTY): string {
  return withoutRunnerCommands(withoutMarks(text)).replace(special, encodeURIComponent);
}
