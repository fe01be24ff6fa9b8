import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { systemError } from "../../../src/server/storage/files.ts";
import { blockingFiles, system } from "../../../src/server/storage/node-files.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const folder = makeTemporaryFolder();
afterEach(() => {
  vi.restoreAllMocks();
});

test("each sync is one flush, on the main thread only for a few bytes on a fast disk", async () => {
  let [now, takes, flushes] = [0, 0, ""];
  const flush = (where: string): void => {
    now += takes;
    flushes += where;
  };
  vi.spyOn(performance, "now").mockImplementation(() => now);
  vi.spyOn(system, "fdatasync").mockImplementation(async () => flush("thread "));
  const own = vi.spyOn(system, "fdatasyncSync").mockImplementation(() => flush("own "));
  const file = await blockingFiles.open(join(folder, "file"), "new");
  const append = async (times: number, bytes: number, milliseconds: number): Promise<string> => {
    [takes, flushes] = [milliseconds, ""];
    for (let done = 0; done < times; done++) {
      await file.write(Buffer.alloc(bytes), 0);
      await file.sync();
    }
    return flushes.trim();
  };
  expect(await append(6, 200, 0.1)).toBe("thread thread thread thread own own");
  expect(await append(1, 2000, 0.1)).toBe("thread");
  expect(await append(5, 200, 0.1)).toBe("thread thread thread thread own");
  expect(await append(3, 200, 5)).toBe("own thread thread");
  expect(await append(5, 200, 0.1)).toBe("thread thread thread thread own");
  // After many quick flushes, one slow flush changes nothing, but a stall does.
  await append(20, 200, 0.1);
  expect(await append(1, 200, 5)).toBe("own");
  expect(await append(1, 200, 0.1)).toBe("own");
  expect(await append(2, 200, 50)).toBe("own thread");
  await append(4, 200, 0.1);
  own.mockImplementation(() => {
    throw systemError("EIO", "fdatasync");
  });
  await expect(file.sync()).rejects.toThrow("EIO");
  await file.close();
});
