import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFolder } from "../../../support/environment.ts";

/**
 * The compiled file of a program beside a module. If the module runs from its source (under
 * vitest), the file is in `dist`, because built code starts faster.
 *
 * @param module the import.meta.url of the module
 */
export function builtProgram(module: string, name: string): string {
  const path = fileURLToPath(new URL(`${name}.js`, module));
  if (module.endsWith(".js")) return path;
  return join(packageFolder(), "dist", relative(packageFolder(), path));
}
