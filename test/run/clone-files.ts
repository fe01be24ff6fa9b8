/** The files of a clone, as git sees them. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";

/** Runs a command of git that prints names with `-z`. */
export function askGit(root: string, words: readonly string[]): string[] {
  const output = execFileSync("git", words, { cwd: root, encoding: "utf8", stdio: "pipe" });
  return output.split("\0").filter((file) => file !== "");
}

/** The files that git does not ignore, by their paths from the root. */
export function listFiles(root: string): string[] {
  return askGit(root, ["ls-files", "-z", "--cached", "--others", "--exclude-standard"])
    .filter((file) => statSync(join(root, file), { throwIfNoEntry: false })?.isFile())
    .sort();
}

/** A digest of each of those files. */
export function digestFiles(root: string): Map<string, string> {
  return new Map(listFiles(root).map((file) => [file, digest(readFileSync(join(root, file)))]));
}

/** A short hash. */
export function digest(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 16);
}

/** Biome begins each declaration in a line of its own. One with `type` loads nothing. */
const IMPORT =
  /^(?:import|export)(?! type\b)(?:[^";]*? from)? "(\.[^"]+)"|(?<!typeof )\bimport\(\s*"(\.[^"]+)"/gm;

/** The paths of the clone's modules that `file` loads. */
export function listImports(root: string, file: string): string[] {
  const found = readFileSync(join(root, file), "utf8").matchAll(IMPORT);
  return [...found].map(([, declared, called]) =>
    posix.join(posix.dirname(file), declared ?? called ?? ""),
  );
}
