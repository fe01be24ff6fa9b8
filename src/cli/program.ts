/** The program `lockstep`, as the package and the single file both run it. */

import { exitOnSignals } from "../support/exit-on-signals.ts";
import { showWaits } from "../support/processes/waiting.ts";
import type { CommandIo, ListedCommand } from "./command.ts";
import { dispatch } from "./dispatch.ts";
import { processIo } from "./io.ts";

/** Runs the command line of this process, and sets its exit code. */
export async function runProgram(commands: readonly ListedCommand[]): Promise<void> {
  const io = withWaitsShown(processIo());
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
