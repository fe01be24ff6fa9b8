import { createHash } from "node:crypto";
import { readModules } from "../../src/tla/setup/read-modules.ts";

/** The digest of a root module and its dependencies, except the standard modules. */
export function digestOfModule(module: string, folders: readonly string[]): string {
  const modules = readModules(module, folders);
  if (!modules.has(module)) throw new Error(`${module}.tla is not in ${folders.join(", ")}`);
  const hash = createHash("sha256");
  for (const [name, { text }] of [...modules].sort(([a], [b]) => (a < b ? -1 : 1))) {
    hash.update(`${name} ${text.length}\n${text}`);
  }
  return hash.digest("hex");
}
