import {
  closeSync,
  existsSync,
  ftruncateSync,
  linkSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import type { Random } from "../../../support/random.ts";
import { linkOf, UNDO_LOG } from "./recorded-files.ts";
import { readUndoLog, type TrackedFile, type UnflushedChange } from "./undo.ts";

/** The unit of an atomic write. Of a larger write, some sectors may be lost. */
const SECTOR_BYTES = 512;

/** How much of the unflushed data is lost. */
type Extent = "all" | "some";

/**
 * Simulates a power loss on the files of a killed process. It undoes all unflushed changes, or some
 * of them, sector by sector. What remains counts as durable.
 *
 * @param folder the folder with the notes of `RecordedFiles`
 * @returns the number of lost bytes
 */
export function losePower(folder: string, random: Random): number {
  // A new server may be killed before it has written any notes or data.
  if (!existsSync(folder)) return 0;
  const { unsafe } = readUndoLog(join(folder, UNDO_LOG));
  const extent: Extent = random.happens(500) ? "all" : "some";
  const survivors = extent === "all" ? 0 : random.below(unsafe.changes.length + 1);
  const undone = unsafe.changes.slice(survivors).reverse();
  for (const change of undone) undoChange(change);
  let bytes = 0;
  for (const file of unsafe.files.values()) {
    bytes += undoBytes(linkOf(folder, file.file), file, extent, random);
  }
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { force: true });
  return bytes;
}

function undoChange({ undo }: UnflushedChange): void {
  switch (undo.what) {
    case "create":
      rmSync(undo.path, { force: true });
      return;
    case "rename":
      // The note is written first, so the process may have been killed before the rename.
      if (existsSync(undo.path)) return;
      if (existsSync(undo.to)) renameSync(undo.to, undo.path);
      if (undo.kept !== null && existsSync(undo.kept)) linkSync(undo.kept, undo.to);
      return;
    case "remove":
      if (existsSync(undo.kept) && !existsSync(undo.path)) linkSync(undo.kept, undo.path);
      return;
  }
}

/**
 * Puts overwritten bytes back, from the latest write to the first. Then it cuts off some or all of
 * what was appended.
 *
 * @returns the number of lost bytes
 */
function undoBytes(path: string, file: TrackedFile, extent: Extent, random: Random): number {
  const descriptor = openSync(path, "r+");
  let lost = 0;
  // If a later write of a sector survives, earlier writes of that sector do not matter.
  const survivingSectors = new Set<number>();
  try {
    for (const { position, before } of [...file.writes].reverse()) {
      const bytes = Buffer.from(before, "base64");
      for (let at = 0; at < bytes.length;) {
        const sector = Math.floor((position + at) / SECTOR_BYTES);
        const length = Math.min((sector + 1) * SECTOR_BYTES - position - at, bytes.length - at);
        const isLost = extent === "all" || random.happens(500);
        if (!isLost) survivingSectors.add(sector);
        if (!survivingSectors.has(sector)) {
          writeSync(descriptor, bytes, at, length, position + at);
          lost += length;
        }
        at += length;
      }
    }
    const { size } = statSync(path);
    const kept = file.durableSize + random.below(size - file.durableSize + 1);
    const end = extent === "all" ? file.durableSize : kept;
    if (size > end) {
      ftruncateSync(descriptor, end);
      lost += size - end;
    }
  } finally {
    closeSync(descriptor);
  }
  return lost;
}
