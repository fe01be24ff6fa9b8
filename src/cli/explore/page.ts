/** Makes the page or the picture for the traces or the model that the user has named. */

import {
  checkForViewer,
  listTraces,
  loadReadableSteps,
  type MalformedTrace,
  notesOf,
  recordingOfChecked,
  timelineOf,
  type ViewerOptions,
} from "../../../trace-check/index.ts";
import { statsOf } from "../../support/folders.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { embeddedSteps } from "../../teach/explorer/model/embedded.ts";
import { isModelFile } from "../../tla/model-check/custom/find-model.ts";
import { parseTrace } from "../../trace/reader.ts";
import { badInput, type CommandIo } from "../command.ts";
import { findCounterexample, findViolation } from "../model/find-counterexample.ts";
import { counterexampleSvg } from "./counterexample-svg.ts";
import { divergenceSvg } from "./divergence-svg.ts";
import { emptyPage, withTrace } from "./page-text.ts";

/** A page, and the errors at which its traces were cut. */
export interface PageOfTraces {
  /** The HTML of the page, or the SVG of a picture. */
  readonly page: string;
  readonly malformed: readonly MalformedTrace[];
}

/**
 * The page that shows a trace, or the counterexample of a model.
 *
 * @throws CommandError if nothing can be shown
 */
export async function readPage(
  traceFiles: readonly string[],
  io: CommandIo,
  reading?: ViewerOptions,
): Promise<PageOfTraces> {
  const page = emptyPage();
  if (traceFiles.length === 0) return { page, malformed: [] };
  if (traceFiles.some(isModelFile)) {
    const { text, ...found } = await findCounterexample(traceFiles, io);
    const { header, events } = parseTrace(text, found.name);
    return { page: withTrace(page, { ...found, header, events }), malformed: [] };
  }
  const { checked, result } = await checkForViewer(traceFiles, reading);
  const { malformed, traces } = result;
  // No trace could be checked, but the beginning of a malformed one may still be shown.
  if (checked === undefined) return await pageUpToErrors(page, traceFiles, malformed);
  const { name } = checked.loaded.trace;
  for (const note of notesOf(result)) io.stderr(`note  ${note}\n`);
  if (traces > 1) io.stderr(`lockstep explore: of ${traces} traces, the page shows ${name}\n`);
  // `recordingOfChecked` is null for a step trace, which the page replays itself.
  const shown = recordingOfChecked(checked, result) ?? embeddedSteps(checked.loaded.trace);
  return { page: withTrace(page, shown), malformed };
}

/** The first error. If options answer it, `explore` takes those of `check`. */
function describeFirst([first]: readonly MalformedTrace[]): string | undefined {
  if (first?.command === undefined || first.repeats) return first?.message;
  return `${first.message}\nThen run: ${keepWhole(first.command)}\nlockstep explore takes --mapping, --read and --late-start too.`;
}

/** If no trace can be read to its end, the page shows the steps before the first error. */
async function pageUpToErrors(
  page: string,
  paths: readonly string[],
  errorsOfCheck: readonly MalformedTrace[],
): Promise<PageOfTraces> {
  const listed = await listTraces(paths);
  // A pipe cannot be read a second time.
  const files = listed.sources.filter(({ file }) => statsOf(file)?.isFile());
  const { trace, malformed } = await loadReadableSteps(files);
  if (trace === null)
    throw badInput(describeFirst(errorsOfCheck) ?? "There is no trace in these paths.");
  const all = [...listed.malformed, ...malformed];
  return { page: withTrace(page, { ...embeddedSteps(trace), malformed: all }), malformed: all };
}

/**
 * The picture of the first divergence in the traces, or of a model's counterexample.
 *
 * @throws CommandError if there is none
 */
export async function readPicture(
  traceFiles: readonly string[],
  io: CommandIo,
  reading?: ViewerOptions,
): Promise<PageOfTraces> {
  if (traceFiles.some(isModelFile)) {
    const { report, violated } = await findViolation(traceFiles, io);
    const verdict =
      violated === "Deadlock"
        ? "Deadlock: no step is possible"
        : `${violated ?? "A property"} is violated`;
    return { page: counterexampleSvg(report.counterexample, verdict), malformed: [] };
  }
  const needs =
    "An SVG file shows a divergence: name a trace that fails, a model, or --out FILE.html.";
  if (traceFiles.length === 0) throw badInput(needs);
  const { checked, result } = await checkForViewer(traceFiles, reading);
  if (checked?.explanation == null || checked.verdict.divergence === null) {
    throw badInput(describeFirst(result.malformed) ?? `No trace diverges. ${needs}`);
  }
  const timeline = timelineOf(checked.loaded.trace, checked.verdict.divergence.event);
  return { page: divergenceSvg(timeline, checked.explanation), malformed: result.malformed };
}
