// `npm run renew`: after a change, writes all derived files again, in order, and runs the tests that
// the change touches. The change is all that differs from HEAD, or from the commit that is given.
// @ts-check

import "../../bin/require-node.mjs";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { install, ROOT, say } from "../build/prepare.ts";
import { findStaleRuleFiles } from "./renew-rules.mjs";
import { planRenewal } from "./renewal-plan.mjs";

/** The digest of the spec that TLC has last counted. A second try need not wait for that again. */
const COUNTED = ".lockstep/counted-models";

const trusts = process.argv.includes("--trust");
const base = process.argv.slice(2).find((word) => word !== "--trust") ?? "HEAD";
if (base.startsWith("-"))
  stop(2, "Usage: npm run renew [-- [COMMIT] [--trust]]. See CONTRIBUTING.md.");
process.chdir(ROOT);
if (listChanges().length === 0)
  stop(0, `Nothing differs from ${base}. For commits, name their base: npm run renew -- main`);
install();
writeRuleFiles();
const changed = listChanges();
const steps = planRenewal(changed);
for (const [position, step] of steps.entries()) {
  say(`step ${position + 1} of ${steps.length}: ${step.does}`);
  if (step.countsModels) countModels(step);
  else if (step.accepts && trusts) runStep({ ...step, command: [...step.command, "--trust"] });
  else runStep(step);
}
say("All is renewed, and these tests pass. Read `git diff`: changed outputs were taken as right.");
if (changed.some((file) => /^spec\/Raft(Snapshots)?\.tla$/.test(file)))
  say("Also read docs/book/summary.md. It says in words what you have changed in the spec.");
// `model --accept` has said this too, but only once and long ago.
for (const module of ["Raft", "RaftMembership"]) {
  const reduced = `spec/extensions/${module}Reduced.tla`;
  if (!changed.includes(`spec/${module}.tla`) || changed.includes(reduced)) continue;
  say(
    `NOT CHECKED: ${reduced} is unchanged. Its models, also those of liveness, may ignore ` +
      "your edit. See docs/change-the-spec.md#actions-with-a-copy.",
  );
}

function listChanges() {
  return [
    ...askGit("diff", "-z", "--name-only", base, "--"),
    ...askGit("ls-files", "-z", "--others", "--exclude-standard"),
  ];
}

/** @param {string[]} args of a command that prints a list */
function askGit(...args) {
  const { status, stdout, stderr } = spawnSync("git", args, { encoding: "utf8" });
  if (status === null) stop(3, "Install git. This command asks it what has changed.");
  if (status !== 0) stop(2, `git cannot list the changed files: ${stderr.trim()}`);
  return stdout.split("\0").filter((file) => file !== "");
}

/** @param {string} file */
function read(file) {
  return existsSync(file) ? readFileSync(file, "utf8").replaceAll(/^\uFEFF|\r/g, "") : "";
}

function writeRuleFiles() {
  try {
    for (const [file, text] of findStaleRuleFiles(read)) writeFileSync(file, text);
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    stop(2, `spec/data/rules.json: ${message}\nSee spec/data/README.md#the-table-of-rules.`);
  }
}

/** @param {import("./renewal-plan.mjs").Step} step */
function countModels(step) {
  const digestSpec = () => {
    const files = listChanges().filter((file) => /^spec\/(?!data\/rules\.json|.*\.md$)/.test(file));
    const parts = [askGit("rev-parse", `${base}:spec`), files, files.map(read)];
    return createHash("sha256").update(parts.join()).digest("hex");
  };
  if (read(COUNTED) === digestSpec()) return say("An earlier run has done that for this spec.");
  const LOCKSTEP_MEASURE_ONLY = changed.map((file) => basename(file)).join();
  runStep({ ...step, env: { ...step.env, LOCKSTEP_MEASURE_ONLY } });
  mkdirSync(".lockstep", { recursive: true });
  writeFileSync(COUNTED, digestSpec());
}

/** @param {import("./renewal-plan.mjs").Step} step */
function runStep({ does, command, env, stdio = "inherit" }) {
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    stdio,
    env: { ...process.env, ...env },
  });
  if (status === 0) return;
  process.stderr.write(`${stdout ?? ""}${stderr ?? ""}`);
  stop(status ?? 3, `FAILED: ${does}. Correct that, and run this command again.`);
}

/**
 * @param {number} code
 * @param {string} line
 * @returns {never}
 */
function stop(code, line) {
  say(line);
  process.exit(code);
}
