import { afterEach, expect, test, vi } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { LockLost } from "../../../src/server/storage/folder-lock.ts";
import { lockedFiles } from "../../../src/server/storage/locked-files.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

async function setUp() {
  const disk = new MemoryFiles();
  const lock = {
    isHeld: true,
    assertHeld(): void {
      if (!lock.isHeld) throw new LockLost("f");
    },
  };
  const files = lockedFiles(disk, lock);
  const file = await files.open("f/a", "new");
  await file.write(Buffer.from("first"), 0);
  return { disk, lock, files, file };
}

test("without the lock, every change is rejected and nothing changes", async () => {
  const { disk, lock, files, file } = await setUp();
  const mark = await files.open("f/flushed", "new");
  const before = disk.contents();
  lock.isHeld = false;
  for (const change of [
    () => file.write(Buffer.from("other"), 0),
    () => mark.write(Buffer.from("other"), 0),
    () => file.truncate(0),
    () => files.open("f/b", "new"),
    () => files.rename("f/a", "f/b"),
    () => files.remove("f/a"),
    () => files.makeFolder("f/wal"),
  ]) {
    await expect(change()).rejects.toThrow(LockLost);
  }
  expect(disk.contents()).toEqual(before);
});

test("a write fails if the lock was lost while the process was paused in it", async () => {
  const { disk, lock, file } = await setUp();
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now);
  disk.beforeCall = () => {
    now += 5000;
    lock.isHeld = false;
  };
  await expect(file.write(Buffer.from("other"), 0)).rejects.toThrow(LockLost);
});
