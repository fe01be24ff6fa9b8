// `npm run renew`: after a change, writes all derived files again, in order, and runs the tests of
// the changed folders. The change is all that differs from HEAD, or from the commit that is given.
// @ts-check

import { spawnSync } from "node:child_process";
import { prepare, ROOT, say } from "../src/support/prepare.mjs";
import { planRenewal } from "./renewal-plan.mjs";

/** @param {string[]} args of a command of git that lists files */
function listFiles(...args) {
  const { status, stdout, stderr } = spawnSync("git", args, { cwd: ROOT, encoding: "utf8" });
  if (status === 0) return stdout.split("\0").filter((file) => file !== "");
  say(`git cannot list the changed files: ${stderr?.trim() ?? "install git."}`);
  return process.exit(status === null ? 3 : 2);
}

const base = process.argv[2] ?? "HEAD";
const steps = planRenewal([
  ...listFiles("diff", "-z", "--name-only", base, "--"),
  ...listFiles("ls-files", "-z", "--others", "--exclude-standard"),
]);
prepare();
for (const [position, { does, command, env }] of steps.entries()) {
  say(`step ${position + 1} of ${steps.length}: ${does}`);
  const { status } = spawnSync(process.execPath, command, {
    cwd: ROOT,
    stdio: "inherit",
    env: { ...process.env, ...env },
  });
  if (status === 0) continue;
  say(`FAILED: ${does}. Correct that, and run this command again.`);
  process.exit(status ?? 3);
}
say(
  steps.length === 0
    ? `Nothing differs from ${base}. For committed changes, name a commit: npm run renew -- main`
    : "All is renewed, and these tests pass. Read `git diff`: changed outputs were taken as right.",
);
