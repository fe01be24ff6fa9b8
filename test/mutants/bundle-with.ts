import { relative } from "node:path";
import { build, type Plugin } from "esbuild";
import { ROOT } from "../../tools/build/prepare.ts";

/** Bundles a program of the clone into `outfile`, with other texts for some of its sources. */
export async function bundleWith(
  changed: ReadonlyMap<string, string>,
  program: string,
  outfile: string,
): Promise<void> {
  const planting: Plugin = {
    name: "planting",
    setup: ({ onLoad }) => {
      if (changed.size === 0) return;
      const names = [...changed.keys()].map((file) => file.replaceAll("/", ".")).join("|");
      onLoad({ filter: new RegExp(`(${names})$`) }, ({ path }) => {
        const contents = changed.get(relative(ROOT, path).replaceAll("\\", "/"));
        return contents === undefined ? null : { contents, loader: "ts" };
      });
    },
  };
  await build({
    absWorkingDir: ROOT,
    entryPoints: [program],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    // The program finds its package from there.
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
    plugins: [planting],
  });
}
