/** The folders of all releases open whole, also if the first start after the upgrade crashes. */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { LogDamage, type NodeServerOptions } from "../../../src/index.ts";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { migrateFolder } from "../../../src/server/storage/migrate.ts";
import { Random } from "../../../src/support/random.ts";
import { LocalCluster } from "../cluster.ts";
import { findFolder, STORED, unpackFolder } from "./releases.ts";

const NEEDS_THE_OPERATOR = "rolled back to 0.3.0, with new snapshots";
const NAMES = Object.keys(STORED.folders);
const WHOLE = NAMES.filter(
  (name) => /^(0\.\d+\.0$|rolled back)/.test(name) && name !== NEEDS_THE_OPERATOR,
);

function makeCluster(): LocalCluster {
  const timing = { heartbeatMs: 5, electionTimeoutMs: 10 };
  const limits = { snapshotBytes: 1e9 };
  const cluster = new LocalCluster(1, { clusterId: "shop", traceFile: null, timing, limits });
  mkdirSync(cluster.folderOf("s1"));
  onTestFinished(() => cluster.remove());
  return cluster;
}

/** The commands in the state machine after a start. */
async function open(cluster: LocalCluster, options: Partial<NodeServerOptions> = {}) {
  const server = await cluster.start("s1", { founding: false, segmentBytes: 4096, ...options });
  await server.waitForLeader();
  await server.barrier();
  await cluster.stopAll();
  return cluster.machines.get("s1")?.commands;
}

test.each(WHOLE)("%s: opens twice, and gets no new snapshot", async (name) => {
  const cluster = makeCluster();
  const folder = unpackFolder(name, cluster.folderOf("s1"));
  const { commands, files } = findFolder(name);
  expect([await open(cluster), await open(cluster)]).toEqual([commands, commands]);
  for (const snapshot of readdirSync(join(folder, "snapshots")))
    expect(files).toHaveProperty([`snapshots/${snapshot}`]);
});

test.each(["0.1.0", "0.4.0", "rolled back to 0.3.0", "rolled back to 0.4.0, with new snapshots"])(
  "%s: a loss of power at any write of the migration loses nothing",
  async (name) => {
    const cluster = makeCluster();
    const folder = cluster.folderOf("s1");
    const { commands, files: stored } = findFolder(name);
    const contents = Object.entries(stored).map(
      ([path, content]) => [`${folder}/${path}`, Buffer.from(content, "base64")] as const,
    );
    let crashesAfterChange = 0;
    for (let calls = 0, isDone = false; !isDone; calls++) {
      const files = MemoryFiles.of(new Map(contents));
      let left = calls;
      files.beforeCall = () => {
        if (left-- <= 0) throw new Error("the power has failed");
      };
      isDone = await migrateFolder(files, folder).then(Boolean, () => false);
      const now = files.contents();
      const isChanged =
        now.size > contents.length || contents.some(([at, bytes]) => !now.get(at)?.equals(bytes));
      if (!isChanged) continue;
      crashesAfterChange++;
      expect(await open(cluster, { files: files.afterPowerLoss(new Random(calls)) })).toEqual(
        commands,
      );
    }
    expect(crashesAfterChange).toBeGreaterThan(3);
  },
);

test.each(NAMES.filter((name) => name.startsWith("lost")))("%s: is rejected", async (name) => {
  const cluster = makeCluster();
  unpackFolder(name, cluster.folderOf("s1"));
  await expect(open(cluster)).rejects.toBeInstanceOf(LogDamage);
});

test("a log that a release without a flush mark has replaced needs the operator's word, once", async () => {
  const cluster = makeCluster();
  const folder = unpackFolder(NEEDS_THE_OPERATOR, cluster.folderOf("s1"));
  await expect(open(cluster)).rejects.toThrow(`create the empty file ${folder}/rolled-back`);
  writeFileSync(join(folder, "rolled-back"), "");
  expect(await open(cluster)).toEqual(findFolder(NEEDS_THE_OPERATOR).commands);
  expect(readdirSync(folder)).not.toContain("rolled-back");
});
