/**
 * Has V8 optimize a function later than it does by itself. Most tests end soon after that, and on few
 * cores its compiler takes more time than it saves: a tenth of what the tests take.
 */
import { setFlagsFromString } from "node:v8";
import { tuneV8 } from "../../src/cli/tune-v8.ts";

// Most of the time goes into checks and simulations, for which the program tunes V8 too.
tuneV8();

// Later versions of V8 do not have this flag.
if (process.versions.node.startsWith("20.")) setFlagsFromString("--interrupt-budget=1000000");
