/** The messages of many authors are read as the same wire trace, or an error gives a remedy. */
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readingLines } from "../../../src/cli/fuzz/maelstrom-reading.ts";
import { checkMessages } from "../../../src/fuzz/maelstrom/checkers.ts";
import { Dialect } from "../../../src/fuzz/maelstrom/reading/dialect.ts";
import { type LoggedLine, writeWireTrace } from "../../../src/fuzz/maelstrom/reading/wire-trace.ts";
import { LinesFile } from "../../../src/fuzz/maelstrom/run-folder.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import type { Json } from "./virtual.ts";

const folder = makeTemporaryFolder();

/** Each message goes from a to b, or back if it is in a list. It arrives at once. */
async function read(messages: readonly Json[], ...corrections: readonly string[]) {
  const dialect = new Dialect(corrections);
  const logged = messages.flatMap((message, index): LoggedLine[] => {
    const [from, to, body] = Array.isArray(message) ? ["b", "a", message[0]] : ["a", "b", message];
    const line = { t: 0, id: index + 1, body, type: dialect.learn(from, to, body).type };
    return [
      { ...line, event: "sent", server: from, peer: to },
      { ...line, event: "received", server: to, peer: from },
    ];
  });
  const lines: Json[] = [];
  const reading = await writeWireTrace(
    dialect,
    () => logged,
    (line) => lines.push(line),
  );
  return { ...reading, lines, sent: lines.flatMap(({ sent }) => sent ?? []) };
}

const op = { type: "write", key: 1, value: 2 };
const ASK = { type: "request_vote", term: 2, last_log_index: 3, last_log_term: 1 };
const VOTE = { type: "request_vote_res", term: 2, vote_granted: true };
const FIELDS = { term: 2, prev_log_index: 3, prev_log_term: 1, leader_commit: 0 };
const APPEND = { type: "append_entries", ...FIELDS, entries: [{ term: 2, op }] };
const ACK = { type: "append_entries_res", term: 2, success: true };
const SNAKE = [ASK, [VOTE], APPEND, [ACK]];

const EXPECTED = [
  { type: "RequestVoteRequest", id: 1, term: 2, lastLogIndex: 3, lastLogTerm: 1 },
  { type: "RequestVoteResponse", id: 1, term: 2, voteGranted: true },
  {
    type: "AppendEntriesRequest",
    id: 3,
    term: 2,
    prevLogIndex: 3,
    prevLogTerm: 1,
    leaderCommit: 0,
    entries: [{ term: 2, command: expect.stringContaining('"write"') }],
  },
  { type: "AppendEntriesResponse", id: 3, term: 2, success: true },
];

test("a rejection may be called IsVoted, and have term -1", async () => {
  const { sent, problems } = await read([ASK, [{ type: "VoteReply", Term: -1, IsVoted: false }]]);
  expect([problems, sent[1]]).toEqual([
    [],
    { ...EXPECTED[1], to: "a", term: 0, voteGranted: false },
  ]);
});

const respelled = (change: (json: string) => string) => JSON.parse(change(JSON.stringify(SNAKE)));
const wrapped = (wrap: (type: string, fields: Json) => Json) =>
  SNAKE.map((message: Json) => {
    const [{ type, ...fields }] = [message].flat();
    return Array.isArray(message) ? [wrap(type, fields)] : wrap(type, fields);
  });
const withEntries = (entries: Json) => [ASK, [VOTE], { ...APPEND, entries }, [ACK]];

