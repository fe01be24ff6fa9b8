/** The recorder on a real etcd of five members. Each recording begins while clients write. */

import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { MAIN } from "../cli/program.ts";
import { readDocument } from "../docs/documents.ts";
import { listSeeds } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { checkTraces } from "../trace-check/assuming.ts";
import { randomFrom } from "../trace-check/damage/correct-runs.ts";
import { describeVerdict } from "../trace-check/late/cuts.ts";
import { EtcdCluster, type Member, waitFor } from "./etcd-cluster.ts";
import { buildDriver, whyNoDriver } from "./go-driver.ts";

const ETCD_SERVER = {
  source: join(import.meta.dirname, "etcd"),
  module: "go.etcd.io/etcd/server/v3",
};

/** Names a built etcd of version 3.6 or later. Without it, Go builds one. */
const BUILT = process.env.LOCKSTEP_ETCD;

describe.runIf(BUILT || (await whyNoDriver(ETCD_SERVER)) === null)("a running etcd", () => {
  let folder: string;
  let program: string;
  let cluster: EtcdCluster;

  beforeAll(async () => {
    folder = makeTemporaryFolder();
    program = BUILT ?? (await buildDriver(folder, ETCD_SERVER));
    cluster = new EtcdCluster(program, folder);
    await cluster.begin(5);
  });

  afterAll(async () => {
    await cluster?.end();
  });

  async function record(name: string, faults: () => Promise<void>) {
    const file = join(folder, `${name}.ndjson`);
    const leader = await cluster.findLeader();
    let hasBegun = false;
    const clients = cluster.members.map(async (member) => {
      for (let count = 0; !hasBegun && count < 30; count++) await cluster.put(member);
    });
    await cluster.put(leader);
    await cluster.recorder.begin(file, leader.client);
    hasBegun = true;
    await Promise.all(clients);

    await faults();
    await cluster.endRecording();
    expect(cluster.reports.filter((text) => !text.startsWith("waiting"))).toEqual([]);
    return { text: readFileSync(file, "utf8"), report: await checkTraces(file) };
  }

  test("is certified with kills, partitions, snapshots and a new member", async () => {
    const seeds = listSeeds({ daily: 1, long: 2, soak: 20 });
    const verdicts: string[] = [];
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const choose = () => cluster.members[random(5)] as Member;
      const faults = [
        async () => {
          const killed = random(2) === 0 ? await cluster.findLeader() : choose();
          await Promise.all([cluster.put(killed), cluster.kill(killed)]);
          await cluster.write(20);
          cluster.start(killed);
          await waitFor(() => cluster.put(killed));
        },
        async () => {
          const leader = await cluster.findLeader();
          cluster.isolate([leader, choose()]);
          await Promise.all([cluster.put(leader), cluster.write(3)]);
          cluster.isolate([]);
          await waitFor(() => cluster.put(leader));
        },
        () => cluster.replace(choose()),
      ];

      const { text, report } = await record(`run-${seed}`, async () => {
        while (faults.length > 0) await faults.splice(random(faults.length), 1)[0]?.();
      });
      verdicts.push(describeVerdict(report));
      expect(text).not.toMatch(/secret|c2VjcmV0/);
      expect.soft(report.basis.leaders).toBeGreaterThan(1);
      for (const action of ["Restart", "SendInstallSnapshot", "ChangeConfiguration"] as const)
        expect.soft(report.coverage[action], action).toBeGreaterThan(0);
    }

    const others = verdicts.filter((it) => it !== "PASSED");
    console.log(`${seeds.length - others.length} of ${seeds.length} are certified`, others);
    expect(others.filter((it) => !it.startsWith("UNCERTIFIED"))).toEqual([]);
    expect(others.length).toBeLessThanOrEqual(Math.ceil(seeds.length / 20));
  });

  test("is recorded while a member is down, and each restart of all members shows", async () => {
    const [down, ...others] = cluster.members as [Member, ...Member[]];
    await cluster.kill(down);
    await cluster.write(1);
    const file = join(folder, "down.ndjson");
    await cluster.recorder.begin(file, down.client);
    await cluster.write(2);

    await Promise.all(others.map((it) => cluster.kill(it)));
    await waitFor(async () =>
      others.every(({ id }) => cluster.recorder.isStopped(BigInt(id).toString(16))),
    );
    for (const member of cluster.members) cluster.start(member);
    for (const member of cluster.members) await waitFor(() => cluster.put(member));
    await cluster.endRecording();

    const report = await checkTraces(file);
    expect(describeVerdict(report)).toBe("PASSED");
    expect(report.basis.restarts).toBe(5);
  });

  test("is recorded in parts, and a second recording goes on behind the last", async () => {
    const { recorder, members } = cluster;
    const parts = join(folder, "parts");
    mkdirSync(parts);
    const written: string[] = [];
    for (const member of members.slice(0, 2)) {
      await recorder.begin(join(parts, "etcd.ndjson"), member.client, { partBytes: 50_000 });
      await cluster.replace(member);
      await waitFor(async () => {
        await cluster.write(5);
        return recorder.paths.length > 2;
      });
      await cluster.write(1);
      await cluster.endRecording();
      written.push(...recorder.paths);
    }
    expect(cluster.reports.splice(0)).toContain(`recording to ${join(parts, "etcd.0002.ndjson")}`);

    const report = await checkTraces(parts);
    expect(report).toMatchObject({ traces: written.length, divergences: [], malformed: [] });
    console.log(
      `${report.certifiedTraces} of ${report.traces} parts are certified`,
      report.uncertified,
    );
    expect(report.certifiedTraces).toBeGreaterThan(written.length / 2);
  });

  test("gets a verdict by the commands of its page", async () => {
    const cwd = join(folder, "page");
    mkdirSync(cwd);
    symlinkSync(program, join(cwd, "etcd"));

    // Other ports than the page's, where a reader's own etcd may listen.
    const blocks = [...readDocument("loggers/record-etcd.md").matchAll(/^```bash\n(.*?)^```$/gms)];
    const commands = blocks
      .map(([, text]) => text)
      .join("")
      .replaceAll(/\b23(?=79|80|81)/g, `${10 + (process.pid % 10)}`)
      .replaceAll("npx lockstep", `node "${MAIN}"`);
    const script = `PATH=$PWD:$PATH; trap 'kill -9 $(jobs -p)' EXIT\n${commands}`;
    const shell = spawn("bash", ["-c", script], { cwd, stdio: ["ignore", "pipe", "ignore"] });
    onTestFinished(() => void shell.kill());
    expect(await readText(shell.stdout)).toMatch(/PASSED: 1 trace, certified/);
  });

  test("fails if a member comes back on an old disk", async () => {
    const [member, ...others] = cluster.members as [Member, ...Member[]];
    await cluster.kill(member);
    const restore = cluster.backUp(member);
    await cluster.write(1);
    cluster.start(member);

    const { report } = await record("old-disk", async () => {
      await waitFor(() => cluster.put(member));
      await waitFor(() => cluster.put(member));
      // The member would stop at the first heartbeat of a leader that knows what it had.
      await Promise.all(cluster.members.map((it) => cluster.kill(it)));
      restore();
      for (const each of [...others, member]) cluster.start(each);
      await waitFor(() => cluster.put(member));
    });
    // If two other members lag too, its vote can elect a leader that lacks a committed entry.
    const property = expect.stringMatching(/^(KeepsPromise|LogIsUpToDate)$/);
    expect(report.divergences, JSON.stringify(report.divergences)).toMatchObject([
      { property, server: BigInt(member.id).toString(16) },
    ]);
  });
});
