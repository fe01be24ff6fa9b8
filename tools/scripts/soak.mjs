// `npm run test:soak`: searches new seeds for a while, and runs what a release has no time for.
//   npm run test:soak -- 2h whole-servers wire
// @ts-check
import { runTypeScript } from "./run-typescript.mjs";

await runTypeScript("test/run/soak-main.ts", "soak");
