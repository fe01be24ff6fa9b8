/** `lockstep check`: compares recorded executions with the spec. */

import { pathToFileURL } from "node:url";
import {
  allowableNames,
  type CheckOptions,
  type CheckResult,
  checkPaths,
  concludeRun,
  hasFailures,
  lintFile,
  listTraces,
  notesOf,
  noteText,
  PLAIN,
  printable,
  proposalText,
  stoppedResult,
  summary,
  verdictOf,
} from "../../../trace-check/index.ts";
import { statsOf } from "../../support/folders.ts";
import { IS_SPEC_PROVED } from "../../tla/engine/unproved.ts";
import type { LintReport } from "../../trace/lint.ts";
import { lintLines } from "../../trace/lint-text.ts";
import { type Command, type CommandIo, EXIT, type ExitCode, messageOf } from "../command.ts";
import { version } from "../dispatch.ts";
import type { Help } from "../help.ts";
import { jsonText } from "../io.ts";
import { NEXT } from "../next-command.ts";
import { counted, progressReporter, withCommas } from "../progress.ts";
import { makeRunnable } from "../quoted.ts";
import { type FileReport, printerOf, ReportFiles, reportChoices } from "../report-files.ts";
import { copyStandardInput } from "../standard-input.ts";
import { tuneForLongTrace, tuneV8 } from "../tune-v8.ts";
import { allowText } from "./allow.ts";
import {
  CHECK_OPTIONS,
  type CheckArguments,
  FORMATS,
  type Format,
  parseCheckArguments,
} from "./arguments.ts";
import { certificateWriter } from "./certificate.ts";
import { isOfChaosTest } from "./chaos/files.ts";
import { chooseWorkers, engineNamed, styleOf } from "./engine.ts";
import { checkHistoryFile, HISTORY_OPTION, namesHistory } from "./history.ts";
import { findFreeMappingFile, openMappingWriters } from "./mapping.ts";
import { minimalWriter } from "./minimal.ts";
import { explorerReport, openAddress, temporaryReportPath } from "./open.ts";
import { requireNoOverwriting } from "./overwriting.ts";
import { type Report, reportTo } from "./reports.ts";
import { checkResumably, filesOf, type ResumedResult, specDigest } from "./resumable.ts";

const SECONDS_BETWEEN_PROGRESS = 1;
/** From so many files on, a question about names is printed at once. */
const MANY_FILES = 10;
/** A check of fewer bytes is too short to gain from `tuneV8`. */
const SMALL_BYTES = 32 * 1024;

const OPTIONS = { ...CHECK_OPTIONS, ...HISTORY_OPTION };

const HELP: Help = {
  summary: [
    `Checks traces against the specification of Raft, and explains the first line that breaks a rule.
A trace passes if steps of the specification explain all its lines.`,
  ],
  usages: ["lockstep check PATH... [OPTIONS]", "lockstep check --history FILE [--json]"],
  operands: [
    `PATH is a trace, or a folder: then every trace below it (*.ndjson, *.jsonl, *.log, *.gz). The files
of one execution, one from each server, are joined. The PATH - is standard input. docs/traces.md and
spec/TRACE.md have the formats. docs/mapping.md is for traces in your own names.`,
  ],
  sections: [{ table: OPTIONS }],
  examples: [
    "lockstep check traces/",
    "lockstep check node1.ndjson node2.ndjson node3.ndjson",
    "lockstep check --allow uncheckedHeartbeat traces/",
    "lockstep check --expect expected.txt traces/",
    "lockstep check --write-mapping raft.mapping traces/",
    "lockstep check --mapping raft.mapping traces/",
    "lockstep check --read leaderCommit=decided --read success=status=ok traces/",
    "lockstep check --engine both traces/",
    "lockstep check --minimise --open traces/",
    "lockstep check --format github --report junit=junit.xml --report html=report.html traces/",
    "lockstep check --resume check.journal --report html=report.html traces/",
    "lockstep check --lint traces/",
    "lockstep check --json traces/ > result.json",
    "lockstep check --history cluster-42/history.jsonl",
  ],
  remarks: [
    "",
    `The verdict is PASSED if each trace has a certificate, and FAILED if the logged values show harm or
a broken rule. It is UNCERTIFIED if nothing fails, and a certificate is missing or needs an
assumption. A trace that does not say enough gets NO VERDICT, with a question. One without votes and
entries has NOTHING TO CHECK.`,
  ],
  exitCodes: `0 PASSED, or each cause is accepted by its name; 1 FAILED or UNCERTIFIED, or the
required coverage is missing; 2 a trace is malformed, a path is missing, or there is nothing to
check; 3 --engine tlc or both finds no Java or no TLC, or Lockstep itself failed on a trace.`,
};

