import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { MemoryFiles } from "../../../../src/server/simulator/memory-files.ts";
import { SpareSegment } from "../../../../src/server/storage/wal/spare-segment.ts";

const SEGMENT_BYTES = 8 * 1024 * 1024;
/** In each turn of the event loop at most one part of the file is written, of 32. */
const TURNS = 5;

function written(files: MemoryFiles): number {
  return Math.max(0, ...[...files.contents().values()].map((bytes) => bytes.length));
}

test("the next segment is written little by little, and at once only while the log waits for it", async () => {
  const files = new MemoryFiles();
  const spares = new SpareSegment({ files, folder: "wal", segmentBytes: SEGMENT_BYTES });
  const first = await spares.take(1);
  expect(written(files)).toBe(SEGMENT_BYTES);
  await first.file.close();
  await files.remove(first.file.path);

  spares.prepare();
  for (let turn = 0; turn < TURNS; turn++) await nextTurn();
  expect(written(files)).toBeLessThan(SEGMENT_BYTES);
  await spares.discard();
  expect(files.contents().size).toBe(0);
  expect(files.opened).toBe(0);
});

function sparesOf(segmentBytes: number, files = new MemoryFiles()) {
  return { files, spares: new SpareSegment({ files, folder: "wal", segmentBytes }) };
}

test("the first 256 KiB are flushed before a pause, and a log that waits gets the rest at once", async () => {
  const size = 600 * 1024;
  const prepared = sparesOf(size);
  prepared.spares.prepare();
  await withoutTimers();
  await prepared.files.syncFolder();
  expect([...prepared.files.durableContents().values()].map(({ length }) => length)).toEqual([
    256 * 1024,
  ]);
  const waited = sparesOf(size);
  expect(await Promise.race([waited.spares.take(1), withoutTimers()])).toMatchObject({ size });
  expect(written(waited.files)).toBe(size);
});

test("a server that ends waits for no pause", async () => {
  const { files, spares } = sparesOf(600 * 1024);
  spares.prepare();
  await Promise.race([spares.discard(), withoutTimers()]);
  expect([files.contents().size, spares.diskBytes]).toEqual([0, 0]);
});

test("a spare segment that had no room leaves nothing, and can be prepared again", async () => {
  const { files, spares } = sparesOf(100);
  files.faults.write = "ENOSPC";
  spares.prepare();
  await withoutTimers();
  expect([files.contents().size, files.opened, spares.diskBytes]).toEqual([0, 0, 0]);
  delete files.faults.write;
  spares.prepare();
  await spares.take(100);
  expect(files.contents().size).toBe(1);
});

test("the failure of a discarded segment does not affect the next one", async () => {
  const { files, spares } = sparesOf(100);
  vi.spyOn(files, "open").mockRejectedValueOnce(new Error("ENOSPC"));
  spares.prepare();
  const discarded = spares.discard();
  spares.prepare();
  await discarded;
  expect(spares.diskBytes).toBe(100);
  await spares.discard();
  expect([files.contents().size, files.opened]).toEqual([0, 0]);
});

test("four old segments are kept, once a power loss cannot undo their renaming", async () => {
  const old = [..."abcdef"].map((name) => ({ path: `wal/${name}`, size: 100 }));
  const { files, spares } = sparesOf(
    100,
    MemoryFiles.of(new Map(old.map(({ path }) => [path, Buffer.alloc(100)]))),
  );
  await spares.retire(old);
  expect([...files.durableContents().keys()]).toEqual(
    Array(4).fill(expect.stringMatching(/draft$/)),
  );
  expect(spares.diskBytes).toBe(400);
  await spares.discard();
  expect(spares.diskBytes).toBe(0);
});

/** Resolves when all pending promises have run, before any timer fires. */
async function withoutTimers(): Promise<void> {
  await Promise.resolve();
  await new Promise((resolve) => process.nextTick(resolve));
}
