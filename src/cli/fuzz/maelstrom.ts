/** `lockstep fuzz --maelstrom`: an unchanged node of Maelstrom's `lin-kv` under faults. */
import { isBadInput, type JudgedRun, runCampaign } from "../../fuzz/maelstrom/campaign.ts";
import { badInput, type CommandIo, EXIT, type ExitCode, exitCodeOfVerdict } from "../command.ts";
import { outFolder } from "../out-folder.ts";
import { interruption } from "../signals.ts";
import { withReports } from "./exec-reports.ts";
import type { MaelstromOptions } from "./maelstrom-options.ts";
import {
  type MaelstromResult,
  maelstromReport,
  nodeFaultText,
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
  const { allow } = options;
  const { result, writeError } = await withReports(
    options,
    io,
    () => runAll(settings, allow, io),
    maelstromReport,
  );
  const verdict = verdictOf(result);
  const isUnread = result.runs.some(({ messages }) => messages.isUnread);
  // The user can correct unread messages with --read, so they count as bad input.
  if (verdict === "undecided" && isUnread && !result.isInterrupted) return EXIT.badInput;
  return verdict === "holds" ? (writeError?.exitCode ?? EXIT.holds) : exitCodeOfVerdict(verdict);
}

async function runAll(
  settings: MaelstromOptions,
  allow: readonly string[],
  io: CommandIo,
): Promise<MaelstromResult> {
  outFolder(settings.out);
  const { signal, end } = interruption(() => io.stderr("Stopping the nodes, to judge the run.\n"));
  const onRun = (run: JudgedRun) => {
    if (!isBadInput(run)) io.stderr(`${runLine(run)}\n`);
  };
  io.stderr(`Running the nodes in real time. The files of each run go to ${settings.out}.\n`);
  const runs = await runCampaign({ ...settings, env: io.env, allow, signal, onRun }).finally(end);
  const fault = runs.find(isBadInput)?.nodeFault;
  // A run that does not start must not hide the failure of an earlier one.
  if (fault && !runs.some((run) => !isBadInput(run) && verdictOfRun(run) === "violated"))
    throw badInput(nodeFaultText(fault));
  return { runs, allow, isInterrupted: signal.aborted };
}
