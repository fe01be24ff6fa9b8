import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { beforeEach, describe, expect, test } from "vitest";
import type { ScheduledFault } from "../../../src/server/cluster/chaos/schedule.ts";
import { LocalCluster } from "../../../src/server/cluster/local-cluster.ts";
import {
  type ClusterResult,
  connectClient,
  runCluster,
} from "../../../src/server/cluster/run-cluster.ts";
import { checkPaths, createCompiledEngine, readWords } from "../../../trace-check/index.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
});

describe("five servers", () => {
  test("serve with two down, and not with three", async () => {
    const cluster = await LocalCluster.start({
      servers: 5,
      folder,
      clusterId: "five",
      onCrash: () => {},
    });
    const client = connectClient(cluster, "client");
    try {
      const put = (value: string) => client.execute({ type: "put", key: "x", value });
      await put("1");
      const [first, second, third] = cluster.servers;
      await Promise.all([first?.kill(), second?.kill()]);
      expect((await put("2")).answer).toEqual({ status: "done", value: "1" });
      await third?.kill();
      const isServed = put("3").then(() => true);
      expect(await Promise.race([isServed, wait(1500, false)])).toBe(false);
      first?.start();
      expect(await isServed).toBe(true);
    } finally {
      client.close();
      await cluster.close();
    }
  });
});

/** All servers crash at once, then the leader, then all again. */
function strikes(kind: "kill" | "powerLoss"): readonly ScheduledFault[] {
  const strike = (at: number, targets: readonly (number | "leader")[]): ScheduledFault => ({
    at,
    milliseconds: 200,
    fault: { kind, targets },
  });
  return [strike(800, [0, 1, 2]), strike(2200, ["leader"]), strike(3200, [0, 1, 2])];
}

/** The fsync of each server fails once; it starts again, and only then the power fails. */
const FAILED_FSYNCS: readonly ScheduledFault[] = [0, 1, 2].map((target) => ({
  at: 800 + 1200 * target,
  milliseconds: 900,
  fault: { kind: "disk", target, failure: "fsyncThenStart" },
}));

async function runPlanted(
  program: string | null,
  chaos: readonly ScheduledFault[],
  out = folder,
): Promise<ClusterResult> {
  return await runCluster({
    servers: 3,
    seconds: 4,
    clients: 6,
    seed: 1,
    pauseMilliseconds: 5,
    folder: out,
    chaos,
    ...(program === null
      ? {}
      : { program: join(import.meta.dirname, "planted", `${program}.mjs`) }),
    onProgress: () => {},
    signal: new AbortController().signal,
  });
}

/** The `kind` of the first divergence that the checker finds in the traces of a run. */
async function firstDivergence(out = folder) {
  const words = readWords();
  const result = await checkPaths([join(out, "traces")], {
    engine: createCompiledEngine(),
    words,
  });
  const [first] = result.divergences;
  return first === undefined ? null : { action: first.action, kind: first.kind };
}

describe("a server whose fsync fails, and that starts again before the power fails", () => {
  test("loses nothing", async () => {
    const { lost, failures, chaos, history } = await runPlanted(null, FAILED_FSYNCS);
    expect({ lost, failures, divergence: await firstDivergence() }).toEqual({
      lost: null,
      failures: [],
      divergence: null,
    });
    expect(chaos).toMatchObject({ diskFailures: 3, powerLosses: 3 });
    expect(history.fault).toBe(null);
  });
});

describe("a server with a bug is caught", () => {
  test("which leaves fsync out, when the power fails", async () => {
    const { lost, failures } = await runPlanted("without-fsync", strikes("powerLoss"));
    const divergence = await firstDivergence();
    expect(divergence ?? lost ?? failures[0]).toBeTruthy();
    expect(lost !== null || failures.some((text) => text.includes("damaged"))).toBe(true);
  });

  test("which goes by what an fsync that failed has left in the cache, when the power fails later", async () => {
    // The lost writes are chosen at random, so one run in six shows no violation.
    let signs: readonly boolean[] = [];
    for (let run = 1; run <= 6 && !signs.includes(true); run++) {
      const out = join(folder, String(run));
      mkdirSync(out);
      const { lost, failures } = await runPlanted("trusts-the-cache", FAILED_FSYNCS, out);
      const isDamaged = failures.some((text) => text.includes("is damaged"));
      signs = [isDamaged, lost !== null, (await firstDivergence(out)) !== null];
    }
    expect(signs).toContain(true);
  });

  test("which does not persist its vote", async () => {
    await runPlanted("forgets-its-vote", strikes("kill"));
    expect(await firstDivergence()).toEqual({ action: "Restart", kind: "mismatch" });
  });

  test("which answers before it persists", async () => {
    const { lost } = await runPlanted("answers-before-it-persists", strikes("kill"));
    expect(await firstDivergence()).toEqual({ action: "Restart", kind: "mismatch" });
    expect(lost).not.toBe(null);
  });
});
