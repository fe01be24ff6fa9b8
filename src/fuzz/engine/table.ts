/** The table with which `--keep-going` ends. Each kind of fuzzing fills it, and each format shows it. */

import { OUTCOME_PROPERTIES } from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import { keepWhole } from "../../support/keep-whole.ts";

/**
 * How bad a cause is, the worst first. A `rule` is broken with no harm seen. A `design` breaks a
 * rule, and is known to be safe. A `question` leaves its runs without a verdict.
 */
export type CauseKind = "harm" | "crash" | "stall" | "rule" | "design" | "question";

const ORDER: readonly CauseKind[] = ["harm", "crash", "stall", "rule", "design", "question"];

/** The failures that are taken for one bug. */
export interface CauseRow {
  readonly kind: CauseKind;
  /** The rule or property that fails first. */
  readonly property: string;
  /** How many runs failed by it. */
  readonly count: number;
  /** What went wrong in the example, in one line. */
  readonly summary: string;
  /** The harm that follows the broken rule; null if none was seen. */
  readonly harm: string | null;
  /** Present if this target has no search for harm. */
  readonly harmIsUnknown?: true;
  /** Other rules that the example breaks. The failure or its harm may come from them. */
  readonly alsoBroken: readonly string[];
  /** Failures that were seen only after this one. */
  readonly followedBy: readonly string[];
  /** The moves of the example. For nodes in processes of their own: its fault scenarios. */
  readonly schedule: readonly string[];
  /** The command or the call that repeats the example. */
  readonly replay: string;
}

const OTHER_HARM = ["applied", "StateMachinesAgree", "Linearizable"];

const MAX_SUMMARY_LENGTH = 300;
/** The text shows so many moves of a schedule. Its replay shows all. */
const MAX_SHOWN_MOVES = 12;
const INDENT = " ".repeat(4);
const LABEL_WIDTH = 10;

/** What a report of only the first failure says about the option. */
export const KEEP_GOING_ADVICE = "One failure may hide others. To look for them, add --keep-going.";

/** Whether a user of the Raft would see a violation of this property. */
export function isHarm(property: string): boolean {
  return Object.hasOwn(OUTCOME_PROPERTIES, property) || OTHER_HARM.includes(property);
}

/** The first line of an explanation, short enough for a row. */
export function summarize(explanation: string): string {
  const [first = "", ...others] = explanation.split("\n");
  // Python names the exception after its stack, which is indented.
  const exception = others.find((each) => /^\S/.test(each));
  const line = first.replace(/Traceback \(most recent call last\):/, (head) => exception ?? head);
  return line.length > MAX_SUMMARY_LENGTH ? `${line.slice(0, MAX_SUMMARY_LENGTH)}…` : line;
}

/**
 * The kind of a broken rule. Harm that needs another broken rule counts only if that rule has no
 * row of its own, and so is probably a consequence.
 *
 * @param listed the properties of all rows
 */
export function rankRule(
  { harm, alsoBroken }: Pick<CauseRow, "harm" | "alsoBroken">,
  listed: readonly string[],
): CauseKind {
  return harm !== null && !alsoBroken.some((rule) => listed.includes(rule)) ? "harm" : "rule";
}

/** The order of the table: by kind, and then the more frequent first. */
export function compareRows(
  one: Pick<CauseRow, "kind" | "count">,
  other: Pick<CauseRow, "kind" | "count">,
): number {
  return ORDER.indexOf(one.kind) - ORDER.indexOf(other.kind) || other.count - one.count;
}

/** The cause of a row, with its harm. */
export function describeCause({
  kind,
  property,
  harm,
  alsoBroken,
  harmIsUnknown,
}: CauseRow): string {
  const others = alsoBroken.join(" and ");
  if (harm !== null)
    return others
      ? `${property} together with ${others}, then ${harm}`
      : `${property}, then ${harm}`;

  const cause = others ? `${property}, after ${others}` : property;
  if (kind === "design") return `${cause} (fits a safe design)`;
  return kind === "rule" && !harmIsUnknown ? `${cause} (no harm seen)` : cause;
}

/** What follows the word FAILED. */
export function describeTotal(rows: readonly CauseRow[], runs: number): string {
  const kinds = ORDER.flatMap((kind) => {
    const { length } = rows.filter((row) => row.kind === kind);
    return length === 0 ? [] : `${kind} ${length}`;
  });
  return `${counted(rows.length, "cause")} in ${counted(runs, "run")}: ${kinds.join(", ")}`;
}

/** The table for a terminal. */
export function formatTable(rows: readonly CauseRow[]): string {
  const columns = (number: string, kind: string, runs: string, cause: string) =>
    `${number.padStart(2)}  ${kind.padEnd(8)}  ${runs.padEnd(6)}${cause}`;
  const blocks = rows.map((row, index) => {
    const head = columns(`${index + 1}`, row.kind, `${row.count} `, describeCause(row));
    return `${[head, ...listRowLines(row).map((line) => INDENT + line)].join("\n")}\n`;
  });
  return `${columns("#", "kind", "runs", "cause")}\n${blocks.join("\n")}`;
}

/** The lines below the head of a row. */
export function listRowLines(row: CauseRow): readonly string[] {
  const { kind, summary, followedBy, schedule, replay } = row;
  const hidden = schedule.length - MAX_SHOWN_MOVES;
  const moves = hidden > 0 ? [`(${hidden} earlier)`, ...schedule.slice(hidden)] : schedule;
  const steps = moves.length > 0 || kind === "question" ? moves : ["no faults"];
  const texts = {
    what: summary,
    later: followedBy.join(", "),
    schedule: steps.join("; "),
    replay: replay && keepWhole(replay),
  };
  return Object.entries(texts).flatMap(([label, text]) =>
    text === "" ? [] : label.padEnd(LABEL_WIDTH) + text,
  );
}
