import { describe, expect, test, vi } from "vitest";
import { wholeText } from "../../../src/server/codec/index.ts";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { SnapshotStore } from "../../../src/server/storage/snapshot-store.ts";
import type { SnapshotInfo } from "../../../src/server/storage/snapshots.ts";
import { type LogBase, LogDamage } from "../../../src/server/storage/storage.ts";
import { Random } from "../../../src/support/random.ts";

const SNAPSHOT = { lastIncludedIndex: 7, lastIncludedTerm: 2, data: "state ☃ ".repeat(20) };
const INFO = { lastIncludedIndex: 7, lastIncludedTerm: 2 };
const BASE = { index: 7, term: 2 };
const FOLDER = "snapshots";

interface Whole extends SnapshotInfo {
  readonly data: string;
}

function save(store: SnapshotStore, { data, ...info }: Whole): Promise<void> {
  return store.save(info, [data]);
}

async function read(store: SnapshotStore, base: LogBase): Promise<Whole> {
  const info = await store.open(base);
  const text = store.textOf(base);
  return { ...info, data: text === null ? "" : await wholeText(text) };
}

describe("a snapshot on the disk", () => {
  test("is read as it was saved", async () => {
    const store = new SnapshotStore(new MemoryFiles(), FOLDER);
    await save(store, SNAPSHOT);
    expect(await read(store, BASE)).toEqual(SNAPSHOT);
  });

  test("has a separate version only if it stores the members", async () => {
    const files = new MemoryFiles();
    const store = new SnapshotStore(files, FOLDER);
    const versionOf = () => [...files.contents()][0]?.[1][8];
    await save(store, SNAPSHOT);
    expect(versionOf()).toBe(1);
    const changed = {
      ...SNAPSHOT,
      configuration: { voters: ["s1", "s4"], newVoters: [], learners: [], left: ["s2"] },
    };
    await save(store, changed);
    expect(versionOf()).toBe(2);
    expect(await read(store, BASE)).toEqual(changed);
  });

  test("that is long is read as it was saved, and other work runs meanwhile", async () => {
    const store = new SnapshotStore(new MemoryFiles(), FOLDER);
    const long = { ...SNAPSHOT, data: "state ☃ 😀".repeat(100_000) };
    let turns = 0;
    const count = (): void => {
      turns++;
      turning = setImmediate(count);
    };
    let turning = setImmediate(count);
    await save(store, long);
    clearImmediate(turning);
    expect(turns).toBeGreaterThan(10);
    expect(await read(store, BASE)).toEqual(long);
  });

  test("is read as it was saved, whatever its pieces are, and so is one that arrives", async () => {
    const pairs = ["x".repeat(65_535), "😀", "y\ud83d", "\ude00z", "ä€😀".repeat(60_000)];
    for (const pieces of [[], [""], ["short"], pairs, [...pairs, "\ud800"], ["\ud800", ...pairs]]) {
      const files = new MemoryFiles();
      const store = new SnapshotStore(files, FOLDER);
      const data = pieces.join("");
      await store.save(INFO, pieces);
      expect((await read(store, BASE)).data === data).toBe(true);
      const text = store.textOf(BASE);
      if (text === null) throw new Error("it has no text");
      const other = new SnapshotStore(files, "other");
      const arriving = await other.receive(INFO, text.encoding, text.bytes);
      for await (const piece of text.pieces()) {
        // Cut anywhere, also within a character.
        for (let at = 0; at < piece.length; at += 9999) {
          await arriving.write(piece.subarray(at, at + 9999));
        }
      }
      await arriving.end();
      expect((await read(other, BASE)).data === data).toBe(true);
    }
  });

  test("that is saved twice at the same time is intact, and leaves no draft", async () => {
    const files = new MemoryFiles();
    const store = new SnapshotStore(files, FOLDER);
    const [one, other, lost] = await Promise.all(
      [3, 3, 3].map((bytes) => store.receive(INFO, "utf8", bytes)),
    );
    await one?.write(Buffer.from("ab"));
    await other?.write(Buffer.from("abc"));
    await lost?.write(Buffer.from("a"));
    await other?.end();
    await one?.write(Buffer.from("c"));
    await one?.end();
    await lost?.abandon();
    expect(await read(store, BASE)).toEqual({ ...INFO, data: "abc" });
    expect(files.contents().size).toBe(1);
  });

  test("that is missing, or damaged anywhere, is rejected and never guessed", async () => {
    const files = new MemoryFiles();
    const store = new SnapshotStore(files, FOLDER);
    await expect(read(store, BASE)).rejects.toBeInstanceOf(LogDamage);
    await save(store, SNAPSHOT);
    const [[path, whole]] = [...files.contents()] as [[string, Buffer]];
    for (let at = 0; at < whole.length; at++) {
      const bytes = Buffer.from(whole);
      bytes[at] = (bytes[at] ?? 0) ^ 1;
      const damaged = new SnapshotStore(MemoryFiles.of(new Map([[path, bytes]])), FOLDER);
      await expect(read(damaged, BASE)).rejects.toBeInstanceOf(LogDamage);
      const short = MemoryFiles.of(new Map([[path, whole.subarray(0, at)]]));
      await expect(read(new SnapshotStore(short, FOLDER), BASE)).rejects.toBeInstanceOf(LogDamage);
    }
  });

  test("stays at a start as the only one, and later until there is a newer one", async () => {
    const files = new MemoryFiles();
    const store = new SnapshotStore(files, FOLDER);
    const namesAfter = async (act: Promise<void>) => {
      await act;
      return [...files.contents().keys()].map((path) => path.slice(FOLDER.length + 1)).sort();
    };
    for (const lastIncludedIndex of [5, 7, 9])
      await store.save({ ...INFO, lastIncludedIndex }, [""]);
    const [five, seven, nine] = [5, 7, 9].map((index) => `00000000000${index}-2.snapshot`);
    expect(await namesAfter(store.removeOlder(BASE))).toEqual([seven, nine]);
    expect(await namesAfter(store.save({ ...INFO, lastIncludedIndex: 5 }, [""]))).toContain(five);
    expect(await namesAfter(store.keepOnly(BASE))).toEqual([seven]);
  });

  test("that is large is flushed in steps, so that the log is not delayed", async () => {
    const files = new MemoryFiles();
    let syncs = 0;
    const open = files.open.bind(files);
    files.open = async (path, mode) => {
      const file = await open(path, mode);
      const sync = file.sync.bind(file);
      file.sync = () => {
        syncs++;
        return sync();
      };
      return file;
    };
    const pieces = new Array<string>(10).fill("x".repeat(1024 * 1024));
    await new SnapshotStore(files, FOLDER).save(INFO, pieces);
    expect(syncs).toBeGreaterThan(2);
  });

  test("is there as a whole or not at all after a loss of power", async () => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = new Random(seed);
      const files = new MemoryFiles();
      let callsLeft = random.below(11);
      files.beforeCall = () => {
        if (callsLeft-- <= 0) throw new Error("the power failed");
      };
      const isSaved = await save(new SnapshotStore(files, FOLDER), SNAPSHOT).then(
        () => true,
        () => false,
      );
      const store = new SnapshotStore(files.afterPowerLoss(random), FOLDER);
      const found = await read(store, BASE).catch((error) => {
        expect(error).toBeInstanceOf(LogDamage);
        expect(error.message).toContain("is missing");
        return null;
      });
      if (isSaved || found !== null) expect(found).toEqual(SNAPSHOT);
    }
  });
});

