/** The owner of a folder, as its files show it. identity.costly.test.ts starts servers in such folders. */
import { describe, expect, test, vi } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { systemError } from "../../../src/server/storage/files.ts";
import {
  claimFolder,
  isClaimed,
  readOwner,
  readRestoredBackup,
} from "../../../src/server/storage/identity.ts";
import { hasStoredConfiguration } from "../../../src/server/storage/stored-configuration.ts";
import { encodeSegmentHeader, segmentName } from "../../../src/server/storage/wal/segment.ts";
import { writeDurably } from "../../../src/server/storage/whole-files.ts";

const OWN = { clusterId: "c", id: "s1", servers: ["s1", "s2"] };
const GROWN = { ...OWN, servers: ["s1", "s2", "s3"] };

function holding(names: readonly string[], text = ""): MemoryFiles {
  return MemoryFiles.of(new Map(names.map((name) => [`f/${name}`, Buffer.from(text)])));
}

async function claimed(own = OWN, hasMembers = false): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  const header = encodeSegmentHeader({ segment: 1, salt: 1, hasMembers });
  await writeDurably(files, "f/wal", segmentName(1), header);
  await claimFolder(files, "f", own);
  return files;
}

describe("a folder without server.json", () => {
  test.each(["lock", "lock.0a1b.draft", "lock.after-0a1b", "server.json.draft"])(
    "is new with %s, which a crash in the first start leaves",
    async (name) => {
      expect(await isClaimed(holding([name]), "f", OWN)).toBe(false);
    },
  );

  test.each([
    ["a", 'it has "a". '],
    ["abc", 'it has "a", "b", "c". '],
    ["edcba", 'it has "a", "b", "c" and 2 more. '],
  ])("is rejected with other files: %s", async (names, text) => {
    await expect(isClaimed(holding([...names]), "f", OWN)).rejects.toThrow(text);
  });

  test("has no owner", async () => {
    await expect(readOwner(holding([]), "f")).rejects.toThrow("it has no server.json");
  });
});

describe("other servers than the first ones", () => {
  test("are rejected while the members have never changed", async () => {
    await expect(isClaimed(await claimed(), "f", GROWN)).rejects.toThrow(
      'its servers are ["s1","s2"]',
    );
  });

  test("may be named after a change, by a server that joined, and with --join", async () => {
    const joined = { ...OWN, servers: [] };
    expect(await isClaimed(await claimed(OWN, true), "f", GROWN)).toBe(true);
    expect(await isClaimed(await claimed(joined), "f", GROWN)).toBe(true);
    expect(await isClaimed(await claimed(), "f", joined)).toBe(true);
  });
});

test("another server is rejected, also after a change of the members", async () => {
  const files = await claimed(OWN, true);
  await expect(isClaimed(files, "f", { ...OWN, id: "s2" })).rejects.toThrow('its id is "s1"');
});

test.each([
  ["null", "is damaged"],
  ["7", "is damaged"],
  ["{", "is damaged"],
  ['{"format":"other","version":1}', "lockstep-server 1 or 2"],
  ['{"format":"lockstep-server","version":3}', "lockstep-server 1 or 2"],
])("%s as server.json is rejected", async (text, reason) => {
  await expect(isClaimed(holding(["server.json"], text), "f", OWN)).rejects.toThrow(reason);
});

test("a folder names the backup that its cluster began with", async () => {
  expect(await readRestoredBackup(await claimed(), "f")).toBeNull();
  const restored = { ...OWN, restoredFrom: "digest" };
  expect(await readRestoredBackup(await claimed(restored), "f")).toBe("digest");
});

test("an unreadable disk is not mistaken for a missing file", async () => {
  const files = await claimed();
  const list = vi.spyOn(files, "list").mockRejectedValue(systemError("ENOENT", "list"));
  await expect(isClaimed(files, "f", OWN)).rejects.toThrow("has lost its log");
  expect(await hasStoredConfiguration(files, "f")).toBe(false);
  list.mockRejectedValue(systemError("EIO", "list"));
  await expect(isClaimed(files, "f", OWN)).rejects.toThrow("EIO");
  await expect(hasStoredConfiguration(files, "f")).rejects.toThrow("EIO");
  files.faults.open = "EACCES";
  await expect(isClaimed(files, "f", OWN)).rejects.toThrow("EACCES");
});
