// `node tools/scripts/lab-try.mjs STAGE FILE...` runs `lockstep lab test` on one stage of the
// solution in Python. A file whose name begins with "service" replaces service.py, and any other
// replaces raft.py.
// @ts-check
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { ROOT } from "../build/prepare.ts";

const [stage, ...files] = process.argv.slice(2);
if (stage === undefined || files.length === 0) {
  console.error(
    "Name a stage and a file: node tools/scripts/lab-try.mjs snapshots changed-raft.py",
  );
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), "lockstep-try-"));
const lab = [join(ROOT, "bin/lockstep.mjs"), "lab"];
try {
  spawnSync(process.execPath, [...lab, "new", "python", folder]);
  for (const name of ["raft.py", "service.py"])
    cpSync(join(ROOT, "test/teach/lab/solutions", name), join(folder, name));
  for (const file of files)
    cpSync(file, join(folder, basename(file).startsWith("service") ? "service.py" : "raft.py"));
  const words = [...lab, "test", folder, "--stage", stage];
  process.exitCode = spawnSync(process.execPath, words, { stdio: "inherit" }).status ?? 3;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
