/**
 * A cluster of one server, in a process of its own, for `restart.ts`. It runs until it is killed.
 *
 * It answers one read, and executes the commands as the leader. Then it prints a `RestartRun` as a
 * line of JSON. With 0 commands, the time until that line is the time of a restart.
 *
 * Usage: node restart-run.js FOLDER COMMANDS
 */

import type { Outcome } from "../../../src/server/running-server.ts";
import { startServer } from "../../../src/server/start-server.ts";
import { KeyValueMachine } from "../../../src/server/state-machine.ts";

/** What a run prints. */
export interface RestartRun {
  readonly lastIndex: number;
  /** The peak memory in the first half of the commands, and in the second, in bytes. */
  readonly rssEarly: number;
  readonly rssLate: number;
  readonly diskPeak: number;
}

const IN_FLIGHT = 256;
const KEYS = 10_000;
const VALUE = "v".repeat(100);

/** How many times the server's memory and disk are sampled. */
const SAMPLES = 200;

const [folder = "", commands] = process.argv.slice(2);
const server = await startServer({
  founding: true,
  id: "s1",
  clusterId: "restart",
  servers: { s1: "127.0.0.1:1" },
  folder,
  machine: new KeyValueMachine(),
  timing: { heartbeatMs: 10, electionTimeoutMs: 20 },
  openTransport: async () => ({ send: () => {}, close: async () => {} }),
});
while (server.status().role !== "Leader") await new Promise((wait) => setTimeout(wait, 1));
await server.query(JSON.stringify({ type: "get", key: "k1" }));
console.log(JSON.stringify(await execute(Number(commands))));

/** Executes the commands, with `IN_FLIGHT` at a time. */
async function execute(count: number): Promise<RestartRun> {
  let [proposed, executed, rssEarly, rssLate, diskPeak] = [0, 0, 0, 0, 0];
  const sample = (): void => {
    const rss = process.memoryUsage.rss();
    // The peaks of the first and of the second half show whether memory keeps growing.
    if (executed * 2 <= count) rssEarly = Math.max(rssEarly, rss);
    else rssLate = Math.max(rssLate, rss);
    const disk = server.metrics().find(({ name }) => name === "lockstep_disk_bytes");
    diskPeak = Math.max(diskPeak, disk?.samples[0]?.value ?? 0);
  };
  const client = async (): Promise<void> => {
    while (proposed < count) {
      const operation = { type: "put", key: `k${proposed++ % KEYS}`, value: VALUE };
      const outcome = await new Promise<Outcome>((resolve) => {
        server.propose(JSON.stringify({ operation }), resolve);
      });
      if (outcome.status !== "executed") throw new Error(JSON.stringify(outcome));
      executed++;
      if (executed % Math.ceil(count / SAMPLES) === 0) sample();
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, client));
  return { lastIndex: server.status().lastIndex, rssEarly, rssLate, diskPeak };
}
