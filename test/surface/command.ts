/** `npm run surface`. It needs git's history. */
import { cpSync } from "node:fs";
import { RELEASES } from "../docs/released/release.ts";
import { compareSurfaces, describeDifference } from "./compare.ts";
import { listUnkept, locateKept, store, withCommit } from "./releases.ts";
import { findModules, readSurface } from "./surface.ts";

const [version, commit] = RELEASES.at(-1) as [string, string];
const [command, from = commit, to] = process.argv.slice(2);

if (command === "store") {
  store({ version, surface: await withCommit(commit, readSurface) });
} else if (command === "keep") {
  await withCommit(commit, (root) => {
    for (const module of listUnkept({ version, surface: readSurface(root) }, readSurface("."))) {
      cpSync(findModules(root).get(module) as string, locateKept(version, module));
      console.log(`wrote ${locateKept(version, module)}`);
    }
  });
} else if (command === "compare") {
  const now = to === undefined ? readSurface(".") : await withCommit(to, readSurface);
  for (const difference of compareSurfaces(await withCommit(from, readSurface), now))
    console.log(describeDifference(difference));
} else {
  console.error("Usage: npm run surface -- keep | store | compare [COMMIT [COMMIT]]");
  process.exitCode = 2;
}
