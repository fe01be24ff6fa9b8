/** Owners whose process id still exists, and file systems with unusual locks. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { systemError } from "../../../src/server/storage/files.ts";
import { FolderInUse, FolderLock } from "../../../src/server/storage/folder-lock.ts";
import { ownText } from "../../../src/server/storage/lock-owner.ts";
import { until } from "../cluster.ts";
import { expectFree, folder, hasFlock, owner } from "./lock-of-dead-owner.setup.ts";
import { around } from "./system-calls.ts";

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
