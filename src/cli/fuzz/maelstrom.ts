/** `lockstep fuzz --maelstrom`: an unchanged node of Maelstrom's `lin-kv` under faults. */
import {
  CertificateBudget,
  certifyRun,
  joinCertificates,
  NONE_TRIED,
} from "../../fuzz/adapter/certified-runs.ts";
import { type CheckedRun, isBadInput, runCampaign } from "../../fuzz/maelstrom/campaign.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { badInput, type CommandIo, EXIT, type ExitCode, exitCodeOfVerdict } from "../command.ts";
import { outFolder } from "../out-folder.ts";
import { interruption } from "../signals.ts";
import { lacksRequiredCertificate } from "./certificates.ts";
import { withReports } from "./exec-reports.ts";
import { type BuiltSolution, buildSolution } from "./labrpc.ts";
import type { MaelstromOptions } from "./maelstrom-options.ts";
import {
  type MaelstromResult,
  maelstromReport,
  nodeFaultText,
  passedRuns,
  runLine,
  verdictOf,
  verdictOfRun,
} from "./maelstrom-reports.ts";
import type { FuzzOptions } from "./options.ts";

export async function fuzzMaelstrom(
  settings: MaelstromOptions,
  options: FuzzOptions,
  io: CommandIo,
): Promise<ExitCode> {
  const { result, writeError } = await withReports(
    options,
    io,
    () => buildAndRun(settings, options, io),
    maelstromReport,
  );
  const verdict = verdictOf(result);
  const isUnread = result.runs.some(({ messages }) => messages.isUnread);
  // The user can correct unread messages with --read, so they count as bad input.
  if (verdict === "undecided" && isUnread && !result.isInterrupted) return EXIT.badInput;
  if (verdict !== "holds") return exitCodeOfVerdict(verdict);
  if (lacksRequiredCertificate(passedRuns(result))) return EXIT.violated;
  return writeError?.exitCode ?? EXIT.holds;
}

function buildAndRun(
  settings: MaelstromOptions,
  options: FuzzOptions,
  io: CommandIo,
): Promise<MaelstromResult> {
  const { labrpc } = settings;
  if (labrpc === null) return runAll(settings, null, options, io);
  return withScratchFolder("lockstep-labrpc-", async (scratch) =>
    runAll(settings, await buildSolution(labrpc, scratch, io), options, io),
  );
}

async function runAll(
  settings: MaelstromOptions,
  lab: BuiltSolution | null,
  { allow, args, requiresCertificate }: FuzzOptions,
  io: CommandIo,
): Promise<MaelstromResult> {
  outFolder(settings.out);
  const { signal, end } = interruption(() => io.stderr("Stopping the nodes, to check the run.\n"));
  const onRun = (run: CheckedRun) => {
    if (!isBadInput(run)) io.stderr(`${runLine(run)}\n`);
  };
  io.stderr(`Running the nodes in real time. The files of each run go to ${settings.out}.\n`);
  const budget = new CertificateBudget();
  const runs = await runCampaign({
    ...settings,
    env: io.env,
    ...lab?.campaign,
    allow,
    signal,
    onRun,
  }).finally(end);
  const fault = runs.find(isBadInput)?.nodeFault;
  // A run that does not start must not hide the failure of an earlier one.
  if (fault && !runs.some((run) => !isBadInput(run) && verdictOfRun(run) === "violated"))
    throw badInput(nodeFaultText(fault));
  const isInterrupted = signal.aborted;
  const result = {
    runs,
    lab,
    allow,
    args,
    isInterrupted,
    requiresCertificate,
    certificates: NONE_TRIED,
  };
  // Only now, because the nodes run in real time, and a search would hold up their messages.
  for (const { traceFile } of verdictOf(result) === "holds" ? runs : []) {
    const tried = await budget.spend(() => certifyRun({ file: traceFile }, allow));
    result.certificates = joinCertificates(result.certificates, tried);
  }
  return result;
}
