/** Ordinary habits of loggers need no mapping, and released entries keep their meaning. */

import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { ask, committed, HEADER, LOG, standingOf, vote } from "../handlers/lines.ts";
import { type Rewrite, rewritten, verified } from "../wire/rewrite.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { check as checkAndPropose } from "./outcome.ts";

/** In the unsafe twin, n2 rejects the entry that n1 commits. */
function run(isSafe: boolean): readonly Line[] {
  const script = new Script().elect(1, "2", 1);
  script.accept(script.append(1, 2, 1, EMPTY, [entry(1)]), { success: isSafe });
  return script.commit(1, 1, [1, 1]).lines;
}

const inReplies =
  (fields: Line): Rewrite =>
  (it) =>
    "success" in it ? { ...it, ...fields } : it;
const asNod: Rewrite = ({ voteGranted, success, ...it }) =>
  it.type.endsWith("Response") ? { ...it, type: "Nod", ok: voteGranted ?? success } : it;
let clock = 0;

test.each<[string, Rewrite, string[]?]>([
  ["conflict hints", inReplies({ XTerm: -1, XIndex: -1, XLen: 0, ConflictIndex: 0 })],
  ["the leader's name in a reply", inReplies({ leaderId: "n1" })],
  ["a time that differs at the two ends", (it) => ({ ...it, loggedAt: `12:${clock++}` })],
  [
    "a reply that is named by its request",
    asNod,
    [
      "Nod/RequestVoteRequest/reply=RequestVoteResponse",
      "Nod/AppendEntriesRequest/reply=AppendEntriesResponse",
      "voteGranted=ok",
      "success=ok",
    ],
  ],
  [
    "one name for a request and its reply",
    (it) => ({ ...it, type: it.type.replace(/Re(quest|sponse)$/, "") }),
    ["RequestVote/reply=RequestVoteResponse", "AppendEntries/reply=AppendEntriesResponse"],
  ],
  [
    "a reply without a term",
    inReplies({ term: undefined }),
    ["AppendEntriesResponse:term=@request"],
  ],
  [
    "a word for each answer",
    ({ success, ...it }) =>
      success === undefined ? it : { ...it, status: success ? "ACK" : "NACK" },
    ["success=status=ACK"],
  ],
])("%s: the safe run is certified, and its twin fails", async (_, rewrite, read = []) => {
  const check = async (isSafe: boolean) =>
    standingOf(await checkTraces({ lines: rewritten(run(isSafe), rewrite) }, { read }));
  expect([await check(true), await check(false)]).toEqual(["certified", "IsCommitted"]);
});

test("a handler trace may number the lines of all servers, and give its groups any name", async () => {
  const calls = [1, 2].flatMap((shard) => committed.map((it, seq) => ({ ...it, seq, shard })));
  const report = await checkTraces({ lines: [HEADER, ...calls] }, { mapping: "line.group=shard" });
  expect(report).toMatchObject({ certified: true, traces: 2 });
});

test("a certificate of format 1 is read by its tables", async () => {
  const translations = [
    ["RequestVote", "voteGranted"],
    ["AppendEntries", "success"],
  ].map(([topic, flag]) => ({
    shape: "Nod {from,id,ok,term,to,type}",
    answers: `${topic}Request`,
    type: `${topic}Response`,
    fields: { [`${flag}`]: "ok" },
  }));
  const readAs = [{ place: "message", logged: "commitIndex", name: "leaderCommit" }];
  const verify = (isSafe: boolean) =>
    verified(
      run(true),
      rewritten(run(isSafe), ({ leaderCommit, ...it }) =>
        asNod({ ...it, commitIndex: leaderCommit }),
      ),
      (it) => ({ ...it, version: 1, translations, readAs }),
    );
  expect([(await verify(true))?.isCertified, (await verify(false))?.isCertified]).toEqual([
    true,
    false,
  ]);
});

