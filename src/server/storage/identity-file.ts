/** The format of `server.json`. See identity.ts for the meaning of its fields. */
import { crc32 } from "node:zlib";
import { codeOf } from "../../support/system-error.ts";
import { isObject, SettingError } from "../settings/settings.ts";
import type { Files } from "./files.ts";
import { isStamp, type Stamp } from "./stamp.ts";
import { REPLACE } from "./storage.ts";
import { readWhole, writeDurably } from "./whole-files.ts";

/** The name of the file in a server's folder. */
export const IDENTITY_FILE = "server.json";

/** The fields of the file, without its checksum. */
export type IdentityFields = Readonly<Record<string, unknown>>;

/**
 * Reads and verifies the file; null if there is none.
 *
 * Earlier releases write it on one line, and keep a checksum that they do not understand. So the checksum
 * counts only in a file of several lines.
 *
 * @throws SettingError if it is damaged
 */
export async function readIdentity(files: Files, folder: string): Promise<IdentityFields | null> {
  const text = await readIdentityText(files, folder);
  if (text === null) return null;
  const damage = (what: string) =>
    new SettingError(`${folder}/${IDENTITY_FILE} is damaged: ${what}. ${REPLACE}`);
  const value = parseJson(text);
  if (!isObject(value)) throw damage("it should be a JSON object");
  const { checksum, ...fields } = value;
  const hasChecksum = checksum !== undefined && text.trim().includes("\n");
  if (hasChecksum && checksum !== checksumOf(fields)) throw damage("its checksum is wrong");
  return fields;
}

/** Replaces the file, durably. */
export function writeIdentity(files: Files, folder: string, fields: IdentityFields): Promise<void> {
  return writeDurably(files, folder, IDENTITY_FILE, Buffer.from(textOf(fields)));
}

/** Whether the file is exactly what `writeIdentity` makes of these fields. */
export async function isWritten(files: Files, folder: string, fields: IdentityFields) {
  return (await readIdentityText(files, folder)) === textOf(fields);
}

/** The stamp for new files of a folder; null if it has none yet. */
export async function storedStamp(files: Files, folder: string): Promise<Stamp | null> {
  const { stamp } = (await readIdentity(files, folder)) ?? {};
  return isStamp(stamp) ? stamp : null;
}

function textOf(fields: IdentityFields): string {
  return `${JSON.stringify({ ...fields, checksum: checksumOf(fields) }, null, "\t")}\n`;
}

function checksumOf(fields: IdentityFields): number {
  return crc32(JSON.stringify(fields));
}

/** The file as it is; null if there is none. */
export async function readIdentityText(files: Files, folder: string): Promise<string | null> {
  try {
    return (await readWhole(files, `${folder}/${IDENTITY_FILE}`)).toString("utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return null;
    throw error;
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