test.each<[string, Json[]]>([
  ["snake case", SNAKE],
  ["kebab case", respelled((json) => json.replaceAll("_", "-"))],
  ["camel case", respelled((json) => json.replace(/_(.)/g, (_, first) => first.toUpperCase()))],
  ["replies with _ok", respelled((json) => json.replaceAll("_res", "_ok"))],
  ["replies with _result", respelled((json) => json.replaceAll("_res", "_result"))],
  ["replies with the type of their request", respelled((json) => json.replaceAll("_res", ""))],
  [
    "a rejection in place of a success",
    respelled((json) => json.replace('success":true', 'reject":false')),
  ],
  [
    "the sender's role before each name",
    [
      { type: "voteRequest", cTerm: 2, cLogLength: 3, cLastTerm: 1 },
      [{ type: "voteResponse", vTerm: 2, vVoteGranted: true }],
      {
        type: "logRequest",
        lTerm: 2,
        lPrefixLength: 3,
        lPrefixTerm: 1,
        lCommitLength: 0,
        lSuffix: APPEND.entries,
      },
      [{ type: "logResponse", follower_term: 2, fAck: 4, fSuccess: true }],
    ],
  ],
  [
    "common spelling mistakes",
    respelled((json) => json.replace("success", "sucess").replace("leader_commit", "commited")),
  ],
  ["nested fields", wrapped((type, args) => ({ type, args }))],
  [
    "the place in the log as an object with its own term",
    [
      { type: ASK.type, current_term: 2, last_log: { index: 3, term: 1 } },
      [VOTE],
      { type: APPEND.type, leader_term: 2, prev: { index: 3, term: 1 }, entries: APPEND.entries },
      [ACK],
    ],
  ],
  ["a tag in a wrapper", wrapped((kind, fields) => ({ type: "raft", rpc: { kind, ...fields } }))],
  ["a variant as Rust writes it", wrapped((type, fields) => ({ type: "raft", [type]: fields }))],
  ["entries as pairs", withEntries([[2, op]])],
  ["entries as triples", withEntries([[4, 2, op]])],
  ["a tuple with a number below the previous term", withEntries([[0, op, 2]])],
  ["one entry without a list", withEntries({ term: 2, op })],
  [
    "one type for all replies",
    [
      { ...ASK, msg_id: 7 },
      [{ type: "ok", in_reply_to: 7, ok: true }],
      { ...APPEND, msg_id: 8 },
      [{ type: "ok", in_reply_to: 8, ok: true }],
    ],
  ],
  [
    "replies whose names say nothing, to requests whose names say nothing",
    [
      { ...ASK, type: "canvass", msg_id: 7 },
      [{ type: "nod", in_reply_to: 7, term: 2, granted: true }],
      { ...APPEND, type: "sync", msg_id: 8 },
      [{ type: "synced", in_reply_to: 8, term: 2, success: true }],
    ],
  ],
  ["an entry's term under a longer name", withEntries([{ TermReceived: 2, op }])],
  [
    "one struct for all messages",
    wrapped((type, fields) => ({ ...ASK, ...VOTE, ...APPEND, ...ACK, ...fields, type })),
  ],
  ["zero left out, as in Go", respelled((json) => json.replace('"leader_commit":0,', ""))],
])("reads %s", async (_name, messages) => {
  const { sent, problems } = await read(messages);
  expect(problems).toEqual([]);
  expect(sent).toMatchObject(EXPECTED);
});

test("null means no entries, and no index of a log that counts from 0", async () => {
  const first = { ...APPEND, prev_log_index: null, prev_log_term: null, entries: null };
  const { sent } = await read([first, { ...APPEND, prev_log_index: 0 }]);
  expect(sent).toMatchObject([
    { prevLogIndex: -1, prevLogTerm: 0, entries: [] },
    { prevLogIndex: 0 },
  ]);
});

test("the previous entry is left out, if the author sends it too", async () => {
  const entries = [{ term: 0, op: null }, ...APPEND.entries];
  const termsAfter = async (prev_log_index: number) => {
    const ask = { ...ASK, last_log_index: 1, last_log_term: 0 };
    const { sent } = await read([ask, { ...APPEND, prev_log_index, prev_log_term: 0, entries }]);
    return sent[1].entries.map(({ term }: Json) => term);
  };
  expect(await termsAfter(1)).toEqual([2]);
  // Here the placeholder is sent for its own index.
  expect(await termsAfter(0)).toEqual([0, 2]);
});

