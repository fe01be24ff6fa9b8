/** What `npm run test:changed` runs, and what it says about the rest. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Importers } from "./related.ts";

const LINT_AND_TYPES = "test/architecture/lint-and-types.test.ts";

/** A test that imports it can start the program, and so run code that it does not import. */
const STARTS_PROGRAM = "test/cli/program.ts";

/** Each test depends on these, without an import. */
const SET_UP =
  /^(package(-lock)?\.json|vitest\.config\.ts|test\/run\/(built|tune-v8|time-file)\.ts)$/;

/** A line names at most so many files. */
const MAX_NAMES = 5;

/** The tests for an edit. */
export interface ChangedPlan {
  readonly tests: readonly string[];
  /** What a pass of these tests does not show, one line each. */
  readonly limits: readonly string[];
}

/** @param changed the paths of the edited, new and deleted files */
export function planChanged(
  root: string,
  changed: readonly string[],
  { withCostly = false } = {},
): ChangedPlan {
  const importers = new Importers(root);
  const listTests = (files: readonly string[]) =>
    importers.listTests(files).filter((test) => existsSync(join(root, test)));
  const related = listTests(changed);
  const [costly, long] = ["costly", "long"].map((tier) =>
    related.filter((test) => test.endsWith(`.${tier}.test.ts`)),
  ) as [string[], string[]];
  const left = withCostly ? long : [...costly, ...long];
  const tests = new Set([LINT_AND_TYPES, ...related.filter((test) => !left.includes(test))]);

  const unseen = changed.filter((file) => SET_UP.test(file) || listTests([file]).length === 0);
  const starters = listTests([STARTS_PROGRAM]).filter((test) => !related.includes(test));
  const limits = [
    unseen.length > 0 && `No import shows which tests need ${listNames(unseen)}.`,
    `It cannot see what a test reads, or runs in another process or thread. ${starters.length} other test files can start the program.`,
    !withCostly &&
      costly.length > 0 &&
      `Costly files that import the edit: ${costly.length}. To run them too, add -- --costly.`,
    long.length > 0 &&
      `Long files that import the edit: ${long.length}. They run in npm run test:long.`,
  ];
  return { tests: [...tests], limits: limits.filter((line) => line !== false) };
}

function listNames(files: readonly string[]): string {
  const more = files.length > MAX_NAMES ? `, and ${files.length - MAX_NAMES} more files` : "";
  return files.slice(0, MAX_NAMES).join(", ") + more;
}
