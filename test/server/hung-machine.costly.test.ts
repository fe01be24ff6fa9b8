import { expect, onTestFinished, test, vi } from "vitest";
import { CALL_MILLISECONDS } from "../../src/server/host/last-call.ts";
import { FolderInUse, FolderLock } from "../../src/server/storage/folder-lock.ts";
import { LocalCluster, Register, until } from "./cluster.ts";
import { cluster, hang, useCluster } from "./hung-machine.setup.ts";

/** Stops a lone server during a call. Resolves when the stop waits for that call. */
async function stopDuring(method: "apply" | "snapshot", beforeStop = () => {}) {
  useCluster(new LocalCluster(1));
  const machine = new Register();
  let noteWaiting = (_: string): void => {};
  const waiting = new Promise<string>((resolve) => (noteWaiting = resolve));
  const log = (_: string, text: string) => text.startsWith("the stop waits") && noteWaiting(text);
  const server = await cluster.start("s1", { log, limits: { snapshotBytes: 1 } }, machine);
  const call = hang(machine, method);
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
