/** The cases of a slow state machine that the simulator of whole servers cannot make. */
import { afterEach, expect, test, vi } from "vitest";
import { TurnBudget } from "../../src/server/host/machine-calls.ts";
import { LocalCluster, type Register, until } from "./cluster.ts";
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
  const snapshot = vi.spyOn(machine, "snapshot");
  const { begun, release } = holdApply(machine);
  void server.execute("first");
  await begun;
  await expect(server.backup({ signal: AbortSignal.timeout(1) })).rejects.toThrow("aborted");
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