test("only the operation of an entry is compared, in any order of its fields", async () => {
  const entry = (fields: Json) => ({ ...APPEND, entries: [{ term: 2, ...fields }] });
  const { sent, entries } = await read([
    entry({ op, committed: false }),
    entry({ committed: true, op: { value: 2, key: 1, type: "write", client: "c1" } }),
    entry({ op: { ...op, value: 3 } }),
  ]);
  expect(sent[0].entries).toEqual(sent[1].entries);
  expect(sent[0].entries).not.toEqual(sent[2].entries);
  expect(entries?.notCompared).toEqual(["committed", "op.client"]);
});

test("the report says if no command is compared", async () => {
  const reading = await read([{ ...APPEND, entries: [{ term: 2, wish: "x" }] }]);
  expect(readingLines([reading]).join()).toContain("Add --read entry.command=PATH");
  expect(readingLines([await read(SNAKE)]).join()).not.toContain("Add --read");
});

test("a tuple of numbers is compared whole", async () => {
  const { sent } = await read([{ ...APPEND, entries: [[7, 8, 2]] }]);
  expect(sent[0].entries).toEqual([{ term: 2, command: "0=7 1=8" }]);
});

test("a match index is passed on only if the user says so", async () => {
  const messages = [APPEND, [{ ...ACK, match_index: 5 }]];
  expect((await read(messages)).sent[1].matchIndex).toBeUndefined();
  expect((await read(messages, "matchIndex=match_index-1")).sent[1].matchIndex).toBe(4);
});

test("a reply to a bare heartbeat that may acknowledge entries does not cause a failure", async () => {
  const first = { ...APPEND, prev_log_index: 0, prev_log_term: 0 };
  const checked = async (reply: Json, ...corrections: readonly string[]) => {
    const election = [{ ...ASK, last_log_index: 0, last_log_term: 0 }, [VOTE]];
    const beat = [{ type: "heartbeat", term: 2, msg_id: 1 }, [{ ...reply, in_reply_to: 1 }]];
    const messages = [...election, first, ...beat, { ...first, leader_commit: 1 }];
    const { lines, ...reading } = await read(messages, ...corrections);
    const file = new LinesFile(join(folder, "wire.ndjson"));
    const header = { format: "lockstep-raft-wire", version: 1, servers: ["a", "b", "c"] };
    for (const line of [header, ...lines]) file.write(line);
    file.close();
    return await checkMessages(file.path, reading, []);
  };
  const correction = "matchIndex=acked";
  expect(await checked({ ...ACK, acked: 1 })).toMatchObject({
    isUnread: true,
    explanation: expect.stringContaining(`--read ${correction}`),
  });
  expect(await checked({ ...ACK, acked: 1 }, correction)).toMatchObject({ verdict: "holds" });
  expect(await checked({ ...ACK, acked: 0 }, correction)).toMatchObject({ rule: "IsCommitted" });
  expect(await checked(ACK)).toMatchObject({ rule: "IsCommitted" });
});

test("a failure has the node's own names", async () => {
  const election = [{ ...ASK, last_log_index: 0, last_log_term: 0 }, [VOTE]];
  const first = { ...APPEND, prev_log_index: 0, prev_log_term: 0 };
  const { lines, ...reading } = await read([...election, { ...first, leader_commit: 1 }]);
  const file = new LinesFile(join(folder, "names.ndjson"));
  const header = { format: "lockstep-raft-wire", version: 1, servers: ["a", "b", "c"] };
  for (const line of [header, ...lines]) file.write(line);
  file.close();
  const { failure } = await checkMessages(file.path, reading, []);
  expect(failure?.text).toContain("prev_log_index 0, prev_log_term 0, leader_commit 1");
});

test("a snapshot's reply with only a term is an acknowledgement in that term", async () => {
  const request = {
    type: "install_snapshot",
    term: 2,
    last_included_index: 9,
    last_included_term: 1,
  };
  const reply = (term: number) => [{ type: "install_snapshot_ok", term }];
  expect((await read([request, reply(2), request, reply(3)])).sent).toMatchObject([
    { lastIncludedIndex: 9, lastIncludedTerm: 1, done: true },
    { success: true },
    {},
    { success: false },
  ]);
});

