/** A verdict in Markdown, for the summary of a CI job or a comment on a pull request. */

import { counted } from "../../../src/support/counted.ts";
import { withoutMarks } from "../../../src/support/keep-whole.ts";
import { layOut } from "../../../src/support/layout.ts";
import { locationText } from "./certification.ts";
import { cutAtLine, distinctKindsFirst, type Outline, type ReportedFailure } from "./outline.ts";
import { printable } from "./result.ts";

/** GitHub drops a summary of more than 1 MiB. These limits keep it far below that. */
const MAX_FAILURES = 20;
const MAX_CHARACTERS = 8000;
const MAX_INLINE_CHARACTERS = 500;

/** The verdict, the first failures, and what the verdict rests on. */
export function markdownReport(outline: Outline): string {
  const { command, verdict, failures, uncertified = [], table = [], warning, notes } = outline;
  const shown = distinctKindsFirst(failures).slice(0, MAX_FAILURES);
  const more = counted(failures.length - shown.length, "more failure is", "more failures are");
  const paragraphs = [
    `## ${command}: ${inline(verdict)}`,
    ...(warning === null ? [] : [`**Not proved:** ${inline(warning)}.`]),
    ...(table.length === 0 ? [] : [block(table.join("\n"))]),
    ...shown.flatMap((failure) => [
      `### ${inline(failure.title)}`,
      ...(failure.file === "" ? [] : [`At ${inline(locationText(failure))}`]),
      block(layOut(failure.text)),
    ]),
    ...(shown.length < failures.length ? [`${more} in the text and JSON reports.`] : []),
    ...(uncertified.length === 0
      ? []
      : ["### No certificate", block(uncertifiedLines(uncertified))]),
    ...(notes.length === 0 ? [] : ["### What the verdict rests on", block(notes.join("\n"))]),
  ];
  return withoutMarks(`${paragraphs.join("\n\n")}\n`);
}

/** The first line of each text has the place and the reason. */
function uncertifiedLines(uncertified: readonly ReportedFailure[]): string {
  return uncertified.map(({ text }) => text.split("\n", 1)[0]).join("\n");
}

/** Text from a trace must not become a link, a picture or HTML. */
function inline(text: string): string {
  // Escapes the marks of Markdown, and the `:` of `://` and the dot of `www.`, which make a link.
  return printable(text.slice(0, MAX_INLINE_CHARACTERS)).replace(
    /[\\`*_[\]<>&~$@]|:(?=\/\/)|\.(?<=www\.)/gi,
    "\\$&",
  );
}

/** The fence is longer than any in the text. */
function block(text: string): string {
  const shown = cutAtLine(text.trimEnd(), MAX_CHARACTERS);
  const longest = Math.max(2, ...(shown.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = "`".repeat(longest + 1);
  return `${fence}text\n${shown}\n${fence}`;
}
