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
export function startWorker(...planted: Replacement[]) {
  return startProgram<Scenario, Measured>("worker.ts", planted);
}

/** Starts a worker of this folder, which answers each message with one. */
export async function startProgram<Given, Result>(name: string, planted: Replacement[] = []) {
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
    entryPoints: [join(import.meta.dirname, name)],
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
    async measure(scenario: Given): Promise<Result> {
      worker.postMessage(scenario);
      return (await once(worker, "message"))[0];
    },
    async close(): Promise<void> {
      await worker.terminate();
      remove();
    },
  };
}
