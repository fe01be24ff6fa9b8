/** Finds a new constant of the spec before a search, so that the user hears of all files at once. */
import { outlineModule } from "../../edits/outline.ts";
import { readModules } from "../../setup/read-modules.ts";
import { folderOf, type Model } from "../manifest.ts";
import { readConfiguration } from "../verdict.ts";

const KEYWORD = /^(CONSTANTS?|VARIABLES?|EXTENDS|RECURSIVE|LOCAL)$/;

/** For each constant that some of these models give no value, their `.cfg` files. */
export function findUnassigned(
  models: readonly Model[],
  folders: readonly string[],
): Map<string, Set<string>> {
  const unassigned = new Map<string, Set<string>>();
  for (const model of models) {
    const { constants, overrides } = readConfiguration(model, folderOf(model));
    for (const name of listConstants(model.module, folders)) {
      if (constants.has(name) || overrides.some((each) => each.name === name)) continue;
      unassigned.getOrInsertComputed(name, () => new Set<string>()).add(model.config);
    }
  }
  return unassigned;
}

/** Of a module and those that it extends. An INSTANCE gives the constants of its module a value. */
function listConstants(root: string, folders: readonly string[]): string[] {
  const modules = readModules(root, folders);
  const names = new Set([root]);
  const constants: string[] = [];
  for (const name of names) {
    const { extended, declarations } = outlineModule(name, modules.get(name)?.text ?? "");
    for (const each of extended) names.add(each);
    let keyword = "";
    for (const token of declarations) {
      if (KEYWORD.test(token)) keyword = token;
      else if (keyword.startsWith("CONSTANT") && /^\w*[a-z]/i.test(token)) constants.push(token);
    }
  }
  return constants;
}
