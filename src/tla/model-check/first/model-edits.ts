/** Finds the edits of a first model itself, such as a user's property in its `.cfg`. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { specFile } from "../../setup/spec-folders.ts";
import type { Model } from "../manifest.ts";

/** Of its own module and its `.cfg`, whichever line ends they have. */
export function digestOwnFiles({ module, config }: Model, folders: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of [`${module}.tla`, config])
    hash.update(readFileSync(specFile(file, folders), "utf8").replaceAll("\r", ""));
  return hash.digest("hex").slice(0, 16);
}

/** The models whose own files differ from the digest in the manifest. */
export function listEditedModels(manifest: readonly Model[], folders: readonly string[]): Model[] {
  return manifest.filter(
    (model) => model.digest !== undefined && model.digest !== digestOwnFiles(model, folders),
  );
}
