/** In a clone, no verdict may come from a copy that is older than its sources. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { EnvironmentError } from "./environment-error.ts";

type Product = "compiled spec" | "program" | "page" | "single file";

/** The exports of renew.mjs, which is not compiled. */
export interface CloneBuild {
  renew(product: Product): boolean;
  findWhyStale(product: Product): string | null;
  describeProgram(): string;
}

/** The build of the clone. Null in the npm package, in the single file, and in a user's bundle. */
export function loadCloneBuild(): CloneBuild | null {
  // A bundler may leave it undefined.
  const url = String(import.meta.url);
  if (!url.endsWith("/dist/src/support/up-to-date.js")) return null;
  const file = fileURLToPath(new URL("../../../src/support/renew.mjs", url));
  return existsSync(file) ? createRequire(url)(file) : null;
}

/**
 * For the library. Its modules are loaded already, so a new build would come too late.
 *
 * @throws EnvironmentError if a source of this clone has changed since it was built
 */
export function requireCurrentBuild(): void {
  const build = loadCloneBuild();
  const why = build?.findWhyStale("compiled spec") ?? build?.findWhyStale("program");
  if (!why) return;
  throw new EnvironmentError(
    `the build of Lockstep is out of date, because ${why}. Run npm run build in its clone.`,
  );
}
