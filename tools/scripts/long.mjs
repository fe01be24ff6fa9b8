// `npm run test:long`: the run that a release needs.
//   npm run test:long -- --resume
// @ts-check
import { runTypeScript } from "./run-typescript.mjs";

await runTypeScript("test/run/long-main.ts", "long");
