import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { wholeText } from "../../../src/server/codec/index.ts";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { openDisk } from "../../../src/server/storage/disk-storage.ts";
import { foundFolder } from "../../../src/server/storage/found-folder.ts";
import { isClaimed } from "../../../src/server/storage/identity.ts";
import { nodeFiles } from "../../../src/server/storage/node-files.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const OWN = { clusterId: "c", id: "s1", servers: ["s1", "s2", "s3"], restoredFrom: "digest" };
const SNAPSHOT = { lastIncludedIndex: 7, lastIncludedTerm: 2 };
const SEGMENT_BYTES = 64 * 1024;

/** The lock is a real file; all others are in memory. */
let folder: string;
let files: MemoryFiles;

beforeEach(() => {
  folder = makeTemporaryFolder();
  files = new MemoryFiles();
});

function found(pieces: readonly string[]): Promise<void> {
  const founding = { files, folder, own: OWN, snapshot: SNAPSHOT, pieces };
  return foundFolder({ ...founding, segmentBytes: SEGMENT_BYTES });
}

test("a server begins with the state and the term of a backup, and an empty log after it", async () => {
  await found(["sta", "te"]);
  expect(files.opened).toBe(0);
  expect(await isClaimed(files, folder, OWN)).toBe(true);
  const options = { files, folder, segmentBytes: SEGMENT_BYTES, onTrace: () => {} };
  const { storage, snapshots, state, isNew } = await openDisk(options);
  await storage.close();
  expect(isNew).toBe(false);
  expect(state).toMatchObject({ currentTerm: 2, votedFor: null, snapshot: SNAPSHOT, entries: [] });
  const text = snapshots.textOf({ index: 7, term: 2 });
  expect(text === null ? null : await wholeText(text)).toBe("state");
});

test("a folder that holds something is left as it is", async () => {
  await found(["first"]);
  await expect(found(["second"])).rejects.toThrow(/is not empty/);
});

test("the folder is made, and is not locked afterwards", async () => {
  const founding = { files: nodeFiles, folder: join(folder, "new"), own: OWN, snapshot: SNAPSHOT };
  await foundFolder({ ...founding, pieces: ["state"], segmentBytes: SEGMENT_BYTES });
  expect(readdirSync(founding.folder).sort()).toEqual([
    "flushed",
    "server.json",
    "snapshots",
    "wal",
  ]);
});

test("an interrupted restore is never served, and can be run again", async () => {
  const founding = {
    files: nodeFiles,
    folder,
    own: OWN,
    snapshot: SNAPSHOT,
    segmentBytes: SEGMENT_BYTES,
  };
  function* broken(): Generator<string> {
    yield "sta";
    throw new Error("the file is gone");
  }
  await expect(foundFolder({ ...founding, pieces: broken() })).rejects.toThrow("is gone");
  await expect(isClaimed(nodeFiles, folder, OWN)).rejects.toThrow("run lockstep restore again");
  await foundFolder({ ...founding, pieces: ["state"] });
  expect(await isClaimed(nodeFiles, folder, OWN)).toBe(true);
});
