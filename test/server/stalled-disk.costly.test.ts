import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { healthReply } from "../../src/server/endpoints/health-api.ts";
import type { Files } from "../../src/server/storage/files.ts";
import { nodeFiles } from "../../src/server/storage/node-files.ts";
import { LocalCluster, propose, until } from "./cluster.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster(1);
});
afterEach(() => cluster.remove());

test("a flush that does not end shows in the log, the status and /ready, until it ends", async () => {
  let stall = Promise.resolve();
  let endStall = (): void => {};
  const files: Files = {
    ...nodeFiles,
    async open(path, mode) {
      const file = await nodeFiles.open(path, mode);
      const sync = file.sync.bind(file);
      return Object.assign(file, { sync: () => stall.then(sync) });
    },
  };
  const warnings: string[] = [];
  const server = await cluster.start("s1", {
    files,
    log: (level, message) => level === "warn" && warnings.push(message),
  });
  await cluster.execute("before");
  expect(healthReply("/ready", server)?.status).toBe(200);

  stall = new Promise((resolve) => {
    endStall = resolve;
  });
  const outcome = propose(server, "during");
  try {
    const notReady = await until(() => server.status().notReady ?? null);
    expect(notReady).toContain("disk");
    expect(healthReply("/ready", server)).toMatchObject({ status: 503, body: { notReady } });
    await until(() => warnings.find((warning) => warning.includes(notReady)) ?? null);
  } finally {
    endStall();
  }
  expect((await outcome).status).toBe("executed");
  expect(warnings.at(-1)).toContain("had stalled");
  // The stall may have held the write of the state machine's evidence too.
  await until(() => healthReply("/ready", server)?.status === 200 || null);
});

test("a stalled write of a snapshot shows too, although no request waits for it", async () => {
  let endStall = (): void => {};
  const stall = new Promise<void>((resolve) => {
    endStall = resolve;
  });
  let hasStalled = false;
  const files: Files = {
    ...nodeFiles,
    async open(path, mode) {
      const file = await nodeFiles.open(path, mode);
      if (!path.includes(".snapshot")) return file;
      const sync = file.sync.bind(file);
      const stalledSync = (): Promise<void> => {
        hasStalled = true;
        return stall.then(sync);
      };
      return Object.assign(file, { sync: stalledSync });
    },
  };
  const server = await cluster.start("s1", { files, limits: { snapshotBytes: 1000 } });
  try {
    await until(async () => {
      await propose(server, "x".repeat(300));
      return hasStalled || null;
    });
    const later = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 60_000);
    const { notReady } = server.status();
    later.mockRestore();
    expect(notReady).toContain("its disk has stalled");
  } finally {
    endStall();
  }
});

test("a leader whose flush does not end redirects its queued commands and reads", async () => {
  await cluster.remove();
  cluster = new LocalCluster(3);
  const stalled: (() => void)[] = [];
  let stalledFolder: string | null = null;
  const files: Files = {
    ...nodeFiles,
    async open(path, mode) {
      const file = await nodeFiles.open(path, mode);
      const sync = file.sync.bind(file);
      const stalls = () =>
        stalledFolder && path.startsWith(stalledFolder) && file.path.includes("wal");
      const stall = () => new Promise<void>((end) => stalled.push(end));
      return Object.assign(file, { sync: () => (stalls() ? stall() : sync()) });
    },
  };
  for (const id of cluster.names) await cluster.start(id, { files });
  await cluster.execute("before");
  const leader = await cluster.leader();
  const { id, lastIndex } = leader.status();

  stalledFolder = cluster.folderOf(id);
  void leader.execute("in the log");
  try {
    await until(() => leader.status().lastIndex > lastIndex || null);
    const outcomes = await Promise.all([leader.execute("queued"), leader.query("0")]);
    expect(outcomes).toMatchObject([{ status: "notLeader" }, { status: "notLeader" }]);
  } finally {
    stalledFolder = null;
    for (const end of stalled) end();
  }
});
