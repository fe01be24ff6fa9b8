/** Some programs send the commands of all entries in one field of bytes, and each entry has a length. */

import { reject } from "../verdict.ts";
import { type Fields, isObject } from "./json.ts";
import { type Path, type Rule, readPath } from "./notation.ts";

/** Bytes, and how a part of them is written in the same form. */
interface Bytes {
  readonly length: number;
  cut(from: number, to: number): unknown;
}

/**
 * Gives each entry its part of the bytes as its command.
 *
 * @returns undefined if the entries have no lengths, or have their commands already
 * @throws Rejection if the lengths do not add up
 */
export function cutCommands(entries: unknown, data: unknown, rule: Rule, lengthPath: Path) {
  if (!Array.isArray(entries) || !entries.every(isObject)) return undefined;
  const name = `${rule.source.paths[0]?.at(-1)}`;
  if (entries.some((it) => (it.command ?? it[name] ?? null) !== null)) return undefined;
  const lengths = entries.map((it) => Number(readPath(it, lengthPath) ?? 0));
  const total = lengths.reduce((sum, length) => sum + length, 0);
  if (total === 0 || data === null) return undefined;

  const bytes =
    listReadings(data).find(({ length }) => length === total) ??
    reject(
      `${name} does not have the ${total} bytes that ${rule.text} needs. Log each entry with its command`,
    );
  let end = 0;
  return entries.map((entry, at): Fields => {
    const start = end;
    end += lengths[at] as number;
    return end > start ? { ...entry, command: bytes.cut(start, end) } : entry;
  });
}

/** A list of numbers, Base64 or text. The last two never have the same length. */
function listReadings(data: unknown): readonly Bytes[] {
  if (Array.isArray(data))
    return [{ length: data.length, cut: (from, to) => data.slice(from, to) }];
  if (typeof data !== "string") return [];
  const read = (bytes: Uint8Array, write: (part: Uint8Array) => string): Bytes => ({
    length: bytes.length,
    cut: (from, to) => write(bytes.subarray(from, to)),
  });
  const text = read(new TextEncoder().encode(data), (it) => new TextDecoder().decode(it));
  const isBase64 = data.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(data);
  return isBase64 ? [text, read(Uint8Array.fromBase64(data), (it) => it.toBase64())] : [text];
}
