/** The lock of a folder whose owner has another PID namespace, as in another container. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { FolderInUse, FolderLock } from "../../../src/server/storage/folder-lock.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
});

const hasFlock = process.platform === "linux" && spawnSync("flock", ["-h"]).error === undefined;
// An ordinary user may make a PID namespace only inside a user namespace.
const AS_ROOT = process.getuid?.() === 0 ? [] : ["--map-root-user"];
const UNSHARE = [...AS_ROOT, "--pid", "--fork", "--mount-proc"];
const canUnshare = spawnSync("unshare", [...UNSHARE, "true"]).status === 0;

/** Makes the lock file name a process of another namespace. It stays the same file. */
function nameStranger(hasKernelLock: boolean): void {
  const token = `${"a".repeat(16)}${"b".repeat(16)}${hasKernelLock ? 1 : 0}`;
  writeFileSync(join(folder, "lock"), `${process.pid} 1 ${token}\n`);
}

/** Tries to take the lock from a new PID namespace, and exits without releasing it. */
function acquireInContainer(): string {
  const module = new URL("../../../src/server/storage/folder-lock.ts", import.meta.url);
  const program = `const { FolderLock } = await import(${JSON.stringify(module)});
    console.log(await FolderLock.acquire(process.argv[1]).then(() => "taken", ({ name }) => name));`;
  const node = [process.execPath, "--input-type=module", "-e", program, folder];
  return spawnSync("unshare", [...UNSHARE, ...node], { encoding: "utf8" }).stdout.trim();
}

test.runIf(hasFlock && canUnshare)(
  "a second container is rejected while the owner lives",
  async () => {
    const lock = await FolderLock.acquire(folder);
    // This process is blocked meanwhile, like a paused container.
    expect(acquireInContainer()).toBe("FolderInUse");
    lock.assertHeld();
    await lock.release();
    expect(acquireInContainer()).toBe("taken");
    await (await FolderLock.acquire(folder)).release();
  },
);

test.runIf(hasFlock)("the kernel's lock shows that an unseen owner lives", async () => {
  const lock = await FolderLock.acquire(folder);
  expect(readFileSync(join(folder, "lock"), "utf8")).toMatch(/1\n$/);
  nameStranger(true);
  await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
  await lock.release();
});

test("without a kernel lock, the time of the file shows that an unseen owner lives", async () => {
  const lock = await FolderLock.acquire(folder);
  nameStranger(false);
  await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
  await lock.release();
});

test("without a kernel lock, the lock of a silent owner is taken over", async () => {
  nameStranger(false);
  const lock = await FolderLock.acquire(folder);
  lock.assertHeld();
  await lock.release();
});
