/** Names that invite a wrong guess. None may certify an unsafe trace, or accuse a correct one. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { verdictOf } from "../handlers/lines.ts";
import { confirmed, type Rewrite, rewritten } from "./rewrite.ts";
import { EMPTY, entry, Script } from "./script.ts";

/** The broken rule, or else how the check ends. */
async function outcomeOf(lines: readonly Line[], read: string[] = []): Promise<string> {
  const report = await checkTraces({ lines }, { read });
  if (report.malformed.length > 0)
    return /would break \w+/.exec(verdictOf(report))?.[0] ?? "no verdict";
  if (report.divergences.length > 0) return verdictOf(report);
  return report.certified ? "certified" : "uncertified";
}

const elected = () => new Script().elect(1, "2", 1);
const nested: Rewrite = ({ type, id, from, to, ...args }) => ({ type, id, from, to, args });

/** n2 rejects an entry, after a message of this type with the request's id. */
function rejectionAfter(other: Line, commits: boolean): readonly Line[] {
  const script = elected();
  script.append(1, 2, 1, EMPTY, [entry(1, "x")]);
  const request = script.receive(script.append(1, 2, 1, [1, 1], [entry(1, "y")]));
  script.receive(script.send(2, 1, { id: request.id, term: 1, ...other }));
  script.receive(script.reject(request));
  return (commits ? script.commit(1, 1, [2, 1]) : script).lines;
}

test.each([
  { type: "Delivered", ok: true },
  { type: "ReadIndexReply", success: true },
])("%j with the id of a request is not its reply, beside the real one", async (other) => {
  expect(await outcomeOf(rejectionAfter(other, false))).toBe("certified");
  expect(await outcomeOf(rejectionAfter(other, true))).toBe("IsCommitted");
});

test("of two unknown replies to one request, the user must choose", async () => {
  const lines = (commits: boolean) =>
    rewritten(rejectionAfter({ type: "Delivered", ok: true }, commits), ({ success, ...it }) =>
      success === undefined ? it : { ...it, type: "Done", ok: success },
    );
  expect(await outcomeOf(lines(false))).toBe("uncertified");
  expect(await outcomeOf(lines(true))).toMatch(/no verdict|would break/);
  const read = await confirmed(lines(false), ["Delivered=ignore"]);
  expect(await outcomeOf(lines(false), read)).toBe("certified");
  expect(await outcomeOf(lines(true), read)).toBe("IsCommitted");
});

test("an unknown reply beside the format's own is neither counted nor held against the leader", async () => {
  const script = elected().copy(1, "3", 1, EMPTY, []);
  script.accept(script.append(1, 2, 1, EMPTY, [entry(1)]), { type: "Done" }).commit(1, 1, [1, 1]);
  expect(await outcomeOf(script.lines)).toBe("no verdict");
  expect(await outcomeOf(script.lines, ["Done=AppendEntriesResponse"])).toBe("certified");
});

test("the reply to a request that is not read is not read either", async () => {
  const script = elected();
  const probe = script.send(3, 2, { type: "VoteProbe", term: 1, lastIdx: 0, lastTerm: 0 });
  script.accept(probe, { type: "Nod", success: undefined, ok: true });
  const lines = rewritten(script.lines, ({ voteGranted, ...it }) =>
    voteGranted ? { ...it, type: "Nod", ok: true } : it,
  );
  expect(await outcomeOf(lines)).toBe("uncertified");
  expect(await confirmed(lines)).not.toContainEqual(expect.stringContaining("VoteProbe"));
});

test("a nested field that is left out while it is 0 is read when it appears", async () => {
  const script = elected();
  for (let count = 0; count < 205; count++) script.append(1, 2, 1, EMPTY);
  script.copy(1, "2", 1, EMPTY, [entry(1)]).append(1, 2, 1, [1, 1], [entry(1)], 2);
  const lines = rewritten(script.lines, (it) =>
    nested(Object.fromEntries(Object.entries(it).filter(([, v]) => v && `${v}` !== ""))),
  );
  expect(await outcomeOf(lines)).toBe("would break IsCommitted");
});

