/** Some commands need sources or test programs, which the npm package leaves out. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { packageFolder } from "./environment.ts";
import { EnvironmentError } from "./environment-error.ts";
import { keepWhole } from "./keep-whole.ts";

/** False in the npm package and in the single file. */
export function isClone(): boolean {
  return existsSync(join(packageFolder(), "src", "index.ts"));
}

/**
 * Call it before a command reads the sources, or imports a package of `devDependencies`.
 * docs/install.md lists each such command.
 *
 * @throws EnvironmentError outside of a clone
 */
export function requireClone(command: string): void {
  if (isClone()) return;
  throw new EnvironmentError(
    "this command needs a clone of Lockstep. Clone the repository, run npm install in it, and " +
      `then run ${keepWhole(`npx lockstep ${command}`)} there.`,
  );
}
