/**
 * What the text report adds for the traces of a chaos test. Such a test writes its steps into a file
 * beside each trace. That file changes no verdict.
 */
import { readFileSync } from "node:fs";
import { type CheckResult, SITUATIONS } from "../../../trace-check/index.ts";
import { STEPS_HEADER } from "../../chaos/recording.ts";
import { withCommas } from "../../support/counted.ts";
import { statsOf } from "../../support/folders.ts";

/** Before each line that explains a failure, the report shows at most so many steps. */
const STEPS_PER_LINE = 4;

interface Step {
  /** The size of the trace at that step, in bytes. */
  readonly size: number;
  readonly text: string;
}

/** The result, with the steps among the lines that have led to each failure. */
export function addSteps(result: CheckResult): CheckResult {
  return { ...result, divergences: result.divergences.map(mergeSteps) };
}

/** Whether a chaos test has written one of its traces. */
export function isOfChaosTest({ rows }: CheckResult): boolean {
  return rows.some(({ name }) => readSteps(name) !== undefined);
}

/** How often each hard situation has occurred. */
export function describeSituations({ basis: { situations } }: CheckResult): string {
  if (situations === undefined) return "";
  const lines = Object.entries(SITUATIONS).map(([name, text]) =>
    describeCount(situations[name] ?? 0, text),
  );
  return `hard situations:\n${lines.join("")}`;
}

/** One line of that list. */
export function describeCount(count: number, text: string): string {
  return `${(count === 0 ? "never" : withCommas(count)).padStart(9)}  ${text}\n`;
}

type Divergence = CheckResult["divergences"][number];

function mergeSteps(divergence: Divergence): Divergence {
  const { file, line, before } = divergence;
  // The requests of clients are many, and the trace shows them.
  const steps = readSteps(file)?.filter(({ text }) => !/^(propose|read|inspect) /.test(text));
  if (steps === undefined) return divergence;
  const placed = placeSteps(file, steps);
  const shown = new Set(
    [...before.map((it) => it.line), line].flatMap((end) =>
      placed.filter((step) => step.line <= end).slice(-STEPS_PER_LINE),
    ),
  );
  // The sort is stable, so a step stays before the line that follows it.
  const all = [...placed.filter((step) => shown.has(step)), ...before];
  return { ...divergence, before: all.sort((one, other) => one.line - other.line) };
}

/** Gives each step the number of the next line of the trace. */
function placeSteps(file: string, steps: readonly Step[]) {
  const trace = readFileSync(file);
  let [line, end] = [1, trace.indexOf("\n")];
  return steps.map(({ size, text }) => {
    for (; end >= 0 && end < size; end = trace.indexOf("\n", end + 1)) line++;
    return { file, line, text: `[chaos] ${text}` };
  });
}

function readSteps(trace: string): readonly Step[] | undefined {
  const file = trace.replace(/\.ndjson$/, ".steps");
  if (file === trace || !statsOf(file)?.isFile()) return undefined;
  const [first, ...lines] = readFileSync(file, "utf8").split(/\r?\n/);
  if (first !== STEPS_HEADER) return undefined;
  return lines.flatMap((line) => {
    const [, size, text] = /^(\d+) (.+)$/.exec(line) ?? [];
    return text === undefined ? [] : [{ size: Number(size), text }];
  });
}
