// `npm run test:code-proof`: gives the proof of the code planted defects, random changes and
// harmless rewrites of the core, and counts its verdicts.
// @ts-check
import { runTypeScript } from "./run-typescript.mjs";

await runTypeScript("test/mutants/proof/main.ts", "code-proof");
