/** The compiler for the TypeScript skeleton. */
import { existsSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { EnvironmentError } from "../../support/environment-error.ts";
import { runChildSync } from "../../support/processes/children.ts";
import type { CommandIo } from "../command.ts";
import { writeWith } from "./skeleton.ts";

/**
 * Gives a folder the packages of the TypeScript skeleton. They are installed once, in `shared`.
 *
 * @throws EnvironmentError
 */
export function linkPackages(folder: string, shared: string, { env }: CommandIo): void {
  const packages = join(shared, "node_modules");
  if (!existsSync(packages)) {
    writeWith(shared, "typescript");
    const options = { cwd: shared, env: { ...env }, shell: true };
    const { status, stderr } = runChildSync("npm install --include=dev", [], options);
    if (status !== 0)
      throw new EnvironmentError(
        `npm could not install the compiler for TypeScript. Give a skeleton after its npm install with --packages.\n${stderr}`,
      );
  }
  symlinkSync(resolve(packages), join(folder, "node_modules"), "junction");
}
