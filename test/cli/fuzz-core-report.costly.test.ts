/** What `lockstep fuzz` says about a bug that somebody has written into src/core. */
import { expect } from "vitest";
import { sampled } from "../sample.ts";
import { useCopiedClone } from "../tools/copied-clone.ts";

const { edit, lockstep } = useCopiedClone();

const BUGS = [
  ["writeLog", "server", "Math.min(output.logChangedFrom, lastKept + 1)", "output.logChangedFrom"],
  ["setTermAndVote", "server", "server.output.voteChanged = true;", ""],
  ["voteIsFree", "rules", "vote === null || vote === message.from", "true"],
  ["becomeLeader", "election", /^export function becomeLeader.*/m, '$& throw new Error("no");'],
] as const;

sampled(BUGS, ([name]) => name !== "setTermAndVote")(
  "a bug in %s gets one verdict, its reasons and that function",
  async (name, file, right, wrong) => {
    edit(`src/core/${file}.ts`, right, wrong);

    const { exitCode, stdout } = await lockstep("fuzz --workers 1");

    expect(stdout.match(/FAILED|PASSED|UNCERTIFIED/g)).toEqual(["FAILED"]);
    expect(stdout).toMatch(/^ {2}what .*^ {2}why not .*^ {2}instead /ms);
    expect(stdout).toContain(`  ${name}, src/core/${file}.ts:`);
    expect(stdout).not.toMatch(/messageLost|logger/);
    expect(exitCode).toBe(1);
  },
);
