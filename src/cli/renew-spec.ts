/** `model` and `prove` read `spec/` without a build. So they renew its derived lines themselves. */
import { SINGLE_FILE } from "../support/single-file.ts";
import { describeRenewal, mayNeedRenewal, renewModules } from "../tla/declared/derive.ts";
import { WrittenMistakeError } from "../tla/declared/validate.ts";
import { RefusedError } from "../tla/engine/errors.ts";
import { specFolders } from "../tla/setup/spec-folders.ts";
import { badInput, type CommandIo } from "./command.ts";

/** @param home a folder like `spec/`; by default that of the package */
export async function renewSpec(io: CommandIo, home = specFolders()[0]): Promise<void> {
  if (SINGLE_FILE !== null || home === undefined || !mayNeedRenewal(home)) return;
  const files = await renewModules(home).catch((error: unknown) => {
    if (!(error instanceof RefusedError)) throw error;
    if (!(error instanceof WrittenMistakeError)) throw badInput(error.message);
    io.stderr(`lockstep: ${error.message}\n`);
    return [];
  });
  if (files.length > 0) io.stderr(`lockstep: ${describeRenewal(files)}\n`);
}
