/** Checkpoints let a long run of TLC be stopped and resumed. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { statsOf } from "../../support/folders.ts";
import { readModules } from "../setup/read-modules.ts";
import { specFolders } from "../setup/spec-folders.ts";
import { folderOf, type Model } from "./manifest.ts";

/** Has the digest of the model that a run has explored. It is empty if that is not known. */
const DIGEST_FILE = "model.sha256";

/** Where TLC keeps the states it has found. */
export interface Checkpoints {
  /** Each run creates a subfolder here, named after its start time. */
  readonly folder: string;
  /** The time between two checkpoints. */
  readonly minutes: number;
  /** The folder of the run to resume. Null starts a new run. */
  readonly resume: string | null;
}

/**
 * The number of workers that saved a checkpoint. Each has its own file of states. TLC resumes
 * correctly only with the same number (https://github.com/tlaplus/tlaplus/issues/1444).
 *
 * @param run a folder that `latestCheckpoint` found
 */
export function workersOfCheckpoint(run: string): number {
  return readdirSync(run).filter((name) => /-\d+\.chkpt$/.test(name)).length;
}

/** Whether the checkpoint belongs to this module. */
export function isCheckpointOf(run: string, module: string): boolean {
  return existsSync(join(run, `${module}.st.chkpt`));
}

/**
 * The folder of the latest checkpoint. TLC saves its queue as `queue.chkpt`, and then the states.
 *
 * @returns null if nothing was saved
 */
export function latestCheckpoint(folder: string): string | null {
  if (statsOf(folder)?.isDirectory() !== true) return null;
  const runs = [folder, ...readdirSync(folder).map((name) => join(folder, name))];
  const saved = runs.flatMap((run) => {
    const file = join(run, "queue.chkpt");
    return existsSync(file) ? [{ run, at: statSync(file).mtimeMs }] : [];
  });
  saved.sort((one, other) => other.at - one.at);
  return saved[0]?.run ?? null;
}

/** The SHA-256 of a model's configuration and modules. */
export function digestModel(model: Model): string {
  const modules = readModules(model.module, [folderOf(model), ...specFolders()]);
  const configuration = readFileSync(resolve(folderOf(model), model.config), "utf8");
  const hash = createHash("sha256").update(configuration.replaceAll("\r", ""));
  for (const { text } of modules.values()) hash.update(text);
  return hash.digest("hex");
}

/**
 * Notes the model of the run that starts in this folder. TLC has not yet named that run's subfolder.
 * So the digest stands above it, and each earlier run first gets a copy of its own.
 */
export function saveDigest(folder: string, digest: string): void {
  for (const run of readdirSync(folder).map((name) => join(folder, name))) {
    if (!existsSync(join(run, "queue.chkpt"))) continue;
    writeFileSync(join(run, DIGEST_FILE), readDigest(run) ?? "");
  }
  writeFileSync(join(folder, DIGEST_FILE), digest);
}

/** The digest of the model that a run has explored. Releases before 0.7.0 saved none. */
export function readDigest(run: string): string | null {
  const file = [run, dirname(run)].map((folder) => join(folder, DIGEST_FILE)).find(existsSync);
  return (file !== undefined && readFileSync(file, "utf8")) || null;
}
