import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { makeScratchFolder } from "../../../../src/support/scratch.ts";
import { ROOT } from "../../../../tools/build/prepare.ts";
import { bundleWith } from "../../../mutants/bundle-with.ts";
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
  const { folder, remove } = makeScratchFolder("lockstep-round-trip-");
  const outfile = join(folder, "worker.mjs");
  await bundleWith(changed, join(import.meta.dirname, name), outfile);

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
