/** The command `npm run test:soak`. Each job is a process of Vitest. */
import { once, setMaxListeners } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { killChild, startChild } from "../../src/support/processes/children.ts";
import { SKIPPED } from "./skipped-reporter.ts";
import { type JobResult, soak } from "./soak.ts";
import { planSoak, type SoakJob, type SoakPlan, USAGE } from "./soak-plan.ts";

const ROOT = join(import.meta.dirname, "..", "..");
const VITEST = join(ROOT, "node_modules", "vitest", "vitest.mjs");

async function runVitest({ path, offset }: SoakJob, timeIsOver: AbortSignal): Promise<JobResult> {
  // A test that is killed cannot remove its folders.
  const scratch = mkdtempSync(join(tmpdir(), "soak-"));
  const env = { ...process.env, LOCKSTEP_SOAK: `${offset}`, TMPDIR: scratch };
  // Without --bail, the end of the time could hide a test that has already failed.
  const args = [VITEST, "run", "--mode=long", "--bail=1", path];
  const child = startChild(process.execPath, args, { cwd: ROOT, env, detached: true });

  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  }

  const stop = () => killChild(child);
  timeIsOver.addEventListener("abort", stop);
  const [exitCode] = await once(child, "close");
  timeIsOver.removeEventListener("abort", stop);
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });

  if (timeIsOver.aborted) return { verdict: "unfinished", output };

  // As in `.ci/run`, a test that lacks its tool does not pass.
  const hasPassed = exitCode === 0 && !output.includes(SKIPPED);
  return { verdict: hasPassed ? "passed" : "failed", output };
}

function readPlan(): SoakPlan {
  try {
    return planSoak(process.argv.slice(2), ROOT);
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`);
    process.exit(2);
  }
}

const plan = readPlan();
console.log(
  `Test files: ${plan.files.length}. Each gets a line when it ends. Ctrl-C ends the soak.`,
);

const end = new AbortController();
setMaxListeners(plan.workers, end.signal);
process.on("SIGINT", () => end.abort());
if (plan.milliseconds !== "once") setTimeout(() => end.abort(), plan.milliseconds).unref();

process.exitCode = await soak(plan, {
  run: (job) => runVitest(job, end.signal),
  print: console.log,
  timeIsOver: end.signal,
});
