/**
 * A stamp says whose a file is. Each log segment, each snapshot and the file `flushed` has one.
 * `own-files.ts` compares them with the stamp in `server.json`.
 */
import { randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
import { isObject } from "../settings/settings.ts";

export interface Stamp {
  readonly cluster: string;
  readonly server: string;
  /** The settled history at the start of the server; null if it had none yet. */
  readonly history: string | null;
  /**
   * A random name for the folder. Names can repeat, and a history is not known when the first files
   * are written. So this is what tells two clusters, or two servers, apart.
   */
  readonly id: string;
}

/** The names are only for messages, so a long one is cut. */
const MAX_NAME_CHARACTERS = 64;

const LENGTH_BYTES = 2;
const CHECKSUM_BYTES = 4;

/** No stamp is longer, even if each character of its names needs an escape. */
export const MAX_STAMP_BYTES = 1024;

/** The characters at the start of an id that `recover` keeps. */
const KEPT_CHARACTERS = 8;

/** The stamp of a new folder. */
export function newStamp(cluster: string, server: string): Stamp {
  return {
    cluster: cluster.slice(0, MAX_NAME_CHARACTERS),
    server: server.slice(0, MAX_NAME_CHARACTERS),
    history: null,
    id: randomBytes(12).toString("hex"),
  };
}

/** The stamp of a folder after `recover`, which begins a new history. */
export function stampAfterRecovery(before: Stamp): Stamp {
  const stamp = newStamp(before.cluster, before.server);
  return { ...stamp, id: before.id.slice(0, KEPT_CHARACTERS) + stamp.id.slice(KEPT_CHARACTERS) };
}

/** Whether two stamps are of the same folder, perhaps with a `recover` between them. */
export function areRelated(one: Stamp, other: Stamp): boolean {
  return one.id.startsWith(other.id.slice(0, KEPT_CHARACTERS));
}

/** Whether a value from a file has the form of a stamp. */
export function isStamp(value: unknown): value is Stamp {
  if (!isObject(value)) return false;
  const { cluster, server, history, id } = value;
  return [cluster, server, history ?? "", id].every((text) => typeof text === "string");
}

/** The length of the text (2 bytes), its CRC-32 (4), and the text: the fields as a JSON array. */
export function encodeStamp({ cluster, server, history, id }: Stamp): Buffer {
  const text = Buffer.from(JSON.stringify([cluster, server, history, id]));
  const header = Buffer.alloc(LENGTH_BYTES + CHECKSUM_BYTES);
  header.writeUInt16LE(text.length);
  header.writeUInt32LE(crc32(text), LENGTH_BYTES);
  return Buffer.concat([header, text]);
}

/** The stamp that the bytes begin with; null if there is none, or it is damaged. */
export function decodeStamp(bytes: Buffer): Stamp | null {
  const textAt = LENGTH_BYTES + CHECKSUM_BYTES;
  if (bytes.length < textAt) return null;
  const text = bytes.subarray(textAt, textAt + bytes.readUInt16LE());
  if (crc32(text) !== bytes.readUInt32LE(LENGTH_BYTES)) return null;
  try {
    const [cluster, server, history, id] = JSON.parse(text.toString());
    const stamp = { cluster, server, history, id };
    return isStamp(stamp) ? stamp : null;
  } catch {
    return null;
  }
}
