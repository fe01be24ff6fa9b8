#!/usr/bin/env node
import { createRequire } from "node:module";
import { requireCached } from "../support/cached-script.ts";
import { usesCompiledSpec } from "./spec-users.ts";

// An import of node:fs would also load its streams and promises, which a short check does not need.
const require = createRequire(import.meta.url);
const { existsSync }: typeof import("node:fs") = require("node:fs");
const [command = "", ...options] = process.argv.slice(2);

// Only a clone has this file. It may build the program again, so no part of that is loaded before.
const buildFile = new URL("../../../src/support/renew.mjs", import.meta.url);
const build = existsSync(buildFile) ? await import(buildFile.href) : null;
if (usesCompiledSpec(command)) build?.renew("compiled spec");
build?.renew("program");

// The help needs the list of all commands, which a bundle lacks.
const isRun = !options.includes("--help") && !options.includes("-h");
// Beside the start of TLC or of a proof, the loading of modules does not count.
const isSearch = /--engine[ =]compiled/.test(options.join(" ")) && !options.includes("--accept");
const locateBundle = (name: string) => `../../${name}.cjs`;
const hasBundle = (name: "check" | "model"): boolean =>
  build?.renewBundle(name) ?? existsSync(new URL(locateBundle(name), import.meta.url));
try {
  if (isRun && (command === "check" || command === "verify") && hasBundle("check")) {
    const bundle = new URL(locateBundle("check"), import.meta.url);
    const { runCheck, runVerify } = requireCached<typeof import("./only-check.ts")>(bundle);
    await (command === "check" ? runCheck() : runVerify());
  } else if (isRun && command === "model" && isSearch && hasBundle(command)) {
    await require(locateBundle(command)).runModel();
  } else {
    const { COMMANDS } = await import("./commands.ts");
    const { runProgram } = await import("./program.ts");
    await runProgram(COMMANDS);
  }
} catch (error) {
  // A command reports its own errors, so this one is from loading. The build checks no imports.
  const advice =
    build === null
      ? "Install the package again."
      : "Correct or undo your edit of the sources. `npm run typecheck` names each wrong import.";
  process.stderr.write(`lockstep: the program cannot be loaded. ${error}\n${advice}\n`);
  // Bad input, or the environment. Node's own code, 1, would mean a divergence.
  process.exitCode = build === null ? 3 : 2;
}
