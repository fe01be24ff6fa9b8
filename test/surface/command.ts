/** `npm run surface -- VERSION COMMIT` stores what the manual of a release shows. */
import { execFileSync } from "node:child_process";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { store } from "./stored.ts";
import { readShownSurface } from "./surface.ts";

const [version, commit] = process.argv.slice(2);

if (version === undefined || commit === undefined) {
  console.error("Usage: npm run surface -- VERSION COMMIT");
  process.exitCode = 2;
} else {
  await withScratchFolder("lockstep-release-", async (cwd) => {
    const input = execFileSync("git", ["archive", commit], { maxBuffer: 2 ** 29 });
    execFileSync("tar", ["-x"], { cwd, input });
    store({ version, surface: readShownSurface(cwd) });
  });
}
