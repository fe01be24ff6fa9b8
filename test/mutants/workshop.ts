import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { transformSync } from "esbuild";
import { listFiles } from "../../src/support/stamps.ts";
import type { Defect } from "./defect.ts";
import { plant } from "./plant.ts";

const ROOT = resolve(import.meta.dirname, "../..");

/** What runs in a simulation: each defect gets a copy of its own, and is planted there. */
const COPIED = [
  "src/core",
  "src/fuzz/engine",
  "src/fuzz/history",
  "src/fuzz/moves",
  "src/fuzz/targets/core",
  "src/store",
  "src/trace",
  "src/support",
];

/** The checker's folders: the same for all defects, and without any of them. */
const CHECKER_FOLDERS = [
  ...COPIED,
  "src/cli/fuzz",
  "src/tla/engine",
  "src/tla/setup",
  "trace-check",
];

/**
 * A folder with copies of the source, as JavaScript that Node runs: one without a defect, and
 * one for each defect. It is below the root, so that the packages of the project are found.
 */
export class Workshop {
  readonly #folder: string;

  constructor() {
    const parent = join(ROOT, ".lockstep");
    mkdirSync(parent, { recursive: true });
    this.#folder = mkdtempSync(join(parent, "mutants-"));
    for (const file of CHECKER_FOLDERS.flatMap((folder) => listFiles(ROOT, folder)))
      if (file.endsWith(".ts")) this.addModule(file);
    this.addModule("test/mutants/trial.ts");
  }

  /** The copy without a defect. */
  get unplanted(): string {
    return join(this.#folder, "unplanted");
  }

  /** The program that runs trials. */
  get trialProgram(): string {
    return join(this.unplanted, "test/mutants/trial.js");
  }

  /** Adds a module to the copy without a defect. @returns its path there */
  addModule(file: string): string {
    this.#write(this.unplanted, file, readSource(file));
    return join(this.unplanted, file.replace(/\.ts$/, ".js"));
  }

  /** Makes a copy with a defect in it. @returns its folder */
  plant(defect: Pick<Defect, "name" | "planted">): string {
    const folder = join(this.#folder, defect.name);
    for (const copied of COPIED)
      cpSync(join(this.unplanted, copied), join(folder, copied), { recursive: true });
    for (const [file, text] of plant(defect, readSource)) this.#write(folder, file, text);
    return folder;
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #write(folder: string, file: string, text: string): void {
    const path = join(folder, file.replace(/\.ts$/, ".js"));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, javaScriptOf(text));
  }
}

export function readSource(file: string): string {
  return readFileSync(join(ROOT, file), "utf8");
}

/** Node would remove the types again in each copy. */
function javaScriptOf(text: string): string {
  const tsconfigRaw = { compilerOptions: { verbatimModuleSyntax: true } };
  const { code } = transformSync(text, { loader: "ts", tsconfigRaw });
  return code.replaceAll(/((?:from |import[ (])"\.[^"]*)\.ts"/g, '$1.js"');
}
