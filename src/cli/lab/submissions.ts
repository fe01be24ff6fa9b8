/** Finds the students' files in a folder, and puts each student's into a new skeleton. */
import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { basename, extname, join, relative, resolve } from "node:path";
import { EnvironmentError } from "../../support/environment-error.ts";
import { reasonOf } from "../../support/system-error.ts";
import { LANGUAGES } from "../../teach/lab/languages.ts";
import { badInput, type CommandIo } from "../command.ts";
import { writeOut } from "../out-folder.ts";
import { skeletonOf } from "./new.ts";

export type LanguageName = keyof typeof LANGUAGES;

/** The files of one student, or why there are none to grade. */
export type Submission = { readonly name: string } & (
  | { readonly language: LanguageName; readonly files: ReadonlyMap<string, string> }
  | { readonly problem: string }
);

const NAMES = Object.keys(LANGUAGES) as LanguageName[];
const MAX_FILE_BYTES = 1 << 20;
/** An archive often unpacks into a folder of its own, or two. */
const MAX_DEPTH = 3;
const NOT_OF_STUDENTS = /^(\..*|__MACOSX|__pycache__|node_modules)$/;

/** The folders of the students, by name. Each subfolder is one student's, except for `out`. */
export function studentsIn(folder: string, out: string): readonly string[] {
  const isOut = (name: string) => resolve(folder, name) === resolve(out);
  const names = subfoldersOf(folder).filter((name) => !isOut(name));
  if (raftFilesIn(folder, 0).length > 0)
    throw badInput(`${folder} is the work of one student. Add --one, or name the folder above it.`);
  if (names.length === 0)
    throw badInput(`${folder} has no subfolder. Unpack each student's files into one.`);
  return names.map((name) => join(folder, name));
}

/** Reads the two files that a student writes. It never throws. */
export function readSubmission(folder: string): Submission {
  const name = basename(resolve(folder));
  try {
    const found = raftFilesIn(folder, MAX_DEPTH);
    const [first] = found;
    if (first === undefined) return { name, problem: "There is no raft.ts, raft.py or raft.go." };
    if (found.length > 1) {
      const paths = found.map(({ path }) => relative(folder, path)).join(", ");
      return { name, problem: `There are several solutions: ${paths}. Hand in one.` };
    }
    const paths = [first.path, join(first.path, "..", `service${extname(first.path)}`)];
    const files = new Map<string, string>();
    for (const path of paths) {
      const stats = lstatSync(path, { throwIfNoEntry: false });
      if (stats === undefined) continue;
      // A link could name another student's file, and a pipe would never end.
      if (!stats.isFile() || stats.size > MAX_FILE_BYTES)
        return { name, problem: `${basename(path)} is not an ordinary file of at most 1 MiB.` };
      files.set(basename(path), textOf(readFileSync(path)));
    }
    return { name, language: first.language, files };
  } catch (error) {
    return { name, problem: `The files cannot be read (${reasonOf(error)}).` };
  }
}

/** Some editors on Windows save text as UTF-16. */
function textOf(bytes: Buffer): string {
  const isWide = bytes[0] === 0xff && bytes[1] === 0xfe;
  return new TextDecoder(isWide ? "utf-16le" : "utf-8").decode(bytes);
}

function subfoldersOf(folder: string): readonly string[] {
  const all = readdirSync(folder, { withFileTypes: true });
  const names = all.filter((each) => each.isDirectory()).map(({ name }) => name);
  return names.filter((name) => !NOT_OF_STUDENTS.test(name)).sort();
}

/** The files `raft` in a folder, or else those in its subfolders. */
function raftFilesIn(folder: string, depth: number): { language: LanguageName; path: string }[] {
  const here = readdirSync(folder);
  const languages = NAMES.filter((language) => here.includes(LANGUAGES[language].file));
  if (languages.length > 0 || depth === 0)
    return languages.map((it) => ({ language: it, path: join(folder, LANGUAGES[it].file) }));
  return subfoldersOf(folder).flatMap((name) => raftFilesIn(join(folder, name), depth - 1));
}

/** Writes a skeleton, in which these files replace the empty ones. */
export function writeWith(
  folder: string,
  language: LanguageName,
  files: ReadonlyMap<string, string> = new Map(),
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
