/** A stopping server does not give up the only copy of its state. */
import { mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { startServer } from "../../src/index.ts";
import type { Files } from "../../src/server/storage/files.ts";
import { nodeFiles } from "../../src/server/storage/node-files.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "lockstep-repair-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

async function startCounter(files: Files = nodeFiles) {
  let count = 0;
  const server = await startServer({
    ...{ id: "s1", clusterId: "c", servers: { s1: "127.0.0.1:0" }, folder, files },
    timing: { heartbeatMs: 20, electionTimeoutMs: 50 },
    limits: { snapshotBytes: 200 },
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

test.each([
  ["files", empty],
  ["folder", takeAway],
])("a stop right after the loss of the snapshots' %s keeps the state", async (_, harm) => {
  const { server, count } = await startWithSnapshot();
  harm(join(folder, "snapshots"));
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

test("a stop right after the loss of the log ends with an error", async () => {
  const server = await startCounter();
  await server.execute("add");
  empty(join(folder, "wal"));
  await server.stop();
  expect((await server.stopped)?.name).toBe("FileLost");
});
