// `node tools/scripts/try-patch.mjs FILE.patch [OPTIONS]`: applies a patch to a copy of src/core, and
// runs `lockstep prove Code` on that copy. It skips the functions that the patch leaves as they are
// on record. It ends with the command's exit code, or with 2 if the patch does not apply.
// @ts-check
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const [patch, ...options] = process.argv.slice(2);
if (patch === undefined || patch.startsWith("-")) {
  console.error(
    "Usage: node tools/scripts/try-patch.mjs FILE.patch [OPTIONS of lockstep prove Code]",
  );
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), "lockstep-patch-"));
try {
  const core = join(folder, "src", "core");
  cpSync(join(root, "src", "core"), core, { recursive: true });
  // In another repository, git would skip the files of the patch and report success.
  const env = { ...process.env, GIT_CEILING_DIRECTORIES: resolve(folder, "..") };
  const applied = spawnSync("git", ["apply", resolve(patch)], {
    cwd: folder,
    env,
    stdio: "inherit",
  });
  if (applied.status === 0) {
    const main = join(root, "bin", "lockstep.mjs");
    const args = [main, "prove", "Code", "--core", core, "--record", ...options];
    process.exitCode = spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 3;
  } else {
    console.error(`${patch} does not apply. Make it with git diff src/core.`);
    process.exitCode = 2;
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
