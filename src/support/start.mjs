// `npm start`: prepares the clone, then runs `lockstep start` with what follows `npm start --`.
// @ts-check
import { join } from "node:path";
import { prepareProgram, ROOT, run } from "./prepare.mjs";

prepareProgram();
const main = join(ROOT, "dist", "src", "cli", "main.js");
const { status } = run(process.execPath, [main, "start", ...process.argv.slice(2)]);
process.exitCode = status ?? 1;
