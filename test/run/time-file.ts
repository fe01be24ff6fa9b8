/** Runs in the worker before each test file, and measures that file for times-reporter.ts. */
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
  file.meta.cpuSeconds = Math.max(0, readCpuSeconds() - before);
});
