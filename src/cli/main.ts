#!/usr/bin/env node
import { existsSync } from "node:fs";

// Only a clone has this file. It may build the program again, so no part of that is loaded before.
const build = new URL("../../../src/support/renew.mjs", import.meta.url);
if (existsSync(build)) (await import(build.href)).renew("program");

const { COMMANDS } = await import("./commands.ts");
const { runProgram } = await import("./program.ts");
await runProgram(COMMANDS);
