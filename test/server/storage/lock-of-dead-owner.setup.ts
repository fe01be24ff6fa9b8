/** What lock-of-dead-owner.costly.test.ts and its long cases share. */
import { spawnSync } from "node:child_process";
import { beforeEach } from "vitest";
import { FolderLock } from "../../../src/server/storage/folder-lock.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

export let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
});

export const hasFlock =
  process.platform === "linux" && spawnSync("flock", ["-h"]).error === undefined;
const MODULE = new URL("../../../src/server/storage/folder-lock.ts", import.meta.url);

/** A program that takes the lock, runs `then`, and stays alive. */
export function owner(then: string): string {
  return `import(${JSON.stringify(MODULE)}).then(async ({ FolderLock }) => {
    await FolderLock.acquire(${JSON.stringify(folder)});
    setInterval(() => {}, 1000);
    ${then};
  })`;
}

export async function expectFree(): Promise<void> {
  await (await FolderLock.acquire(folder)).release();
}
