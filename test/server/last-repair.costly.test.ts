/** A stopping server does not give up the only copy of its state. */
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { startServer } from "../../src/index.ts";
import { type Files, systemError } from "../../src/server/storage/files.ts";
import { nodeFiles } from "../../src/server/storage/node-files.ts";
import { makeTemporaryFolder } from "../temporary.ts";

let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
});

async function startCounter(files: Files = nodeFiles, snapshotBytes = 200) {
  let count = 0;
  const server = await startServer({
    founding: true,
    id: "s1",
    clusterId: "c",
    servers: { s1: "127.0.0.1:0" },
    folder,
    files,
    timing: { heartbeatMs: 20, electionTimeoutMs: 50 },
    segmentBytes: 64 * 1024,
    limits: { snapshotBytes },
    machine: {
      apply: () => String(++count),
      query: () => String(count),
      snapshot: () => [String(count)],
      restore: (state) => (count = Number(state)),
    },
  });
  await server.waitForLeader();
  return server;
}

async function startWithSnapshot(files?: Files) {
  const server = await startCounter(files);
  let count = 0;
  for (; server.status().snapshotIndex === 0; count++) await server.execute("add");
  return { server, count };
}

function empty(path: string): void {
  for (const name of readdirSync(path)) rmSync(join(path, name), { force: true });
}

/** In one step: a removal would fail if the server made a file meanwhile. */
function takeAway(path: string): void {
  renameSync(path, join(folder, "taken-away"));
}

/** Flips a bit in both halves of a file. The file keeps its size and its id. */
function flip(path: string): void {
  const bytes = readFileSync(path);
  const used = bytes.findLastIndex((byte) => byte !== 0);
  for (const at of [10, used]) bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(path, bytes, { flag: "r+" });
}

function flipAll(path: string): void {
  const names = readdirSync(path).filter((name) => !name.endsWith(".draft"));
  for (const name of names) flip(join(path, name));
}

test.each([
  ["snapshots", "are removed", empty],
  ["snapshots", "are removed with their folder", takeAway],
  ["snapshots", "have flipped bits", flipAll],
  ["server.json", "is removed", takeAway],
  ["server.json", "has flipped bits", flip],
  ["flushed", "has flipped bits", flip],
])("a stop keeps the state right after %s %s", async (name, _, harm) => {
  const { server, count } = await startWithSnapshot();
  harm(join(folder, name));
  await server.stop();
  expect(await server.stopped).toBeNull();
  rmSync(join(folder, "taken-away"), { recursive: true, force: true });
  const again = await startCounter();
  const outcome = await again.execute("add");
  await again.stop();
  expect(outcome).toMatchObject({ answer: String(count + 1) });
});

test("a stop that cannot write the lost snapshot ends with an error", async () => {
  let isFull = false;
  const { server } = await startWithSnapshot({
    ...nodeFiles,
    async open(path, mode) {
      if (isFull && mode === "new" && path.includes(".snapshot")) {
        throw Object.assign(new Error("no space left"), { code: "ENOSPC" });
      }
      return await nodeFiles.open(path, mode);
    },
  });
  isFull = true;
  takeAway(join(folder, "snapshots"));
  await server.stop();
  expect((await server.stopped)?.message).toContain("no new one could be written before the stop");
});

test.each([
  ["for a while", 3, null],
  ["for good", Number.POSITIVE_INFINITY, expect.stringContaining("could not be verified")],
])("a stop notices a lost snapshot or fails, if descriptors lack %s", async (_, lack, message) => {
  const { server: first, count } = await startWithSnapshot();
  await first.stop();
  let failures = 0;
  const files: Files = {
    ...nodeFiles,
    async open(path, mode, access) {
      if (access === "read" && failures-- > 0) throw systemError("EMFILE", "too many open files");
      return await nodeFiles.open(path, mode, access);
    },
  };
  // It takes no snapshot of its own accord, which would fail for the same lack.
  const server = await startCounter(files, 1e9);
  await server.query("");
  failures = lack;
  takeAway(join(folder, "snapshots"));
  await server.stop();
  expect((await server.stopped)?.message ?? null).toEqual(message);
  if (message !== null) return;
  const again = await startCounter();
  const outcome = await again.execute("add");
  await again.stop();
  expect(outcome).toMatchObject({ answer: String(count + 1) });
});

test("a stop that cannot write the damaged file flushed ends with an error", async () => {
  let isFull = false;
  const server = await startCounter({
    ...nodeFiles,
    async open(path, mode) {
      if (isFull && mode === "new") throw systemError("ENOSPC", "no space left");
      return await nodeFiles.open(path, mode);
    },
  });
  await server.execute("add");
  isFull = true;
  flip(join(folder, "flushed"));
  await server.stop();
  expect((await server.stopped)?.message).toContain("ENOSPC");
});

test.each([
  ["wal", "is emptied", empty, "FileLost"],
  ["wal", "has flipped bits", flipAll, "FileLost"],
  ["flushed", "is removed", takeAway, "FileLost"],
  [
    ".",
    "is removed",
    (path: string) => rmSync(path, { recursive: true, maxRetries: 9 }),
    "LockLost",
  ],
])("a stop ends with an error right after %s %s", async (name, _, harm, error) => {
  const server = await startCounter();
  await server.execute("add");
  harm(join(folder, name));
  await server.stop();
  expect((await server.stopped)?.name).toBe(error);
});