describe("a reply is paired", () => {
  const later = { ...APPEND, prev_log_index: 4 };
  const idsOf = async (messages: readonly Json[]) =>
    (await read(messages)).sent.filter(({ type }) => type.endsWith("Response")).map(({ id }) => id);

  test("by in_reply_to", async () => {
    const requests = [APPEND, later].map((request, msg_id) => ({ ...request, msg_id }));
    const replies = [1, 0].map((in_reply_to) => [{ ...ACK, in_reply_to }]);
    expect(await idsOf([...requests, ...replies])).toEqual([2, 1]);
  });

  test.each([{}, { msg_id: 0, in_reply_to: 0 }])(
    "with all open requests, given %j",
    async (ids) => {
      const [one, other, reply] = [APPEND, later, ACK].map((message) => ({ ...message, ...ids }));
      expect(await idsOf([one, other, [reply], [reply], one, [reply]])).toEqual([
        [1, 2],
        [1, 2],
        5,
      ]);
    },
  );

  test("with all open requests, if one of its ids names no request", async () => {
    const requests = [APPEND, later].map((request, msg_id) => ({ ...request, msg_id }));
    const replies = [1, 2].map((in_reply_to) => [{ ...ACK, in_reply_to }]);
    expect(await idsOf([...requests, ...replies])).toEqual([
      [1, 2],
      [1, 2],
    ]);
  });

  test("by its term, unless the node sends positive replies in other terms", async () => {
    const messages = [APPEND, { ...APPEND, term: 3 }, [ACK], [{ ...ACK, term: 3 }]];
    expect(await idsOf(messages)).toEqual([1, 2]);
    const oldTerm = [{ ...APPEND, term: 4 }, [{ ...ACK, term: 3 }]];
    expect(await idsOf([...messages, ...oldTerm])).toEqual([[1, 2], [1, 2], 5]);
  });

  test("with no vote request if it answers a pre-vote", async () => {
    const preVote = { ...ASK, pre_vote: true, msg_id: 1 };
    const { sent, problems } = await read([preVote, [{ ...VOTE, in_reply_to: 1 }]]);
    expect([sent, problems]).toEqual([[], []]);
  });

  test("with no request if it is a client's answer with the same id", async () => {
    const messages = [{ ...APPEND, msg_id: 1 }, [{ type: "write_ok", in_reply_to: 1 }]];
    const { sent, problems } = await read(messages);
    expect([sent.length, problems]).toEqual([1, []]);
  });

  test("with no request if it answers a forwarded one", async () => {
    const reply = { type: "result", in_reply_to: 1, term: 2, success: true };
    const { sent, problems } = await read([APPEND, { type: "forward", msg_id: 1, op }, [reply]]);
    expect([sent.length, problems]).toEqual([1, []]);
  });
});

test.each<[string, Json[], string[]]>([
  [
    "prevLogIndex was not found",
    respelled((json) => json.replace("prev_log_index", "pli")),
    ["prevLogIndex=pli"],
  ],
  [
    "success was not found",
    respelled((json) => json.replace('success":true', 'status":"fine"')),
    ["success=status=fine"],
  ],
  [
    "success cannot be success: it has a string",
    respelled((json) => json.replace('success":true', 'success":"true"')),
    ["append_entries_res:success=success=true"],
  ],
  [
    "yes is not a known message",
    [ASK, [VOTE], APPEND, [{ type: "yes", term: 2 }]],
    ["yes=AppendEntriesResponse", "success=true"],
  ],
  ["The term of an entry was not found", withEntries([{ t: 2, op }]), ["entry.term=t"]],
  [
    "The term of an entry was not found",
    withEntries([{ t: 2, op: { ...op, term: 7 } }]),
    ["entry.term=t"],
  ],
  [
    "success may be ok or matched",
    respelled((json) => json.replace('success":true', 'ok":true,"matched":true')),
    ["success=matched"],
  ],
  [
    "dry_run may mark a pre-vote",
    [...SNAKE, { ...ASK, dry_run: true, msg_id: 1 }, [{ ...VOTE, in_reply_to: 1 }]],
    ["preVote=dry_run"],
  ],
  [
    "transfer may mark a pre-vote",
    [{ ...ASK, transfer: true }, ...SNAKE.slice(1)],
    ["preVote=false"],
  ],
  [
    "request_vote and poll both ask for votes",
    [...SNAKE, { ...ASK, type: "poll" }, [{ ...VOTE, type: "poll_res" }]],
    ["poll=ignore", "poll_res=ignore"],
  ],
  ["gossip is not a known message", [...SNAKE, { type: "gossip" }], ["gossip=ignore"]],
])("a doubt is named, and --read ends it: %s", async (problem, messages, corrections) => {
  expect((await read(messages)).problems).toEqual([expect.stringContaining(problem)]);
  const { sent, problems } = await read(messages, ...corrections);
  expect(problems).toEqual([]);
  expect(sent).toMatchObject(EXPECTED);
});

