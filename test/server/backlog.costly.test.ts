/** Cases of a slow state machine, beside those of the simulator of whole servers. */

import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import type { NodeServer } from "../../src/index.ts";
import { TurnBudget } from "../../src/server/host/machine-calls.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { LocalCluster, Register, until } from "./cluster.ts";
import { holdApply } from "./held-apply.ts";

let cluster: LocalCluster | undefined;
afterEach(async () => {
  vi.restoreAllMocks();
  await cluster?.remove();
});

test("a follower bounds its backlog even if the leader does not learn of it", async () => {
  cluster = new LocalCluster(3, { limits: { maxCharacters: 10_000 } });
  await cluster.startAll();
  const leader = (await cluster.leader()).status().id;
  const id = cluster.names.find((name) => name !== leader) ?? "";
  const follower = cluster.running.get(id);
  const { release } = holdApply(cluster.machines.get(id) as Register);
  await cluster.execute("first");
  await until(() => follower?.status().notReady ?? null);
  for (let count = 0; count < 60; count++) await cluster.execute("x".repeat(1000));
  expect(follower?.status().lastIndex).toBeLessThan(30);
  release();
  await cluster.settle();
});

test("aborted backups are forgotten, and one whose snapshot throws is rejected", async () => {
  cluster = new LocalCluster(1);
  await cluster.startAll();
  const server = await cluster.leader();
  const machine = cluster.machines.get("s1") as Register;
  const { begun, release } = holdApply(machine);
  void server.execute("first");
  await begun;
  const snapshot = vi.spyOn(Object.assign(machine, { mayBeEmpty: true }), "snapshot");
  await expect(server.backup({ latest: false, signal: AbortSignal.timeout(1) })).rejects.toThrow(
    "aborted",
  );
  release();
  await server.backup();
  expect(snapshot).toHaveBeenCalledTimes(1);
  snapshot.mockRejectedValue(new Error("broken"));
  await expect(server.backup()).rejects.toThrow("the server failed");
});

test("calls that block the thread end a turn early", () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const budget = new TurnBudget();
  budget.spend(1);
  expect(budget.isSpent).toBe(false);
  now.mockReturnValue(30);
  budget.spend(1);
  expect(budget.isSpent).toBe(true);
});

test("a leader does not come to rely on a full follower, and says so if it must", async () => {
  const here = await ChangingCluster.start(3, 3);
  const machine = new Register();
  const { release } = holdApply(machine);
  onTestFinished(() => {
    release();
    return here.remove();
  });
  await here.stop("s3");
  const hung = await here.start("s3", {
    machine,
    limits: { maxCharacters: 1000, snapshotBytes: 1000 },
  });
  await here.client.put("long", "x".repeat(1200));
  await until(() => hung.status().notReady?.includes("not returned") || null);
  const leader = await here.leader();
  const id = leader.status().id === "s1" ? "s2" : "s1";
  await expect(
    leader.changeMembers({ type: "remove", id }, { timeoutMilliseconds: 1000 }),
  ).rejects.toThrow("not done in time");
  expect(leader.members().members).toHaveLength(3);
  await here.stop(id);
  expect((await leader.execute("x")).status).not.toBe("executed");
  await until(() => leader.status().notReady?.includes("of s3 is far behind") || null);
  release();
  await until(async () => (await leader.execute("x")).status === "executed" || null);
});

test("a follower takes entries during a long restore, which the metrics show", async () => {
  const here = await ChangingCluster.start(1, 2);
  let release = (): void => {};
  const restored = new Promise<void>((resolve) => (release = resolve));
  onTestFinished(() => {
    release();
    return here.remove();
  });
  await here.client.put("first", "x");
  const leader = await here.leader();
  await leader.takeSnapshot();
  const machine = Object.assign(new Register(), { restore: () => restored });
  const slow = await here.start("s2", {
    machine,
    limits: { maxCharacters: 100, snapshotBytes: 100 },
  });
  await leader.changeMembers({
    type: "add",
    id: "s2",
    address: here.addressOf("s2"),
    learner: true,
  });
  const readLag = () =>
    slow.metrics().find(({ name }) => name === "lockstep_backlog_seconds")?.samples[0]?.value ?? 0;
  for (const seconds of [0.2, 0.4, 0.6]) {
    await until(() => readLag() > seconds || null);
    await leader.execute("x".repeat(1000));
    await until(() => slow.status().lastIndex === leader.status().lastIndex || null);
  }
});

