/** An async state machine that always has a next command still gets to its other work. */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import type { NodeServer } from "../../src/server/node-server.ts";
import { LocalCluster, Register, until } from "./cluster.ts";

let cluster: LocalCluster;
afterEach(() => cluster.remove());

/** More commands than any of these tests needs, unless its work waits for all of them. */
const BACKLOG = 50;

/** Makes `apply` async. Each call waits for `before`. */
function delay(machine: Register, before: () => Promise<unknown>): void {
  const apply = machine.apply.bind(machine);
  Object.assign(machine, { apply: (command: string) => before().then(() => apply(command)) });
}

/** Asks while a call runs, and then commits many more commands before that call returns. */
async function askBeforeBacklog<Answer>(
  ask: (server: NodeServer) => Promise<Answer>,
  snapshotBytes = 1e9,
): Promise<Answer> {
  cluster = new LocalCluster(1, { traceFile: null, limits: { snapshotBytes } });
  const machine = new Register();
  const server = await cluster.start("s1", {}, machine);
  await cluster.execute("first");
  let open = (): void => {};
  const gate = new Promise<void>((resolve) => (open = resolve));
  delay(machine, () => gate.then(() => pause(2)));
  const { commitIndex } = server.status();
  const commit = async (count: number, total: number): Promise<void> => {
    for (let sent = 0; sent < count; sent++) void server.execute("more");
    await until(() => server.status().commitIndex >= commitIndex + total || null);
  };
  // The call for the first command has begun when the second is committed.
  for (const total of [1, 2, 3]) await commit(1, total);
  const answer = ask(server);
  await commit(1, 4);
  await commit(BACKLOG, 4 + BACKLOG);
  await commit(1, 5 + BACKLOG);
  open();
  return await answer;
}

test("a read does not wait for later commands", async () => {
  const outcome = await askBeforeBacklog((server) => server.query("0"));
  expect(outcome.status === "executed" && outcome.index < BACKLOG).toBe(true);
});

test("a backup does not wait for later commands", async () => {
  expect((await askBeforeBacklog((server) => server.backup({ latest: false }))).index).toBeLessThan(
    BACKLOG,
  );
});

test("a snapshot does not wait for later commands", async () => {
  const firstSnapshot = () =>
    new Promise<number>((resolve) => {
      const machine = cluster.machines.get("s1") as Register;
      const snapshot = machine.snapshot.bind(machine);
      machine.snapshot = () => {
        // The call before the first command only shows the empty state.
        if (machine.commands.length > 0) resolve(machine.commands.length);
        return snapshot();
      };
    });
  expect(await askBeforeBacklog(firstSnapshot, 1000)).toBeLessThan(BACKLOG);
});

test("the repair before a stop does not wait for later commands", async () => {
  cluster = new LocalCluster(1, { traceFile: null, limits: { snapshotBytes: 500 } });
  const first = await cluster.start("s1");
  while (first.status().snapshotIndex === 0) await cluster.execute("x".repeat(100));
  // A next snapshot may have begun, and would serve as the repair. After this start, none is due.
  await cluster.stop("s1");
  const machine = new Register();
  const takeSnapshot = machine.snapshot.bind(machine);
  const server = await cluster.start("s1", { limits: { snapshotBytes: 1e9 } }, machine);
  await cluster.execute("x");
  const before = machine.commands.length;
  let isRepaired = false;
  machine.snapshot = () => {
    isRepaired = true;
    return takeSnapshot();
  };
  // Without the repair, these commands take longer than a stop waits for their answers.
  delay(machine, () => pause(isRepaired ? 0 : 100));
  const applied = until(() => (isRepaired ? machine.commands.length - before : null));
  for (let count = 0; count < BACKLOG; count++) void server.execute("y");
  const snapshots = join(cluster.folderOf("s1"), "snapshots");
  for (const name of readdirSync(snapshots)) rmSync(join(snapshots, name), { force: true });
  await server.stop();
  expect(await server.stopped).toBeNull();
  expect(await applied).toBeLessThan(BACKLOG);
});
