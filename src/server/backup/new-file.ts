import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { link, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { codeOf } from "../../support/system-error.ts";
import { SettingError } from "../settings/settings.ts";
import type { OpenFile } from "../storage/files.ts";
import { nodeFiles } from "../storage/node-files.ts";
import { DRAFT_ENDING } from "../storage/whole-files.ts";

/**
 * Writes a file in a folder that others may use too. The file is complete or absent, and replaces no
 * other. Each call has a draft of its own.
 *
 * @throws SettingError if the file exists at the call, or when the draft is complete
 */
export async function writeNewFile(
  path: string,
  write: (file: OpenFile) => Promise<void>,
): Promise<void> {
  // `write` may use up its source, which a call with another name still needs.
  if (existsSync(path)) throw existsAlready(path);
  const draft = `${path}.${randomBytes(6).toString("hex")}${DRAFT_ENDING}`;
  const file = await nodeFiles.open(draft, "new");
  // No later call can know that this draft is abandoned.
  const removeAtExit = () => rmSync(draft, { force: true });
  process.once("exit", removeAtExit);
  try {
    await write(file)
      .then(() => file.sync())
      .finally(() => file.close());
    await giveName(draft, path);
  } finally {
    process.removeListener("exit", removeAtExit);
    await rm(draft, { force: true });
  }
  await nodeFiles.syncFolder(dirname(path));
}

/** `rename` alone would replace a file that has appeared meanwhile. */
async function giveName(draft: string, path: string): Promise<void> {
  try {
    await link(draft, path).catch(async () => {
      // Some file systems have no links. An empty file reserves the name there.
      await (await open(path, "wx", 0o600)).close();
      await rename(draft, path);
    });
  } catch (error) {
    if (codeOf(error) !== "EEXIST") throw error;
    throw existsAlready(path);
  }
}

function existsAlready(path: string): SettingError {
  return new SettingError(`${path} already exists: name another file.`);
}
