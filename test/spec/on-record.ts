import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { folderOf, type Model } from "../../src/tla/model-check/manifest.ts";
import { specFolders } from "../../src/tla/setup/spec-folders.ts";
import { TLC } from "../../src/tla/setup/tlc.ts";
import { isLong } from "../nightly.ts";
import { fileOfDigests } from "../record.ts";
import { isMeasuring } from "./measurements.ts";
import { digestOfModule } from "./module-digest.ts";

/** Runs TLC on a model, and fails unless the result is the expected one. */
type Ask = () => Promise<void>;

/**
 * Runs TLC only for models that have changed. With one worker its result depends only on the
 * modules and the configuration, and each start takes a second or more. So a file keeps a digest of
 * these and of the expected result. If the digest differs, TLC runs, and the new digest is written
 * to be committed. In the long run, TLC runs for every model.
 *
 * @param name of the file that keeps the digests, beside this one
 * @param always the keys of what TLC is asked each time, to show that it can be
 */
export function onRecord(
  name: string,
  always: readonly string[],
): (key: string, model: Model, texts: readonly string[], ask: Ask) => Promise<void> {
  const unlessKnown = recordOfDigests(join(import.meta.dirname, `${name}.on-record.json`), always);
  return (key, model, texts, ask) => unlessKnown(key, digestOf(model, texts), ask);
}

/** The record itself, for models outside the manifest. A null digest always asks. */
export function recordOfDigests(
  file: string,
  always: readonly string[],
): (key: string, digest: string | null, ask: Ask) => Promise<void> {
  const digests = fileOfDigests(file);
  const isAskedOfAll = isMeasuring || isLong;
  return async (key, digest, ask) => {
    const isKnown = digest !== null && digest === digests.get(key);
    if (isKnown && !isAskedOfAll && !always.includes(key)) return;
    await ask();
    if (digest !== null) digests.set(key, digest);
  };
}

function digestOf(model: Model, texts: readonly string[]): string {
  const { module, config, expected, distinctStates, generatedStates, depth, notTaken } = model;
  const modules = digestOfModule(module, [folderOf(model), ...specFolders()]);
  const figures = { expected, distinctStates, generatedStates, depth, notTaken };
  const configuration = readFileSync(resolve(folderOf(model), config), "utf8");
  const all = [TLC.sha256, modules, configuration, figures, ...texts];
  return createHash("sha256").update(JSON.stringify(all)).digest("hex");
}