test("a snapshot of two parts can be sent as UTF-8 from when it is saved until it is removed", async () => {
  const store = new SnapshotStore(new MemoryFiles(), FOLDER);
  await store.save(INFO, ["a".repeat(100_000)]);
  expect(store.textOf(BASE)).toMatchObject({ encoding: "utf8", bytes: 100_000 });
  await store.removeOlder({ index: 8, term: 2 });
  expect(store.textOf(BASE)).toBeNull();
});

test.each(["write", "rename"])(
  "a snapshot whose %s fails leaves no file, and is closed once",
  async (call) => {
    const files = new MemoryFiles();
    if (call === "write") files.faults.write = "ENOSPC";
    else vi.spyOn(files, "rename").mockRejectedValue(new Error("ENOSPC"));
    await expect(save(new SnapshotStore(files, FOLDER), SNAPSHOT)).rejects.toThrow("ENOSPC");
    expect([files.contents().size, files.opened]).toEqual([0, 0]);
  },
);

test.each([
  { index: 8, term: 2 },
  { index: 7, term: 3 },
])("a snapshot under the name of $index-$term is rejected", async (base) => {
  const files = new MemoryFiles();
  const store = new SnapshotStore(files, FOLDER);
  await save(store, SNAPSHOT);
  const path = ({ index, term }: LogBase) => `${FOLDER}/00000000000${index}-${term}.snapshot`;
  await files.rename(path(BASE), path(base));
  await expect(store.open(base)).rejects.toThrow("does not match the file's name");
});
