/** A value that shows a fault is misread or not read. Such a trace gets no certificate. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { verdictOf } from "../handlers/lines.ts";
import { rewritten, verified } from "./rewrite.ts";
import { EMPTY, entry, Script } from "./script.ts";

/** "certified", the broken rule, or the reason why there is no certificate. */
async function outcomeOf(lines: readonly Line[], ...read: string[]): Promise<string> {
  const report = await checkTraces({ lines }, { read });
  return report.certified ? "certified" : (report.uncertified[0]?.reason ?? verdictOf(report));
}

const elected = (header = {}) => new Script("123", header).elect(1, "2", 1);

/** n2 votes for n1, and then for n3. In the unsafe twin, both votes are of one term. */
function votes(isSafe: boolean, flag: Line): readonly Line[] {
  const script = new Script();
  script.accept(script.ask(1, 2, 1));
  script.accept(script.ask(3, 2, isSafe ? 2 : 1));
  return rewritten(script.lines, ({ voteGranted, ...it }) =>
    voteGranted ? { ...it, ...flag } : it,
  );
}

test.each([
  [{ status: "ok" }, "status=ok", "status=okk", "no message has the word"],
  [{ agreed: true }, "agreed", "agred", "--read voteGranted=agreed"],
])("a misspelled correction for %j hides no second vote", async (flag, right, wrong, reason) => {
  expect(await outcomeOf(votes(false, flag), `voteGranted=${wrong}`)).toContain(reason);
  expect(await outcomeOf(votes(false, flag), `voteGranted=${right}`)).toBe("VoteIsFree");
  expect(await outcomeOf(votes(true, flag), `voteGranted=${right}`)).toBe("certified");
});

test("a nested matchIndex hides no commit beyond it", async () => {
  const lines = (matchIndex: number) => {
    const script = elected();
    const request = script.append(1, 2, 1, EMPTY, [entry(1, "x"), entry(1, "y")]);
    return script.accept(request, { result: { matchIndex } }).commit(1, 1, [2, 1]).lines;
  };
  const read = "matchIndex=result.matchIndex";
  expect(await outcomeOf(lines(1))).toContain(`--read ${read}`);
  expect(await outcomeOf(lines(1), read)).toBe("IsCommitted");
  expect(await outcomeOf(lines(2), read)).toBe("certified");
  expect(await outcomeOf(lines(2), "matchIndex=matchIndex")).toBe("certified");
});

test.each(["commitIdx", "commit", "decided"])(
  "%s as a second name of leaderCommit hides no early commit",
  async (name) => {
    const lines = (commit: number) => {
      const script = elected();
      script.append(1, 2, 1, EMPTY, [entry(1)]);
      script.append(1, 3, 1, EMPTY, [entry(1)], commit);
      return rewritten(script.lines, (it) =>
        it.to === "n3" ? { ...it, leaderCommit: undefined, [name]: it.leaderCommit } : it,
      );
    };
    expect(await outcomeOf(lines(1))).toContain(`If ${name} is that field, log it under one name`);
    expect(await outcomeOf(lines(0))).toBe("certified");
  },
);

test("a correction for the second name hides no early commit under the first", async () => {
  const lines = (commit: number) => {
    const script = elected({ read: ["leaderCommit=decided"] });
    script.append(1, 2, 1, EMPTY, [entry(1)], commit);
    script.append(1, 3, 1, EMPTY, [entry(1)]);
    return rewritten(script.lines, (it) =>
      it.to === "n3" ? { ...it, leaderCommit: undefined, decided: 0 } : it,
    );
  };
  expect(await outcomeOf(lines(1))).toContain("log it under one name");
  expect(await outcomeOf(lines(0))).toBe("certified");
});

test("the kernel alone applies the corrections of the header", async () => {
  const lines = (acked: number, header = {}) => {
    const script = elected(header);
    return script.accept(script.append(1, 2, 1, EMPTY, [entry(1)]), { acked }).commit(1, 1, [1, 1])
      .lines;
  };
  const header = { read: ["matchIndex=acked"] };
  expect(await verified(lines(1, header), lines(1, header))).toMatchObject({ isCertified: true });
  expect(await verified(lines(0), lines(0, header))).toMatchObject({
    reason: expect.stringContaining("does not apply matchIndex=acked"),
  });
});
