import fs, { mkdirSync, readlinkSync, statSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { nodeFiles, system } from "../../../src/server/storage/node-files.ts";
import { makeTemporaryFolder, test } from "../../temporary.ts";
import { around } from "./system-calls.ts";

test.skipIf(process.platform !== "linux")(
  "a new folder is durable in its parent, so a power loss does not erase it with the log",
  async ({ folder: first }) => {
    const folder = join(first, "servers", "s1");
    const handle = await open(first);
    const synced: string[] = [];
    const sync = vi.spyOn(Object.getPrototypeOf(handle), "sync");
    await handle.close();
    sync.mockImplementation(async function (this: FileHandle) {
      synced.push(readlinkSync(`/proc/self/fd/${this.fd}`));
    });
    await nodeFiles.makeFolder(folder);
    expect(synced).toEqual([first, dirname(folder)]);
    await nodeFiles.makeFolder(folder);
    expect(synced).toHaveLength(2);
    sync.mockRestore();
  },
);

function newPath(): string {
  const folder = makeTemporaryFolder();
  onTestFinished(() => {
    vi.restoreAllMocks();
  });
  return join(folder, "new");
}

test("reads and writes are complete if the system handles two bytes at a time", async () => {
  const file = await nodeFiles.open(newPath(), "new");
  const twoBytes =
    (call: (...args: never[]) => unknown) =>
    (...args: unknown[]) => {
      const [, bytes, offset, length] = args as [number, Buffer, number, number];
      expect(length).toBe(bytes.length - offset);
      return Reflect.apply(call, null, args.with(3, Math.min(2, length)));
    };
  const [write, read] = [twoBytes(fs.writeSync), twoBytes(system.read)];
  vi.spyOn(fs, "writeSync").mockImplementation(write);
  const reads = vi.spyOn(system, "read").mockImplementation(read);
  await file.write(Buffer.from("abcde"), 10);
  expect(String(await file.read(11, 3))).toBe("bcd");
  expect(reads).toHaveBeenCalledTimes(2);
  expect(String(await file.read(10, 100))).toBe("abcde");
  await file.close();
});

test("a write of more than 256 KiB does not hold up the server's thread", async () => {
  const file = await nodeFiles.open(newPath(), "new");
  const inThread = vi.spyOn(system, "write");
  await file.write(Buffer.alloc(256 * 1024), 0);
  expect(inThread).not.toHaveBeenCalled();
  await file.write(Buffer.alloc(256 * 1024 + 1), 0);
  expect(inThread).toHaveBeenCalled();
  await file.close();
});

test.skipIf(process.platform === "win32")("only its owner may use a file", async () => {
  const path = newPath();
  await (await nodeFiles.open(path, "new")).close();
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test("a folder is not made where a file is", async () => {
  const path = newPath();
  writeFileSync(path, "");
  await expect(nodeFiles.makeFolder(path)).rejects.toThrow("EEXIST");
});

test("another process may make the same folder first, and nothing stays open", async () => {
  const path = newPath();
  around("mkdir", (make) => {
    mkdirSync(path);
    return make();
  });
  const opened: FileHandle[] = [];
  around("open", async (call) => {
    opened.push(await call());
    return opened.at(-1);
  });
  await nodeFiles.makeFolder(path);
  expect(opened.filter(({ fd }) => fd !== -1)).toEqual([]);
});
