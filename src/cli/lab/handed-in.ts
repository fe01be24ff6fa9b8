/** Lists what a student has handed in, in a folder or in a zip archive. */
import { type Dirent, lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { entriesOfZip, ZipError } from "../../support/zip.ts";

/** An archive may keep the whole path from a student's machine. */
export const MAX_DEPTH = 10;
export const NOT_OF_STUDENTS = /^(\..*|__MACOSX|__pycache__|node_modules)$/;
const LEADS_OUT = /^\/|^[a-z]:|(^|\/)\.\.(\/|$)/i;
const MAX_FILE_BYTES = 1 << 20;
const MAX_ARCHIVE_BYTES = 64 << 20;
const MAX_UNPACKED_BYTES = 16 << 20;

/** Why a student's files cannot be graded, as a sentence for that student. */
export class SubmissionProblem extends Error {}

export interface HandedFile {
  /** From the student's folder, with slashes. */
  readonly path: string;
  /** Null for a link, which could name another student's file, a pipe, or a file of more than 1 MiB. */
  read(): Buffer | null;
}

/** Whether this is the name of a zip archive. */
export function isZip(name: string): boolean {
  return /\.zip$/i.test(name);
}

/** What a folder has, in the order of the names. */
export function listEntries(folder: string): readonly Dirent[] {
  return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** The files of a folder, and then those of its subfolders, down to this depth. */
export function filesInFolder(folder: string, depth = MAX_DEPTH, prefix = ""): HandedFile[] {
  const entries = listEntries(folder).filter(({ name }) => !NOT_OF_STUDENTS.test(name));
  const here = entries
    .filter((entry) => !entry.isDirectory())
    .map(({ name }) => ({
      path: prefix + name,
      read: () => readOrdinary(join(folder, name), MAX_FILE_BYTES),
    }));
  const below = entries
    .filter((entry) => depth > 0 && entry.isDirectory())
    .flatMap(({ name }) => filesInFolder(join(folder, name), depth - 1, `${prefix}${name}/`));
  return [...here, ...below];
}

/**
 * The files of an archive. One is unpacked only when it is read, and only into memory.
 *
 * @param name the archive's name in messages, and the folder that its files seem to be in
 * @throws SubmissionProblem, also from `read`
 */
export function filesInZip(file: string, name: string): readonly HandedFile[] {
  const problem = (what: string) =>
    new SubmissionProblem(`${name} ${what}. Hand in the files raft and service themselves.`);
  const unlessInvalid = <Result>(read: () => Result) => {
    try {
      return read();
    } catch (error) {
      throw error instanceof ZipError ? problem(error.message) : error;
    }
  };
  const zip = readOrdinary(file, MAX_ARCHIVE_BYTES);
  if (zip === null) throw problem("is not an ordinary file of at most 64 MiB");
  let unpacked = 0;
  const entries = unlessInvalid(() => entriesOfZip(zip));
  if (entries.some(({ path }) => LEADS_OUT.test(path)))
    throw problem("has a path that leads out of its folder");
  return entries
    .filter(({ path }) => isSearched(path.split("/")))
    .map(({ path, isFile, size, read }) => ({
      path: `${name}/${path}`,
      read: () => {
        if (!isFile || size > MAX_FILE_BYTES) return null;
        unpacked += size;
        if (unpacked > MAX_UNPACKED_BYTES) throw problem("has more than 16 MiB of solutions");
        return unlessInvalid(read);
      },
    }));
}

function isSearched(names: readonly string[]): boolean {
  return names.length <= MAX_DEPTH + 1 && !names.some((name) => NOT_OF_STUDENTS.test(name));
}

function readOrdinary(file: string, maxBytes: number): Buffer | null {
  const stats = lstatSync(file);
  return stats.isFile() && stats.size <= maxBytes ? readFileSync(file) : null;
}
