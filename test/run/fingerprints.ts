/** A test file's fingerprint changes with each file that its result may depend on. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";

/** The program copies the pages of `lab/` for a student, so those count as code. */
const MANUAL = /^(?!lab\/).*\.md$|^docs\/.*\.(png|svg)$/;

const TEST_FILE = /\.test\.ts$/;

/** These look at the whole repository, with its tests. */
const SURVEYS = /^test\/(architecture\/|run\/|tools\/renew|docs\/(claims|readme|words))/;

/** Code that names a page, or a thing that has the manual in it: the explorer, or the package. */
const NAMES_MANUAL =
  /\.(md|png|svg)["`$]|"docs(\/book)?\/?"|page\.html|["`]explore[" ]|lockstep explore|lockstep\.mjs|"(pack|clone|ls-files)"/;

const COMMENT = /^\s*(\/\/|\/\*|\*).*/gm;

/** The files of a clone, as they are when this is made. */
export class Fingerprints {
  readonly #root: string;
  readonly #digests = new Map<string, string>();
  readonly #ofCode: string;
  readonly #ofManual: string;
  readonly #ofAll: string;

  constructor(root: string) {
    this.#root = root;
    const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
    for (const file of `${execFileSync("git", list, { cwd: root })}`.split("\0").sort())
      if (statSync(join(root, file), { throwIfNoEntry: false })?.isFile())
        this.#digests.set(file, digest(readFileSync(join(root, file))));

    const all = [...this.#digests];
    this.#ofAll = digest(all.join());
    this.#ofManual = digest(all.filter(([it]) => MANUAL.test(it)).join());
    this.#ofCode = digest(all.filter(([it]) => !MANUAL.test(it) && !TEST_FILE.test(it)).join());
  }

  /** @param test its path from the root */
  compute(test: string): string {
    const parts = [process.version, this.#ofCode, this.#digests.get(test)];
    if (SURVEYS.test(test)) parts.push(this.#ofAll);
    else if (this.readsManual(test)) parts.push(this.#ofManual);
    return digest(parts.join());
  }

  /** Looks at the test and at its helpers. A test that only names a page counts too. */
  readsManual(test: string): boolean {
    const files = new Set([test]);
    for (const file of files) {
      const code = readFileSync(join(this.#root, file), "utf8").replace(COMMENT, "");
      if (NAMES_MANUAL.test(code)) return true;
      for (const [, path = ""] of code.matchAll(/(?:from |import\(?) ?"(\.[^"]+)"/g)) {
        const helper = posix.join(posix.dirname(file), path);
        if (/^(test\/|tools\/build\/page)/.test(helper) && this.#digests.has(helper))
          files.add(helper);
      }
    }
    return false;
  }
}

function digest(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 16);
}
