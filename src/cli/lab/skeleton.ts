/** The files of a skeleton, and whether a student has changed them. */
import { createHash } from "node:crypto";
import { encodingOf } from "../../support/encodings.ts";
import { packageFilesIn, readPackageFile } from "../../support/environment.ts";
import { decodeText } from "../../support/typed-text.ts";
import type { LANGUAGES } from "../../teach/lab/languages.ts";
import { writeOut } from "../out-folder.ts";

export type LanguageName = keyof typeof LANGUAGES;

/** By the name of a file in the skeleton: what replaces it. */
export type StudentFiles = ReadonlyMap<string, string | Uint8Array>;

/**
 * A student's folder may have the skeleton of an earlier release, which must not count as an edit.
 * When you change such a file, add its old `digestOf` here.
 */
const RELEASED_DIGESTS: Readonly<Record<string, readonly string[]>> = {
  "adapter.go": ["12b8b768fe17", "61c5b96a9e9c", "b7fd1837669f"],
  "node.go": ["14e61dc5a532", "0fb05fb181c8", "42f3f40cbc2e"],
  "raft.go": ["fb7b66460eab", "91c05260edb7", "349e8b7f8cb4"],
  "adapter.py": ["b156756d1662", "abd79510ab6e", "6f70b6dfb481"],
  "node.py": ["b9fbd4e5331c", "f38c1a838f4b", "c2055221d31b"],
  "raft.py": ["df44b0e85bdf", "d908fed441bc", "6ead5d53e60a"],
  "adapter.ts": ["47e57a9366f7", "000df5c6a1af", "4dd78104b8f9"],
  "node.ts": ["50f708b6d6d4", "9dcbc7d2e20c", "6f2f1be15608"],
  "raft.ts": ["f45ea3f9ec47", "d98f410bc86d", "26994a5993be"],
  "service.go": ["5792960e7401"],
  "service.py": ["b779e98dbd04"],
  "service.ts": ["0fa7f9d5e953"],
  "store.ts": ["b617a57cfd69"],
};

/** The texts of a skeleton, by the names of their files. */
export function readSkeleton(language: LanguageName): ReadonlyMap<string, string> {
  const source = `lab/${language}`;
  return new Map(packageFilesIn(source).map((it) => [it, readPackageFile(`${source}/${it}`)]));
}

/** Writes a skeleton, in which these files replace the empty ones. */
export function writeWith(
  folder: string,
  language: LanguageName,
  files: StudentFiles = new Map(),
): void {
  for (const [file, text] of [...readSkeleton(language), ...files])
    writeOut(`${folder}/${file}`, text, "set TMPDIR to another folder");
}

/** Some editors on Windows save text as UTF-16. Any other encoding is the compiler's business. */
export function contentOf(bytes: Buffer): string | Buffer {
  return encodingOf(bytes) === "utf-8" ? bytes : decodeText(bytes);
}

/** A file's text without what an editor or git changes unasked: line ends, and a byte order mark. */
export function plainText(content: string | Buffer): string {
  const text = typeof content === "string" ? content : decodeText(content);
  return text.replace(/\r\n?/g, "\n").trimEnd();
}

/** Whether a file is as this release writes it, as an earlier one wrote it, or neither. */
export function readVersion(
  language: LanguageName,
  name: string,
  bytes: Buffer | null,
): "current" | "earlier" | "changed" {
  if (bytes === null) return "changed";
  const text = plainText(bytes);
  if (text === plainText(readPackageFile(`lab/${language}/${name}`))) return "current";
  return RELEASED_DIGESTS[name]?.includes(digestOf(text)) ? "earlier" : "changed";
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}
