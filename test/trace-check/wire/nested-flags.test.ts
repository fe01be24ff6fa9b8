/** `preVote` and `done` are found wherever a program puts them. */
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { verdictOf } from "../handlers/lines.ts";
import { confirmed, type Rewrite, rewritten } from "./rewrite.ts";
import { EMPTY, entry, Script } from "./script.ts";

const ENVELOPES: Readonly<Record<string, Rewrite>> = {
  "beside the term": ({ type, id, from, to, ...c }) => ({ type, id, from, to, c }),
  "without the term": ({ type, id, from, to, term, ...parcel }) => ({
    type,
    id,
    from,
    to,
    term,
    parcel,
  }),
  "below the other fields": ({ preVote, phase, done, ...it }) => ({
    ...it,
    parcel: { options: { preVote, phase, done } },
  }),
};

/** The broken rule, or else how the check ends, after the user has confirmed the proposal. */
async function findOutcome(lines: readonly Line[]): Promise<string> {
  const report = await checkTraces({ lines }, { read: await confirmed(lines) });
  if (report.malformed.length > 0) return "no verdict";
  if (report.divergences.length > 0) return verdictOf(report);
  return report.certified ? "certified" : "uncertified";
}

/** n2 says yes to n1, and then to n3. The messages of each round get further fields. */
function voteTwice(first: Line, second: Line): readonly Line[] {
  return rewritten(new Script().elect(1, "2", 1).elect(3, "2", 1).lines, (it) => ({
    ...it,
    ...([it.from, it.to].includes("n3") ? second : first),
  }));
}

describe.each(Object.entries(ENVELOPES))("in an envelope, %s", (_, wrap) => {
  const check = (lines: readonly Line[]) => findOutcome(rewritten(lines, wrap));

  test.each([
    [{ preVote: false }, { preVote: true }],
    [{}, { preVote: true }],
    [{ preVote: 0 }, { preVote: 1 }],
    [{ phase: "real" }, { phase: "pre" }],
  ])("%j is a vote, and %j is none", async (real, pre) => {
    expect(await check(voteTwice(real, pre))).toBe("certified");
    expect(await check(voteTwice(real, real))).toBe("VoteIsFree");
  });

  test("a setting with that name clears no second vote", async () => {
    const setting = { settings: { preVote: true } };
    expect(await check(voteTwice(setting, setting))).toBe("VoteIsFree");
  });

  test("a chunk is no whole snapshot", async () => {
    const outcomeWith = (done: boolean) => {
      const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
      const fields = { term: 1, lastIncludedIndex: 1, lastIncludedTerm: 1, done };
      script.accept(script.send(1, 3, { type: "InstallSnapshotRequest", ...fields })).ask(3, 2, 2);
      return check(script.lines);
    };
    expect(await outcomeWith(false)).toBe("certified");
    expect(await outcomeWith(true)).not.toBe("certified");
  });
});

test.each(["beside the term", "without the term"])(
  "a run with only pre-votes is not accused, %s",
  async (name) => {
    const lines = voteTwice({ preVote: true }, { preVote: true });
    expect(await findOutcome(rewritten(lines, ENVELOPES[name] as Rewrite))).not.toBe("VoteIsFree");
  },
);

test("a request with preVote is not taken for one with a previous entry", async () => {
  const types: Line = { RequestVoteRequest: "Canvass", RequestVoteResponse: "Ballot" };
  const lines = rewritten(
    voteTwice({ preVote: false }, { preVote: true }),
    ({ type, id, from, to, ...parcel }) => ({ type: types[type], id, from, to, parcel }),
  );
  expect(await confirmed(lines)).toContain("Canvass=RequestVoteRequest");
  expect(await findOutcome(lines)).toBe("certified");
});