export const checkCommand: Command = {
  name: "check",
  help: HELP,
  options: OPTIONS,
  choices: () => ({ options: { ...reportChoices(FORMATS), allow: allowableNames() } }),
  run: async (args, io) => {
    if (namesHistory(args)) return await checkHistoryFile(args, io);
    const options = parseCheckArguments(args);
    if (options.lint) return await lint(options, io);
    await requireNoOverwriting(options);
    return await checkAndReport({ ...options, paths: await copyStandardInput(options.paths) }, io);
  },
};

/** @param checkAll gives the result. A chaos test has its own, because it checks while it writes. */
export async function checkAndReport(
  options: CheckArguments,
  io: CommandIo,
  checkAll = checkPaths,
): Promise<ExitCode> {
  using files = new ReportFiles("check", io);
  const exitCode = await writeReports(options, files, io, checkAll);
  // A file that could not be written fails a pass, but does not hide another verdict.
  return exitCode === EXIT.holds ? (files.error?.exitCode ?? exitCode) : exitCode;
}

/**
 * Checks the traces, and finishes every report. After an error, the reports say why the check has
 * stopped, so that their files do not stay empty.
 */
async function writeReports(
  options: CheckArguments,
  files: ReportFiles,
  io: CommandIo,
  checkAll: typeof checkPaths,
): Promise<ExitCode> {
  const {
    format,
    fileReports,
    paths: [firstPath = ""],
  } = options;
  const mapping = [...(options.mapping ?? []), ...options.read];
  const context = { version: version(), style: PLAIN, isVerbose: options.isVerbose, mapping };
  const printed = reportTo(printerOf(format, io), format, { ...context, style: styleOf(io) });
  const reports = [printed];
  const add = (report: FileReport<Format>) =>
    reports.push(reportTo(files.open(report), report.format, context));
  const explored = explorerReport();
  // --open shows the HTML report that is written anyway, or else one of its own and the explorer.
  let page = fileReports.find((each) => each.format === "html")?.file;
  let checked: ResumedResult;
  try {
    for (const report of fileReports) add(report);
    if (options.open && page === undefined) {
      page = temporaryReportPath();
      add({ format: "html", file: page });
      reports.push(explored);
    }
    checked = await checkFiles(options, reports, io, files, checkAll);
  } catch (error) {
    const stopped = stoppedResult(options.engine, firstPath, messageOf(error));
    // `dispatch` prints the error as text, and as the document of --json.
    // The first report is the one for standard output, so it is skipped in those cases.
    const isPrintedByDispatch = format === "text" || options.isJson;
    for (const report of reports.slice(isPrintedByDispatch ? 1 : 0)) report.finish?.(stopped, []);
    throw error;
  }
  const result = concludeRun(checked.result, { ...options, isRacy: isOfChaosTest(checked.result) });
  for (const report of reports) report.finish?.(result, checked.pictured);
  if (result.proposal)
    (format === "text" ? io.stdout : io.stderr)(`\n${proposalText(result.proposal, styleOf(io))}`);
  for (const line of stderrLines(options, result)) io.stderr(`${line}\n`);
  if (options.open && page !== undefined) await show(page, explored.write(), io);
  const verdict = verdictOf(result);
  // After a pass, `dispatch` names this step.
  if (verdict === "violated" && !hasFailures(result) && !IS_SPEC_PROVED) io.stderr(NEXT.accept);
  return EXIT[verdict];
}

/** The lines for standard error, which the format on standard output cannot include. */
function stderrLines(
  { format, isVerbose }: CheckArguments,
  result: CheckResult,
): readonly string[] {
  // The summary of any other verdict has the notes itself.
  const notes = hasFailures(result) ? notesOf(result).map((note) => `note  ${note}`) : [];
  const gaps = result.otherFailures?.flatMap(({ details }) => details) ?? [];
  const lines = gaps.map((gap) => `coverage: ${gap}`);
  if (format === "github") lines.push(...notes);
  if (format === "shiviz" || format === "itf") {
    const faults = result.malformed.map(({ message }) => `NO VERDICT  ${message}`);
    lines.push(...faults, ...notes, summary(result, { isVerbose }).trimEnd());
  }
  if (format === "text" && isVerbose && result.eventsPerSecond > 0)
    lines.push(`${withCommas(result.eventsPerSecond)} events a second`);
  return lines;
}

/** The progress inside a trace is printed less often than the count of traces. */
function createStageReporter(io: CommandIo): NonNullable<CheckOptions["onStage"]> {
  const report = progressReporter(io, { everySeconds: 5 * SECONDS_BETWEEN_PROGRESS });
  let isTuned = false;
  return (text, trace) => {
    if (trace?.isLong && !isTuned) {
      isTuned = true;
      tuneForLongTrace();
    }
    report(text);
  };
}

