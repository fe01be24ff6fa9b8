/** A value that shows a fault is misread or not read. Such a trace gets no certificate. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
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
  [{ status: "ok" }, "status=ok", "status=okk", "status=okk fits nothing"],
  [{ agreed: true }, "agreed", "agred", "Did you mean agreed?"],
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
  expect(await outcomeOf(lines(1))).toContain(read);
  expect(await outcomeOf(lines(1), read)).toBe("IsCommitted");
  expect(await outcomeOf(lines(2), read)).toBe("certified");
  expect(await outcomeOf(lines(2), "matchIndex=matchIndex")).toBe("certified");
});

test.each([
  ["acked", (index: number) => ({ acked: index })],
  ["reach.0", (index: number) => ({ reach: [index, "entries"] })],
])("an index under the unlike name %s hides no commit beyond it", async (path, fieldsOf) => {
  const lines = (index: number) => {
    const script = elected();
    const request = script.append(1, 2, 1, EMPTY, [entry(1)]);
    return script.accept(request, fieldsOf(index)).commit(1, 1, [1, 1]).lines;
  };
  expect(await outcomeOf(lines(0))).toContain(`matchIndex=${path}`);
  expect(await outcomeOf(lines(0), `matchIndex=${path}`)).toBe("IsCommitted");
  expect(await outcomeOf(lines(1), `matchIndex=${path}`)).toBe("certified");
});

/** n1 sends an entry twice, and no server acknowledges it. `fieldsOf` logs the commit index. */
function commitsAlone(commit: number, fieldsOf: (commit: number, to: string) => Line) {
  const script = elected();
  script.append(1, 2, 1, EMPTY, [entry(1)]);
  script.append(1, 3, 1, EMPTY, [entry(1)], commit);
  return rewritten(script.lines, ({ leaderCommit, ...it }) =>
    leaderCommit === undefined ? it : { ...it, ...fieldsOf(leaderCommit, it.to) },
  );
}

test("an object that is named commit hides no early commit", async () => {
  const lines = (commit: number) => commitsAlone(commit, (index) => ({ commit: { index } }));
  expect(await outcomeOf(lines(1))).toContain("leaderCommit=commit.index");
  expect(await outcomeOf(lines(1), "leaderCommit=commit.index")).toBe("IsCommitted");
  expect(await outcomeOf(lines(0))).toBe("certified");
});

test.each([Number, String])("a second name hides no early commit beside the first", async (as) => {
  const both = (index: number, to: string) => ({
    decided: as(index),
    leaderCommit: to === "n2" ? 0 : null,
  });
  expect(await outcomeOf(commitsAlone(1, both))).toContain("would break IsCommitted");
  expect(await outcomeOf(commitsAlone(0, both))).toBe("certified");
});

test("the kernel alone certifies no early commit under an unlike name", async () => {
  const lines = (commit: number) => commitsAlone(commit, (decided) => ({ decided }));
  const safe = commitsAlone(0, () => ({}));
  expect(await verified(lines(0), lines(0))).toMatchObject({ isCertified: true });
  expect(await verified(safe, lines(1))).toMatchObject({
    reason: expect.stringContaining("does not say what decided"),
  });
});

test("a field is another one if it differs from the field beside it", async () => {
  const timed = (commit: number) =>
    commitsAlone(commit, (index, to) =>
      to === "n2" ? { leaderCommit: 0, time: 17 } : { leaderCommit: index || null, time: 18 },
    );
  expect(await outcomeOf(timed(0))).toBe("certified");
  expect(await outcomeOf(timed(1))).toBe("IsCommitted");
});

test.each([
  ["Success", "success=success"],
  ["ok", "success=ok"],
])("a rejection may have only a flag of its own, if %s is stated", async (name, read) => {
  const lines = (isAccepted: boolean) => {
    const script = elected();
    script.accept(script.append(1, 2, 1, EMPTY, [entry(1)]));
    script.accept(script.append(1, 3, 1, EMPTY, [entry(1), entry(1)]));
    script.accept(script.append(1, 2, 1, [1, 1], [entry(1)]), { conflict: true });
    return rewritten(script.commit(1, 1, [2, 1]).lines, ({ success, ...it }) => {
      const rejects = it.conflict || (it.from === "n3" && !isAccepted);
      return success && !rejects ? { ...it, [name]: true } : it;
    });
  };
  expect(await outcomeOf(lines(true))).not.toBe("certified");
  expect(await outcomeOf(lines(true), read)).toBe("certified");
  expect(await outcomeOf(lines(false), read)).toBe("IsCommitted");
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
    expect(await outcomeOf(lines(1))).toContain(`leaderCommit=${name}`);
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
  expect(await outcomeOf(lines(1))).toBe("IsCommitted");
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
  const ignoring = lines(0, { read: ["matchIndex=matchIndex"] });
  expect(await verified(ignoring, lines(0, header))).toMatchObject({
    reason: expect.stringContaining("the index in a message is 0"),
  });
});

test("a correction for one type hides no early commit in another type", async () => {
  const lines = (commit: number) =>
    commitsAlone(commit, (index, to) =>
      to === "n2" ? { type: "append", commitIdx: index } : { type: "heartbeat", decided: index },
    );
  const read = ["append", "heartbeat"].map((name) => `${name}=AppendEntriesRequest`);
  read.push("append:leaderCommit=commitIdx");
  expect(await outcomeOf(lines(1), ...read)).toContain("leaderCommit=decided");
  read.push("heartbeat:leaderCommit=decided");
  expect(await outcomeOf(lines(1), ...read)).toBe("IsCommitted");
  expect(await outcomeOf(lines(0), ...read)).toBe("certified");
});

test("a correction for entries hides no second name of their list", async () => {
  const lines = (name: string) => {
    const script = elected();
    script.append(1, 2, 1, EMPTY, [entry(1, "x")]);
    script.append(1, 3, 1, EMPTY, [entry(1, "y")]);
    return rewritten(script.lines, (it) =>
      it.to === "n3" && it.entries ? { ...it, entries: undefined, [name]: it.entries } : it,
    );
  };
  expect(await outcomeOf(lines("batch"), "entry.command=command")).toContain("entries=batch");
  expect(await outcomeOf(lines("entries"), "entry.command=command")).toBe("LogMatching");
});

test("entries=entries leaves the corrections for entries in force", async () => {
  const lines = (second: string) => {
    const script = elected();
    script.append(1, 2, 1, EMPTY, [entry(1, "x")]);
    script.append(1, 3, 1, EMPTY, [entry(1, second)]);
    return rewritten(script.lines, ({ entries, ...it }) =>
      entries ? { ...it, Entries: [{ ...entries[0], seenBy: it.to }] } : it,
    );
  };
  const read = ["entry.command=command", "entries=entries"];
  expect(await outcomeOf(lines("x"), ...read)).toBe("certified");
  expect(await outcomeOf(lines("y"), ...read)).toBe("LogMatching");
});

test("no advice replaces a correction whose field is always left out", async () => {
  const advice = await outcomeOf(
    commitsAlone(0, () => ({ round: 7 })),
    "leaderCommit=decided",
  );
  expect(advice).toContain("leaderCommit");
  expect(advice).not.toContain("leaderCommit=leaderCommit");
});
