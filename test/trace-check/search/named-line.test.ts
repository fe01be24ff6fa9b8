/** What a report says of a correct or an open trace that the search finds hard. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { filesOf } from "../handlers/lines.ts";
import { describeVerdict } from "../late/cuts.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

/** n1 commits three entries with n2. */
const commitThree = () =>
  new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1), entry(1), entry(1)]);

test("a request with the term 0 for a compacted entry may be rejected, and brings nothing", async () => {
  const answer = async (how: "agree" | "reject", commit = 3) => {
    const script = commitThree();
    script.receive(script[how](script.receive(script.append(1, 2, 1, [3, 0], [entry(1)], commit))));
    return describeVerdict(await checkTraces({ lines: script.lines }));
  };
  expect(await answer("reject")).toBe("PASSED");
  expect(await answer("agree")).toMatch(/^UNCERTIFIED 12/);
  expect(await answer("reject", 4)).toMatch(/^FAILED IsCommitted/);
});

test("UNCERTIFIED names the line after the longest beginning that has a certificate", async () => {
  // After the second rival, too few servers are left to have elected n1 before the trace.
  const script = new Script("123", { lateStart: true });
  for (let count = 0; count < 20; count++) script.commit(1, 7, [40, 6], 0);
  script.ask(2, 1, 7, [40, 6]);
  script.ask(3, 1, 7, [40, 6]);
  const { lines } = script.commit(1, 7, [40, 6], 0);

  expect(describeVerdict(await checkTraces({ lines }))).toMatch(/^UNCERTIFIED 23:/);
  expect(describeVerdict(await checkTraces({ lines: lines.slice(0, 22) }))).toBe("PASSED");
  expect((await checkTraces(filesOf(lines))).uncertified).toMatchObject([
    { file: expect.stringContaining("n3"), line: 2 },
  ]);
});

test("a request to join is not guessed to be a RequestVote, if another type is named so", async () => {
  const script = commitThree().commit(1, 1, [3, 1]);
  script.receive(
    script.send(1, 3, { type: "enrol_peer", term: 2, last_log_idx: 3, last_log_term: 0 }),
  );
  const { lines } = script;
  expect((await checkTraces({ lines })).malformed[0]).toMatchObject({
    problem: expect.stringContaining("enrol_peer=ignore"),
    command: expect.stringContaining("--write-mapping"),
  });
  expect(describeVerdict(await checkTraces({ lines }, { read: ["enrol_peer=ignore"] }))).toBe(
    "PASSED",
  );
});
