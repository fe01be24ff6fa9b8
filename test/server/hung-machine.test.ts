/** A state machine whose async call does not return. `fuzz --whole-servers` has the long cases. */
import { setTimeout as pause } from "node:timers/promises";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { isFinal } from "../../src/server/codec/client.ts";
import { CALL_MILLISECONDS } from "../../src/server/host/last-call.ts";
import { FolderInUse, FolderLock } from "../../src/server/storage/folder-lock.ts";
import { nightly } from "../nightly.ts";
import { expectValid, LocalCluster, Register, until } from "./cluster.ts";

let cluster: LocalCluster;
afterEach(() => cluster.remove());

/** Makes the calls of a method wait until `end` is called. */
function hang(machine: Register, method: "apply" | "snapshot") {
  const real = machine[method].bind(machine) as (command: string) => unknown;
  const state = { hasBegun: false, end: (_error?: Error): void => {} };
  const ended = new Promise<void>((resolve, reject) => {
    state.end = (error) => (error === undefined ? resolve() : reject(error));
  });
  const call = (command: string) => {
    state.hasBegun = true;
    return ended.then(() => real(command));
  };
  Object.assign(machine, { [method]: call });
  return state;
}

/** Stops a lone server during a call. Resolves when the stop waits for that call. */
async function stopDuring(method: "apply" | "snapshot", beforeStop = () => {}) {
  cluster = new LocalCluster(1);
  const machine = new Register();
  const call = hang(machine, method);
  let noteWaiting = (_: string): void => {};
  const waiting = new Promise<string>((resolve) => (noteWaiting = resolve));
  const log = (_: string, text: string) => text.startsWith("the stop waits") && noteWaiting(text);
  const server = await cluster.start("s1", { log, limits: { snapshotBytes: 1 } }, machine);
  await server.waitForLeader();
  // The first snapshot needs no command.
  if (method === "apply") void server.execute("x");
  await until(() => call.hasBegun || null);
  beforeStop();
  const stop = server.stop();
  expect(await waiting).toContain(`${method} has not returned at index`);
  return { server, call, stop };
}

const lockFolder = () => FolderLock.acquire(cluster.folderOf("s1")).then((lock) => lock.release());

test.each([
  ["apply", "returns", undefined],
  ["snapshot", "returns", undefined],
  ["snapshot", "throws", new Error("too late")],
] as const)("a stop keeps the folder until %s %s", async (method, _, error) => {
  const { server, call, stop } = await stopDuring(method);
  await expect(lockFolder()).rejects.toThrow(FolderInUse);
  call.end(error);
  await stop;
  expect(await server.stopped).toBeNull();
  await lockFolder();
});

test("a stop does not wait for ever, and the folder is free only when the call returns", async () => {
  onTestFinished(() => void vi.useRealTimers());
  const { server, call, stop } = await stopDuring("snapshot", () =>
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true }),
  );
  vi.advanceTimersByTime(CALL_MILLISECONDS);
  await stop;
  expect((await server.stopped)?.message).toContain("The folder stays locked");
  await expect(lockFolder()).rejects.toThrow(FolderInUse);
  call.end();
  await until(() =>
    lockFolder().then(
      () => true,
      () => null,
    ),
  );
});

nightly("a hung leader hands over, and gives up its clients; the traces pass", async () => {
  cluster = new LocalCluster(3);
  await cluster.startAll();
  await cluster.execute("before");
  const old = await cluster.leader();
  const { id } = old.status();
  const call = hang(cluster.machines.get(id) as Register, "apply");
  const outcome = await old.execute("during");
  expect(outcome).toMatchObject({ status: "unknown", reason: expect.stringContaining("apply") });
  // A client must try another server after this reason.
  expect(outcome.status === "unknown" && isFinal(outcome.reason)).toBe(false);
  await cluster.execute("after");
  await expect((await cluster.leader()).transferLeadership(id)).rejects.toThrow("not take over");
  call.end();
  await cluster.settle();
  expect(cluster.machines.get(id)?.commands).toEqual(["before", "during", "after"]);
  await cluster.stopAll();
  await expectValid(cluster.folder);
});

nightly("a leader that was only slow still answers its commands after the hand-over", async () => {
  cluster = new LocalCluster(3);
  await cluster.startAll();
  await cluster.execute("before");
  const old = await cluster.leader();
  const call = hang(cluster.machines.get(old.status().id) as Register, "apply");
  const outcome = old.execute("during");
  await until(() => (call.hasBegun && old.status().role !== "Leader") || null);
  const elsewhere = await cluster.execute("after");
  // The former leader looks at its state machine once in each heartbeat interval.
  await pause(100);
  call.end();
  expect(await outcome).toMatchObject({ status: "executed", answer: "2" });
  expect(elsewhere.answer).toBe("3");
});
