/** The reports of the targets whose runs a seed repeats. README.md says how to renew them. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { lockstepAgain, ROOT } from "../program.ts";
import { ALL_REPORTS, expectStoredReports } from "./reports.ts";

const EXAMPLES = ["raft.mjs", "add-voter.schedule.json", "stays-candidate.schedule.json"];

/** With a number of moves for the search for harm, no time limit can change the report. */
const exec = (bug: string, options: string) => [
  `--exec=node raft.mjs ${bug}`.trim(),
  "--harm-moves=0",
  ...options.split(" "),
];

const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  "core-pass": ["--runs=2"],
  "core-not-caught": ["--forget=LogIsUpToDate", "--runs=1", "--servers=1"],
  "core-failure": ["--forget=VoteIsFree"],
  "core-table": ["--forget=VoteIsFree", "--runs=30", "--keep-going"],
  "core-table-pass": ["--runs=1", "--keep-going"],
  "core-replay-pass": ["--replay=add-voter.schedule.json"],
  "core-replay-failure": ["--replay=votes-twice.schedule.json"],
  "core-error": ["--replay=missing.json"],
  "exec-pass": exec("", "--runs=2"),
  // Time decides whether the eleventh run gets a certificate.
  "exec-uncertified": exec("forgets-vote", "--runs=10 --allow=VoteIsFree"),
  "exec-failure": exec("forgets-vote", "--seed=1"),
  "exec-table": exec("stays-candidate", "--runs=5 --keep-going"),
  "exec-replay-pass": exec("", "--replay=stays-candidate.schedule.json"),
  "exec-replay-failure": exec("stays-candidate", "--replay=stays-candidate.schedule.json"),
  "exec-error": ["--exec=exit 7"],
};

test.for(Object.entries(COMMANDS))("$0 has the stored reports", ([name, args]) =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    for (const file of EXAMPLES) cpSync(join(ROOT, "docs/examples", file), join(cwd, file));
    cpSync(join(import.meta.dirname, "runs"), cwd, { recursive: true });
    const { exitCode } = await lockstepAgain(["fuzz", ...args, ...ALL_REPORTS], { cwd });
    await expectStoredReports(name, exitCode, cwd);
  }),
);
