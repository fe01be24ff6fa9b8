/** Runs the jobs of a soak until its time is over, and gives the verdict. */
import { listJobs, type SoakJob, type SoakPlan } from "./soak-plan.ts";

export interface JobResult {
  readonly verdict: "passed" | "failed" | "unfinished";
  readonly output: string;
}

export interface SoakHost {
  /** It ends the job when `timeIsOver` aborts. */
  run(job: SoakJob): Promise<JobResult>;
  print(line: string): void;
  readonly timeIsOver: AbortSignal;
}

function formatReplay({ path, offset }: SoakJob): string {
  return `npm run test:soak -- once ${path} --seed ${offset}`;
}

/** Returns the exit code: 1 if a job has failed, 2 if none has finished, and otherwise 0. */
export async function soak(plan: SoakPlan, { run, print, timeIsOver }: SoakHost): Promise<number> {
  const jobs = listJobs(plan);
  const passed: SoakJob[] = [];
  const failed: SoakJob[] = [];
  const hasFailed = (path: string) => failed.some((job) => job.path === path);
  const hasPassed = (path: string) => passed.some((job) => job.path === path);

  const work = async () => {
    for (const job of jobs) {
      if (timeIsOver.aborted) return;

      // One failure of a file is enough. The other files get its time.
      if (hasFailed(job.path)) {
        if (plan.files.every(({ path, takesNewSeeds }) => !takesNewSeeds || hasFailed(path)))
          return;
        continue;
      }

      const { verdict, output } = await run(job);
      print(`${verdict.padEnd(10)}  ${job.path} --seed ${job.offset}`);

      if (verdict === "passed") passed.push(job);
      if (verdict === "failed") {
        failed.push(job);
        print(`${output}\nTo replay it: ${formatReplay(job)}\n`);
      }
    }
  };
  await Promise.all(Array.from({ length: plan.workers }, work));

  if (failed.length > 0) {
    print(`FAILED  ${failed.length} of ${failed.length + passed.length} runs. To replay them:`);
    for (const job of failed) print(`  ${formatReplay(job)}`);
    return 1;
  }

  if (passed.length === 0) {
    print("No test file has finished, so there is no verdict. Give the soak more time.");
    return 2;
  }

  const covered = plan.files.filter(({ path }) => hasPassed(path)).length;
  print(`PASSED  finished runs: ${passed.length}, in ${covered} of ${plan.files.length} files`);
  return 0;
}
