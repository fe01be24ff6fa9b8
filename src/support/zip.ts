/** Reads and writes zip archives in memory. No name in an archive ever becomes a path on the disk. */
import { crc32, deflateRawSync, inflateRawSync } from "node:zlib";

const LOCAL_HEADER = 0x04034b50;
const DIRECTORY_HEADER = 0x02014b50;
const END_OF_DIRECTORY = 0x06054b50;
const STORED = 0;
const DEFLATED = 8;
const FILE_TYPE = 0o170000;
const ORDINARY_FILE = 0o100000;

/** An archive that cannot be read. The message completes a sentence that begins with its name. */
export class ZipError extends Error {}

/** A file of an archive, still packed. */
export interface ZipEntry {
  /** With slashes. It stays inside the archive. */
  readonly path: string;
  /** False for a link. */
  readonly isFile: boolean;
  /** What the archive claims. `read` never unpacks more. */
  readonly size: number;
  /** @throws ZipError */
  read(): Buffer;
}

/** The files of an archive, without its folders. @throws ZipError */
export function entriesOfZip(zip: Buffer): readonly ZipEntry[] {
  const signature = Buffer.alloc(4);
  signature.writeUInt32LE(END_OF_DIRECTORY);
  const end = zip.lastIndexOf(signature);
  if (end < 0) throw new ZipError("is not a zip archive");
  return unlessDamaged(() => {
    const count = zip.readUInt16LE(end + 10);
    let at = zip.readUInt32LE(end + 16);
    if (count === 0xffff || at === 0xffffffff)
      throw new ZipError("has the format Zip64, or more than 65,534 files");
    const entries: ZipEntry[] = [];
    for (let done = 0; done < count; done++) {
      entries.push(entryAt(zip, at));
      // The header, the name, the extra fields and the comment.
      at += 46 + zip.readUInt16LE(at + 28) + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32);
    }
    return entries.filter(({ path }) => !path.endsWith("/"));
  });
}

/** @param at where the entry's header is in the archive's directory */
function entryAt(zip: Buffer, at: number): ZipEntry {
  if (zip.readUInt32LE(at) !== DIRECTORY_HEADER) throw new ZipError("is damaged");
  const name = zip.toString("utf8", at + 46, at + 46 + zip.readUInt16LE(at + 28));
  // Some tools on Windows write backslashes.
  const path = name.replaceAll("\\", "/").replace(/^(\.\/)+(?=.)/, "");
  if (/^\/|^[a-z]:|(^|\/)\.\.(\/|$)/i.test(path))
    throw new ZipError("has a path that leads out of its folder");
  const size = zip.readUInt32LE(at + 24);
  const type = zip.readUInt16LE(at + 40) & FILE_TYPE;
  const read = () => {
    if (zip.readUInt16LE(at + 8) & 1) throw new ZipError("is encrypted");
    const method = zip.readUInt16LE(at + 10);
    if (method !== STORED && method !== DEFLATED)
      throw new ZipError("has another compression than Deflate");
    const local = zip.readUInt32LE(at + 42);
    const start = local + 30 + zip.readUInt16LE(local + 26) + zip.readUInt16LE(local + 28);
    const packed = zip.subarray(start, start + zip.readUInt32LE(at + 20));
    const bytes =
      method === STORED ? packed : inflateRawSync(packed, { maxOutputLength: size + 1 });
    if (bytes.length !== size || crc32(bytes) !== zip.readUInt32LE(at + 16))
      throw new ZipError("is damaged");
    return bytes;
  };
  return {
    path,
    size,
    isFile: type === 0 || type === ORDINARY_FILE,
    read: () => unlessDamaged(read),
  };
}

/** A wrong offset or a wrong stream makes Node throw. */
function unlessDamaged<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof ZipError ? error : new ZipError("is damaged");
  }
}

/** An archive of these files, by name. One that begins with `#!` is executable. Equal files give equal bytes. */
export function zipOf(files: ReadonlyMap<string, string | Uint8Array>): Buffer {
  const body: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const [path, content] of files) {
    const [name, bytes] = [Buffer.from(path), Buffer.from(content)];
    const packed = deflateRawSync(bytes);
    const mode = ORDINARY_FILE | (bytes.toString("latin1", 0, 2) === "#!" ? 0o755 : 0o644);
    // Version 2.0, names in UTF-8, and midnight of 1 January 1980.
    const fields = Buffer.concat([
      shorts(20, 0x800, DEFLATED, 0, 0x21),
      longs(crc32(bytes), packed.length, bytes.length),
      shorts(name.length, 0),
    ]);
    const entry = Buffer.concat([longs(LOCAL_HEADER), fields, name, packed]);
    body.push(entry);
    // 0x314 says that the mode is one of Unix.
    directory.push(longs(DIRECTORY_HEADER), shorts(0x314), fields);
    directory.push(shorts(0, 0, 0, 0, mode), longs(offset), name);
    offset += entry.length;
  }
  const list = Buffer.concat(directory);
  const counts = shorts(0, 0, files.size, files.size);
  const end = [longs(END_OF_DIRECTORY), counts, longs(list.length, offset), shorts(0)];
  return Buffer.concat([...body, list, ...end]);
}

function shorts(...values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value & 0xff, (value >>> 8) & 0xff]));
}

function longs(...values: readonly number[]): Buffer {
  return shorts(...values.flatMap((value) => [value, value >>> 16]));
}
