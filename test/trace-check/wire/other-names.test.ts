/** A wire trace under other names and numbers gets the verdict that it has under the format's. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf, verdictOf } from "../handlers/lines.ts";
import { confirmed, type Rewrite, rewritten, verified } from "./rewrite.ts";
import { EMPTY, entry, Script } from "./script.ts";

/** n1 commits two entries. In the unsafe twin, n2 rejects the second. */
function run(isSafe: boolean): readonly Line[] {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1, "x")]);
  const request = script.receive(script.append(1, 2, 1, [1, 1], [entry(1, "y")]));
  script.receive(isSafe ? script.agree(request) : script.reject(request));
  script.commit(1, 1, [2, 1]).apply(1, 1, "x");
  if (isSafe) script.accept(script.snapshot(1, 3, 1, [2, 1]));
  return script.elect(2, "3", 2, [isSafe ? 2 : 1, 1]).lines;
}

/** Renames fields, and types. */
const renamed =
  (names: Readonly<Record<string, string>>): Rewrite =>
  (message) =>
    JSON.parse(JSON.stringify(message).replace(/"(\w+)"/g, (_, it) => `"${names[it] ?? it}"`));

const withEntries = (rewrite: (entry: Line) => unknown) => (message: Line) => ({
  ...message,
  entries: message.entries?.map(rewrite),
});

const asOneReply: Rewrite = ({ voteGranted, success, ...message }) =>
  message.type.endsWith("Response")
    ? { ...message, type: "Nod", ok: voteGranted ?? success }
    : message;

const asStatus: Rewrite = ({ success, ...message }) =>
  success === undefined ? message : { ...message, status: success ? "fits" : "conflict" };

const LAB_NAMES = {
  prevLogIndex: "PreLogIdx",
  prevLogTerm: "PreLogTerm",
  entries: "Logs",
  leaderCommit: "LeaderCommitIndex",
  voteGranted: "Success",
  lastIncludedIndex: "LastIncludeIndex",
  lastIncludedTerm: "LastIncludeTerm",
};

test.each<[string, Rewrite, string[]?]>([
  ["the names of a lab", renamed(LAB_NAMES)],
  ["one type for all replies", asOneReply],
  [
    "replies with names that say nothing",
    renamed({ RequestVoteResponse: "Nod", AppendEntriesResponse: "Done", voteGranted: "ok" }),
  ],
  [
    "requests with other names",
    renamed({
      RequestVoteRequest: "AskVote",
      lastLogTerm: "lastTerm",
      AppendEntriesRequest: "Replicate",
      prevLogTerm: "prevTerm",
    }),
  ],
  [
    "a rejection in place of a success",
    ({ success, ...it }) => (success === undefined ? it : { ...it, reject: !success }),
  ],
  ["nested fields", ({ type, id, from, to, ...args }) => ({ type, id, from, to, args })],
  [
    "a tag in a wrapper",
    ({ type: kind, id, from, to, ...args }) => ({
      type: "raft",
      id,
      from,
      to,
      rpc: { kind, ...args },
    }),
  ],
  ["entries as pairs", withEntries(({ term, command }) => [term, command])],
  [
    "another name for an entry's term",
    withEntries(({ term, command }) => ({ TermReceived: term, Command: command })),
  ],
  ["a word for success", asStatus, ["success=status=fits"]],
  [
    "the next index",
    ({ prevLogIndex, ...it }) => ({ ...it, next: prevLogIndex + 1 || undefined }),
    ["prevLogIndex=next-1"],
  ],
  [
    "a field of entries that differs",
    (it) => withEntries((each) => ({ ...each, sentAs: it.id }))(it),
    ["entry.command=command"],
  ],
  [
    "a type that only the user knows",
    renamed({ InstallSnapshotRequest: "Image", lastIncludedIndex: "upTo" }),
    ["Image=InstallSnapshotRequest", "lastIncludedIndex=upTo"],
  ],
])(
  "%s: the safe run is certified once its names are stated, and its twin fails",
  async (_, rewrite, given = []) => {
    const lines = rewritten(run(true), rewrite);
    const guessing = await checkTraces({ lines }, { read: given });
    expect([verdictOf(guessing), guessing.certified]).toEqual(["passes", given.length > 0]);
    const read = await confirmed(lines, given);
    const report = await checkTraces({ lines }, { read });
    expect(report).toMatchObject({
      malformed: [],
      divergences: [],
      uncertified: [],
      certified: true,
    });
    expect(report.readAs).not.toEqual([]);
    expect((await checkTraces(filesOf(lines), { read })).certified).toBe(true);
    const inHeader = [{ ...lines[0], read }, ...lines.slice(1)];
    expect(await checkTraces({ lines: inHeader })).toMatchObject({
      uncertified: [],
      certified: true,
    });
    const twin = { lines: rewritten(run(false), rewrite) };
    expect(verdictOf(await checkTraces(twin, { read }))).toBe("IsCommitted");
    expect(verdictOf(await checkTraces(twin, { read: given }))).toMatch(
      given.length > 0 ? /^IsCommitted$/ : /would break IsCommitted/,
    );
  },
);

test("a message that only sounds like one of Raft's accuses nobody", async () => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  script.receive(script.send(3, 2, { type: "VoteProbe", term: 1, lastIdx: 7, lastTerm: 1 }));
  script.receive(script.send(3, 1, { type: "AppendCommandReply", term: 1, success: true }));
  expect((await checkTraces(script)).certified).toBe(true);
});

