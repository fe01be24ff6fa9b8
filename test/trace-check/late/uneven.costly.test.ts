/** The lines of each server begin at a different moment. */

import { describe, expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf, HEADER } from "../handlers/lines.ts";
import { entry, Script } from "../wire/script.ts";
import { describeVerdict } from "./cuts.ts";

/** n1 commits the entry behind this index with n2. */
function writeRound(index: number, { hasStates }: { hasStates: boolean }): Line[] {
  const script = new Script();
  script.accept(script.append(1, 2, 7, [index, 7], [entry(7)], index), { matchIndex: index + 1 });
  const [send, receipt, reply, count] = script.lines.slice(1) as [Line, Line, Line, Line];
  if (!hasStates) return [send, receipt, reply, count];

  const state = {
    currentTerm: 7,
    role: "Leader",
    log: [index + 1, [entry(7)]],
    commitIndex: index,
  };
  return [
    { ...send, sent: [send.sent], state: { ...state, matchIndex: { n2: index } } },
    { ...receipt, sent: [reply.sent], state: { ...state, role: "Follower" } },
    { ...count, state: { ...state, commitIndex: index + 1 } },
  ];
}

describe.each([
  ["messages", false],
  ["calls", true],
])("in a trace of %s", (_, hasStates) => {
  /** The lines of one server lack the first twelve of fifteen rounds. */
  function beginLate(late: string): Line[] {
    const rounds = Array.from({ length: 15 }, (_, round) =>
      writeRound(40 + round, { hasStates }).filter(({ server }) => server !== late || round >= 12),
    );
    return [{ ...(hasStates ? HEADER : new Script().lines[0]), lateStart: true }, ...rounds.flat()];
  }

  test.each(["n1", "n2"])("%s may begin many commits later", async (late) => {
    for (const trace of [{ lines: beginLate(late) }, filesOf(beginLate(late))]) {
      const report = await checkTraces(trace);
      expect(describeVerdict(report)).toBe("PASSED");
      if (late === "n2") expect(report.assumed?.join()).toContain("before the first line of n2");
    }
  });

  test.each([
    ["a commit without its reply", ({ received }: Line) => received?.matchIndex === 51, "received"],
    [
      "its reply to an entry that nobody has sent",
      ({ sent }: Line) => [sent].flat()[0]?.prevLogIndex === 50,
      "sent",
    ],
    [
      "a missing request after its first line",
      ({ received }: Line) => received?.prevLogIndex === 53,
      "received",
    ],
  ])("a late follower does not excuse %s", async (_, isChosen, field) => {
    const lines = beginLate("n2").flatMap((line) => {
      if (!isChosen(line)) return line;
      return hasStates ? { ...line, [field]: undefined } : [];
    });
    for (const trace of [{ lines }, filesOf(lines)])
      expect(describeVerdict(await checkTraces(trace))).toMatch(/^(FAILED|UNCERTIFIED)/);
  });
});
