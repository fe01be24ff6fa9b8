/** Reads and writes zip archives in memory. No name in an archive ever becomes a path on the disk. */
import type { IZipEntry } from "adm-zip";
import { loadPackage } from "./on-demand.ts";

/** Each entry takes memory, also if it is never read. */
const MAX_ENTRIES = 65_534;
const FILE_TYPE = 0o170000;
const ORDINARY_FILE = 0o100000;

/** An archive that cannot be read. The message completes a sentence that begins with its name. */
export class ZipError extends Error {}

/** A file of an archive, still packed. */
export interface ZipEntry {
  /** With slashes, as the archive has it. It may lead out of the archive. */
  readonly path: string;
  /** False for a link. */
  readonly isFile: boolean;
  /** What the archive claims. `read` never gives more. */
  readonly size: number;
  /** @throws ZipError */
  read(): Buffer;
}

/** The files of an archive, without its folders. @throws ZipError */
export function entriesOfZip(bytes: Buffer): readonly ZipEntry[] {
  const AdmZip = loadPackage("adm-zip");
  const zip = orThrow("is not a zip archive", () => new AdmZip(bytes, { noSort: true }));
  if (zip.getEntryCount() > MAX_ENTRIES) throw new ZipError("has more than 65,534 files");
  return orThrow("is damaged, or has one name twice", () => zip.getEntries())
    .filter(({ isDirectory }) => !isDirectory)
    .map(describeEntry);
}

function describeEntry(entry: IZipEntry): ZipEntry {
  const { size, encrypted, attr } = entry.header;
  const type = (attr >>> 16) & FILE_TYPE;
  return {
    // Some tools on Windows write backslashes.
    path: entry.entryName.replaceAll("\\", "/").replace(/^(\.\/)+(?=.)/, ""),
    size,
    isFile: type === 0 || type === ORDINARY_FILE,
    read: () => {
      if (encrypted) throw new ZipError("is encrypted");
      const problem = "is damaged, or has another compression than Deflate";
      const bytes = orThrow(problem, () => entry.getData());
      if (bytes.length !== size) throw new ZipError("is damaged");
      return bytes;
    },
  };
}

function orThrow<Result>(problem: string, read: () => Result): Result {
  try {
    return read();
  } catch (cause) {
    throw new ZipError(problem, { cause });
  }
}

/** An archive of these files, by name. One that begins with `#!` is executable. Equal files give equal bytes. */
export function zipOf(files: ReadonlyMap<string, string | Uint8Array>): Buffer {
  const AdmZip = loadPackage("adm-zip");
  const zip = new AdmZip(undefined, { noSort: true });
  for (const [path, content] of files) {
    const bytes = Buffer.from(content);
    const mode = bytes.toString("latin1", 0, 2) === "#!" ? 0o755 : 0o644;
    const { header } = zip.addFile(path, bytes, "", mode);
    header.time = new Date(1980, 0, 1);
    // It says that the mode is one of Unix, also if Windows writes the archive.
    header.made = 0x314;
  }
  return zip.toBuffer();
}
