/** The barrier, snapshots on request, demotion, restore, recovery and aborts, each under a fault. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import {
  FolderInUse,
  KeyValueMachine,
  MembersError,
  type NodeServer,
  nodeFiles,
  recoverCluster,
  restoreBackup,
  SettingError,
  saveBackup,
  Unfinished,
} from "../../src/index.ts";
import { systemError } from "../../src/server/storage/files.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { expectValid, LocalCluster, type Register, until } from "./cluster.ts";
import { holdApply } from "./held-apply.ts";

let cluster: { remove(): Promise<void> };
afterEach(() => cluster.remove());

async function local(...options: ConstructorParameters<typeof LocalCluster>) {
  const started = new LocalCluster(...options);
  cluster = started;
  await started.startAll();
  await started.execute("first");
  const leader = await started.leader();
  const { id } = leader.status();
  return { here: started, leader, id, machine: started.machines.get(id) as Register };
}

async function overTcp(...options: Parameters<typeof ChangingCluster.start>) {
  const started = await ChangingCluster.start(...options);
  cluster = started;
  await started.client.put("colour", "green");
  return started;
}

/** The machine's files, with no room for those that `isFull` names. */
function filesWithout(isFull: (path: string) => boolean): typeof nodeFiles {
  const full = () => Promise.reject(systemError("ENOSPC", "no space left on device"));
  return {
    ...nodeFiles,
    open: (path, mode, access) =>
      mode === "new" && isFull(path) ? full() : nodeFiles.open(path, mode, access),
  };
}

describe("a barrier", () => {
  test("waits for commands that are not committed yet, and for their slow calls", async () => {
    const { leader, machine } = await local(1);
    holdApply(machine).release();
    for (let count = 0; count < 300; count++) void leader.execute("x");
    expect(await leader.barrier()).toMatchObject({ status: "executed", index: 302 });
    expect(machine.commands).toHaveLength(301);
  });

  test("is rejected if too many wait behind a command that hangs", async () => {
    const { leader, machine } = await local(1, { limits: { maxCommands: 2 } });
    const call = holdApply(machine);
    void leader.execute("slow");
    const waiting = [leader.barrier(), leader.barrier()];
    expect(await leader.barrier()).toMatchObject({ status: "refused" });
    call.release();
    expect(await Promise.all(waiting)).toMatchObject(Array(2).fill({ status: "executed" }));
  });

  test("never passes on a leader that is cut off, and a follower names the leader", async () => {
    const { here, leader, id } = await local(3);
    const follower = [...here.running.values()].find((server) => server !== leader) as NodeServer;
    await until(() => follower.status().knownLeader);
    expect(await follower.barrier()).toEqual({ status: "notLeader", leader: id });
    here.passes = (from, to) => from !== id && to !== id;
    const outcomes = [leader.barrier(), leader.execute("lost"), leader.barrier()];
    const statuses = (await Promise.all(outcomes)).map(({ status }) => status);
    expect(statuses).toEqual(["notLeader", "unknown", "notLeader"]);
  });
});

describe("a snapshot on request", () => {
  test("is there for the next start, also under load, and the trace passes", async () => {
    const { here, leader, machine } = await local(1);
    const load = Promise.all(Array.from({ length: 300 }, () => leader.execute("x")));
    await leader.execute("more");
    const { lastApplied } = leader.status();
    void leader.execute("meanwhile");
    const [index] = await Promise.all([leader.takeSnapshot(), leader.takeSnapshot(), load]);
    expect(index).toBeGreaterThanOrEqual(lastApplied);
    await leader.barrier();
    const last = await leader.takeSnapshot();
    expect(await leader.takeSnapshot()).toBe(last);
    await leader.fail(new Error("it crashes"));
    expect((await here.start("s1")).status().snapshotIndex).toBe(last);
    expect(here.machines.get("s1")?.commands).toEqual(machine.commands);
    await here.stopAll();
    await expectValid(here.folder);
  });

  test("fails on a full disk, and succeeds at once when there is room", async () => {
    let isFull = true;
    const files = filesWithout((path) => isFull && path.includes("/snapshots/"));
    const { leader } = await local(1, { files });
    await expect(leader.takeSnapshot()).rejects.toThrow("no snapshot was taken: ENOSPC");
    isFull = false;
    expect(await leader.takeSnapshot()).toBe(2);
  });
});

test("a signal ends each wait for a state machine that hangs, and so does a failure", async () => {
  const { leader, machine } = await local(1);
  const call = holdApply(machine);
  const controller = new AbortController();
  const options = { signal: controller.signal };
  const command = leader.execute("slow", options);
  await call.begun;
  const outcomes = [command, leader.query("0", options), leader.barrier(options)];
  const results = Promise.allSettled([leader.takeSnapshot(options), leader.backup(options)]);
  controller.abort();
  outcomes.push(leader.execute("never sent", options));
  const statuses = (await Promise.all(outcomes)).map(({ status }) => status);
  expect(statuses).toEqual(["unknown", "refused", "refused", "refused"]);
  expect(await results).toMatchObject(Array(2).fill({ reason: { name: "AbortError" } }));
  expect(await leader.execute("never sent", { timeout: 5 } as never)).toMatchObject({
    status: "refused",
    reason: expect.stringContaining("there is no setting timeout"),
  });
  const waiting = Promise.allSettled([leader.takeSnapshot(), leader.barrier()]);
  void leader.fail(new Error("it crashes"));
  expect(await waiting).toMatchObject([{ status: "rejected" }, { value: { status: "refused" } }]);
  call.release();
  await leader.stopped;
  expect(machine.commands).toEqual(["first", "slow"]);
});

