/** Finds a solution of the lab in the user's folder. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { cannotBeRead } from "../../support/system-error.ts";
import type { Tester } from "./lab-service.ts";

export interface Solution {
  /** The folder of the package that has `Make`: absolute, and without links. */
  readonly folder: string;
  readonly tester: Tester;
}

/** The user's folder has no solution that can run. The exit code is 2. */
export class SolutionError extends Error {}

const MAKE = /^func Make\(\s*\w+\s+\[\]\*\w+\.ClientEnd\b/m;
/** Deep enough for REPOSITORY/labs/src/raft. */
const MAX_DEPTH = 4;

/** @param given the package's folder, or one above it @throws SolutionError */
export function findSolution(given: string): Solution {
  if (!existsSync(given) || !statSync(given).isDirectory())
    throw new SolutionError(`${given} is not a folder. Give the folder that has your raft.go.`);
  const [folder, ...others] = packagesBelow(given, MAX_DEPTH);
  if (folder === undefined) {
    throw new SolutionError(
      `No Go file in or below ${given} has the lab's func Make(peers []*labrpc.ClientEnd, ...). Give the folder that has your raft.go.`,
    );
  }
  if (others.length > 0)
    throw new SolutionError(
      `${given} has several Rafts. Give one of ${[folder, ...others].join(", ")}.`,
    );
  // The tester lies beside the Raft. Since 2022 it has ingestSnap, and rejects a repeated command.
  const source = readSource(folder);
  const tester = {
    asksToInstall: /\.CondInstallSnapshot\(/.test(source) || !/\bingestSnap\(/.test(source),
    allowsRepeats: !/\bingestSnap\(/.test(source),
  };
  return { folder: realpathSync(folder), tester };
}

/** The Go files of a package, without its tests. */
export function goFilesIn(folder: string): readonly string[] {
  return listEntries(folder)
    .filter((entry) => !entry.isDirectory() && /^[^._].*(?<!_test)\.go$/.test(entry.name))
    .map(({ name }) => join(folder, name));
}

function readSource(folder: string): string {
  const texts = goFilesIn(folder).map((file) => {
    try {
      return readFileSync(file, "utf8");
    } catch (error) {
      throw new SolutionError(cannotBeRead(file, error));
    }
  });
  return texts.join("\n").replace(/\/\/.*/g, "");
}

function packagesBelow(folder: string, depth: number): readonly string[] {
  if (MAKE.test(readSource(folder))) return [folder];
  return (depth === 0 ? [] : listEntries(folder))
    .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$|vendor$)/.test(entry.name))
    .flatMap(({ name }) => packagesBelow(join(folder, name), depth - 1));
}

/** A folder that cannot be read has no solution. */
function listEntries(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
