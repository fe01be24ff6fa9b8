// `npm run test:changed`: a quick answer after an edit.
// @ts-check
import { install } from "../build/prepare.mjs";

install();
const { runTypeScript } = await import("./run-typescript.mjs");
await runTypeScript("test/run/changed-main.ts", "changed");
