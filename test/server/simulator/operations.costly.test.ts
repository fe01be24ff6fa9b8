import { once } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import * as library from "../../../src/index.ts";
import type { RunResult } from "../../../src/server/simulator/run.ts";
import { ROOT } from "../../../tools/build/prepare.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const NOT_DRAWN = {
  "NodeServer.renewCertificate": "the simulated network has no TLS",
  saveBackup: "it writes a real file, and calls no server",
  openStorage: "a part of startServer, for a storage of the user's",
  "ClusterClient.proposeInSession": "internal",
  "ClusterClient.computeDeadline": "internal",
  "ClusterClient.closeBecause": "internal",
  "StoreClient.closeBecause": "internal",
};

/** The library's functions, and the methods of its servers and clients. */
function listOperations(): string[] {
  return Object.entries(library).flatMap(([name, value]) => {
    if (typeof value !== "function") return [];
    if (/^[a-z]/.test(name)) return [name];
    if (value.prototype instanceof Error || name.endsWith("Machine")) return [];
    return Object.entries(Object.getOwnPropertyDescriptors(value.prototype))
      .filter(([method, { value }]) => method !== "constructor" && typeof value === "function")
      .map(([method]) => `${name}.${method}`);
  });
}

/** @param first code that runs in the simulator's thread before it */
function startSimulator(first = ""): (seed: number) => Promise<RunResult> {
  const url = pathToFileURL(join(ROOT, "dist/src/server/simulator/worker.js"));
  const worker = new Worker(`${first}; import(${JSON.stringify(url)});`, { eval: true });
  const folder = makeTemporaryFolder();
  onTestFinished(async () => {
    await worker.terminate();
  });
  return async (seed) => {
    worker.postMessage({ seed, sizes: [3], traces: join(folder, `${seed}`) });
    return (await once(worker, "message"))[0];
  };
}

test("every public operation is drawn", async () => {
  const run = startSimulator();
  let missing = listOperations().filter((name) => !(name in NOT_DRAWN));
  expect(missing).toContain("NodeServer.barrier");
  for (let seed = 3; seed <= 60 && missing.length > 0; seed += 3) {
    const { violation, operations } = await run(seed);
    expect(violation).toBeNull();
    missing = missing.filter((name) => !(name in operations));
  }
  expect(missing).toEqual([]);
});

test("a run is the same with the paths of Windows", async () => {
  const onWindows = startSimulator(`const path = require("node:path");
    for (const name of ["join", "dirname", "basename", "isAbsolute", "sep"]) path[name] = path.win32[name];`);
  const { violation, timeline } = await onWindows(1);
  expect(violation).toBeNull();
  expect(timeline).toEqual((await startSimulator()(1)).timeline);
});
