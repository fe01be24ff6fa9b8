/** The built page as text, with what it is to show in it. */

import { readFile } from "node:fs/promises";
import {
  checkPaths,
  createCompiledEngine,
  type Judged,
  type MalformedTrace,
  notesOf,
  readWords,
  recordingOf,
  timelineOf,
} from "../../../trace-check/index.ts";
import { type NamedText, readTraceFiles } from "../../teach/explorer/model/trace-files.ts";
import { textOfTrace } from "../../teach/explorer/model/trace-text.ts";
import { isModelFile } from "../../tla/model-check/custom/find-model.ts";
import { badInput, type CommandIo } from "../command.ts";
import { findCounterexample, findViolation } from "../model/find-counterexample.ts";
import { counterexampleSvg } from "./counterexample-svg.ts";
import { divergenceSvg } from "./divergence-svg.ts";
import { emptyPage, textOf, withTraces } from "./page-text.ts";

/** A page, and what is wrong with the traces of which it shows what comes before. */
export interface PageOfTraces {
  readonly page: string;
  readonly malformed: readonly MalformedTrace[];
}

/**
 * The page that opens on a trace, on the files of the servers of one execution, or on the counterexample
 * of a model.
 *
 * @throws CommandError where nothing of them can be shown
 */
export async function readPage(
  traceFiles: readonly string[],
  io: CommandIo,
  from?: "etcd-raft",
): Promise<PageOfTraces> {
  const page = emptyPage();
  if (traceFiles.length === 0) return { page, malformed: [] };
  if (traceFiles.some(isModelFile)) {
    return { page: withTraces(page, [await findCounterexample(traceFiles, io)]), malformed: [] };
  }
  // The page reads plain traces of steps itself, and a malformed one up to its fault.
  const plain = await readPlain(traceFiles);
  const { judged, result } = await judge(traceFiles, from);
  const { malformed, traces } = result;
  if (judged === undefined || (plain !== null && malformed.length > 0)) {
    if (plain === null)
      throw badInput(malformed[0]?.message ?? "There is no trace in these paths.");
    return { page: withTraces(page, plain.texts), malformed: plain.malformed };
  }
  const { loaded, calls, explanation } = judged;
  const { name } = loaded.trace;
  // The checker splits an event that has several steps. Otherwise the files go in as they are.
  if (plain?.malformed.length === 0 && plain.events === loaded.trace.events.length) {
    return { page: withTraces(page, plain.texts), malformed };
  }
  for (const note of notesOf(result)) io.stderr(`note  ${note}\n`);
  if (traces > 1) io.stderr(`lockstep explore: of ${traces} traces, the page shows ${name}\n`);
  const shown =
    calls === undefined
      ? [{ name, text: textOf(loaded.trace) }]
      : recordingOf(loaded, calls, explanation);
  return { page: withTraces(page, shown), malformed };
}

/**
 * In place of a page, the picture of the first divergence in the traces, or of a model's counterexample.
 *
 * @throws CommandError where there is none
 */
export async function readPicture(
  traceFiles: readonly string[],
  io: CommandIo,
  from?: "etcd-raft",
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
  const { judged, result } = await judge(traceFiles, from);
  if (judged?.explanation == null || judged.verdict.divergence === null) {
    throw badInput(result.malformed[0]?.message ?? `No trace diverges. ${needs}`);
  }
  const timeline = timelineOf(judged.loaded.trace, judged.verdict.divergence.event);
  return { page: divergenceSvg(timeline, judged.explanation), malformed: result.malformed };
}

/** Reads as `lockstep check` does. Keeps the first trace that fails, or else the first one. */
async function judge(paths: readonly string[], from: "etcd-raft" | undefined) {
  const kept: { first?: Judged; failed?: Judged } = {};
  const result = await checkPaths(paths, {
    engine: createCompiledEngine(),
    words: readWords(),
    needsEvents: true,
    ...(from && { from }),
    onVerdict: (judged) => {
      kept.first ??= judged;
      if (judged.explanation !== null) kept.failed ??= judged;
    },
  });
  return { judged: kept.failed ?? kept.first, result };
}

/** Null where the page cannot read the files. The checker then reads them, or says why it cannot. */
async function readPlain(files: readonly string[]) {
  const texts: NamedText[] = [];
  try {
    for (const name of files) texts.push({ name, text: textOfTrace(name, await readFile(name)) });
  } catch {
    return null;
  }
  const { trace, malformed } = readTraceFiles(texts);
  return typeof trace === "string" ? null : { texts, malformed, events: trace.events.length };
}
