/** A member of etcd gets the entries 324 to 329 twice, and answers with its commit index, 324. */
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Line } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { findVerdict } from "../rates/verdict.ts";

const RECORDING = join(import.meta.dirname, "samples/safe-etcd-acknowledges-its-commit.ndjson.gz");
const readLines = (): Line[] => linesOf(RECORDING);

/** The verdict if each acknowledgement of one index has another. */
async function checkWith(index: number, other: number) {
  const lines = readLines();
  const replies = lines
    .map(({ sent, received }) => sent ?? received)
    .filter((it) => it?.matchIndex === index);
  expect(replies).not.toEqual([]);
  for (const reply of replies) reply.matchIndex = other;
  return (await findVerdict([{ lines }])).verdict;
}

test("an acknowledgement of a part of a request needs no request from before the trace", async () => {
  expect(await checkWith(324, 324)).toBe("PASSED");
});

test("one of more than the request does not pass", async () => {
  expect(await checkWith(324, 331)).toMatch(/FAILED|UNCERTIFIED/);
});

test("such acknowledgements do not commit the rest of the request", async () => {
  expect(await checkWith(327, 326)).toMatch(/FAILED|UNCERTIFIED/);
});

const FOLLOWER = "2f218d7f3255a0a6";
const LACKS_ENTRY = { verdict: "UNCERTIFIED", why: expect.stringContaining("a log without it") };

// Its rejection and its pre-votes say that its log ends at 323.
test.each([
  { index: 324, hasRestart: true },
  { index: 327, hasRestart: true },
  { index: 327, hasRestart: false },
])("the past does not replace the request: %o", async ({ index, hasRestart }) => {
  const lines = readLines()
    .filter(({ sent, received }) => (sent ?? received)?.prevLogIndex !== 323)
    .filter(({ server, restarted }) => hasRestart || !(restarted && server === FOLLOWER))
    .slice(0, 280)
    .map(({ seq, ...line }) => line);
  const replies = lines.filter(({ sent, received }) => (sent ?? received)?.matchIndex === 324);
  const honest = lines.filter((line) => !replies.includes(line));
  expect((await findVerdict([{ lines: honest }])).verdict).toBe("PASSED");

  for (const { sent, received } of replies) (sent ?? received).matchIndex = index;
  expect(await findVerdict([{ lines }])).toEqual(LACKS_ENTRY);
});

test.each([
  { inRequest: 38, inPreVote: 39, outcome: LACKS_ENTRY },
  { inRequest: 39, inPreVote: 38, outcome: LACKS_ENTRY },
  { inRequest: 38, inPreVote: 38, outcome: { verdict: "PASSED" } },
])(
  "the follower accepts entries behind one of term $inRequest, and its own has term $inPreVote",
  async ({ inRequest, inPreVote, outcome }) => {
    const lines = readLines();
    for (const message of lines.flatMap(({ sent, received }) => sent ?? received ?? [])) {
      if (message.prevLogIndex === 323) message.prevLogTerm = inRequest;
      if (message.preVote && message.lastLogIndex === 323) message.lastLogTerm = inPreVote;
    }
    expect(await findVerdict([{ lines }])).toMatchObject(outcome);
  },
);
