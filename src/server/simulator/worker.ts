/** The thread that executes the runs, one after the other. */
import { parentPort } from "node:worker_threads";
import { type RunRequest, run } from "./run.ts";

parentPort?.on("message", async (request: RunRequest) => {
  parentPort?.postMessage(await run(request));
});
