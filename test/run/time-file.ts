/** Runs in the worker before each test file, and measures that file for times-reporter.ts. */
import { flushCompileCache } from "node:module";
import { afterAll } from "vitest";
import { readCpuSeconds } from "./cpu-time.ts";

declare module "vitest" {
  interface TaskMeta {
    cpuSeconds?: number;
  }
}

const before = readCpuSeconds();

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the names of fixtures from this pattern.
afterAll(({}, file) => {
  // Node would write its cache at the exit, but Vitest kills its workers.
  flushCompileCache();
  file.meta.cpuSeconds = Math.max(0, readCpuSeconds() - before);
});
