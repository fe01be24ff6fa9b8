import { expect, test, vi } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { openStorage } from "../../../src/server/storage/disk-storage.ts";
import { systemError } from "../../../src/server/storage/files.ts";
import { FLUSH_MARK_BYTES } from "../../../src/server/storage/wal/flush-mark.ts";
import { codeOf } from "../../../src/support/system-error.ts";
import { snapshotUpTo } from "../../core/one-server.ts";
import { appended, VOTE } from "./wal/forged.ts";

const BASE = { index: 2, term: 1 };
const SNAPSHOT = "f/snapshots/000000000002-1.snapshot";

const open = (files: MemoryFiles) =>
  openStorage({ files, folder: "f", segmentBytes: 256, onTrace: () => {} });
const namesIn = (files: MemoryFiles) => [...files.contents().keys()].sort();

/** Three entries, each with a segment and a snapshot. The log begins after the second. */
async function stored() {
  const files = new MemoryFiles();
  const { storage } = await open(files);
  for (const index of [1, 2, 3]) {
    await storage.persist(appended(index, "c".repeat(100)));
    await storage.saveSnapshot(snapshotUpTo(index));
  }
  await storage.persist({ ...VOTE, base: BASE });
  return { files, storage };
}

test("a compaction removes older segments and snapshots, and a start also the unused newer one", async () => {
  const { files, storage } = await stored();
  await storage.compact(BASE);
  await storage.close();
  const segment = "f/wal/000000000003.wal";
  expect(namesIn(files)).toEqual([
    "f/flushed",
    SNAPSHOT,
    "f/snapshots/000000000003-1.snapshot",
    segment,
  ]);
  const again = await open(files);
  expect(again.state.snapshot).toEqual(snapshotUpTo(2));
  expect(namesIn(files)).toEqual(["f/flushed", SNAPSHOT, segment]);
  expect(again.storage.diskBytes).toBe(Buffer.concat([...files.contents().values()]).length);
});

test("a new storage flushes its folder, and takes a segment and a spare one", async () => {
  const files = new MemoryFiles();
  const sync = vi.spyOn(files, "syncFolder");
  const { storage } = await open(files);
  expect(sync).toHaveBeenCalledWith("f");
  expect(storage.diskBytes).toBe(2 * 256 + FLUSH_MARK_BYTES);
});

test.each([1, 2])(
  "a failure in read %i of the snapshot is not damage, and leaves nothing open",
  async (failing) => {
    const { files, storage } = await stored();
    await storage.close();
    const openFile = files.open.bind(files);
    let readings = 0;
    files.open = async (path, mode) => {
      if (path === SNAPSHOT && ++readings === failing) throw systemError("EIO", "open");
      return await openFile(path, mode);
    };
    await expect(open(files)).rejects.toMatchObject({ code: "EIO" });
    expect(files.opened).toBe(0);
  },
);

test("codeOf reads a code by its shape", () => {
  expect([null, "EIO", { code: "EIO" }].map(codeOf)).toEqual(["", "", "EIO"]);
});
