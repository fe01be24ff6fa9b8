/** Keeps `lockstep check` from overwriting a trace. */

import { dirname } from "node:path";
import { listTraces } from "../../../trace-check/index.ts";
import { identityOf } from "../../support/folders.ts";
import { badInput } from "../command.ts";
import { requireNoTrace } from "../keep-traces.ts";
import type { CheckArguments } from "./arguments.ts";

/**
 * Checks that no output would overwrite a trace, whether that is checked or not.
 *
 * @throws CommandError if one would, before anything is written
 */
export async function requireNoOverwriting(options: CheckArguments): Promise<void> {
  await requireInputsKept(options);
  for (const { file } of options.fileReports) await requireNoTrace("--report", file);
  await requireNoTrace("--certificate", options.certificateFile);
  await requireNoTrace("--canonical", options.canonicalFile, "canonical");
}

/** A file that is checked is kept, whatever it has. */
async function requireInputsKept(options: CheckArguments): Promise<void> {
  const { paths, fileReports, minimiseInto, certificateFile } = options;
  // Identities are compared, since a link gives one file several paths. A path that does not exist
  // yet has none, and cannot be a trace.
  const reports = fileReports.flatMap(({ file }) => identityOf(file) ?? []);
  const folder = minimiseInto === null ? null : identityOf(minimiseInto);
  const certificate = certificateFile === null ? null : identityOf(certificateFile);
  if (reports.length === 0 && folder === null && certificate === null) return;
  for (const { file } of (await listTraces(paths, options)).sources) {
    if (certificate !== null && certificate === identityOf(file)) {
      throw badInput(
        `--certificate ${file} would overwrite a trace that is checked: name another file.`,
      );
    }
    if (reports.includes(identityOf(file) ?? "")) {
      throw badInput(
        `--report ${file} would overwrite a trace that is checked: name another file.`,
      );
    }
    if (folder !== null && folder === identityOf(dirname(file))) {
      throw badInput(
        `--out ${minimiseInto} is the folder of ${file}, a trace that is checked and would be overwritten: name another folder.`,
      );
    }
  }
}
