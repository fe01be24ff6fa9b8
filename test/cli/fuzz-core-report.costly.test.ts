/** What `lockstep fuzz` says about a bug that somebody has written into src/core. */
import { expect, test } from "vitest";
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
    expect(stdout).toMatch(/^ {2}why not .*^ {2}instead /ms);
    expect(stdout).toContain(`  ${name}, src/core/${file}.ts:`);
    expect(stdout).not.toMatch(/messageLost|logger/);
    expect(exitCode).toBe(1);
  },
);

const STALE_SNAPSHOT = "fuzz --replay docs/examples/stale-snapshot.schedule.json";
const FIELDS = "lastIncludedIndex, lastLogIndex }";

test.each([
  ["lastIncludedIndex }", "without lastLogIndex, which MessageTypeOK (spec/Raft.tla:"],
  ["lastIncludedIndex, lastLogIndex, hint: 0 }", "with hint, which MessageTypeOK (spec/Raft.tla:"],
])("a rejection that ends in %s fails, with the field and both places", async (wrong, fault) => {
  edit("src/core/snapshot.ts", FIELDS, wrong);

  for (const command of [STALE_SNAPSHOT, "fuzz --workers 1"]) {
    const { exitCode, stdout } = await lockstep(command);

    expect(stdout).toContain(fault);
    expect(stdout).toContain("handleInstallSnapshotRequest, src/core/snapshot.ts:");
    expect(exitCode).toBe(1);
  }
});

test("a replay whose trace cannot be read does not pass", async () => {
  edit("src/core/snapshot.ts", FIELDS, "lastIncludedIndex, lastLogIndex: -1 }");

  const { exitCode, stdout } = await lockstep(STALE_SNAPSHOT);

  expect(stdout).toMatch(/^FAILED .*The spec cannot check this trace: .*lastLogIndex/s);
  expect(exitCode).toBe(1);
});

test("an action of the spec that leaves out a declared field is named", async () => {
  edit("spec/RaftSnapshots.tla", /,\s*lastLogIndex \|-> LastIndex\(s\)\]/, "]");

  const { exitCode, stdout } = await lockstep(STALE_SNAPSHOT);

  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /without lastLogIndex\..* correct HandleInstallSnapshotRequest in spec\/RaftSnapshots.tla:\d+/,
  );
  expect(exitCode).toBe(1);
});
