/** In a clone, no verdict may come from a copy that is older than its sources. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { EnvironmentError } from "./environment-error.ts";
import { findWhyStale, type Product } from "./stamps.ts";

/** The folder of the clone. Null in the package, in a copy of the single file, and in a user's bundle. */
function findClone(): string | null {
  // A bundler may leave the address undefined.
  const [url] = /^file:.*(?=\/src\/support\/.*\.ts$|\/dist\/)/.exec(`${import.meta.url}`) ?? [];
  const root = url && fileURLToPath(url);
  const marks = ["bin/lockstep.mjs", "src/index.ts"];
  return root && marks.every((path) => existsSync(`${root}/${path}`)) ? root : null;
}

/** In a clone, builds a product if it is out of date. If that fails, it exits with a message. */
export function renewInClone(product: Product): void {
  const root = findClone();
  // Tests and benchmarks set LOCKSTEP_BUILT, so that an edit does not change the build while they run.
  if (root === null || root === process.env.LOCKSTEP_BUILT) return;
  createRequire(import.meta.url)(`${root}/tools/build/prepare.ts`).prepare(product);
}

/**
 * For code that is loaded already, so that a new build would come too late.
 * @throws EnvironmentError if that code is older than the sources or the spec of its clone
 */
export function requireCurrentBuild({ usesSpec = true } = {}): void {
  const root = findClone();
  if (root === null || root === process.env.LOCKSTEP_BUILT) return;
  const only = /^(src|trace-check|tools|spec)\/(?!.*\.md$)/;
  const ofCode = import.meta.url.endsWith(".ts") ? null : findWhyStale(root, "package", { only });
  const why = ofCode ?? (usesSpec ? findWhyStale(root, "compiled spec") : null);
  if (why === null) return;
  throw new EnvironmentError(
    `the build of Lockstep is out of date, because ${why}. Run npm run build in its clone.`,
  );
}
