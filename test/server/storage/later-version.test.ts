/** A program must not guess at a format that it does not know, from a later version of lockstep. */
import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { claimFolder, isClaimed } from "../../../src/server/storage/identity.ts";
import { SnapshotStore } from "../../../src/server/storage/snapshot-store.ts";
import { recoverLog } from "../../../src/server/storage/wal/recover.ts";
import { Random } from "../../../src/support/random.ts";
import { FOLDER, writeLog } from "./wal/history.ts";

/** The files again, each changed. */
function changed(files: MemoryFiles, change: (bytes: Buffer) => Buffer): MemoryFiles {
  return MemoryFiles.of(
    new Map([...files.contents()].map(([path, bytes]) => [path, change(bytes)])),
  );
}

test("a log of a later version is rejected, even if it is intact", async () => {
  const files = new MemoryFiles();
  await writeLog(files, new Random(1), 3);
  const later = changed(files, (bytes) => {
    bytes.writeUInt32LE(3, 8);
    bytes.writeUInt32LE(crc32(bytes.subarray(0, 24)), 24);
    return bytes;
  });
  await expect(recoverLog(later, FOLDER, () => {})).rejects.toThrow(/is of version 3, and this/);
});

test("a snapshot of a later version is rejected", async () => {
  const files = new MemoryFiles();
  await new SnapshotStore(files, FOLDER).save({ lastIncludedIndex: 7, lastIncludedTerm: 2 }, ["x"]);
  const later = changed(files, (bytes) => bytes.fill(5, 8, 9));
  const opened = new SnapshotStore(later, FOLDER).open({ index: 7, term: 2 });
  await expect(opened).rejects.toThrow(/is of version 5, and this/);
});

test.each([
  ['"version":1', '"version":3'],
  ['"format":"', '"format":"other-'],
])("a server's folder with %s changed to %s is rejected", async (is, other) => {
  const files = new MemoryFiles();
  const own = { clusterId: "c", id: "s1", servers: ["s1"] };
  await claimFolder(files, FOLDER, own);
  const later = changed(files, (bytes) => {
    // On one line, where the checksum does not count.
    const text = JSON.stringify(JSON.parse(bytes.toString()));
    expect(text).toContain(is);
    return Buffer.from(text.replace(is, other));
  });
  await expect(isClaimed(later, FOLDER, own)).rejects.toThrow(/does not have the format of this/);
});
