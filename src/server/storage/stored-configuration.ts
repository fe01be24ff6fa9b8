import { join } from "node:path";
import { codeOf } from "../../support/system-error.ts";
import type { Files } from "./files.ts";
import { isHeaderWithMembers, SNAPSHOT_HEADER_BYTES } from "./snapshot-file.ts";
import { decodeSegmentHeader, SEGMENT_HEADER_BYTES } from "./wal/segment.ts";
import { readBeginning } from "./whole-files.ts";

/**
 * Whether a server's log or snapshot stores a configuration, which means that the members have
 * changed since the cluster began. It reads only the headers of the files.
 */
export async function hasStoredConfiguration(files: Files, folder: string): Promise<boolean> {
  const inLog = await readHeaders(files, join(folder, "wal"), /\.wal$/, SEGMENT_HEADER_BYTES);
  const isChanged = inLog.some((bytes) => {
    const header = decodeSegmentHeader(bytes);
    return typeof header !== "string" && header.hasMembers;
  });
  if (isChanged) return true;
  const snapshots = join(folder, "snapshots");
  const inSnapshots = await readHeaders(files, snapshots, /\.snapshot$/, SNAPSHOT_HEADER_BYTES);
  return inSnapshots.some(isHeaderWithMembers);
}

async function readHeaders(
  files: Files,
  folder: string,
  name: RegExp,
  length: number,
): Promise<readonly Buffer[]> {
  const names = await files.list(folder).catch((error: unknown) => {
    if (codeOf(error) === "ENOENT") return [];
    throw error;
  });
  const found: Buffer[] = [];
  for (const one of names.filter((each) => name.test(each))) {
    found.push(await readBeginning(files, join(folder, one), length));
  }
  return found;
}
