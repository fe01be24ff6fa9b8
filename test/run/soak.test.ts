import { expect, test } from "vitest";
import { ROOT } from "../cli/program.ts";
import { soak } from "./soak.ts";
import { listJobs, planSoak, type SoakJob } from "./soak-plan.ts";

const WITH_SEEDS = "test/fuzz/sim/campaign.test.ts";
const WITHOUT_SEEDS = "test/prove/prover/proofs.long.test.ts";
const plan = (line: string) => planSoak(line.split(" ").filter(Boolean), ROOT);
const BOTH = plan(`1h ${WITH_SEEDS} ${WITHOUT_SEEDS} --seed 10 --workers 1`);

/** A soak whose time is over during the job with the number `lastJob`. */
async function soakUntil(lastJob: number, fails = (_: SoakJob) => false) {
  const end = new AbortController();
  const jobs: SoakJob[] = [];
  const lines: string[] = [];
  const exitCode = await soak(BOTH, {
    timeIsOver: end.signal,
    print: (line) => lines.push(line),
    async run(job) {
      if (jobs.push(job) < lastJob)
        return { verdict: fails(job) ? "failed" : "passed", output: "" };
      end.abort();
      return { verdict: "unfinished", output: "" };
    },
  });
  return { exitCode, jobs, last: lines.at(-1) ?? "" };
}

test("each round has new seeds, and a file without seeds runs once", async () => {
  expect(await soakUntil(4)).toEqual({
    exitCode: 0,
    last: "PASSED  finished runs: 3, in 2 of 2 files",
    jobs: [
      { path: WITH_SEEDS, offset: 10 },
      { path: WITHOUT_SEEDS, offset: 10 },
      { path: WITH_SEEDS, offset: 200_010 },
      { path: WITH_SEEDS, offset: 400_010 },
    ],
  });
});

test("a failure ends the search of its file, and its command runs exactly that job", async () => {
  const { exitCode, jobs, last } = await soakUntil(100, ({ offset }) => offset > 10);
  expect([exitCode, jobs.length]).toEqual([1, 3]);

  const replay = plan(last.replace("npm run test:soak --", ""));
  expect([...listJobs(replay)]).toEqual([jobs.at(-1)]);
});

test("a soak in which nothing finishes does not pass", async () => {
  expect(await soakUntil(1)).toMatchObject({ exitCode: 2 });
});

test("two soaks have different seeds", () => {
  const [first, second] = [plan("1.5m"), plan("90s")];
  expect([first.milliseconds, second.milliseconds]).toEqual([90_000, 90_000]);
  expect(first.firstOffset).not.toBe(second.firstOffset);
});

test.each([
  ["", "The duration is missing"],
  ["30", "not a duration"],
  ["0s", "not a duration"],
  ["1000h", "not a duration"],
  ["1h --seed x", "--seed needs"],
  ["1h --workers 0", "--workers needs"],
  ["1h wire no-such-file", 'No file of the soak has "no-such-file"'],
])("the arguments '%s' are invalid", (line, message) => {
  expect(() => plan(line)).toThrow(message);
});
