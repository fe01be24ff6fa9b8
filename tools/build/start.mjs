// `npm start`: prepares the clone, then runs `lockstep start` with what follows `npm start --`.
// @ts-check
import { build, install } from "./prepare.mjs";

install();
build("compiled spec");
// The command runs in this process, so a signal that ends this process ends the command.
process.argv.splice(2, 0, "start");
await import(new URL("../../dist/src/cli/main.js", import.meta.url).href);
