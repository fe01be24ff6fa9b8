// Prints the table of real-bugs/README.md: which bugs of public Rafts `fuzz --exec` finds.
// @ts-check
import { prepare } from "../../tools/build/prepare.ts";

prepare();
await import("./real-bugs/main.ts");
