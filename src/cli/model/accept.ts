/** `lockstep model --accept FOLDER`: records that the copies of the spec agree with its text. */
import { join } from "node:path";
import { ACCEPTED_FILE, acceptEdits, findHome } from "../../tla/edits/accepted.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { writeOut } from "../out-folder.ts";

/** @throws CommandError if the folder is not a spec, or an edit cannot be accepted */
export function acceptSpec(folder: string, io: CommandIo): ExitCode {
  const home = findHome(join(folder, "Raft.tla"));
  if (home === undefined)
    throw badInput(`--accept ${folder}: name Lockstep's folder spec, or a whole copy of it.`);
  const { text, edited } = readEdits(home);
  writeOut(join(home, ACCEPTED_FILE), text, "edit a copy of the folder");
  for (const { name, module } of edited) io.stdout(`Accepted: ${name} of ${module}.tla\n`);
  io.stdout(
    edited.length === 0
      ? "No definition is new or has changed.\n"
      : "This has checked nothing. Run the models and the proofs again.\n",
  );
  return EXIT.holds;
}

function readEdits(home: string): ReturnType<typeof acceptEdits> {
  try {
    return acceptEdits(home);
  } catch (error) {
    throw error instanceof RefusedError ? badInput(error.message) : error;
  }
}
