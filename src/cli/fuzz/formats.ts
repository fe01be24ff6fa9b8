/** Writes the result of any target in each format. So all reports of one command agree. */

import { resolve } from "node:path";
import {
  githubReport,
  junitReport,
  markdownReport,
  type Outline,
  proofWarning,
} from "../../../trace-check/index.ts";
import { framePage } from "../../fuzz/targets/adapter/counterexample/counterexample-page.ts";
import { layOut } from "../../support/layout.ts";
import { escapeXml } from "../../support/xml.ts";
import { badInput, type CommandIo, exitCodeOf, textOfError } from "../command.ts";
import { jsonText } from "../io.ts";
import { requireNoTrace } from "../keep-traces.ts";
import { printerOf, ReportFiles, type Write } from "../report-files.ts";
import type { FuzzOptions, ReportFormat } from "./options.ts";
import type { Findings, FuzzResult } from "./result.ts";

/** The report in one format. @param io decides whether it has colours */
export function renderReport(format: ReportFormat, result: FuzzResult, io: CommandIo): string {
  const { findings } = result;
  switch (format) {
    case "text":
      return findings.textOf(io);
    case "json":
      return jsonText(result.document);
    case "html":
      return renderPage(findings, { ...io, color: false });
    case "junit":
      return junitReport(makeOutline(result));
    case "github":
      return githubReport(makeOutline(result));
    case "markdown":
      return markdownReport(makeOutline(result));
  }
}

function renderPage({ headline, textOf, page }: Findings, io: CommandIo): string {
  if (page !== undefined) return framePage(page.heading, page.renderBody(), page.style);
  const title = escapeXml(`lockstep fuzz: ${headline}`);
  const text = escapeXml(layOut(textOf(io)));
  return `<!doctype html>\n<html lang="en"><meta charset="utf-8"><title>${title}</title>\n<h1>${title}</h1><pre>${text}</pre></html>\n`;
}

function makeOutline({ findings, allowed }: FuzzResult): Outline {
  const { headline, failures, uncertified = [], passed, notes } = findings;
  return {
    command: "lockstep fuzz",
    verdict: headline,
    failures,
    uncertified,
    passed,
    warning: proofWarning(allowed),
    notes,
    summary: [...notes, headline, ""].join("\n"),
  };
}

/** Runs, and writes the reports of `--format` and `--report`. An error is reported too, and thrown. */
export async function runAndReport(
  { format, fileReports, isJson, replay }: FuzzOptions,
  io: CommandIo,
  run: () => Promise<FuzzResult>,
) {
  if (replay !== null && fileReports.some(({ file }) => resolve(file) === resolve(replay)))
    throw badInput(`--replay and --report both name ${replay}: name another file for the report.`);
  for (const { file } of fileReports) await requireNoTrace("--report", file);
  const files = new ReportFiles("fuzz", io);
  const writers: (readonly [ReportFormat, Write])[] = [];
  const report = (result: FuzzResult, { isPrinted = false } = {}) => {
    if (!isPrinted) printerOf(format, io)(renderReport(format, result, io));
    for (const [each, write] of writers) write(renderReport(each, result, { ...io, color: false }));
    files.close();
  };

  let result: FuzzResult;
  try {
    for (const each of fileReports) writers.push([each.format, files.open(each)]);
    result = await run();
  } catch (error) {
    // `dispatch` prints the error as text, and as the document of --json.
    report(describeError(error), { isPrinted: format === "text" || isJson });
    throw error;
  }
  report(result);
  return { result, reportError: files.error };
}

/** An error has stopped the runs. No report may look like a pass then. */
function describeError(error: unknown): FuzzResult {
  const title = "the runs did not reach their end";
  const text = textOfError(error);
  return {
    verdict: "undecided",
    findings: {
      headline: `FAILED: ${title}`,
      failures: [{ file: "", line: 0, kind: "stopped", title, text }],
      passed: null,
      notes: [],
      textOf: () => `FAILED  ${text}\n`,
    },
    document: { error: text, exitCode: exitCodeOf(error) },
    allowed: [],
  };
}
