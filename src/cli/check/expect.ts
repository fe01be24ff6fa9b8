/** `--expect`. */
import { readFileSync } from "node:fs";
import { parseExpectations, printable } from "../../../trace-check/index.ts";
import { identityOf } from "../../support/folders.ts";
import { reasonOf } from "../../support/system-error.ts";
import { decodeText, findOtherEncoding } from "../../support/typed-text.ts";
import { badInput } from "../command.ts";
import { requireNonEmpty } from "../options.ts";

/**
 * The entries of the file, if one is named.
 *
 * @param outputs the files that the check will write
 * @throws CommandError
 */
export function readExpectations(
  file: string | undefined,
  outputs: readonly (string | undefined)[],
) {
  requireNonEmpty("--expect", file);
  if (file === undefined) return undefined;

  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw badInput(
      `--expect ${file} cannot be read (${reasonOf(error)}). Check the path, or begin with an empty file.`,
    );
  }
  const identity = identityOf(file);
  if (identity !== null && outputs.some((it) => it !== undefined && identityOf(it) === identity))
    throw badInput(`another option would overwrite ${file}, the --expect file: name another file.`);

  const entries = findOtherEncoding(bytes) ?? parseExpectations(decodeText(bytes));
  if ("fault" in entries) throw badInput(printable(`${file}:${entries.line}: ${entries.fault}.`));
  return entries;
}