test("entry.empty lets a state machine skip only the entries that it names", async () => {
  const skip = async (bytes: string) => {
    const entries = [bytes, "y"].map((it) => ({ term: 1, bytes: it, origin: "n1" }));
    const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, entries).apply(1, 2, "y");
    return (await checkTraces(script, { mapping: "entry.payload=bytes\nentry.empty=!bytes" }))
      .certified;
  };
  expect([await skip(""), await skip("x")]).toEqual([true, false]);
});

test("a vote that is logged as a success under a number accuses nobody", async () => {
  const lines = rewritten(run(true), ({ voteGranted, ...it }) =>
    voteGranted ? { ...it, type: 2, success: true } : it,
  );
  const { verdict, proposal } = await checkAndPropose(lines);
  expect([verdict, (await checkAndPropose(lines, proposal)).verdict]).toEqual([
    "no verdict",
    "certified",
  ]);
});

test.each([
  { type: "SnapshotStatus", term: 1, ok: true },
  { type: "SnapshotChunk", term: 1, offset: 4096, size: 12 },
  { type: "LogStatus", term: 1, lastIndex: 9 },
  { type: "HeartbeatAck", term: 1, round: 3 },
  { type: "StrawPoll", term: 2 },
  { type: "LeaderElected", term: 1 },
])("a further message %j takes no certificate away", async (message) => {
  const [sent, received] = [
    { ...message, to: "n1" },
    { ...message, from: "n3" },
  ];
  for (const lines of [run(true), [HEADER, ...committed]]) {
    const more = [
      { server: "n3", sent: [sent] },
      { server: "n1", received },
    ];
    expect(await checkAndPropose([...lines, ...more])).toMatchObject({
      verdict: "certified",
      reason: "",
    });
  }
});

test("a flag in the stored entries accuses nobody, also if its entry is misspelled", async () => {
  const log = (committed: boolean) => LOG.map((it) => ({ ...it, committed }));
  const flagged = [false, true].map((it) => ({ server: "n1", state: { log: log(it) } }));
  const lines = [HEADER, ...committed, ...flagged];
  expect(await checkAndPropose(lines)).toMatchObject({
    verdict: "no verdict",
    proposal: ["entry.ignore=committed"],
  });
  expect((await checkAndPropose(lines, ["entry.ignore=committed"])).verdict).toBe("certified");
  expect((await checkAndPropose(lines, ["entry.ignore=comitted"])).reason).toContain(
    "Did you mean committed?",
  );
});

test.each([
  ["force", "VoteIsFree in line 8"],
  ["is_prevote", "certified"],
])(
  "a second vote for a request with the flag %s gives %s by the proposal",
  async (flag, verdict) => {
    const { lines: plain } = new Script().elect(1, "2", 1).elect(3, "2", 1);
    const lines = rewritten(plain, (it) =>
      "lastLogTerm" in it ? { ...it, [flag]: it.from === "n3" } : it,
    );
    expect((await checkAndPropose(lines, (await checkAndPropose(lines)).proposal)).verdict).toBe(
      verdict,
    );
  },
);

const poll = { ...ask("n2"), id: 9, is_pre_election: true };
const alone = { term: 1, operation: { votingMembers: ["n1"] } };

test.each<[string, readonly object[], string]>([
  [
    "a pre-vote that only its request marks",
    [
      { server: "n1", sent: [poll], state: { currentTerm: 0 } },
      { server: "n2", received: poll, sent: [{ ...vote("n2"), id: 9 }], state: { currentTerm: 0 } },
      ...committed,
    ],
    "certified",
  ],
  [
    "a log that has a startIndex",
    [...committed, { server: "n1", state: { log: [], startIndex: 3 } }],
    "certified",
  ],
  [
    "members under another name",
    [...committed, { server: "n1", state: { log: [...LOG, alone], commitIndex: 4 } }],
    "no verdict",
  ],
])("%s accuses nobody", async (_, calls, byProposal) => {
  const { verdict, proposal } = await checkAndPropose([HEADER, ...calls]);
  expect([verdict, (await checkAndPropose([HEADER, ...calls], proposal)).verdict]).toEqual([
    "no verdict",
    byProposal,
  ]);
});
