import type { Command, CommandIo, ExitCode } from "../../src/cli/command.ts";
import { withLayout } from "../../src/cli/io.ts";

/** Runs a command with the streams that `dispatch` would give it. Its errors are thrown. */
export function runWithStreams(
  command: Command,
  args: readonly string[],
  io: CommandIo,
): Promise<ExitCode> {
  return command.run(args, withLayout(io, args));
}
