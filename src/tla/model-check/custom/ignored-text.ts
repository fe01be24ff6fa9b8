/** Finds the parts of a valid configuration that TLC would silently ignore. */
import { readdirSync } from "node:fs";
import { basename } from "node:path";
import { closestName } from "../../../support/suggest.ts";
import { ONLY_IN_TLC, PROOF_LIBRARIES } from "../../parser/standard-modules.ts";
import { listImports, readModules, STANDARD_MODULES } from "../../setup/read-modules.ts";
import { ignoredConstant, ignoredSection } from "../texts/ignored-parts.ts";
import type { CustomModel } from "./types.ts";

/** What would be ignored, and what to do; null if nothing would. */
export function ignoredText({
  configuration,
  model,
  folder,
  libraries,
  jars,
}: CustomModel): string | null {
  const section = ignoredSection(configuration);
  // A module in a jar may have any name.
  if (section !== null || jars.length > 0) return section;
  const modules = readModules(model.module, [folder, ...libraries]);
  return ignoredConstant(
    configuration,
    [...modules.values()].map(({ text }) => text),
  );
}

/** The first module that is imported, and that no folder has. Null if there is none. */
export function describeMissingModule({ model, folder, libraries }: CustomModel): string | null {
  const folders = [folder, ...libraries];
  const modules = readModules(model.module, folders);
  for (const [name, { text }] of modules) {
    const inner = [...text.matchAll(/-{4}\s*MODULE\s+(\w+)/g)].map(([, each]) => each);
    const isKnown = (each: string) =>
      inner.includes(each) ||
      [modules, STANDARD_MODULES, ONLY_IN_TLC, PROOF_LIBRARIES].some((known) => known.has(each));
    const missing = listImports(text).find((each) => !isKnown(each));
    if (missing === undefined) continue;

    const files = folders
      .flatMap((each) => readdirSync(each))
      .filter((file) => file.endsWith(".tla"));
    const closest = closestName(missing, [
      ...files.map((file) => basename(file, ".tla")),
      ...STANDARD_MODULES,
    ]);
    const advice =
      closest === null
        ? "Correct the name, or give its folder with --library."
        : `Did you mean ${closest}?`;
    return `${name}.tla: There is no module ${missing}. ${advice}`;
  }
  return null;
}
