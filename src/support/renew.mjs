// Where the commands of a clone enter the build. They load the build itself only if it has work.
// Do not move this file. After a `git pull`, the old build looks here, and runs unchanged without it.
// @ts-check
import { accessSync, constants } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { waitForBuild } from "../../tools/build/build-lock.mjs";
import { findWhyStale, PRODUCTS, ROOT } from "../../tools/build/derived.mjs";

export { describeProgram, findWhyStale } from "../../tools/build/derived.mjs";

/**
 * Whether a command can run from its bundle. A clone that cannot be written may lack that.
 * @param {"check" | "model"} command
 */
export function renewBundle(command) {
  try {
    accessSync(join(ROOT, "dist"), constants.W_OK);
  } catch {
    return findWhyStale(`${command} command`) === null;
  }
  renew(`${command} command`);
  return true;
}

/** The name by which a program asks that was built before a `git pull`. */
export const renewCheckCommand = () => renewBundle("check");

/**
 * Brings a product up to date. If that fails, it exits with a message.
 *
 * Child processes inherit the result. The servers and workers of one command must all run the same
 * build, also if a source is edited meanwhile.
 *
 * @param {import("../../tools/build/derived.mjs").Product} product
 * @returns whether it was out of date
 */
export function renew(product) {
  const output = join(ROOT, PRODUCTS[product].output);
  const renewed = process.env.LOCKSTEP_RENEWED?.split("\n") ?? [];
  if (renewed.includes(output)) return false;
  // A build also writes the modules of a program that is up to date, to add their source maps.
  waitForBuild((line) => process.stderr.write(`lockstep: ${line}\n`));
  const isStale = findWhyStale(product) !== null;
  if (isStale) createRequire(import.meta.url)("../../tools/build/prepare.mjs").build(product);
  process.env.LOCKSTEP_RENEWED = [...renewed, output].join("\n");
  return isStale;
}
