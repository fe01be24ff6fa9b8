import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { Worker } from "node:worker_threads";
import { build, type Plugin } from "esbuild";
import { makeScratchFolder } from "../../../../src/support/scratch.ts";
import { ROOT } from "../../../../tools/build/prepare.mjs";
import type { Replacement } from "../../../mutants/defect.ts";
import { plant } from "../../../mutants/plant.ts";
import type { Measured, Scenario } from "./scenario.ts";

/** Starts worker.ts, with these changes of the servers' source. */
export async function startWorker(...planted: Replacement[]) {
  const changed = plant({ name: "a slow leader", planted }, (file) =>
    readFileSync(join(ROOT, file), "utf8"),
  );
  const planting: Plugin = {
    name: "planting",
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = changed.get(relative(ROOT, path).replaceAll("\\", "/"));
        return contents === undefined ? null : { contents, loader: "ts" };
      }),
  };
  const { folder, remove } = makeScratchFolder("lockstep-round-trip-");
  const outfile = join(folder, "worker.mjs");
  await build({
    entryPoints: [join(import.meta.dirname, "worker.ts")],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    // The server finds its package from there.
    define: { "import.meta.url": JSON.stringify(import.meta.url) },
    plugins: [planting],
  });

  const worker = new Worker(outfile);
  return {
    async measure(scenario: Scenario): Promise<Measured> {
      worker.postMessage(scenario);
      return (await once(worker, "message"))[0];
    },
    async close(): Promise<void> {
      await worker.terminate();
      remove();
    },
  };
}