test("a call that has succeeded is not an acknowledgement, if a word or a flag beside it rejects", async () => {
  const append = elected();
  append.receive(append.reject(append.receive(append.append(1, 2, 1, EMPTY, [entry(1)]))));
  const withWord = rewritten(append.commit(1, 1, [1, 1]).lines, ({ success, ...it }) =>
    success === undefined ? it : { ...it, ok: true, status: "rejected" },
  );
  expect(await outcomeOf(withWord)).toBe("would break IsCommitted");
  expect(JSON.stringify(await checkTraces({ lines: withWord }))).not.toContain("success=ok");
  const vote = new Script();
  vote.receive(vote.reject(vote.receive(vote.ask(1, 2, 1))));
  const withFlag = rewritten(vote.commit(1, 1, EMPTY).lines, ({ voteGranted, ...it }) =>
    voteGranted === undefined ? it : { ...it, success: true, agreed: false },
  );
  expect(await outcomeOf(withFlag)).toBe("would break IsMajority");
  expect(await outcomeOf(withFlag, ["voteGranted=agreed"])).toBe("IsMajority");
});

test("matchIndex and done are read beside the other nested fields", async () => {
  const partial = elected();
  partial.accept(partial.append(1, 2, 1, EMPTY, [entry(1, "x"), entry(1, "y")]), { matchIndex: 1 });
  expect(await outcomeOf(rewritten(partial.commit(1, 1, [2, 1]).lines, nested))).toBe(
    "would break IsCommitted",
  );
  const chunk = elected().copy(1, "2", 1, EMPTY, [entry(1)]);
  const fields = { term: 1, lastIncludedIndex: 1, lastIncludedTerm: 1, done: false };
  chunk.accept(chunk.send(1, 3, { type: "InstallSnapshotRequest", ...fields })).ask(3, 2, 2);
  const lines = rewritten(chunk.lines, nested);
  expect(await outcomeOf(lines, await confirmed(lines))).toBe("certified");
});

test("a follower that asks for a snapshot sends none", async () => {
  const script = elected().copy(1, "2", 1, EMPTY, [entry(1)]);
  script.send(2, 1, { type: "RequestSnapshot", term: 1, lastIndex: 1, lastTerm: 1 });
  expect(await outcomeOf(script.lines)).toBe("certified");
});

test("an unknown flag in a guessed RequestVote accuses nobody", async () => {
  const lines = rewritten(elected().elect(3, "2", 1).lines, (it) => {
    const { lastLogTerm, voteGranted, ...rest } = it;
    if (voteGranted) return { ...rest, type: "Nod", ok: true };
    return { ...rest, type: "AskVote", lastTerm: lastLogTerm, dryRun: it.from === "n3" };
  });
  expect(await outcomeOf(lines)).toBe("uncertified");
  expect(await confirmed(lines)).toContain("AskVote:preVote=dryRun");
  expect(await outcomeOf(lines, ["preVote=false"])).toBe("would break VoteIsFree");
});

test("a misspelled entry.command does not make all entries equal", async () => {
  const script = elected().copy(1, "2", 1, EMPTY, [{ term: 1, data: "x" }]);
  const { lines } = script.copy(1, "3", 1, EMPTY, [{ term: 1, data: "y" }]);
  const report = await checkTraces({ lines }, { read: ["entry.command=dta"] });
  expect(verdictOf(report)).toContain("entry.command=dta fits nothing");
  expect(await outcomeOf(lines, ["entry.command=operation"])).toBe("uncertified");
});

test("a pass gets no certificate while a field may be there under another name", async () => {
  const script = elected();
  script.append(1, 2, 1, EMPTY, [entry(1)], 1);
  const lines = rewritten(script.lines, ({ leaderCommit: decided, ...it }) => ({ ...it, decided }));
  expect(await outcomeOf(lines)).toBe("would break IsCommitted");
  expect(await outcomeOf(lines, ["leaderCommit=decidd"])).toBe("no verdict");
  expect(await outcomeOf(lines, ["leaderCommit=decided"])).toBe("IsCommitted");
  expect(await outcomeOf(lines, ["leaderCommit=leaderCommit"])).toBe("certified");
});

