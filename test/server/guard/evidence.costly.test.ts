/** The evidence in a server's folder, and the option that answers for one start. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { NodeServerOptions } from "../../../src/index.ts";
import { readIdentity, writeIdentity } from "../../../src/server/storage/identity-file.ts";
import { nodeFiles } from "../../../src/server/storage/node-files.ts";
import { LocalCluster, Register, until } from "../cluster.ts";
import { findCode } from "./scenario.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster(1, { traceFile: null });
});
afterEach(() => cluster.remove());

async function restart(machine: object, options: Partial<NodeServerOptions> = {}) {
  await cluster.stop("s1");
  const server = await cluster.start("s1", options, machine as Register);
  await server.waitForLeader();
  await server.barrier();
  return server;
}

const askCode = (machine: object) => restart(machine).then(() => undefined, findCode);

/** A new object around a state that outlives it. */
const around = (commands: string[]) => Object.assign(new Register(), { commands });

/** Leaves the folder as an earlier release does. */
async function removeEvidence(): Promise<void> {
  await cluster.stop("s1");
  const { machine: _, ...fields } = (await readIdentity(nodeFiles, cluster.folderOf("s1"))) ?? {};
  await writeIdentity(nodeFiles, cluster.folderOf("s1"), fields);
}

test("an option that stays in the program repeats no write later", async () => {
  await restart(around(["version 1"]));
  await cluster.execute("once");
  const database = ["version 2"];
  const acceptStateOnce = await askCode(around(database));
  expect(await askCode(around(database))).toBe(acceptStateOnce);
  await expect(restart(around(database), { acceptStateOnce: "guessed" })).rejects.toThrow("twice");

  await restart(around(database), { acceptStateOnce });
  await expect(restart(around(database), { acceptStateOnce })).rejects.toThrow("Clear the state");
  expect(database).toEqual(["version 2", "once"]);
  await restart(around(["version 2"]), { acceptStateOnce });
});

test("a start that did not need the code uses it up too", async () => {
  const database: string[] = [];
  await restart(around(database));
  await cluster.execute("once");
  const acceptStateOnce = await askCode(around(database));
  database.length = 0;
  await restart(around(database), { acceptStateOnce });
  await expect(restart(around(database), { acceptStateOnce })).rejects.toThrow("twice");
  expect(database).toEqual(["once"]);
});

test("a folder without evidence opens whole, and gains it", async () => {
  await restart(new Register());
  await cluster.execute("once");
  await removeEvidence();
  const database = ["another empty state"];
  await restart(around(database));
  expect(database).toEqual(["another empty state", "once"]);
  await expect(restart(around(database))).rejects.toThrow("twice");
});

test("a stored state that only gets idle commands is not suspected", async () => {
  const server = await restart(new Register());
  await cluster.execute("job");
  await server.takeSnapshot();
  await removeEvidence();
  const again = await restart(Object.assign(new Register(), { apply: () => "idle" }));
  await cluster.execute("poll");
  expect(await again.takeSnapshot()).toBe(again.status().lastApplied);
});

test("a reusable object needs a real restore in a folder without evidence, as of a backup", async () => {
  const server = await restart(new Register());
  await cluster.execute("job");
  await server.takeSnapshot();
  await removeEvidence();
  const withStub = (commands: string[]) =>
    Object.assign(around(commands), { isReusable: true, restore() {} });
  await expect(restart(withStub([]))).rejects.toThrow("restore has not changed the state");

  // A database that has kept its state may skip the snapshot, also if it is ahead of that.
  await restart(withStub(["job"]));
  await cluster.execute("later");
  await restart(withStub(["job", "later"]));
});

test("a state that changes only for one command is seen", async () => {
  const machine = new Register();
  machine.apply = (command) => {
    machine.commands = command === "add" ? ["job"] : [];
    return "done";
  };
  const server = await restart(machine);
  for (const command of [...Array(9).fill("idle"), "add", "take"]) await cluster.execute(command);
  expect(await server.takeSnapshot()).toBeGreaterThan(0);
});

test("a state machine that has shown its snapshots gets no further look", async () => {
  await restart(new Register());
  await cluster.execute("first");
  const machine = new Register();
  const snapshot = vi.spyOn(machine, "snapshot");
  await restart(machine);
  await cluster.execute("second");
  expect(snapshot).toHaveBeenCalledOnce();
});

test("a stub of restore stops a follower that gets the leader's snapshot", async () => {
  await cluster.remove();
  cluster = new LocalCluster(3, { traceFile: null });
  for (const id of ["s1", "s2"]) await cluster.start(id);
  await cluster.execute("job");
  for (const server of cluster.running.values()) {
    await until(() => server.status().lastApplied > 1 || null);
    await server.takeSnapshot();
  }
  const follower = await cluster.start("s3", {}, Object.assign(new Register(), { restore() {} }));
  expect((await follower.stopped)?.message).toContain("restore has not changed the state");
});

test.each(["new row", "base"])(
  "the command %j passes a cursor that is read for a check",
  async (command) => {
    const rows = ["one", "two"];
    const rest = Promise.withResolvers<void>();
    async function* read([first, ...others]: readonly string[]) {
      yield `${first}\n`;
      await rest.promise;
      yield* others;
    }
    const machine = Object.assign(around(rows), {
      cursorIsStable: true,
      isReusable: true,
      snapshot: () => read([...rows]),
    });
    await restart(machine);
    for (let count = 0; count < 3; count++) await cluster.execute(command);
    expect(rows).toHaveLength(5);
    rest.resolve();
  },
);
