/** What the log leaves in its folder. write-ahead-log.test.ts has what it reads back. */
import { expect, test, vi } from "vitest";
import { MemoryFiles } from "../../../../src/server/simulator/memory-files.ts";
import { recoverLog } from "../../../../src/server/storage/wal/recover.ts";
import { segmentName } from "../../../../src/server/storage/wal/segment.ts";
import { openLog } from "../../../../src/server/storage/wal/write-ahead-log.ts";
import { appended, checkpoint, record, segment, VOTE } from "./forged.ts";

const SEGMENT_BYTES = 256;
const PATH = `wal/${segmentName(1)}`;
const BEGUN = segment(1, record(1, checkpoint()));
/** With its record, this command fills a segment after the checkpoint. */
const FILLING = "c".repeat(SEGMENT_BYTES - BEGUN.length - 29);

const open = (files: MemoryFiles) =>
  openLog({ files, folder: "wal", segmentBytes: SEGMENT_BYTES, onTrace: () => {} });
const found = (files: MemoryFiles) => recoverLog(files, "wal", () => {});
const padded = (...parts: Buffer[]) => Buffer.concat(parts, SEGMENT_BYTES);

test("a segment is filled to its last byte, and is longer if a record needs that", async () => {
  const files = new MemoryFiles();
  const { log } = await open(files);
  await log.append(appended(1, FILLING));
  await log.append(appended(2, `${FILLING}c`));
  // And the spare one.
  expect(log.diskBytes).toBe(3 * SEGMENT_BYTES + 1);
  await log.close();
  expect(await found(files)).toMatchObject({
    lastNumber: 4,
    segments: [{ end: SEGMENT_BYTES, hasMembers: false }, { end: SEGMENT_BYTES + 1 }],
  });
});

test("each segment has a salt of its own, so that no client can know it", async () => {
  const salts = new Set<number>();
  for (const files of [new MemoryFiles(), new MemoryFiles()]) {
    const { log } = await open(files);
    await log.append(appended(1, `${FILLING}c`));
    await log.close();
    for (const { salt } of (await found(files)).segments) salts.add(salt);
  }
  expect(salts.size).toBe(4);
});

test("all segments but the last can go, and the folder is flushed only if one does", async () => {
  const files = new MemoryFiles();
  const { log } = await open(files);
  await log.append(appended(1, FILLING));
  await log.append({ ...VOTE, base: { index: 1, term: 1 } });
  const sync = vi.spyOn(files, "syncFolder");
  await log.removeUpTo(0);
  await log.removeUpTo(1);
  expect(sync).toHaveBeenCalledOnce();
  await log.close();
  expect((await found(files)).segments).toMatchObject([{ segment: 2 }]);
});

test("a start durably removes what a crash has left: drafts, and a single torn byte", async () => {
  const files = MemoryFiles.of(
    new Map([
      [PATH, padded(BEGUN, Buffer.of(1))],
      ["wal/next-1.draft", padded()],
    ]),
  );
  const { log, cut } = await open(files);
  expect(cut).toEqual({ path: PATH, offset: BEGUN.length, bytes: 1 });
  expect(files.durableContents()).toEqual(new Map([[PATH, padded(BEGUN)]]));
  await log.close();
});

test("half a record on a full disk is erased", async () => {
  const files = MemoryFiles.of(new Map([[PATH, padded(BEGUN)]]));
  const { log } = await open(files);
  files.faults.write = "ENOSPC";
  await expect(log.append(VOTE)).rejects.toThrow("ENOSPC");
  expect(files.contents().get(PATH)).toEqual(padded(BEGUN));
});

test("a closed log uses its file no more: another file may have that descriptor", async () => {
  const files = new MemoryFiles();
  const { log } = await open(files);
  await log.close();
  await log.close();
  expect(files.opened).toBe(0);
  await expect(log.append(VOTE)).rejects.toThrow("the log is closed");
});

test("a spare segment that has no room is not tried again with each record", async () => {
  const files = MemoryFiles.of(new Map([[PATH, padded(BEGUN)]]));
  const { log } = await open(files);
  files.faults.open = "ENOSPC";
  const tries = vi.spyOn(files, "open");
  for (let count = 0; count < 5; count++) await log.append(VOTE);
  expect(tries).toHaveBeenCalledOnce();
});