test("a leader that traces compacts long commands, also beside a full follower", async () => {
  const here = await ChangingCluster.start(1, 2, true, { limits: {}, segmentBytes: 1 << 22 });
  const machine = Object.assign(new Register(), { restore() {} });
  const leader = await here.leader();
  const hung = await here.start("s2", { machine, limits: {}, segmentBytes: 1 << 22 });
  await leader.changeMembers({
    type: "add",
    id: "s2",
    address: here.addressOf("s2"),
    learner: true,
  });
  const write = async (count: number) => {
    const isWritten = async () => (await leader.execute("x".repeat(1 << 19))).status === "executed";
    for (let done = 0; done < count; done++) await until(async () => (await isWritten()) || null);
  };
  // After these, the log may grow to its whole size.
  await write(8);
  await leader.takeSnapshot();
  const { release } = holdApply(machine);
  onTestFinished(() => {
    release();
    return here.remove();
  });
  await write(1);
  await until(() => hung.status().notReady ?? null);
  await write(30);
  expect(leader.status().snapshotIndex).toBeGreaterThan(20);
});

test("servers that are all behind stay ready, until one of them has caught up", async () => {
  const here = await ChangingCluster.start(3, 3);
  const slow = new Set(["s1", "s2", "s3"]);
  onTestFinished(() => here.remove());
  for (const id of slow) {
    await here.stop(id);
    const apply = () => (slow.has(id) ? sleep(20, "") : "");
    const machine = Object.assign(new Register(), { apply });
    await here.start(id, { machine, limits: {}, timing: { electionTimeoutMs: 700 } });
  }
  const leader = await here.leader();
  const servers = [...here.running.values()];
  await leader.execute("first");
  const { commitIndex } = leader.status();
  await until(() => servers.every((server) => server.status().lastApplied >= commitIndex) || null);

  for (let count = 0; count < 3000; count++) void leader.execute("x");
  const readLag = (server: NodeServer) =>
    server.metrics().find(({ name }) => name === "lockstep_backlog_seconds")?.samples[0]?.value ??
    0;
  await until(() => servers.every((server) => readLag(server) > 3) || null);
  expect(servers.flatMap((server) => server.status().notReady ?? [])).toEqual([]);

  slow.delete("s1");
  await until(() => here.running.get("s2")?.status().notReady?.includes("behind") || null);
});

test("beside a hung voter, a healthy one keeps its vote, and the hung one can be removed", async () => {
  const here = await ChangingCluster.start(3, 3);
  const machine = new Register();
  const { release } = holdApply(machine);
  onTestFinished(() => {
    release();
    return here.remove();
  });
  await here.stop("s3");
  await here.client.put("key", "value");
  const hung = await here.start("s3", { machine });
  await until(() => hung.status().notReady?.includes("not returned") || null);
  const leader = await here.leader();
  await until(
    async () =>
      (await leader.transferLeadership("s3").catch(String)).includes("not returned") || null,
  );

  const id = leader.status().id === "s1" ? "s2" : "s1";
  for (const type of ["remove", "demote"] as const) {
    await expect(leader.changeMembers({ type, id }, { timeoutMilliseconds: 500 })).rejects.toThrow(
      "need s3 for a majority",
    );
  }
  const { members } = await here.client.changeMembers({ type: "remove", id: "s3" });
  expect(members.map(({ role }) => role)).toEqual(["voter", "voter"]);
});