describe("a demotion", () => {
  test("of a dead voter, and then of the leader, leaves learners that get the log", async () => {
    const here = await overTcp(3, 3, true);
    const leader = await here.leader();
    const { id } = leader.status();
    const [dead = "", last = ""] = ["s1", "s2", "s3"].filter((each) => each !== id);
    await here.running.get(dead)?.fail(new Error("it crashes"));
    await leader.changeMembers({ type: "demote", id: dead });
    const returned = await here.start(dead);
    await here.client.changeMembers({ type: "demote", id });
    // The same change again is done already.
    const { members, leader: now } = await here.client.changeMembers({ type: "demote", id });
    expect([now, members.filter(({ role }) => role === "voter").length]).toEqual([last, 1]);
    const { index } = await here.client.execute({ type: "put", key: "colour", value: "blue" });
    for (const learner of [leader, returned]) {
      await until(() => learner.status().lastApplied >= index || null);
      expect(learner.status().standing).toBe("learner");
    }
    await expect(here.client.changeMembers({ type: "demote", id: last })).rejects.toThrow(
      "the only voter",
    );
    const again = { type: "add", id, address: here.addressOf(id) } as const;
    await expect(here.client.changeMembers(again)).rejects.toThrow("was a voter");
    await Promise.all(["s1", "s2", "s3"].map((each) => here.stop(each)));
    await expectValid(join(here.folder, "traces"));
  });

  test("and other changes get a clear error if they are wrong", async () => {
    const { leader } = await local(1);
    for (const [change, message] of [
      [
        { type: "promote", id: "s1" },
        'no change of type "promote"; there are: add, remove, demote',
      ],
      [{ type: "toString" }, "no change of type"],
      [undefined, "an object is expected"],
      [{ type: "demote" }, "has undefined as id"],
      [{ type: "demote", id: "s9" }, "s9 is not a member"],
      [{ type: "add", id: "s1", address: "127.0.0.1:1", learner: true }, "demote it"],
    ] as const) {
      const changing = leader.changeMembers(change as never);
      await expect(changing).rejects.toThrow(MembersError);
      await expect(changing).rejects.toThrow(message);
    }
  });
});

describe("a restore", () => {
  test("from a file and from memory gives one cluster, also after a full disk", async () => {
    const here = await overTcp(1, 3);
    const old = await here.leader();
    const file = join(here.folder, "backup");
    await saveBackup(file, await here.client.backup());
    const servers = { s2: here.addressOf("s2"), s3: here.addressOf("s3") };
    const own = (id: string) => ({
      id,
      servers,
      clusterId: "changing",
      folder: here.folderOf(id),
      segmentBytes: 4096,
    });
    const start = (id: string) => here.start(id, { servers, joins: false, founding: false });
    const files = filesWithout((path) => path.endsWith("server.json.draft"));
    await expect(restoreBackup({ ...own("s2"), backup: file, files })).rejects.toThrow(Unfinished);
    await expect(start("s2")).rejects.toThrow("only a part of a backup");
    const restored = await restoreBackup({ ...own("s2"), backup: file });
    expect(
      await restoreBackup({ ...own("s3"), backup: await old.backup({ latest: false }) }),
    ).toEqual({
      ...restored,
      copyOf: "s1",
    });
    await here.stop("s1");
    const [server] = await Promise.all([start("s2"), start("s3")]);
    const leader = here.running.get(await server.waitForLeader());
    const read = await leader?.query(JSON.stringify({ type: "get", key: "colour" }));
    expect(read).toMatchObject({ answer: expect.stringContaining("green") });
  });

  test("never takes a backup that was read before for an empty one", async () => {
    const here = await overTcp(1, 1);
    const backups = [await (await here.leader()).backup(), await here.client.backup()];
    for (const [at, backup] of backups.entries()) {
      const path = (name: string) => join(here.folder, `${name}-${at}`);
      await saveBackup(path("first"), backup);
      await expect(saveBackup(path("second"), backup)).rejects.toThrow("only once");
      const own = { id: "s1", clusterId: "c", servers: { s1: "127.0.0.1:1" }, segmentBytes: 4096 };
      await expect(restoreBackup({ ...own, folder: path("new"), backup })).rejects.toThrow(
        "only once",
      );
      expect([path("second"), join(path("new"), "server.json")].filter(existsSync)).toEqual([]);
    }
  });
});

test("a recovery lets one server of three continue, also after it was interrupted", async () => {
  const here = await overTcp(3, 3);
  const { id } = (await here.leader()).status();
  const options = { folder: here.folderOf(id), members: [id] };
  await expect(recoverCluster(options)).rejects.toThrow(FolderInUse);
  await Promise.all(
    [...here.running.values()].map((server) => server.fail(new Error("it crashes"))),
  );
  await expect(recoverCluster({ ...options, members: [id, id] })).rejects.toThrow(SettingError);
  const contents = () => [
    readdirSync(options.folder),
    readFileSync(join(options.folder, "server.json")),
  ];
  const before = contents();
  const plan = await recoverCluster({ ...options, dryRun: true });
  expect(plan).toMatchObject({ id, before: ["s1", "s2", "s3"], members: [id], damage: null });
  expect(contents()).toEqual(before);
  const files = filesWithout((path) => path.endsWith("flushed.draft"));
  await expect(recoverCluster({ ...options, files })).rejects.toThrow(Unfinished);
  await expect(here.start(id)).rejects.toThrow("did not finish");
  expect(await recoverCluster(options)).toEqual(plan);
  await here.start(id, { machine: new KeyValueMachine() });
  expect(await here.client.put("colour", "blue")).toBe("green");
});
