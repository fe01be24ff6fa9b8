/** The reports of `lockstep check`: each takes the verdicts as they come, and the result at the end. */

import {
  type CheckedTrace,
  type CheckResult,
  githubReport,
  hasFailures,
  htmlReport,
  isShortRun,
  itfText,
  jsonReport,
  junitReport,
  lastLogsHtml,
  markdownReport,
  outlineOf,
  type PicturedDivergence,
  type Style,
  sarifReport,
  shivizLines,
  textReport,
  timelineOf,
} from "../../../trace-check/index.ts";
import { badInput } from "../command.ts";
import type { Write } from "../report-files.ts";
import type { Format } from "./arguments.ts";
import { isOfChaosTest } from "./chaos/files.ts";
import { addFaults } from "./chaos/picture.ts";
import { readRecap } from "./chaos/recap.ts";
import { describeSituations } from "./chaos/situations.ts";

/** A report that is being written. */
export interface Report {
  /** Whether it also needs the events of valid traces. */
  readonly needsEvents?: boolean;
  /** Called for each trace when it has a verdict. */
  take?(checked: CheckedTrace): void;
  /**
   * Called at the end, also if an error has stopped the check.
   *
   * @param remembered the divergences from a journal. A resumable check does not call `take`.
   */
  finish?(result: CheckResult, remembered: readonly PicturedDivergence[]): void;
}

/** What all reports may want to know. */
export interface ReportContext {
  /** The version of Lockstep. */
  readonly version: string;
  readonly style: Style;
  readonly isVerbose: boolean;
  /** The entries of `--mapping` and `--read`. */
  readonly mapping: readonly string[];
}

/** A divergence beyond these is counted in the HTML report and not drawn. */
const MAX_PICTURES = 50;

export function reportTo(write: Write, format: Format, context: ReportContext): Report {
  if (format === "text") return textTo(write, context);
  if (format === "html") return htmlTo(write, context);
  if (format === "shiviz") return shivizTo(write);
  if (format === "itf") return itfTo(write);
  const ofResult = {
    json: jsonReport,
    junit: (result: CheckResult) => junitReport(outlineOf(result)),
    github: (result: CheckResult) => githubReport(outlineOf(result, context.isVerbose)),
    markdown: (result: CheckResult) => markdownReport(outlineOf(result)),
    sarif: (result: CheckResult) => sarifReport(result, context.version),
  };
  return { finish: (result) => write(ofResult[format](result)) };
}

function textTo(write: Write, { style, isVerbose, mapping }: ReportContext): Report {
  return {
    finish: (result) => {
      const isChaos = isOfChaosTest(result);
      const report = textReport(
        result,
        style,
        isVerbose,
        isChaos ? (failure, rows) => readRecap(failure, mapping, rows) : undefined,
      );
      // They say what a pass is worth. Before a failure, they would only push it off the screen.
      const isWanted = isVerbose || !hasFailures(result);
      const situations = isWanted && isChaos ? describeSituations(result) : "";
      // A pass begins with its verdict, and a failure ends with it.
      write(hasFailures(result) ? situations + report : report + situations);
    },
  };
}

/** The divergence of a trace with its picture. Empty for a valid trace. */
export function picturesOf({
  loaded,
  verdict,
  explanation,
  calls,
  fromThread,
}: CheckedTrace): PicturedDivergence[] {
  if (verdict.divergence === null || explanation === null) return [];
  const timeline = timelineOf(loaded.trace, verdict.divergence.event);
  return [
    {
      divergence: explanation,
      timeline,
      ...(calls && { logs: lastLogsHtml(calls) }),
      ...(fromThread && { logs: fromThread.logs }),
    },
  ];
}

function htmlTo(write: Write, { mapping }: ReportContext): Report {
  const pictured: PicturedDivergence[] = [];
  return {
    take: (checked) => {
      if (isShortRun(checked.loaded.trace.name)) pictured.unshift(...picturesOf(checked));
      else if (pictured.length < MAX_PICTURES) pictured.push(...picturesOf(checked));
    },
    finish: (result, remembered) => {
      const shown = [...pictured, ...remembered].slice(0, MAX_PICTURES);
      write(
        htmlReport(
          result,
          shown.map((each) => addFaults(each, mapping)),
        ),
      );
    },
  };
}

function shivizTo(write: Write): Report {
  return {
    needsEvents: true,
    take: ({ loaded, verdict }) => {
      for (const line of shivizLines(loaded.trace, verdict)) write(`${line}\n`);
    },
  };
}

/** A document in this format holds one behavior, and no more. */
function itfTo(write: Write): Report {
  // The trace that `finish` writes. Null if there is nothing to write.
  let only: CheckedTrace | null = null;
  return {
    needsEvents: true,
    take: (checked) => {
      if (only !== null) {
        const first = only.loaded.trace.name;
        // `writeReports` calls `finish` after an error too. It must not write the first trace.
        only = null;
        throw badInput(
          "a report in the itf format holds one trace, but there are more: " +
            `${first} and ${checked.loaded.trace.name}. ` +
            "Name one file, or the files of one execution.",
        );
      }
      only = checked;
    },
    finish: () => {
      if (only === null) return;
      for (const piece of itfText(only.loaded.trace, only.verdict, only.calls)) write(piece);
    },
  };
}
