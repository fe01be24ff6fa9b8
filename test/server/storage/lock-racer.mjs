// Acquires the lock of a folder at a given time, reports whether it succeeded, and releases it.
import { FolderLock } from "../../../src/server/storage/folder-lock.ts";

/** @type {Awaited<ReturnType<typeof FolderLock.acquire>> | null} */
let lock = null;

process.on("message", async (/** @type {{ folder: string, at: number } | "release"} */ message) => {
  if (message === "release") {
    await lock?.release();
    lock = null;
    process.send?.("released");
    return;
  }
  while (Date.now() < message.at);
  try {
    lock = await FolderLock.acquire(message.folder);
    process.send?.("has it");
  } catch (error) {
    process.send?.(error instanceof Error ? error.name : String(error));
  }
});
