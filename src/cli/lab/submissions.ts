/** Finds the students in a folder, and the solution of each. */
import type { Dirent } from "node:fs";
import { basename, extname, join, posix, resolve } from "node:path";
import { statsOf } from "../../support/folders.ts";
import { reasonOf } from "../../support/system-error.ts";
import { excerpt } from "../../support/text.ts";
import { LANGUAGES } from "../../teach/lab/languages.ts";
import { badInput } from "../command.ts";
import {
  filesInFolder,
  filesInZip,
  type HandedFile,
  isZip,
  listEntries,
  MAX_DEPTH,
  NOT_OF_STUDENTS,
  SubmissionProblem,
} from "./handed-in.ts";
import { useOfInternals } from "./internals.ts";
import {
  contentOf,
  type LanguageName,
  plainText,
  readSkeleton,
  readVersion,
  type StudentFiles,
} from "./skeleton.ts";

/** The work of one student. */
export interface Solution {
  readonly language: LanguageName;
  readonly files: StudentFiles;
  /** What else the code may need, which is not graded: source files, their folders, and data. */
  readonly ignored: readonly string[];
  /** The skeleton's files that the student has changed. They are not graded either. */
  readonly changed: readonly string[];
  /** Whether a file of its skeleton is that of an earlier release. */
  readonly isOfEarlierRelease: boolean;
  /** Where its code uses the skeleton's records; null if nowhere. */
  readonly internals: string | null;
}

/** The files of one student, or why there are none to grade. */
export type Submission = { readonly name: string } & (Solution | { readonly problem: string });

/** Something in the folder of submissions that gets no grade. */
export interface Skipped {
  readonly name: string;
  readonly reason: string;
}

interface RaftFile {
  readonly language: LanguageName;
  readonly path: string;
  readonly bytes: Buffer | null;
  /** All files of its folder. */
  readonly beside: readonly HandedFile[];
  /** Those and the files of its subfolders, with their paths from that folder. */
  readonly within: () => readonly string[];
}

const NAMES = Object.keys(LANGUAGES) as LanguageName[];
const MAX_ARCHIVES = 4;
const MAX_RAFT_FILES = 100;
const NO_SOLUTION = `There is no raft.ts, raft.py or raft.go. The search goes ${MAX_DEPTH} folders deep. It skips links, hidden folders, archives other than zip, and archives in an archive.`;

/** The folders and zip archives of the students, by name, and all else in `folder` except for `out`. */
export function studentsIn(folder: string, out: string) {
  if (filesInFolder(folder, 0).some((file) => languageOf(file) !== undefined))
    throw badInput(`${folder} is the work of one student. Add --one, or name the folder above it.`);
  const students: string[] = [];
  const skipped: Skipped[] = [];
  const entries = listEntries(folder).filter(({ name }) => resolve(folder, name) !== resolve(out));
  // Two students of one name would get one results.json. In this order, a folder comes before its archive.
  const taken = new Set<string>();
  for (const entry of entries) {
    const name = entry.isFile() ? withoutZip(entry.name) : entry.name;
    const twice = taken.has(name) ? `Another submission has the name ${name}.` : null;
    const reason = reasonToSkip(entry) ?? twice;
    if (reason !== null) skipped.push({ name: entry.name, reason });
    else {
      students.push(join(folder, entry.name));
      taken.add(name);
    }
  }
  if (students.length === 0)
    throw badInput(`${folder} has no subfolder and no zip archive. Give each student one.`);
  return { students, skipped };
}

function reasonToSkip(entry: Dirent): string | null {
  if (entry.isSymbolicLink()) return "It is a link. Copy the student's folder here.";
  if (!entry.isDirectory() && !isZip(entry.name))
    return "It is not a folder or a zip archive. If it is another archive, unpack it into a folder.";
  return NOT_OF_STUDENTS.test(entry.name)
    ? "Its name is that of a hidden folder, or of one that a tool makes. If a student has handed it in, rename it."
    : null;
}

function withoutZip(name: string): string {
  return name.replace(/\.zip$/i, "");
}

/**
 * Reads the two files that a student writes, whatever the case of their names. It never throws.
 *
 * @param source a folder, or a zip archive
 */
export function readSubmission(source: string): Submission {
  const isArchive = statsOf(source)?.isFile() === true;
  const base = basename(resolve(source));
  return submissionOf(isArchive ? withoutZip(base) : base, () =>
    isArchive ? raftFilesOf(filesInZip(source, base)) : raftFilesWithArchives(source),
  );
}

/** The solution that a lab's folder has in one language. One in a subfolder does not count. */
export function readLabFolder(folder: string, file: string): Submission {
  return submissionOf(folder, () =>
    raftFilesOf(filesInFolder(folder)).filter(({ path }) => path.toLowerCase() === file),
  );
}

/** Names the files that grading leaves out; null if there are none. */
export function leftOutText({ language, changed, ignored }: Solution): string | null {
  if (changed.length + ignored.length === 0) return null;
  const raft = LANGUAGES[language].file;
  const others = excerpt(
    [...changed.map((name) => `your changes of ${name}`), ...ignored].join(", "),
  );
  return `Only ${raft} and service${extname(raft)} are graded, and not ${others}.`;
}

function submissionOf(name: string, find: () => readonly RaftFile[]): Submission {
  try {
    return { name, ...solutionOf(chosenOf(find())) };
  } catch (error) {
    if (error instanceof SubmissionProblem) return { name, problem: error.message };
    return { name, problem: `The files cannot be read (${reasonOf(error)}).` };
  }
}

