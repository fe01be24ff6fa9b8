import { mkdtempSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { makeFolder } from "../support/folders.ts";
import { isExhaustion, reasonOf } from "../support/system-error.ts";
import { CommandError, EXIT } from "./command.ts";
import { requireNonEmpty } from "./options.ts";

/**
 * Creates the folder of `--out` or another option, and checks that it is writable.
 *
 * @throws CommandError so that the command fails before it does any work
 */
export function outFolder(folder: string, option = "--out"): void {
  requireNonEmpty(option, folder);
  const subject = `${option} ${folder}`;
  try {
    makeFolder(folder);
  } catch (error) {
    throw cannotBe("made", subject, error, "name another folder");
  }
  try {
    rmdirSync(mkdtempSync(join(folder, ".lockstep-")));
  } catch (error) {
    throw cannotBe("written", subject, error, "name another folder");
  }
}

/** Writes a file, and makes the folders that it lacks. @throws CommandError with the remedy */
export function writeOut(
  file: string,
  text: string | Uint8Array,
  remedy: string,
  name = file,
): void {
  try {
    makeFolder(dirname(file));
    writeFileSync(file, text);
  } catch (error) {
    throw cannotWrite(name, error, remedy);
  }
}

/** The error for a file that cannot be written: which, why, and what to do. */
export function cannotWrite(file: string, error: unknown, remedy: string): CommandError {
  return cannotBe("written", file, error, remedy);
}

/** A wrong path is bad input. A full disk is a problem of the environment. */
function cannotBe(what: string, subject: string, error: unknown, remedy: string): CommandError {
  const isFull = isExhaustion(error);
  return new CommandError(
    isFull ? EXIT.environment : EXIT.badInput,
    `${subject} cannot be ${what} (${reasonOf(error)}): ${isFull ? `make room, or ${remedy}` : remedy}.`,
  );
}
