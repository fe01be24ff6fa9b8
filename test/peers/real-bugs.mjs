// Prints the table of real-bugs/README.md: which bugs of public Rafts `fuzz --exec` finds.
// @ts-check
import { runTypeScript } from "../../tools/scripts/run-typescript.mjs";

await runTypeScript("test/peers/real-bugs/main.ts", "real-bugs");