/** An archive beside a solution is a backup, so archives count only if there is no other work. */
function raftFilesWithArchives(folder: string): readonly RaftFile[] {
  const files = filesInFolder(folder);
  const unpacked = raftFilesOf(files);
  if (unpacked.some(isWritten)) return unpacked;
  const archives = files.filter(({ path }) => isZip(path));
  if (archives.length > MAX_ARCHIVES)
    throw new SubmissionProblem(`There are more than ${MAX_ARCHIVES} zip archives. Hand in one.`);
  const packed = archives.flatMap(({ path }) => filesInZip(join(folder, path), path));
  return [...unpacked, ...raftFilesOf(packed)];
}

function raftFilesOf(files: readonly HandedFile[]): readonly RaftFile[] {
  const found = files.flatMap((file) => {
    const language = languageOf(file);
    return language === undefined ? [] : [{ file, language }];
  });
  if (found.length > MAX_RAFT_FILES) throw several(found.map(({ file }) => file));
  return found.map(({ file: { path, read }, language }) => {
    const beside = files.filter((each) => posix.dirname(each.path) === posix.dirname(path));
    const home = path.slice(0, path.lastIndexOf("/") + 1);
    const within = () =>
      files.flatMap((each) => (each.path.startsWith(home) ? [each.path.slice(home.length)] : []));
    return { language, path, bytes: read(), beside, within };
  });
}

function nameOf({ path }: { readonly path: string }): string {
  return posix.basename(path).toLowerCase();
}

function languageOf(file: HandedFile): LanguageName | undefined {
  return NAMES.find((language) => LANGUAGES[language].file === nameOf(file));
}

function isWritten(raft: RaftFile): boolean {
  return readVersion(raft.language, nameOf(raft), raft.bytes) === "changed";
}

function servicesOf(raft: RaftFile): readonly HandedFile[] {
  return raft.beside.filter((file) => nameOf(file) === `service${extname(nameOf(raft))}`);
}

function several(files: readonly { readonly path: string }[]): SubmissionProblem {
  const paths = excerpt(files.map(({ path }) => path).join(", "));
  return new SubmissionProblem(`There are several solutions: ${paths}. Hand in one.`);
}

/**
 * Neither an untouched skeleton nor a copy is a second solution, whatever its line ends are. If
 * there is only a skeleton, it is graded. Of two copies, the one with a written service counts.
 */
function chosenOf(all: readonly RaftFile[]): RaftFile {
  const written = all.filter(isWritten);
  const [first = all[0]] = written;
  if (first === undefined) throw new SubmissionProblem(NO_SOLUTION);
  const textOf = (bytes: Buffer | null) => bytes && plainText(bytes);
  const rafts = written.map(({ language, bytes }) => JSON.stringify([language, textOf(bytes)]));
  const services = written.flatMap((raft) =>
    servicesOf(raft).flatMap((file) => {
      const bytes = file.read();
      const isChanged = readVersion(raft.language, nameOf(file), bytes) === "changed";
      return isChanged ? [{ raft, text: textOf(bytes) }] : [];
    }),
  );
  if (new Set(rafts).size > 1) throw several(written);
  const homes = new Set(services.map(({ raft }) => raft));
  if (homes.size > 1 && new Set(services.map(({ text }) => text)).size > 1) throw several(written);
  return services[0]?.raft ?? first;
}

/** A file that is not source code counts only if a string in the code ends with its name. */
function ignoredOf(raft: RaftFile, code: string): readonly string[] {
  const skeleton = readSkeleton(raft.language);
  const named = new Set(code.match(/(?<=["'`/])[\w.-]+(?=["'`])/g));
  const paths = raft
    .within()
    .filter((path) => !skeleton.has(path.toLowerCase()))
    .filter(
      (path) =>
        extname(path).toLowerCase() === extname(nameOf(raft)) || named.has(posix.basename(path)),
    );
  // A subfolder is named once, because it may hold a whole library.
  return [...new Set(paths.map((path) => path.replace(/\/.*/s, "/")))];
}

function solutionOf(raft: RaftFile): Solution {
  const { language, beside } = raft;
  const services = servicesOf(raft);
  if (services.length > 1) throw several(services);
  const files = new Map<string, string | Buffer>();
  for (const file of [{ path: raft.path, read: () => raft.bytes }, ...services]) {
    const bytes = file.read();
    if (bytes === null)
      throw new SubmissionProblem(
        `${posix.basename(file.path)} is not an ordinary file of at most 1 MiB.`,
      );
    files.set(nameOf(file), contentOf(bytes));
  }
  const skeleton = readSkeleton(language);
  const others = beside.filter((file) => !files.has(nameOf(file)));
  const versions = others
    .filter((file) => skeleton.has(nameOf(file)))
    .map((file) => ({
      name: nameOf(file),
      version: readVersion(language, nameOf(file), file.read()),
    }));
  const uses = [...files].map(([name, content]) => useOfInternals(language, name, content));
  return {
    language,
    files,
    ignored: ignoredOf(raft, [...files.values()].map(plainText).join("\n")),
    changed: versions.filter(({ version }) => version === "changed").map(({ name }) => name),
    isOfEarlierRelease: versions.some(({ version }) => version === "earlier"),
    internals: uses.find((use) => use !== null) ?? null,
  };
}
