// npm run surface: see "The public surface" in CONTRIBUTING.md.
// @ts-check
import { runTypeScript } from "./run-typescript.mjs";

await runTypeScript("test/surface/command.ts", "surface");
