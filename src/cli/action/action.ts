/** One step of a workflow that uses `action.yml`. It runs `check` or `fuzz`, and keeps the reports. */
import { randomUUID } from "node:crypto";
import { appendFileSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { sarifReport, stoppedResult } from "../../../trace-check/index.ts";
import { statsOf } from "../../support/folders.ts";
import { runChildSync } from "../../support/processes/children.ts";
import { withoutRunnerCommands } from "../../support/runner-commands.ts";
import { EXIT, exitCodeOf, messageOf } from "../command.ts";
import { version } from "../dispatch.ts";
import { cannotWrite, outFolder, writeOut } from "../out-folder.ts";
import { takeArtifactName } from "./artifact.ts";
import { watchEvidence } from "./evidence.ts";
import { argumentsOf, type Inputs, inputsOf, REPORTS, SARIF } from "./inputs.ts";

const NO_VERDICT = "Lockstep has no verdict. The log of this step says why.";
const REMEDY = "name another folder in the input reports";

/** Runs the step that the environment describes, and sets the exit code of this process. */
export function runAction(): void {
  const inputs = inputsOf(process.env);
  const temporary = process.env.RUNNER_TEMP ?? tmpdir();
  try {
    process.exitCode = runStep(inputs, temporary);
  } catch (error) {
    console.error(withoutRunnerCommands(`lockstep: ${messageOf(error)}`));
    announceNoVerdict();
    process.exitCode = exitCodeOf(error);
  }
  if (process.exitCode === EXIT.holds || inputs.artifact === "") return;
  const artifact = takeArtifactName(inputs.artifact, temporary);
  // `action.yml` uploads under this name if GitHub rejects the first one.
  const spare = `${artifact}-${randomUUID().slice(0, 8)}`;
  tellRunner("GITHUB_OUTPUT", [`artifact=${artifact}`, `spare-artifact=${spare}`]);
}

/**
 * Runs the command, and publishes its reports. Exit code 0 needs both a pass and a written verdict.
 *
 * @returns the exit code of the step
 */
function runStep(inputs: Inputs, temporary: string): number {
  prepareReports(inputs);
  tellRunner("GITHUB_OUTPUT", [`reports=${realpathSync(inputs.reports)}`]);
  const keepEvidence = watchEvidence(inputs);
  // A check empties its reports when it starts. Code scanning rejects an empty file, so the SARIF
  // report is written elsewhere until it is complete.
  const sarifDraft = join(temporary, `lockstep-${randomUUID()}`);
  // In a process of its own, so that a crash is reported too.
  const args = [fileURLToPath(import.meta.url), ...argumentsOf(inputs, sarifDraft)];
  const { status, signal } = runChildSync(process.execPath, args, { stdio: "inherit" });
  if (signal !== null) console.error(`lockstep: the signal ${signal} has ended the command.`);
  else if (isWritten(sarifDraft))
    writeOut(join(inputs.reports, SARIF), readFileSync(sarifDraft), REMEDY);

  const summary = join(inputs.reports, REPORTS.markdown);
  const hasVerdict = isWritten(summary);
  if (hasVerdict) tellRunner("GITHUB_STEP_SUMMARY", [readFileSync(summary, "utf8")]);
  else announceNoVerdict();
  if (status === EXIT.holds && hasVerdict) return EXIT.holds;
  tellRunner("GITHUB_STEP_SUMMARY", keepEvidence());
  // A command can exit with 0 and check nothing, as with `--help` among the options. The status is
  // null if a signal has ended the command.
  return status === EXIT.holds ? EXIT.badInput : (status ?? EXIT.environment);
}

/**
 * Removes the reports that this step will write, so that an earlier verdict is not taken for its
 * own. All other files stay: the user's, and for a fuzz step the SARIF report of an earlier check.
 */
function prepareReports({ job, reports, traces: [firstTrace = "."] }: Inputs): void {
  outFolder(reports, "reports:");
  for (const name of Object.values(REPORTS)) {
    const file = join(reports, name);
    try {
      rmSync(file, { force: true });
    } catch (error) {
      throw cannotWrite(file, error, REMEDY);
    }
  }
  if (job !== "check") return;
  // If the check cannot start or is killed, code scanning must not show its traces as correct.
  const stopped = sarifReport(stoppedResult("none", firstTrace, NO_VERDICT), version());
  writeOut(join(reports, SARIF), stopped, REMEDY);
}

function isWritten(file: string): boolean {
  return (statsOf(file)?.size ?? 0) > 0;
}

function announceNoVerdict(): void {
  console.log(`::error title=Lockstep::${NO_VERDICT}`);
  tellRunner("GITHUB_STEP_SUMMARY", [`## FAILED: ${NO_VERDICT}`]);
}

/** Adds lines to one of the files that the runner reads after the step. */
function tellRunner(variable: "GITHUB_OUTPUT" | "GITHUB_STEP_SUMMARY", lines: readonly string[]) {
  const file = process.env[variable];
  if (file !== undefined) appendFileSync(file, lines.map((line) => `${line}\n`).join(""));
}