test("a request may name its sender as the paper does, beside the end that its line names", async () => {
  const asInPaper = (receivedAs: (from: string) => string) =>
    run(true).map(({ sent, received, ...line }) => ({
      ...line,
      sent: sent && { ...sent, from: undefined, LeaderId: sent.from },
      received: received && { ...received, to: undefined, LeaderId: receivedAs(received.from) },
    }));
  expect((await checkTraces({ lines: asInPaper((from) => from) })).certified).toBe(true);
  const { unread } = await checkTraces({ lines: asInPaper(() => "n3") });
  expect(unread.map(({ kind }) => kind)).toContain("the field LeaderId of the message");
});

test("a type can be ignored, and a flag can mark a pre-vote", async () => {
  const script = new Script().elect(1, "2", 1).elect(3, "2", 1);
  const asPoll: Rewrite = (it) =>
    it.from === "n3"
      ? { ...it, type: "Poll", dry: true }
      : it.to === "n3"
        ? { ...it, type: "Polled" }
        : it;
  const lines = rewritten(script.lines, asPoll);
  expect((await checkTraces({ lines })).malformed[0]?.command).toContain("--read Poll=PreVote");
  expect(verdictOf(await checkTraces({ lines }, { read: ["preVote=false"] }))).toBe("VoteIsFree");
  for (const read of [["preVote=dry"], ["Poll=ignore", "Polled=ignore"]])
    expect((await checkTraces({ lines }, { read: await confirmed(lines, read) })).certified).toBe(
      true,
    );
});

test("an option or the header can give a name of the format another meaning", async () => {
  const read = ["leaderCommit=leaderCommit-1"];
  const [header, ...lines] = rewritten(run(true), (it) => ({
    ...it,
    leaderCommit: it.leaderCommit + 1 || undefined,
  }));
  expect((await checkTraces({ lines: [header as Line, ...lines] }, { read })).certified).toBe(true);
  expect((await checkTraces({ lines: [{ ...header, read }, ...lines] })).certified).toBe(true);
});

test("a pass names a field that may be there under another name, and a correction that fits nothing", async () => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  const lines = rewritten(script.lines, renamed({ leaderCommit: "decided" }));
  expect((await checkTraces({ lines })).notes[0]).toContain("leaderCommit=decided");
  expect(
    (await checkTraces({ lines }, { read: ["leaderCommit=decidd"] })).uncertified[0]?.reason,
  ).toContain("leaderCommit=decidd fits nothing in the trace. Did you mean decided?");
  await expect(checkTraces({ lines }, { read: ["leaderComit=x"] })).rejects.toThrow("leaderCommit");
});

test("a failure has the program's own names", async () => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  script.copy(1, "3", 1, [1, 1], [entry(1)]);
  const lines = rewritten(script.lines, renamed({ ...LAB_NAMES, success: "Success" }));
  const [failure] = (await checkTraces({ lines }, { read: await confirmed(lines) })).divergences;
  expect(failure?.instead).toBe(
    "It should reject the request unless its entry at PreLogIdx has the term PreLogTerm.",
  );
  expect(failure?.event).toContain("Success true");
});

const NO_OP = { term: 1, command: null };

/** n1 has the entries no-op, x, no-op and y, and n2 acknowledges so many of them. */
function withEmptyEntries(acknowledged: number): Script {
  const entries = [NO_OP, entry(1, "x"), NO_OP, entry(1, "y")];
  const script = new Script().elect(1, "2", 1);
  script.append(1, 3, 1, EMPTY, entries);
  script.copy(1, "2", 1, EMPTY, entries.slice(0, acknowledged));
  return script.copy(1, "2", 1, [acknowledged, 1], [], acknowledged);
}

test.each<[string, Script, string]>([
  ["all agree", withEmptyEntries(4).apply(1, 1, "x").apply(1, 2, "y").apply(2, 1, "x"), "passes"],
  ["a command is not committed", withEmptyEntries(3).apply(1, 1, "x").apply(1, 2, "y"), "MayApply"],
  ["a command has the number of another", withEmptyEntries(4).apply(1, 1, "y"), "MayApply"],
  [
    "only one server counts them",
    withEmptyEntries(4).apply(1, 1, "x").apply(2, 2, "x"),
    "MayApply",
  ],
  [
    "a command comes twice",
    withEmptyEntries(4).apply(1, 1, "x").apply(1, 1, "x"),
    "AppliedInOrder",
  ],
])("applied commands without the empty entries, if %s", async (_, script, verdict) => {
  const report = await checkTraces(script);
  expect([verdictOf(report), report.certified]).toEqual([verdict, verdict === "passes"]);
});

test("the kernel alone reads a trace by its stored table, and lists that table", async () => {
  const lines = rewritten(run(true), asOneReply);
  expect(await verified(lines, lines)).toMatchObject({
    isCertified: true,
    readAs: expect.arrayContaining([
      { place: "message", logged: "ok of Nod after RequestVoteRequest", name: "voteGranted" },
    ]),
  });
  const rejecting = rewritten(lines, (it) => (it.ok ? { ...it, ok: false } : it));
  expect(await verified(lines, rejecting)).toMatchObject({ isCertified: false });
});

test("a certificate cannot leave a command uncounted, even behind a snapshot", async () => {
  const applying = (number: number) => {
    const script = new Script()
      .elect(1, "2", 1)
      .copy(1, "23", 1, EMPTY, [entry(1, "x"), entry(1, "y")]);
    script.accept(script.snapshot(1, 3, 1, [1, 1]));
    return script.copy(1, "3", 1, [2, 1], [], 2).apply(3, number, "y").lines;
  };
  const change = (it: Line) => ({ ...it, numbering: { ...it.numbering, uncounted: [1] } });
  expect(await verified(applying(2), applying(2))).toMatchObject({ isCertified: true });
  expect(await verified(applying(2), applying(1), change)).toMatchObject({
    reason: "the state machine did not get entry 1 in its turn",
  });
});
