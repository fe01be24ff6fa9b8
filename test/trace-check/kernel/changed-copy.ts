/** Loads a copy of the source in which changes can be switched on, one at a time. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { build } from "esbuild";

export const ROOT = resolve(import.meta.dirname, "../../..");

/** The expression that says in changed source whether a change is on. */
export const isOn = (change: number) => `(globalThis.lockstepChange === ${change})`;

/** Runs a function while one change is on. */
export async function withChange<Result>(change: number, run: () => Promise<Result>) {
  Reflect.set(globalThis, "lockstepChange", change);
  try {
    return await run();
  } finally {
    Reflect.deleteProperty(globalThis, "lockstepChange");
  }
}

/**
 * Bundles modules once for all changes, and loads what they export.
 *
 * @param modules by their paths from the root
 * @param change gives the new text of each file below trace-check
 */
export async function changedCopy<Exports>(
  modules: readonly string[],
  change: (file: string, text: string) => string,
): Promise<Exports> {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-copy-"));
  const outfile = join(folder, "copy.cjs");
  const load = ({ path }: { path: string }) => {
    const file = relative(ROOT, path).replaceAll("\\", "/");
    if (!file.startsWith("trace-check/")) return undefined;
    return { contents: change(file, readFileSync(path, "utf8")), loader: "ts" as const };
  };
  try {
    await build({
      stdin: {
        contents: modules.map((file) => `export * from "./${file}";`).join("\n"),
        resolveDir: ROOT,
      },
      bundle: true,
      platform: "node",
      outfile,
      logLevel: "error",
      plugins: [{ name: "change", setup: (it) => it.onLoad({ filter: /\.ts$/ }, load) }],
    });
    return createRequire(import.meta.url)(outfile);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
