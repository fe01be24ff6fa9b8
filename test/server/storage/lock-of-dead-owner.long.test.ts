import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { FolderInUse, FolderLock } from "../../../src/server/storage/folder-lock.ts";
import { expectFree, folder, hasFlock, owner } from "./lock-of-dead-owner.setup.ts";

test.runIf(hasFlock)(
  "a worker thread holds the lock while it is blocked, and not after its death",
  async () => {
    const block = `require("node:worker_threads").parentPort.postMessage("has it");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`;
    const worker = new Worker(owner(block), { eval: true });
    await once(worker, "message");
    await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
    await worker.terminate();
    await expectFree();
  },
);
