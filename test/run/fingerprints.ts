/** A test file's fingerprint changes with each file that its result may depend on. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { digest, digestFiles, listImports } from "./clone-files.ts";

/** The program copies the pages of `lab/` for a student, so those count as code. */
const MANUAL = /^(?!lab\/).*\.md$|^docs\/.*\.(png|svg)$/;

const TEST_FILE = /\.test\.ts$/;

/** What finds the planted defects. A test that reads such a file has its name in its code. */
const SEEDS = /\.seeds\.json$|\.tasks\.json$/;

/** These look at the whole repository, with its tests. */
const SURVEYS = /^test\/(architecture\/|run\/|tools\/renew|docs\/(claims|readme|words))/;

/** Code that names a page, or a thing that has the manual in it: the explorer, or the package. */
const NAMES_MANUAL =
  /\.(md|png|svg)["`$]|"docs(\/book)?\/?"|page\.html|["`]explore[" ]|lockstep explore|lockstep\.mjs|"(pack|clone|ls-files)"/;

const COMMENT = /^\s*(\/\/|\/\*|\*).*/gm;

/** The files of a clone, as they are when this is made. */
export class Fingerprints {
  readonly #root: string;
  readonly #digests: ReadonlyMap<string, string>;
  readonly #ofCode: string;
  readonly #ofManual: string;
  readonly #ofAll: string;

  constructor(root: string) {
    this.#root = root;
    this.#digests = digestFiles(root);

    const all = [...this.#digests];
    this.#ofAll = digest(all.join());
    this.#ofManual = digest(all.filter(([it]) => MANUAL.test(it)).join());
    const isCode = (file: string) => ![MANUAL, TEST_FILE, SEEDS].some((kind) => kind.test(file));
    this.#ofCode = digest(all.filter(([it]) => isCode(it)).join());
  }

  /** @param test its path from the root */
  compute(test: string): string {
    const parts = [process.version, this.#ofCode, this.#digests.get(test)];
    if (SURVEYS.test(test)) parts.push(this.#ofAll);
    else if (this.readsManual(test)) parts.push(this.#ofManual);
    const code = this.#readCode(test);
    for (const [file, ofFile] of this.#digests)
      if (SEEDS.test(file) && code.includes(posix.basename(file))) parts.push(ofFile);
    return digest(parts.join());
  }

  /** A test that only names a page counts too. */
  readsManual(test: string): boolean {
    return NAMES_MANUAL.test(this.#readCode(test));
  }

  /** The code of a test and of its helpers, without comments. */
  #readCode(test: string): string {
    const files = new Set([test]);
    const isHelper = (file: string) =>
      /^(test\/|tools\/build\/page)/.test(file) && this.#digests.has(file);
    for (const file of files)
      for (const helper of listImports(this.#root, file).filter(isHelper)) files.add(helper);
    const texts = [...files].map((file) => readFileSync(join(this.#root, file), "utf8"));
    return texts.join("\n").replace(COMMENT, "");
  }
}
