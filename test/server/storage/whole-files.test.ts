import { expect, test } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { bufferOf, readWhole, writeDurably } from "../../../src/server/storage/whole-files.ts";

const CONTENT = Buffer.from("content");

test("what is written durably is there as a whole after a loss of power, and leaves nothing open", async () => {
  const files = new MemoryFiles();
  await writeDurably(files, "folder", "name", CONTENT);
  expect(files.durableContents()).toEqual(new Map([["folder/name", CONTENT]]));
  expect(await readWhole(files, "folder/name")).toEqual(CONTENT);
  expect(files.opened).toBe(0);
});

test.each(["write", "sync"] as const)(
  "a %s that fails leaves no file, and none open",
  async (call) => {
    const files = new MemoryFiles();
    files.faults[call] = "ENOSPC";
    await expect(writeDurably(files, "folder", "name", CONTENT)).rejects.toThrow(/ENOSPC/);
    expect(files.contents().size).toBe(0);
    expect(files.opened).toBe(0);
  },
);

test("a draft that a crash has left is replaced", async () => {
  const files = MemoryFiles.of(new Map([["folder/name.draft", Buffer.from("a longer draft")]]));
  await writeDurably(files, "folder", "name", CONTENT);
  expect(files.contents()).toEqual(new Map([["folder/name", CONTENT]]));
});

test("a custom file system may return plain Uint8Arrays", () => {
  expect(bufferOf(Uint8Array.of(97, 98, 99).subarray(1)).toString()).toBe("bc");
});
