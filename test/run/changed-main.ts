/** `npm run test:changed`: lint, types, and the quick tests that import what differs from a commit. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { planChanged } from "./changed-plan.ts";
import { askGit } from "./clone-files.ts";

const USAGE = "Usage: npm run test:changed [-- [COMMIT] [--costly] [--list]]";
const ROOT = join(import.meta.dirname, "..", "..");

const words = process.argv.slice(2);
const [base = "HEAD", ...surplus] = words.filter(
  (word) => word !== "--costly" && word !== "--list",
);
if (base.startsWith("-") || surplus.length > 0) stop(2, USAGE);

const changed = listChanged();
if (changed.length === 0)
  stop(
    0,
    `No test ran: nothing differs from ${base}. For commits, name their base: npm run test:changed -- main`,
  );

const withCostly = words.includes("--costly");
const { tests, limits } = planChanged(ROOT, changed, { withCostly });
if (words.includes("--list")) stop(0, tests.join("\n"));

const projects = withCostly ? ["--project=quick*", "--project=costly*"] : ["--project=quick*"];
const vitest = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", ...projects, ...tests];
const { status } = spawnSync(process.execPath, vitest, { cwd: ROOT, stdio: "inherit" });
console.log(
  `\n${status === 0 ? "PASSED" : "FAILED"}  lint, types and the tests that import the edit`,
);
console.log("This is not all of npm test, so run that before you push.");
for (const line of limits) console.log(`- ${line}`);
process.exitCode = status ?? 3;

function listChanged(): string[] {
  try {
    return [
      ...askGit(ROOT, ["diff", "-z", "--name-only", "--no-renames", base, "--"]),
      ...askGit(ROOT, ["ls-files", "-z", "--others", "--exclude-standard"]),
    ];
  } catch (error) {
    const reason = String((error as { stderr?: string }).stderr ?? error).trim();
    return stop(2, `git cannot list what differs from ${base}: ${reason}\n${USAGE}`);
  }
}

function stop(exitCode: number, text: string): never {
  (exitCode === 0 ? console.log : console.error)(text);
  process.exit(exitCode);
}
