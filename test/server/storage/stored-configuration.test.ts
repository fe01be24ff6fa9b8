import { describe, expect, test } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { SnapshotStore } from "../../../src/server/storage/snapshot-store.ts";
import { hasStoredConfiguration } from "../../../src/server/storage/stored-configuration.ts";
import { encodeSegmentHeader, segmentName } from "../../../src/server/storage/wal/segment.ts";
import { writeDurably } from "../../../src/server/storage/whole-files.ts";

const INFO = { lastIncludedIndex: 7, lastIncludedTerm: 2 };
const CONFIGURATION = { voters: ["s1", "s4"], newVoters: [], learners: [], left: ["s2"] };

describe("a server's folder stores the members", () => {
  test("in a snapshot that has them", async () => {
    const files = new MemoryFiles();
    const snapshots = new SnapshotStore(files, "folder/snapshots");
    await snapshots.save(INFO, ["state"]);
    expect(await hasStoredConfiguration(files, "folder")).toBe(false);
    await snapshots.save({ ...INFO, lastIncludedIndex: 8, configuration: CONFIGURATION }, [
      "state",
    ]);
    expect(await hasStoredConfiguration(files, "folder")).toBe(true);
    expect(files.opened).toBe(0);
  });

  test("in a log that has them", async () => {
    const files = new MemoryFiles();
    for (const [segment, hasMembers] of [[1, false] as const, [2, true] as const]) {
      const header = encodeSegmentHeader({ segment, salt: 1, hasMembers });
      await writeDurably(files, "folder/wal", segmentName(segment), header);
      expect(await hasStoredConfiguration(files, "folder")).toBe(hasMembers);
    }
  });
});
