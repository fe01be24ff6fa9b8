/** Owners whose process id still exists, and file systems with unusual locks. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { systemError } from "../../../src/server/storage/files.ts";
import { FolderInUse, FolderLock } from "../../../src/server/storage/folder-lock.ts";
import { ownText } from "../../../src/server/storage/lock-owner.ts";
import { isLong } from "../../nightly.ts";
import { until } from "../cluster.ts";
import { around } from "./system-calls.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "lockstep-lock-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const hasFlock = process.platform === "linux" && spawnSync("flock", ["-h"]).error === undefined;
const MODULE = new URL("../../../dist/src/server/storage/folder-lock.js", import.meta.url);

/** A program that takes the lock, runs `then`, and stays alive. */
function owner(then: string): string {
  return `import(${JSON.stringify(MODULE)}).then(async ({ FolderLock }) => {
    await FolderLock.acquire(${JSON.stringify(folder)});
    setInterval(() => {}, 1000);
    ${then};
  })`;
}

async function expectFree(): Promise<void> {
  await (await FolderLock.acquire(folder)).release();
}

test.runIf(hasFlock && isLong)(
  "a worker thread holds the lock while it is blocked, and not after its death (nightly)",
  async () => {
    const block = `require("node:worker_threads").parentPort.postMessage("has it");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`;
    const worker = new Worker(owner(block), { eval: true });
    await once(worker, "message");
    await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
    await worker.terminate();
    await expectFree();
  },
);

test.runIf(process.platform === "linux").each(["this release", "an earlier release"])(
  "a killed process of %s that its parent does not collect holds no lock",
  async (release) => {
    const node = [process.execPath, "-e", owner("console.log(String(process.pid))")];
    const parent = spawn("sh", ["-c", '"$@" & exec sleep 600', "sh", ...node]);
    onTestFinished(() => void parent.kill("SIGKILL"));
    const pid = Number(String((await once(parent.stdout, "data"))[0]));
    try {
      await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
    } finally {
      process.kill(pid, "SIGKILL");
    }
    const status = () => readFileSync(`/proc/${pid}/status`, "utf8");
    await until(() => /State:\tZ.*Threads:\t[01]\n/s.exec(status()));
    if (release === "an earlier release") {
      // It has no lock in the kernel, so only the state of the process shows its death.
      const path = join(folder, "lock");
      writeFileSync(path, readFileSync(path, "utf8").replace(/\w+\n$/, "0123456789abcdef\n"));
    }
    await expectFree();
  },
);

test("a living owner keeps the lock on a file system that forgets the kernel's lock", async () => {
  const path = join(folder, "lock");
  writeFileSync(path, ownText({ hasKernelLock: true }));
  const touching = setInterval(() => utimesSync(path, new Date(), new Date()), 50);
  onTestFinished(() => clearInterval(touching));
  await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
});

test("a living owner of a release that neither locks nor touches its file keeps it", async () => {
  const [pid, start] = ownText({ hasKernelLock: false }).split(" ");
  writeFileSync(join(folder, "lock"), `${pid} ${start} 0123456789abcdef\n`);
  await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
});

test.runIf(hasFlock)(
  "the lock works where flock forbids other reads and writes, as on SMB",
  async () => {
    const requireUnlocked = (path: string, syscall: string): void => {
      if (spawnSync("flock", ["-n", "-s", path, "true"]).status === 0) return;
      throw Object.assign(systemError("EACCES", syscall), { syscall });
    };
    around("open", async (open, [path = ""]) => {
      requireUnlocked(path, "write");
      return await open();
    });
    around("readFile", async (read, [path = ""]) => {
      requireUnlocked(path, "read");
      return await read();
    });
    const lock = await FolderLock.acquire(folder);
    expect(readFileSync(join(folder, "lock"), "utf8")).toMatch(/1\n$/);
    await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
    await lock.release();
    await expectFree();
  },
);
