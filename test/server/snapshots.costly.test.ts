import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { sampled } from "../sample.ts";
import { expectValid, LocalCluster, propose, until } from "./cluster.ts";

let cluster: LocalCluster;
afterEach(async () => {
  await cluster.remove();
});

/** Servers that compact their log after some hundred commands. */
async function startCompacting(): Promise<void> {
  cluster = new LocalCluster(3, {
    segmentBytes: 16 * 1024,
    limits: { snapshotBytes: 16 * 1024 },
  });
  await cluster.startAll();
}

async function executeMany(count: number): Promise<void> {
  const leader = await cluster.leader();
  for (let i = 0; i < count; i += 50) {
    await Promise.all(Array.from({ length: 50 }, (_, j) => propose(leader, `command ${i + j}`)));
  }
}

/** Whether nearly everything is in the snapshot, and the obsolete files are gone. */
function isCompacted(id: string): boolean {
  const snapshots = readdirSync(join(cluster.folderOf(id), "snapshots"));
  const { snapshotIndex = 0 } = cluster.running.get(id)?.status() ?? {};
  return snapshotIndex > 1000 && segments(id) <= 12 && snapshots.length <= 2;
}

function segments(id: string): number {
  return readdirSync(join(cluster.folderOf(id), "wal")).filter((name) => name.endsWith(".wal"))
    .length;
}

describe("a log that grows", () => {
  test("is compacted: the disk usage does not grow with the commands", async () => {
    await startCompacting();
    await executeMany(1500);
    await cluster.settle();
    // A snapshot replaces its entries only after more have come. A slow server has just taken one.
    await executeMany(200);
    for (const id of cluster.names) {
      await until(() => (isCompacted(id) ? true : null));
    }
  });

  test("continues from the snapshot's state after a restart", async () => {
    await startCompacting();
    await executeMany(500);
    await cluster.stopAll();
    await cluster.startAll();
    expect((await cluster.execute("after")).answer).toBe("501");
    await cluster.settle();
    for (const machine of cluster.machines.values()) expect(machine.commands.length).toBe(501);
    await cluster.stopAll();
    await expectValid(cluster.folder);
  });
});

function flipBit(file: string): void {
  const bytes = readFileSync(file);
  const at = bytes.indexOf("command 7") + "command ".length;
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(file, bytes);
}

sampled(
  [
    ["has a flipped bit", flipBit],
    ["is deleted", rmSync],
  ],
  (_, position) => position === 0,
)("a leader whose snapshot %s reports the file, and sends a new one", async (_, damage) => {
  const log = vi.fn();
  cluster = new LocalCluster(3, { log, limits: { snapshotBytes: 16 * 1024 } });
  await cluster.startAll();
  await cluster.execute("first");
  await cluster.settle();
  await cluster.stop("s3");
  const hasSnapshot = (id: string) => (cluster.running.get(id)?.status().snapshotIndex ?? 0) > 0;
  while (!hasSnapshot("s1") || !hasSnapshot("s2")) await executeMany(50);
  // After a restart each folder has exactly one snapshot, and no other is being written.
  await cluster.stopAll();
  const files: string[] = [];
  for (const id of ["s1", "s2"]) {
    await cluster.start(id, { limits: { snapshotBytes: 1024 * 1024 } });
    const folder = join(cluster.folderOf(id), "snapshots");
    files.push(...readdirSync(folder).map((name) => join(folder, name)));
  }
  for (const file of files) damage(file);
  await cluster.start("s3");
  await cluster.execute("last");
  await cluster.settle();
  expect(cluster.machines.get("s3")?.commands).toEqual(cluster.machines.get("s1")?.commands);
  const [, , fields] = log.mock.calls.find(([level]) => level === "error") ?? [];
  expect(files).toContain(fields?.file);
  const repaired = fields.file === files[0] ? "s1" : "s2";
  await cluster.stop(repaired);
  await cluster.start(repaired);
  await cluster.stopAll();
  await expectValid(cluster.folder);
});
