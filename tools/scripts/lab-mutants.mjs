// `npm run test:lab-mutants`: changes a correct solution of the lab at random, and lists the changes
// that pass all stages. test/teach/lab/mutants/main.ts has the options.
// @ts-check
import { runTypeScript } from "./run-typescript.mjs";

await runTypeScript("test/teach/lab/mutants/main.ts", "lab-mutants");
