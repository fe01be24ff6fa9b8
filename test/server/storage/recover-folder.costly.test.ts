import { readdirSync } from "node:fs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { commandOf, configurationIn } from "../../../src/core/index.ts";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { openDisk } from "../../../src/server/storage/disk-storage.ts";
import { systemError } from "../../../src/server/storage/files.ts";
import { claimFolder, isClaimed } from "../../../src/server/storage/identity.ts";
import { planRecovery, recoverFolder } from "../../../src/server/storage/recover-folder.ts";
import { SnapshotStore } from "../../../src/server/storage/snapshot-store.ts";
import { Unfinished } from "../../../src/server/storage/unfinished.ts";
import { Random } from "../../../src/support/random.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const LATER = {
  voters: ["s2", "s3", "s4"],
  newVoters: [],
  learners: [],
  addresses: { s2: "two:1", s3: "three:1", s4: "four:1" },
  left: ["s1"],
};

/** The lock is a real file; all others are in memory. */
let folder: string;
let files: MemoryFiles;

beforeEach(() => {
  folder = makeTemporaryFolder();
  files = new MemoryFiles();
});

afterEach(() => {
  vi.restoreAllMocks();
});

const open = () => openDisk({ files, folder, segmentBytes: 4096, onTrace: () => {} });

/** The folder of s3 in term 7, with a snapshot up to `index` unless that is 0. */
async function store(index: number, commands: readonly string[]): Promise<void> {
  const { storage, snapshots } = await open();
  const info = { lastIncludedIndex: index, lastIncludedTerm: 1, configuration: LATER };
  if (index > 0) await snapshots.save(info, ["state"]);
  await storage.persist({
    currentTerm: 7,
    votedFor: null,
    trace: null,
    base: index > 0 ? { index, term: 1 } : null,
    logChangedFrom: index + 1,
    entries: commands.map((command) => ({ term: 1, command })),
  });
  await storage.close();
  await claimFolder(files, folder, { clusterId: "c", id: "s3", servers: ["s1", "s2", "s3"] });
}

test.each([
  ["the first servers", 0, ["a", "b"], ["s1", "s2", "s3"]],
  ["the log", 0, [commandOf(LATER), "b"], LATER.voters],
  ["the snapshot", 1, ["b"], LATER.voters],
])("a plan knows the voters from %s, and changes nothing", async (_, index, commands, before) => {
  await store(index, commands);
  const contents = files.contents();
  expect(await planRecovery(files, folder, ["s3"])).toMatchObject({ before, lastIndex: 2 });
  await expect(planRecovery(files, folder, ["s2"])).rejects.toThrow("not among the members s2");
  expect(files.contents()).toEqual(contents);
});

test("the new members follow all entries, a fixed number of terms after the last one", async () => {
  await store(5, ["a"]);
  await recoverFolder(files, folder, ["s3", "s2"]);
  expect([files.opened, readdirSync(folder)]).toEqual([0, []]);
  const { storage, state } = await open();
  await storage.close();
  expect(state).toMatchObject({
    currentTerm: 1_000_001,
    votedFor: "s3",
    entries: [{ command: "a" }, { term: 1_000_001 }],
  });
  expect(configurationIn(state.entries[1]?.command ?? null)).toEqual({
    ...LATER,
    voters: ["s2", "s3"],
    addresses: { s2: "two:1", s3: "three:1" },
    left: ["s1", "s4"],
  });
});

test("the state is not loaded: it may be longer than a string can be", async () => {
  await store(5, []);
  const textOf = vi.spyOn(SnapshotStore.prototype, "textOf");
  await recoverFolder(files, folder, ["s3"]);
  expect(textOf).not.toHaveBeenCalled();
});

test.each(["s9", "s1"])("the non-member %s is rejected, and nothing changes", async (name) => {
  await store(5, ["a"]);
  const contents = files.contents();
  await expect(recoverFolder(files, folder, ["s3", name])).rejects.toThrow(
    `${name} is not a member: ${folder} has entries up to 6, and knows s2, s3, s4.`,
  );
  expect(files.contents()).toEqual(contents);
});

test("learners may be the new voters, also one that does not know yet that it was added", async () => {
  await store(0, [commandOf({ voters: ["s1"], newVoters: [], learners: ["s5"] })]);
  expect(await planRecovery(files, folder, ["s3", "s5"])).toMatchObject({ before: ["s1"] });
});

test("on a full disk nothing changes", async () => {
  await store(5, ["a"]);
  const contents = files.contents();
  files.faults.write = "ENOSPC";
  await expect(recoverFolder(files, folder, ["s3"])).rejects.toMatchObject({ code: "ENOSPC" });
  expect(files.contents()).toEqual(contents);
});

test("wherever it fails, no server starts from half a recovery, and a second run finishes it", async () => {
  await store(5, ["a"]);
  const before = files.contents();
  const own = { clusterId: "c", id: "s3", servers: ["s1", "s2", "s3"] };
  const stored = async () => {
    const { storage, state } = await open();
    await storage.close();
    const { history } = JSON.parse(String(files.contents().get(`${folder}/server.json`)));
    return { terms: state.entries.map(({ term }) => term), members: history?.recovery.members };
  };
  const untouched = await stored();
  const recovered = { terms: [1, 1_000_001], members: ["s3"] };
  let rejections = 0;
  for (let failsAt = 0, error: unknown = "none yet"; error !== null; failsAt++) {
    files = MemoryFiles.of(before);
    let calls = 0;
    files.beforeCall = () => {
      if (calls++ >= failsAt) throw systemError("EIO", "the disk is gone");
    };
    error = await recoverFolder(files, folder, ["s3"]).then(
      () => null,
      (failure) => failure,
    );
    files = files.afterPowerLoss(new Random(failsAt));
    const starts = await isClaimed(files, folder, own).catch(() => false);
    if (error === null) expect([starts, await stored()]).toEqual([true, recovered]);
    else if (!(error instanceof Unfinished))
      expect([starts, await stored()]).toEqual([true, untouched]);
    else if (starts) expect([untouched, recovered]).toContainEqual(await stored());
    else rejections++;
    await recoverFolder(files, folder, ["s3"]);
    expect([await isClaimed(files, folder, own), await stored()]).toEqual([true, recovered]);
  }
  expect(rejections).toBeGreaterThan(10);
});
