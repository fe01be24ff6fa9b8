import { appendFileSync, writeFileSync } from "node:fs";
import type { Bench, Benchmark } from "../benchmark.ts";
import { repeat, secondsOf } from "../measuring.ts";
import { lockstepPeer } from "./cluster/peers.ts";
import { Cluster } from "./cluster/processes.ts";
import { hourFigures, MIB } from "./hour/figures.ts";
import { type Column, maximum, type Sample, takeSample } from "./hour/samples.ts";
import { SteadyLoad } from "./hour/steady-load.ts";

const COMMANDS = 10_000_000;
const SECONDS = 3600;

/** The interval between samples. A short run has a shorter one. */
const SAMPLE_SECONDS = 10;
const MIN_SAMPLES = 60;

/**
 * Three servers, each a process with fsync, under a steady load of ten million commands in an hour.
 * It measures whether memory, disk and log stay flat. Then it kills all three (SIGKILL), and
 * measures the restart until a read is answered.
 */
export const hourBenchmark: Benchmark = {
  name: "hour",
  summary: "ten million commands in an hour: memory, disk and log, and the restart after them",
  isOnRequest: true,
  async measure(bench) {
    const { commands = COMMANDS, seconds = SECONDS } = bench;
    const cluster = await Cluster.of(lockstepPeer({ hasHttp: true }), bench);
    const load = bench.closeAtEnd(new SteadyLoad(cluster.servers));
    const start = (): Promise<void> => {
      cluster.startAll();
      return load.read();
    };
    bench.progress(`${commands} commands in ${seconds} s, three servers in ${cluster.folder}`);
    await start();
    const stopSampling = startSampling(bench, cluster, load);
    const took = await load.run(commands, seconds);
    const samples = await stopSampling();
    if (!cluster.allRunning) throw new Error("a server ended by itself");
    const restarts = await repeat(bench, "restart", async () => {
      await cluster.stop("SIGKILL");
      return await secondsOf(start);
    });
    return hourFigures({ load, took, samples, restarts });
  },
};

/**
 * Samples all servers at intervals.
 *
 * @returns a function that stops sampling, and gives the samples
 */
function startSampling(
  bench: Bench,
  { founders }: Cluster,
  load: SteadyLoad,
): () => Promise<Sample[]> {
  const { seconds = SECONDS, samplesFile, progress } = bench;
  const samples: Sample[] = [];
  if (samplesFile !== undefined) writeFileSync(samplesFile, "");
  const writeRow = (cells: readonly unknown[]): void => {
    if (samplesFile !== undefined) appendFileSync(samplesFile, `${cells.join(",")}\n`);
  };
  const begin = performance.now();
  const takeAll = async (): Promise<void> => {
    const at = { seconds: Math.round((performance.now() - begin) / 100) / 10 };
    for (const { id: server, secondAddress: http, folder } of founders) {
      const sample = await takeSample({ ...at, server, executed: load.executed }, http, folder);
      if (samples.length === 0) writeRow(Object.keys(sample));
      samples.push(sample);
      writeRow(Object.values(sample));
    }
    const latestSamples = samples.slice(-founders.length);
    const mebibytes = (column: Column): number => Math.round(maximum(latestSamples, column) / MIB);
    progress(
      `${Math.round(at.seconds)} s of ${seconds}, ${load.executed} commands, ` +
        `memory ${mebibytes("rssBytes")} MiB, alive ${mebibytes("aliveBytes")} MiB, ` +
        `disk ${mebibytes("diskBytes")} MiB`,
    );
  };
  let taking = Promise.resolve();
  const takeNext = (): void => {
    taking = taking.then(takeAll).catch((error: unknown) => progress(`no sample: ${error}`));
  };
  const timer = setInterval(takeNext, 1000 * Math.min(SAMPLE_SECONDS, seconds / MIN_SAMPLES));
  return async () => {
    clearInterval(timer);
    await taking;
    return samples;
  };
}
