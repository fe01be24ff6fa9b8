// `npm run build`, and what npm runs by itself before it packs a clone or installs from a git URL.
import "../../bin/require-node.mjs";
import { sep } from "node:path";

const { BAD_INPUT, fail, prepare, ROOT } = await import("./prepare.ts");

// `npx lockstep` in a clone runs this script too, and hides its output. The command needs no build.
const isInClone = `${process.env.INIT_CWD}${sep}`.startsWith(ROOT + sep);
if (process.env.npm_command !== "exec" || !isInClone) prepare();

// A package with an edited spec says so in each verdict. A release must not have one.
if (process.env.npm_command === "publish") {
  const { describeUnprovedSpec, IS_SPEC_PROVED } = await import("../../src/tla/engine/unproved.ts");
  if (!IS_SPEC_PROVED) fail(BAD_INPUT, describeUnprovedSpec().join("\n"));
}
