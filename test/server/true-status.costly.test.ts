/** Status, events, `/ready` and the result of a transfer say what is so. */
import { readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { type NodeServer, nodeFiles, type ServerEvent } from "../../src/index.ts";
import { healthReply } from "../../src/server/endpoints/health-api.ts";
import { CALL_MILLISECONDS } from "../../src/server/host/last-call.ts";
import { FolderInUse, FolderLock } from "../../src/server/storage/folder-lock.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { LocalCluster, Register, until } from "./cluster.ts";
import { holdApply } from "./held-apply.ts";

let cluster: { remove(): Promise<void> };
afterEach(() => cluster.remove());

const readiness = (server: NodeServer) => healthReply("/ready", server)?.status;

type End = (server: NodeServer, machine: Register, folder: string) => unknown;

test.each<[string, End]>([
  ["is stopped", (server) => server.stop()],
  ["is told to fail", (server) => server.fail(new Error("it crashes"))],
  ["has a state machine that throws", (_, machine) => Object.assign(machine, { commands: null })],
  ["loses its log", (_, __, folder) => renameSync(join(folder, "wal"), join(folder, "lost"))],
])("a leader that %s sends events, and no longer says that it leads", async (name, end) => {
  const here = new LocalCluster(1);
  cluster = here;
  const events: ServerEvent[] = [];
  const machine = new Register();
  const server = await here.start("s1", { onEvent: (event) => events.push(event) }, machine);
  await here.execute("first");
  events.length = 0;
  await end(server, machine, here.folderOf("s1"));
  await server.execute("second");
  const error = await server.stopped;
  expect(error === null).toBe(name === "is stopped");
  expect(events).toEqual([
    { type: "leader", leader: null, term: 1 },
    { type: "stopped", error },
  ]);
  const status = server.status();
  expect(status).toMatchObject({ role: "Follower", knownLeader: null, notReady: "it has stopped" });
  expect([status.hearsMajority, server.members().leader]).toEqual([undefined, null]);
  const role = server.metrics().find((metric) => metric.name === "lockstep_role");
  expect(role?.samples).toContainEqual({ labels: { role: "Leader" }, value: 0 });
});

test("a stop gives up on a stalled disk, and the folder is free only when the write ends", async () => {
  let stall: Promise<void> | null = null;
  let hasStalled = false;
  const open: typeof nodeFiles.open = async (...args) => {
    const file = await nodeFiles.open(...args);
    const sync = file.sync.bind(file);
    return Object.assign(file, {
      sync() {
        hasStalled ||= stall !== null;
        return stall?.then(sync) ?? sync();
      },
    });
  };
  const here = new LocalCluster(1, { files: { ...nodeFiles, open } });
  cluster = here;
  const server = await here.start("s1");
  await here.execute("first");
  let endStall = (): void => {};
  stall = new Promise((resolve) => (endStall = resolve));
  const outcome = server.execute("second");
  await until(() => hasStalled || null);
  const stop = server.stop();
  const now = performance.now.bind(performance);
  const later = vi.spyOn(performance, "now").mockImplementation(() => now() + CALL_MILLISECONDS);
  onTestFinished(() => later.mockRestore());
  await stop;
  expect((await server.stopped)?.message).toContain("the disk has not finished a write");
  expect([(await outcome).status, server.status().role]).toEqual(["unknown", "Follower"]);
  const lock = () => FolderLock.acquire(here.folderOf("s1")).then((held) => held.release());
  await expect(lock()).rejects.toThrow(FolderInUse);
  endStall();
  await until(() =>
    lock().then(
      () => true,
      () => null,
    ),
  );
});

test("a stop that gives up on a repair no longer says that the server leads", async () => {
  let stall: Promise<void> | null = null;
  let hasStalled = false;
  const open: typeof nodeFiles.open = async (path, mode, access) => {
    if (stall !== null && mode === "new" && path.includes("/snapshots/")) {
      hasStalled = true;
      await stall;
    }
    return await nodeFiles.open(path, mode, access);
  };
  const here = new LocalCluster(1, { files: { ...nodeFiles, open } });
  cluster = here;
  const events: ServerEvent[] = [];
  const server = await here.start("s1", { onEvent: (event) => events.push(event) });
  await here.execute("first");
  await server.takeSnapshot();
  let endStall = (): void => {};
  stall = new Promise((resolve) => (endStall = resolve));
  const snapshots = join(here.folderOf("s1"), "snapshots");
  for (const name of readdirSync(snapshots)) rmSync(join(snapshots, name));
  const stop = server.stop();
  await until(() => hasStalled || null);
  const now = performance.now.bind(performance);
  const later = vi.spyOn(performance, "now").mockImplementation(() => now() + CALL_MILLISECONDS);
  onTestFinished(() => later.mockRestore());
  await stop;
  const status = server.status();
  endStall();
  const lock = () => FolderLock.acquire(here.folderOf("s1")).then((held) => held.release());
  await until(() =>
    lock().then(
      () => true,
      () => null,
    ),
  );
  expect(status).toMatchObject({ role: "Follower", knownLeader: null, notReady: "it has stopped" });
  expect(events.slice(-2)).toMatchObject([{ type: "leader", leader: null }, { type: "stopped" }]);
  // The repair has gone on.
  expect(readdirSync(snapshots)).toHaveLength(1);
});

test("a stop does not wait for an async listener, which may wait for the stop", async () => {
  const here = new LocalCluster(1);
  cluster = here;
  const heard: string[] = [];
  const server: NodeServer = await here.start("s1", {
    async onEvent({ type }) {
      if (type !== "stopped") return;
      await server.stop();
      heard.push(type);
    },
  });
  await server.stop();
  expect(await until(() => heard[0] ?? null)).toBe("stopped");
});

test("a leader that replays its log is not ready", async () => {
  const here = new LocalCluster(1);
  cluster = here;
  await here.start("s1");
  await here.execute("first");
  await here.stop("s1");
  const machine = new Register();
  const call = holdApply(machine);
  const server = await here.start("s1", {}, machine);
  await call.begun;
  expect(readiness(server)).toBe(503);
  expect(server.status().notReady).toMatch(/still replays its log|has not returned/);
  call.release();
  await server.barrier();
  expect(readiness(server)).toBe(200);
});

describe("a follower that replays its log, with no slow call", () => {
  /** The first follower restarts. Half of its backlog was committed while it was away. */
  async function restartSlowly() {
    const here = await ChangingCluster.start(0, 3);
    cluster = here;
    const ids = ["s1", "s2", "s3"];
    const servers = Object.fromEntries(ids.map((id) => [id, here.addressOf(id)]));
    const options = { servers, joins: false, limits: { snapshotBytes: 1e9 } };
    await Promise.all(ids.map((id) => here.start(id, { ...options, machine: new Register() })));
    const leader = await here.leader();
    const [slow = "", fit = ""] = ids.filter((id) => id !== leader.status().id);
    const burst = () => Promise.all(Array.from({ length: 500 }, () => leader.execute("x")));
    await burst();
    await here.stop(slow);
    await burst();
    const pace = { milliseconds: 100 };
    const apply = () =>
      pace.milliseconds === 0
        ? ""
        : new Promise<string>((done) => setTimeout(done, pace.milliseconds, ""));
    const server = await here.start(slow, {
      ...options,
      machine: Object.assign(new Register(), { apply }),
    });
    await until(() => server.status().commitIndex >= leader.status().lastIndex || null);
    return { leader, server, slow, fit, pace, client: here.client };
  }

  test("is not ready, and is not chosen for a hand-over", async () => {
    const { leader, server, fit, pace } = await restartSlowly();
    expect(readiness(server)).toBe(503);
    expect(server.status().notReady).toMatch(/still replays its log.* of 100\d entries/);
    expect(await leader.transferLeadership()).toBe(fit);
    pace.milliseconds = 0;
    await until(() => readiness(server) === 200 || null);
    expect(server.status().lastApplied).toBeGreaterThan(1000);
  });

  test("is the cause of a failed transfer to it, and takes over after the replay", async () => {
    const { leader, server, slow, pace, client } = await restartSlowly();
    await expect(leader.transferLeadership(slow)).rejects.toThrow(
      `${slow} says that it still replays`,
    );
    pace.milliseconds = 0;
    await until(() => readiness(server) === 200 || null);
    // On a busy machine, another server may lead by now. The client finds it.
    expect(await until(() => client.transferLeadership(slow).catch(() => null))).toBe(slow);
  });
});

test("of two transfers at once, the second is rejected if the first succeeds", async () => {
  const here = new LocalCluster(3);
  cluster = here;
  await here.startAll();
  await here.execute("first");
  const leader = await here.leader();
  const others = here.names.filter((id) => id !== leader.status().id);
  const [first, second] = others;
  expect(await Promise.allSettled(others.map((id) => leader.transferLeadership(id)))).toMatchObject(
    [
      { value: first },
      { reason: { message: `${first} has become the leader instead of ${second}` } },
    ],
  );
});

test("of two transfers at once, the second succeeds if the first fails", async () => {
  const here = new LocalCluster(3);
  cluster = here;
  await here.startAll();
  await here.execute("first");
  const leader = await here.leader();
  const others = here.names.filter((id) => id !== leader.status().id);
  const [loser, winner] = others;
  here.passes = (from, to) => from !== loser && to !== loser;
  expect(await Promise.allSettled(others.map((id) => leader.transferLeadership(id)))).toMatchObject(
    [{ status: "rejected" }, { value: winner }],
  );
});
