import { createReadStream, createWriteStream, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { readLines } from "../../../../src/support/lines.ts";
import {
  type CheckResult,
  checkPaths,
  createFileEngine,
  readWords,
  summarizeCheck,
} from "../../../../trace-check/index.ts";
import { startCpuClock } from "../../measuring.ts";

/** How fast a cluster produces events, and how fast they are checked. */
export interface Validation {
  readonly events: number;
  readonly producedPerSecond: number;
  readonly checkedPerSecond: number;
  /** By CPU time, which other load on the machine does not affect. */
  readonly checkedPerCpuSecond: number;
  /** How many events of each action there were. */
  readonly actions: CheckResult["coverage"];
}

export interface ValidationOptions {
  /** How long the cluster was under load. */
  readonly seconds: number;
  /** How many executions are in the folder. By default, 1. */
  readonly executions?: number;
  /** How many threads check them. By default, 1. */
  readonly workers?: number;
}

/**
 * Checks the traces that a cluster has left in a folder, by the compiled spec.
 *
 * @throws Error if a trace is invalid, because then nothing was measured
 */
export async function measureValidation(
  folder: string,
  { seconds, executions = 1, workers = 1 }: ValidationOptions,
): Promise<Validation> {
  const begin = performance.now();
  const cpuSeconds = startCpuClock();
  const result = await checkPaths([folder], {
    engine: createFileEngine(workers),
    words: readWords(),
  });
  const { events, traces, coverage } = result;
  if (traces !== executions || summarizeCheck(result).kind !== "valid") {
    throw new Error(`the traces in ${folder} are not valid: lockstep check says why`);
  }
  return {
    events,
    producedPerSecond: events / seconds,
    checkedPerSecond: (1000 * events) / (performance.now() - begin),
    checkedPerCpuSecond: events / cpuSeconds(),
    actions: coverage,
  };
}

/** Copies the traces of one execution into another folder, each copy as a separate execution. */
export async function copyExecution(folder: string, into: string, copies: number): Promise<void> {
  const names = readdirSync(folder).filter((name) => name.endsWith(".ndjson"));
  for (let copy = 1; copy <= copies; copy++) {
    const copyFolder = join(into, String(copy));
    mkdirSync(copyFolder, { recursive: true });
    for (const name of names) {
      await copyAs(`copy ${copy}`, join(folder, name), join(copyFolder, name));
    }
  }
}

/** Copies a trace, with another execution name in its header. */
async function copyAs(execution: string, from: string, to: string): Promise<void> {
  const header = await firstLine(from);
  const target = createWriteStream(to);
  target.write(JSON.stringify({ ...JSON.parse(header), execution }));
  await pipeline(createReadStream(from, { start: Buffer.byteLength(header) }), target);
}

async function firstLine(file: string): Promise<string> {
  const input = createReadStream(file);
  try {
    for await (const line of readLines(input)) return line;
    throw new Error(`${file} is empty`);
  } finally {
    input.destroy();
  }
}