test("all missing fields get a proposal, which reads them", async () => {
  const messages = [
    { ...ASK, msg_id: 7 },
    [{ type: "vote", in_reply_to: 7, term: 2, agreed: true }],
    { type: APPEND.type, term: 2, decided: 0, before_epoch: 1, before: 3, entries: APPEND.entries },
    [{ type: ACK.type, term: 2, outcome: "fits" }],
  ];
  const { proposals } = await read(messages);
  expect(proposals).toEqual([
    "vote/reply:voteGranted=agreed",
    "append_entries:leaderCommit=decided",
    "append_entries:prevLogTerm=before_epoch",
    "append_entries:prevLogIndex=before",
    "append_entries_res:success=outcome=fits",
  ]);
  expect(await read(messages, ...proposals)).toMatchObject({ problems: [], sent: EXPECTED });
});

test("a correction that fits nothing is an error", async () => {
  expect((await read(SNAKE, "leaderCommit=nowhere")).problems.join()).toContain(
    "no message has nowhere",
  );
});

test.each<[string, Json[], string[]]>([
  ["the path of the type", wrapped((op, fields) => ({ type: "m", op, ...fields })), ["type=op"]],
  [
    "selectors by keys and by request",
    [
      { ...ASK, msg_id: 1 },
      [{ type: "r", in_reply_to: 1, y: true }],
      APPEND,
      [{ type: "r", y: true }],
    ],
    [
      "r after RequestVoteRequest=RequestVoteResponse",
      "r {type,y}=AppendEntriesResponse",
      "r:success=y",
      "voteGranted=y",
      "r:term=@request",
    ],
  ],
  [
    "ignored fields and places of a list",
    [{ type: ASK.type, term: 2, last: [1, 3], urgent: true }, ...SNAKE.slice(1)],
    ["lastLogTerm=last.0", "lastLogIndex=last.1", "request_vote:ignore=urgent"],
  ],
  [
    "the names of a library",
    [
      { type: "MsgVote", term: 2, index: 3, logTerm: 1 },
      [{ type: "MsgVoteResp", term: 2, reject: false }],
      { type: "MsgApp", term: 2, index: 3, logTerm: 1, commit: 0, entries: APPEND.entries },
      [{ type: "MsgAppResp", term: 2, index: 4, reject: false }],
    ],
    [],
  ],
])("a run takes what a trace takes: %s", async (_name, messages, mapping) => {
  expect(await read(messages, ...mapping)).toMatchObject({ problems: [], sent: EXPECTED });
});

test("a usual name does not step in for a stated flag that Go leaves out", async () => {
  const { sent } = await read([APPEND, [{ ...ACK, fits: true }], APPEND, [ACK]], "success=fits");
  expect([sent[1].success, sent[3].success]).toEqual([true, false]);
});

test("a snapshot may have its place in its metadata", async () => {
  const request = {
    type: "InstallSnapshot",
    Term: 3,
    Snapshot: { Metadata: { Index: 9, Term: 2 } },
  };
  expect(await read([request])).toMatchObject({
    problems: [],
    sent: [{ term: 3, lastIncludedIndex: 9, lastIncludedTerm: 2 }],
  });
});
