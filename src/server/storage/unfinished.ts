import { errorText } from "../../support/unknown.ts";

/** A command failed after it had begun to change a folder. No server starts there until it is run again. */
export class Unfinished extends Error {
  constructor(command: "recover" | "restore", folder: string, cause: unknown) {
    const reason = errorText(cause);
    super(
      `${command} did not finish (${reason}). Remove the cause, and run the same command again: ` +
        `until then no server starts from ${folder}.`,
      { cause },
    );
    this.name = "Unfinished";
  }
}