test("nor does it get one if the messages have too many forms to recognise them", async () => {
  const script = elected();
  for (let count = 0; count <= 300; count++) script.send(1, 2, { type: "Ping", tag: `t${count}` });
  script.send(1, 2, { type: "AppendEntriesRequest", term: 1, LeaderCommitIndex: 1 });
  expect(await outcomeOf(script.lines)).toBe("uncertified");
});

/** n1 commits an entry that n2 has rejected with these fields. */
function rejectedWith(fields: Line): readonly Line[] {
  const script = elected();
  script.receive(script.reject(script.receive(script.append(1, 2, 1, EMPTY, [entry(1)]))));
  return rewritten(script.commit(1, 1, [1, 1]).lines, ({ success, ...it }) =>
    success === undefined ? it : { ...it, ...fields },
  );
}

test.each([
  { ok: true, error: "log too short" },
  { ok: true, code: 409 },
  { rejected: false, conflictIndex: 1 },
  { rpc: { success: true }, result: { appended: false } },
  { type: "Delivered", ok: true },
])("no guess certifies a commit after the rejection %j", async (fields) => {
  expect(await outcomeOf(rejectedWith(fields))).toMatch(/^(uncertified|would break IsCommitted)$/);
});

test("a correction that fits nothing makes no reply positive, and no two entries equal", async () => {
  const lines = rejectedWith({ type: "Done", failed: true });
  expect(await outcomeOf(lines, [`Done=${ACK}`, "success=!faild"])).toBe("no verdict");
  expect(await outcomeOf(lines, [`Done=${ACK}`, "success=!failed"])).toBe("IsCommitted");
  const script = elected().copy(1, "2", 1, EMPTY, [{ term: 1, op: "set", value: 1 }]);
  script.copy(1, "3", 1, EMPTY, [{ term: 1, op: "set", value: 2 }]);
  expect(await outcomeOf(script.lines, ["entry.command=op,valeu"])).toBe("no verdict");
});

test("a longer tuple is compared, however many pairs follow it", async () => {
  const entries = (value: string) => [[1, "set", value], ...Array(8).fill([1, "get"])];
  const script = elected().copy(1, "2", 1, EMPTY, entries("a"));
  expect(await outcomeOf(script.copy(1, "3", 1, EMPTY, entries("b")).lines)).toBe(
    "would break LogMatching",
  );
});

test("a setting inside a message of the format makes it no pre-vote", async () => {
  const withSetting = (script: Script) =>
    rewritten(script.lines, (it) => ({ ...it, options: { preVote: true } }));
  expect(await outcomeOf(withSetting(elected().elect(3, "2", 1)))).toBe("VoteIsFree");
  const script = elected().copy(1, "2", 1, EMPTY, [entry(1)]);
  script.send(1, 2, { type: "Ping" });
  expect(await outcomeOf(withSetting(script))).toBe("certified");
});

test.each([["1"], [[1, 1]]])("an unknown field with %j may be the commit", async (decided) => {
  const script = elected();
  script.append(1, 2, 1, EMPTY, [entry(1)], 1);
  const lines = rewritten(script.lines, ({ leaderCommit, ...it }) =>
    leaderCommit ? { ...it, decided } : it,
  );
  expect(await outcomeOf(lines)).toBe("would break IsCommitted");
});

test("a reply that cannot be read may be a second vote", async () => {
  const script = elected();
  script.accept(script.ask(3, 2, 1), { type: "Nod", voteGranted: undefined, ok: 1 });
  expect(await outcomeOf(rewritten(script.lines, (it) => it))).toBe("uncertified");
});

const ACK = "AppendEntriesResponse";
