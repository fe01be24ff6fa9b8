import { open } from "node:fs/promises";
import { afterEach, beforeEach } from "vitest";
import { LocalCluster } from "../cluster.ts";

/** A thousand characters that take six thousand bytes in JSON. */
export const COMMAND = "\u0001".repeat(1000);

export let cluster: LocalCluster;
beforeEach(async () => {
  cluster = new LocalCluster(3, { segmentBytes: 16 * 1024 * 1024 });
  await cluster.startAll();
});
afterEach(() => cluster.remove());

/** The length of the longest line of a file, in bytes. */
export async function longestLine(path: string): Promise<number> {
  let longest = 0;
  const file = await open(path);
  for await (const line of file.readLines()) longest = Math.max(longest, Buffer.byteLength(line));
  return longest;
}
