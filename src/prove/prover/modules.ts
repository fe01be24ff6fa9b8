/**
 * The modules of a proof. Each file is read once. SANY parses a copy of those bytes, in a folder
 * that has nothing else. So the digests and the quotations are of the text that is proved.
 */
import { createHash } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { withScratchFolder } from "../../support/scratch.ts";
import { readSpecWithTheorems } from "../../tla/compiler/read.ts";
import { exportXml, ParseError, type SanyOptions } from "../../tla/compiler/sany.ts";
import { RefusedError } from "../../tla/engine/errors.ts";
import {
  listImports,
  type ModuleText,
  readModules,
  STANDARD_MODULES,
} from "../../tla/setup/read-modules.ts";
import { foldersAround, specFolders } from "../../tla/setup/spec-folders.ts";
import { requireNoConflicts } from "./conflicts.ts";
import type { ProofTree } from "./syntax.ts";

type Modules = ReadonlyMap<string, ModuleText>;

/** A file that a result rests on. */
export interface Source {
  readonly name: string;
  readonly path: string;
  /** Of the file's bytes, as `sha256sum` prints it. */
  readonly sha256: string;
  /** Whether the package has a file with this name and this text. */
  readonly isOurs: boolean;
}

/**
 * The modules that a file needs: those beside it, and then the package's. The current folder counts
 * only if a module is nowhere else, so a stray file there cannot change a proof that is complete.
 *
 * @throws RefusedError if a file has the name of a standard module
 */
function modulesOf(file: string): Modules {
  const folder = dirname(resolve(file));
  const root = basename(file, ".tla");
  const libraries = [...foldersAround(folder), ...specFolders()];
  const usual = readModules(root, [folder, ...libraries]);
  const isOnlyHere = (name: string) =>
    !usual.has(name) && !STANDARD_MODULES.has(name) && existsSync(`${name}.tla`);
  const needsCurrent = usual.values().some(({ text }) => listImports(text).some(isOnlyHere));
  const modules = needsCurrent ? readModules(root, [folder, process.cwd(), ...libraries]) : usual;

  for (const [name, module] of modules) {
    if (!STANDARD_MODULES.has(name)) continue;
    throw new RefusedError(
      `${module.file} hides the standard module ${name}, whose meaning is fixed. Rename or remove the file.`,
    );
  }
  return modules;
}

/**
 * Parses a proof module with SANY.
 *
 * @throws ParseError, RefusedError
 */
export async function readProof(
  file: string,
  sany: Pick<SanyOptions, "java" | "jar">,
): Promise<ProofTree> {
  const modules = modulesOf(file);
  const xml = await withScratchFolder("lockstep-proof-", async (folder) => {
    for (const [name, { bytes }] of modules) writeFileSync(join(folder, `${name}.tla`), bytes);
    const copy = join(folder, basename(file));
    const checkWarnings = (warnings: string) => requireNoConflicts(warnings, modules);
    try {
      return await exportXml({ ...sany, file: copy, libraries: [], checkWarnings });
    } catch (error) {
      if (!(error instanceof ParseError)) throw error;
      // The copy is gone when the user reads this.
      throw new ParseError(error.message.replaceAll(resolve(copy), () => resolve(file)));
    }
  });
  return { ...readSpecWithTheorems(xml), modules };
}

/** The path and the digest of each module. */
export function sourcesOf(modules: Modules): Source[] {
  return [...modules].map(([name, module]) => ({
    name,
    path: module.file,
    sha256: createHash("sha256").update(module.bytes).digest("hex"),
    isOurs: isOurs(name, module),
  }));
}

/** Whether the package has a module with this name and this text. */
export function isOurs(name: string, module: ModuleText | undefined): boolean {
  return module !== undefined && readModules(name, specFolders()).get(name)?.text === module.text;
}
