// `npm run test:mutations`: makes small changes of the source at random, one at a time, and lists
// those that no test, no simulation and no compiler finds. A survivor takes minutes.
//   npm run test:mutations -- --count 50 --seed 7 --in src/core --in src/server/storage
// @ts-check
import { runTypeScript } from "./run-typescript.mjs";

await runTypeScript("test/mutants/random/main.ts", "mutations");
