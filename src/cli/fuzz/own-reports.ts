/** The reports on our own Raft: of a campaign, of a replay, and of whole servers. */

import type { Outline, ReportedFailure } from "../../../trace-check/index.ts";
import { UNPROVED_FIELDS } from "../../tla/engine/unproved.ts";
import { type CommandIo, type ExitCode, exitCodeOfVerdict, type RunVerdict } from "../command.ts";
import { jsonText, RESERVATION, verdictWord } from "../io.ts";
import { counted } from "../progress.ts";
import {
  type CauseTable,
  outlineTable,
  renderTablePage,
  renderTableText,
} from "./cause-reports.ts";
import { fuzzOutline, OUTLINE_REPORTS, textPage, withReports } from "./exec-reports.ts";
import type { ExecFormat, FuzzOptions } from "./options.ts";

/** What all formats are made from. */
export interface OwnRuns {
  readonly verdict: RunVerdict;
  /** Whether a rule was forgotten, and no run showed it. No report calls that PASSED. */
  readonly isMissed?: boolean;
  readonly runs: number;
  /** What was violated, and where a saved file shows it. */
  readonly violation: Pick<ReportedFailure, "kind" | "file" | "line"> | null;
  /** Only with `--keep-going`. */
  readonly table?: CauseTable;
  readonly document: object;
  readonly textOf: (io: CommandIo) => string;
  /** The exit code of a pass. It is not 0 if a trace could not be written. */
  readonly passExitCode?: ExitCode;
}

/** Runs, and writes the reports of `--format` and `--report`. */
export async function reportOwnRuns(
  options: FuzzOptions,
  io: CommandIo,
  run: () => Promise<OwnRuns>,
): Promise<ExitCode> {
  const { result, writeError } = await withReports(options, io, run, ownReport);
  const exitCode = exitCodeOfVerdict(result.verdict);
  if (result.verdict !== "holds") return exitCode;
  return writeError?.exitCode ?? result.passExitCode ?? exitCode;
}

/** The report in one format. */
export function ownReport(format: ExecFormat, result: OwnRuns, io: CommandIo): string {
  const { table, verdict } = result;
  if (format === "json")
    return jsonText({ ...result.document, causes: table?.rows, ...UNPROVED_FIELDS });
  if (table !== undefined && verdict === "violated") return tableReport(format, table, io);
  if (format === "text") return result.textOf(io);
  const plain = { ...io, color: false };
  const text = result.textOf(plain);
  const word = result.isMissed ? "NOT CAUGHT" : verdictWord(plain, result.verdict);
  const outline = outlineOf(result, word, text);
  return format === "html" ? textPage(outline.verdict, text) : OUTLINE_REPORTS[format](outline);
}

function tableReport(
  format: Exclude<ExecFormat, "json">,
  table: CauseTable,
  io: CommandIo,
): string {
  if (format === "text") return renderTableText(table, io);
  if (format === "html") return renderTablePage(table);
  return OUTLINE_REPORTS[format](fuzzOutline(outlineTable(table), null, table.notes, []));
}

function outlineOf({ verdict, runs, violation }: OwnRuns, word: string, text: string): Outline {
  const made = counted(runs, "run");
  if (verdict === "holds") {
    const notes = text.trimEnd().split("\n");
    return fuzzOutline(
      { verdict: `${word}: ${made}${RESERVATION}`, failures: [] },
      made,
      notes,
      [],
    );
  }
  // An undecided run is a failure here, so that no CI server shows it as a pass.
  const place = violation ?? { kind: "undecided", file: "", line: 0 };
  const title = violation?.kind ?? "a history is too large to check";
  const failures = [{ ...place, title, text }];
  return fuzzOutline({ verdict: `${word}: ${title}, in ${made}`, failures }, null, [], []);
}
