/** The program `lockstep`, as the package and the single file both run it. */

import { exitOnSignals } from "../support/exit-on-signals.ts";
import { showWaits } from "../support/processes/waiting.ts";
import { requireCurrentBuild } from "../support/up-to-date.ts";
import { type CommandIo, exitCodeOf, type ListedCommand, messageOf } from "./command.ts";
import { dispatch } from "./dispatch.ts";
import { processIo } from "./io.ts";
import { usesCompiledSpec } from "./spec-users.ts";

/** Runs the command line of this process, and sets its exit code. */
export async function runProgram(commands: readonly ListedCommand[]): Promise<void> {
  const io = withWaitsShown(processIo());
  try {
    requireCurrentBuild({ usesSpec: usesCompiledSpec(process.argv[2] ?? "") });
  } catch (error) {
    io.stderr(`lockstep: ${messageOf(error)}\n`);
    process.exitCode = exitCodeOf(error);
    return;
  }
  exitOnSignals(io.stderr);
  process.exitCode = await dispatch(process.argv.slice(2), commands, io);
}

/** A command that shows its own progress needs no notice that it waits. */
function withWaitsShown(io: CommandIo): CommandIo {
  const noteOutput = showWaits(io.stderr);
  const noting = (write: CommandIo["stdout"]) => (text: string) => {
    noteOutput();
    write(text);
  };
  return { ...io, stdout: noting(io.stdout), stderr: noting(io.stderr) };
}