async function checkFiles(
  options: CheckArguments,
  reports: readonly Report[],
  io: CommandIo,
  reportFiles: ReportFiles,
  checkAll: typeof checkPaths,
): Promise<ResumedResult> {
  const { countRules, strict, lateStart, allow, read, mapping, engine } = options;
  const listed = await listTraces(options.paths, options);
  const files = listed.sources.map(({ file }) => file);
  const stats = files.map(statsOf);
  const bytes = stats.reduce((sum, it) => sum + (it?.size ?? 0), 0);
  const check: CheckOptions = {
    strict,
    lateStart,
    allow,
    read,
    mapping,
    mappingFile: options.mappingFile,
    hasExpectations: options.expectations !== undefined,
    freeFile: findFreeMappingFile(),
    engine: engineNamed(engine, options.workers ?? chooseWorkers(bytes), io),
    countRules: options.countRules,
    ...(options.from === null ? {} : { from: options.from }),
    ...(options.minimiseInto === null ? {} : { minimise: minimalWriter(options.minimiseInto, io) }),
  };
  // A pipe has no size, so it counts as large. After a flag of V8 has changed, Node's own modules load slowly.
  if (bytes >= SMALL_BYTES || stats.some((it) => it?.isFIFO())) tuneV8();
  if (options.journal === null) {
    const reportProgress = progressReporter(io, { everySeconds: SECONDS_BETWEEN_PROGRESS });
    const certificates = certificateWriter(options.certificateFile, reportFiles);
    const writers = openMappingWriters(options, files, reportFiles);
    const all: CheckOptions = {
      ...check,
      ...writers.hooks,
      ...(certificates && { onCertificate: certificates.write }),
      needsEvents: reports.some(({ needsEvents }) => needsEvents),
      onVerdict: (checked) => {
        for (const report of reports) report.take?.(checked);
      },
      onStage: createStageReporter(io),
      onNamesQuestion: (command) => {
        if (files.length < MANY_FILES) return;
        io.stderr(
          `these traces need a mapping. You need not wait for the others: ${printable(makeRunnable(command))}\n`,
        );
      },
      onProgress: (traces, events) =>
        reportProgress(
          () =>
            `checked ${counted(traces, "trace")} of ${counted(files.length, "file")}, ${counted(events, "event")}`,
        ),
    };
    const result = await checkAll(options.paths, all, listed);
    const { lines, ...written } = await writers.finish();
    for (const line of lines) io.stderr(`${line}\n`);
    const notes = [...result.notes, ...(certificates?.notesOn(result) ?? [])];
    return { result: { ...result, ...written, notes }, pictured: [] };
  }

  const checkedBy = {
    version: version(),
    // These options change verdicts, so a journal that was written with others is invalid.
    spec:
      specDigest() +
      (strict ? " strict" : "") +
      (check.hasExpectations ? " --expect" : "") +
      (lateStart ? " --late-start" : "") +
      allowText(allow.toSorted()) +
      read.map((text) => ` --read ${text}`).join("") +
      (mapping ? ` --mapping ${mapping.join(" ")}` : ""),
    engine,
    countRules,
  };
  return await checkResumably(options.paths, {
    journal: options.journal,
    checkedBy,
    check,
    onUnwritten: (error) => reportFiles.fail(`the journal ${options.journal}`, error),
    onProgress: (done, all) =>
      io.stderr(`checked ${withCommas(done)} of ${counted(all, "file")}\n`),
  });
}

/** Opens the explorer if it has something to show, and otherwise the report. Prints both paths. */
async function show(report: string, explorer: string | null, io: CommandIo): Promise<void> {
  const isOpen = await openAddress(pathToFileURL(explorer ?? report).href, io.env);
  const locations =
    explorer === null
      ? `the report is in ${report}`
      : `the divergence is in ${explorer}, the report in ${report}`;
  io.stderr(
    isOpen
      ? `${locations}\n`
      : `${locations}; no browser was found: open the file yourself, or set BROWSER\n`,
  );
}

/** Checks only the format, and reports as text or JSON. Warnings do not fail the check. */
async function lint(options: CheckArguments, io: CommandIo): Promise<ExitCode> {
  const reports: LintReport[] = [];
  const { files, malformed: faults, notes } = await filesOf(options.paths, options);
  for (const note of notes) io.stderr(`${noteText(note)}\n`);
  for (const file of files) reports.push(await lintFile(file));
  if (options.format === "json") {
    io.stdout(jsonText({ lint: reports, malformed: faults }));
  } else {
    const lines = [...reports.flatMap(lintLines), ...faults.map((fault) => fault.message)];
    io.stdout(`${lines.join("\n")}\n`);
  }
  const isRight = faults.length === 0 && reports.every((report) => report.errors === 0);
  return isRight ? EXIT.holds : EXIT.badInput;
}
