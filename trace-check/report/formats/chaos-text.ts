/** The failures of a chaos test on one screen: the first with its recap, and the others in brief. */
import { keepWhole } from "../../../src/support/keep-whole.ts";
import { someOf } from "../../../src/support/text.ts";
import type { Explanation } from "../explain/explain.ts";
import { explanationText, headlineOf, labelled } from "./failure-text.ts";
import type { Recap } from "./recap.ts";
import type { DetailedRow } from "./row-details.ts";
import { countOthers } from "./rows.ts";
import type { Style } from "./summary.ts";

/** Reads the recap of a failure from its trace. @param rows the most rows */
export type RecapReader = (failure: Explanation, rows: number) => Recap | undefined;

/** A failure, and all traces with the same cause. */
export interface ChaosCause {
  readonly failure: Explanation;
  readonly rows: readonly DetailedRow[];
}

const RECAP_ROWS = 12;

/** Later causes are often consequences of the first. */
export function explainChaos(
  [first, ...later]: readonly ChaosCause[],
  style: Style,
  readRecap: RecapReader,
): readonly string[] {
  if (first === undefined) return [];
  const { failure, rows } = first;
  const text = explanationText(addHarm(first), style, {
    length: "chaos",
    others: rows.length - 1,
    recap: readRecap(failure, RECAP_ROWS),
  });
  const further = (failure.further ?? [])
    .map(({ name }) => name)
    .filter((name) => name !== failure.harm?.rule);
  const also = [
    ...(further.length === 0 ? [] : [`It also breaks ${someOf([...new Set(further)])}.`]),
    ...later.map((cause) => describeLater(cause, failure.file)),
  ];
  return [text + labelled("also", also).reduce((all, line) => `${all}${line}\n`, "")];
}

/** The short run ends at its cause. The harm that follows is in a longer one. */
function addHarm({ failure, rows }: ChaosCause): Explanation {
  const harm = failure.harm ?? rows.map(({ divergences }) => divergences[0]?.harm).find(Boolean);
  if (!harm || harm.file === failure.file) return failure;
  return { ...failure, harm: { ...harm, file: nameBeside(harm.file, failure.file) } };
}

function describeLater({ failure, rows }: ChaosCause, firstFile: string): string {
  const place = keepWhole(`${nameBeside(failure.file, firstFile)}:${failure.line}`);
  return `${place}${countOthers(rows.length - 1)}: ${headlineOf(failure)}`;
}

/** Without its folder, if the report has named that. */
function nameBeside(file: string, named: string): string {
  const folder = named.replace(/[^\\/]*$/, "");
  return file.startsWith(folder) ? file.slice(folder.length) : file;
}
