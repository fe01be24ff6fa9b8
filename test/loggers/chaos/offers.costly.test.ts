/** Each offer must take effect, and reaches bugs of its own. The Raft runs in simulated time. */
import { expect, test } from "vitest";
import { OFFERS } from "../../../src/chaos/settings.ts";
import { chooseCount, sample } from "../../sample.ts";
import { run } from "../wire/folder.ts";
import { createFolder } from "./project.ts";

const GREEN_RUNS = chooseCount({ daily: 7, long: 140, soak: 1000 });

function play(raft: string, offers: readonly string[], seeds: string) {
  const env = { LOCKSTEP_SEEDS: seeds, LOCKSTEP_COLUMNS: "0" };
  return run(["python3 whole.py", raft, ...offers].join(" "), createFolder(), env);
}

test("a correct Raft is green with all offers, and each takes effect", () => {
  const { status, output } = play("Server", OFFERS, `1-${GREEN_RUNS}`);
  expect(status, output).toBe(0);
  expect(output).toContain("took effect: add, compact, remove, retry, transfer, unplug\n");
  for (const situation of ["a sole voter restarts", "a cluster grows", "a command is retried"])
    expect(output).toMatch(new RegExp(`\\d {2}${situation}`));
});

test.for(["KeepsSessions", "AnswersLate"])("the retries of %s are green", (raft) => {
  const { status, output } = play(raft, ["retry inspect compact"], "1-2");
  expect(status, output).toBe(0);
  expect(output).toMatch(/took effect: .*retry\n/);
});

test("retries need a state, which alone shows a second run", () => {
  const { status, output } = play("HasNoSessions", ["retry"], "1");
  expect(output).toContain('The offer "retry" needs "inspect" or "read"');
  expect(status).not.toBe(0);
});

const BUGS = [
  ["HasNoSessions", "retry inspect", "1", "CommandRunsOnce"],
  ["AppendsAgain", "inspect", "1-6", "CommandRunsOnce"],
  ["ReadsAloneAtOnce", "alone read", "4", "ReadIsFresh"],
  ["DropsEarlyReads", "read", "1-3", "RequestsEnd"],
  ["IgnoresAdd", "members", "1-6", "AddWorks"],
  ["RejectsOldRetries", "retry inspect", "1-6", "RetryWorks"],
  ["ForgetsSessions", "retry inspect compact", "1", "CommandRunsOnce"],
  ["RejectsRetries", "retry inspect", "1-6", "RetryWorks"],
  ["IgnoresTransfer", "transfer", "1-6", "TransferWorks"],
  ["IgnoresCompact", "compact", "1-6", "CompactWorks"],
] as const;

test.for(sample(BUGS, (_, at) => at < 7))("%s with %s is red", ([raft, offers, seeds, rule]) => {
  const { status, output } = play(raft, [offers], seeds);
  expect(output).toMatch(new RegExp(`\nFAILED {2}.*\\(${rule}\\)`));
  expect(status).toBe(1);
});
