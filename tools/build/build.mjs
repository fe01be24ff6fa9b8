// `npm run build`, and what npm runs by itself before it packs a clone or installs from a git URL.
// @ts-check
import { existsSync } from "node:fs";
import { join, sep } from "node:path";
import { BAD_INPUT, fail } from "./build-tools.mjs";
import { PRODUCTS, ROOT } from "./derived.mjs";
import { prepare } from "./prepare.mjs";

// `npx lockstep` in a clone runs this script too, and hides its output. A built program renews what
// the command needs, and shows the errors.
const isNpxInClone =
  process.env.npm_command === "exec" && `${process.env.INIT_CWD}${sep}`.startsWith(ROOT + sep);
if (!isNpxInClone || !existsSync(join(ROOT, PRODUCTS.program.output))) prepare();

// A package with an edited spec says so in each verdict. A release must not have one.
if (process.env.npm_command === "publish") {
  const built = await import(
    new URL("../../dist/src/tla/engine/unproved.js", import.meta.url).href
  );
  if (!built.IS_SPEC_PROVED) fail(BAD_INPUT, built.describeUnprovedSpec().join("\n"));
}
