/** Finds the students' files in a folder, and puts each student's into a new skeleton. */
import { spawnSync } from "node:child_process";
import {
  type Dirent,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, extname, join, relative, resolve } from "node:path";
import { EnvironmentError } from "../../support/environment-error.ts";
import { reasonOf } from "../../support/system-error.ts";
import { LANGUAGES } from "../../teach/lab/languages.ts";
import { badInput, type CommandIo } from "../command.ts";
import { writeOut } from "../out-folder.ts";
import { skeletonOf } from "./new.ts";

export type LanguageName = keyof typeof LANGUAGES;

/** By the name of a file in the skeleton: what replaces it. */
export type StudentFiles = ReadonlyMap<string, string | Uint8Array>;

/** The work of one student. */
export interface Solution {
  readonly language: LanguageName;
  readonly files: StudentFiles;
  /** The student's other source files, which are not graded. */
  readonly ignored: readonly string[];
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
}

const NAMES = Object.keys(LANGUAGES) as LanguageName[];
const MAX_FILE_BYTES = 1 << 20;
/** An archive may keep the whole path from a student's machine. */
const MAX_DEPTH = 10;
const NOT_OF_STUDENTS = /^(\..*|__MACOSX|__pycache__|node_modules)$/;
const NO_SOLUTION = `There is no raft.ts, raft.py or raft.go. The search goes ${MAX_DEPTH} folders deep, and skips links, archives and hidden folders.`;

/** The folders of the students, by name, and all else in `folder` except for `out`. */
export function studentsIn(folder: string, out: string) {
  // Depth 0 looks only at the folder itself, and not at its subfolders.
  if (raftFilesIn(folder, 0).length > 0)
    throw badInput(`${folder} is the work of one student. Add --one, or name the folder above it.`);
  const students: string[] = [];
  const skipped: Skipped[] = [];
  for (const entry of entriesOf(folder)) {
    if (resolve(folder, entry.name) === resolve(out)) continue;
    const reason = reasonToSkip(entry);
    if (reason === null) students.push(join(folder, entry.name));
    else skipped.push({ name: entry.name, reason });
  }
  if (students.length === 0)
    throw badInput(`${folder} has no subfolder. Unpack each student's files into one.`);
  return { students, skipped };
}

function reasonToSkip(entry: Dirent): string | null {
  if (entry.isSymbolicLink()) return "It is a link. Copy the student's folder here.";
  if (!entry.isDirectory()) return "It is not a folder. If it is an archive, unpack it into one.";
  return NOT_OF_STUDENTS.test(entry.name)
    ? "It is hidden, or of a tool. Rename a student's."
    : null;
}

/** Reads the two files that a student writes, whatever the case of their names. It never throws. */
export function readSubmission(folder: string): Submission {
  const name = basename(resolve(folder));
  const several = (paths: readonly string[]) => ({
    name,
    problem: `There are several solutions: ${paths.map((it) => relative(folder, it)).join(", ")}. Hand in one.`,
  });
  try {
    const all = raftFilesIn(folder, MAX_DEPTH);
    const written = all.filter((each) => !isUntouched(each));
    // An untouched skeleton beside the work is no second solution. If there is nothing else, it is
    // graded.
    const [first = all[0]] = written;
    if (first === undefined) return { name, problem: NO_SOLUTION };
    if (written.length > 1) return several(written.map(({ path }) => path));
    const [home, extension] = [dirname(first.path), extname(LANGUAGES[first.language].file)];
    const services = filesNamed(home, `service${extension}`);
    if (services.length > 1) return several(services);
    const files = new Map<string, string | Uint8Array>();
    for (const path of [first.path, ...services]) {
      if (!isOrdinary(path))
        return { name, problem: `${basename(path)} is not an ordinary file of at most 1 MiB.` };
      files.set(basename(path).toLowerCase(), contentOf(readFileSync(path)));
    }
    const skeleton = skeletonOf(first.language);
    const ignored = entriesOf(home)
      .map((each) => each.name)
      .filter((each) => extname(each) === extension && !skeleton.has(each.toLowerCase()));
    return { name, language: first.language, files, ignored };
  } catch (error) {
    return { name, problem: `The files cannot be read (${reasonOf(error)}).` };
  }
}

/** A link could name another student's file, and a pipe would never end. */
function isOrdinary(path: string): boolean {
  const stats = lstatSync(path);
  return stats.isFile() && stats.size <= MAX_FILE_BYTES;
}

function isUntouched({ language, path }: RaftFile): boolean {
  const empty = skeletonOf(language).get(LANGUAGES[language].file);
  return isOrdinary(path) && readFileSync(path, "utf8") === empty;
}

/** Some editors on Windows save text as UTF-16. Any other encoding is the compiler's business. */
function contentOf(bytes: Buffer): string | Uint8Array {
  const isWide = bytes[0] === 0xff && bytes[1] === 0xfe;
  return isWide ? new TextDecoder("utf-16le").decode(bytes) : bytes;
}

function entriesOf(folder: string): readonly Dirent[] {
  return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function filesNamed(folder: string, wanted: string): readonly string[] {
  const entries = entriesOf(folder).filter((each) => !each.isDirectory());
  return entries
    .filter(({ name }) => name.toLowerCase() === wanted)
    .map(({ name }) => join(folder, name));
}

/** The files `raft` in a folder, and in its subfolders. */
function raftFilesIn(folder: string, depth: number): readonly RaftFile[] {
  const here = NAMES.flatMap((language) =>
    filesNamed(folder, LANGUAGES[language].file).map((path) => ({ language, path })),
  );
  const below = depth === 0 ? [] : entriesOf(folder).filter((each) => reasonToSkip(each) === null);
  return [...here, ...below.flatMap(({ name }) => raftFilesIn(join(folder, name), depth - 1))];
}

/** Writes a skeleton, in which these files replace the empty ones. */
export function writeWith(
  folder: string,
  language: LanguageName,
  files: StudentFiles = new Map(),
): void {
  for (const [file, text] of [...skeletonOf(language), ...files])
    writeOut(join(folder, file), text, "set TMPDIR to another folder");
}

/**
 * Gives a folder the packages of the TypeScript skeleton. They are installed once, in `shared`.
 *
 * @throws EnvironmentError
 */
export function linkPackages(folder: string, shared: string, { env }: CommandIo): void {
  const packages = join(shared, "node_modules");
  if (!existsSync(packages)) {
    writeWith(shared, "typescript");
    const options = { cwd: shared, env: { ...env }, shell: true, encoding: "utf8" } as const;
    const { status, stderr } = spawnSync("npm install --include=dev", options);
    if (status !== 0)
      throw new EnvironmentError(
        `npm could not install the compiler for TypeScript. Give a skeleton after its npm install with --packages.\n${stderr}`,
      );
  }
  symlinkSync(resolve(packages), join(folder, "node_modules"), "junction");
}
