/** A guess hides no fault, and a failure that a mapping may have caused names its entry. */

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { breaksNoRule, checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { committed, HEADER, standingOf } from "../handlers/lines.ts";
import { voteTwice } from "../suite/traces.ts";
import { type Rewrite, rewritten } from "../wire/rewrite.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";
import { check } from "./outcome.ts";

/** n1 and n2 commit three entries. In the unsafe twin, n2 rejects them. */
function run(isSafe = true): readonly Line[] {
  const script = new Script().elect(1, "2", 1);
  script.accept(script.append(1, 2, 1, EMPTY, [entry(1), entry(1), entry(1)]), { success: isSafe });
  script.accept(script.append(1, 2, 1, [3, 1], [], 3), { success: isSafe });
  return script.lines;
}

describe.each<[string, (applied: Line, hash: string) => Line]>([
  ["state_hash", (it, state_hash) => ({ applied: { ...it, state_hash } })],
  ["crc", (it, crc) => ({ applied: { ...it, crc } })],
  ["appHash without a command", ({ index }, appHash) => ({ applied: { index, appHash } })],
  ["kv_crc32 beside applied", (applied, kv_crc32) => ({ applied, kv_crc32 })],
])("%s", (name, spell) => {
  const withHashes = (hash: (server: string, index: number) => string) => [
    ...run(),
    ...["n1", "n2"].flatMap((server) =>
      [1, 2, 3].map((index) => ({
        server,
        ...spell({ index, command: entry(1).command }, hash(server, index)),
      })),
    ),
  ];

  test("hides no divergence", async () => {
    expect((await check(withHashes((_, index) => `h${index}`))).verdict).toBe("certified");
    const lines = withHashes((server, index) => (index === 3 ? server : `h${index}`));
    const { verdict, proposal } = await check(lines);
    expect(verdict).toBe("no verdict");
    expect((await check(lines, proposal)).verdict).toContain(`in line ${lines.length}`);
  });

  if (name === "state_hash")
    test("keeps its pass, with a note, if only its name or only its values fit", async () => {
      const own = withHashes((server, index) => server + index);
      expect((await check(own)).verdict).toBe("certified");
      expect((await check(own, ["applied.ignore=state_hash"])).verdict).toBe("certified");
      const lines = withHashes((server, index) => (index === 3 ? server : `h${index}`));
      const unnamed = JSON.parse(JSON.stringify(lines).replaceAll("state_hash", "zork"));
      expect(await check(unnamed)).toMatchObject({
        verdict: "certified",
        result: {
          notes: expect.arrayContaining([
            expect.objectContaining({
              text: expect.stringMatching(/OneStatePerIndex.*stateDigest=zork/),
            }),
          ]),
        },
        proposal: ["applied.stateDigest=zork"],
      });
    });
});

const rename = (lines: readonly Line[]) =>
  rewritten(lines, ({ prevLogIndex: a, prevLogTerm: b, leaderCommit: decided, ...it }) =>
    it.entries ? { ...it, a, b, decided, end: a + it.entries.length } : it,
  );
const RIGHT = "prevLogIndex=a prevLogTerm=b leaderCommit=decided ignore=end";

test.each([
  [
    "prevLogIndex=a prevLogTerm=b leaderCommit=end ignore=decided",
    /leaderCommit=end .* leaderCommit=decided,/,
  ],
  [RIGHT.replace("=decided", "=decided+1"), /leaderCommit=decided\+1 .* leaderCommit=decided,/],
  [
    "prevLogIndex=b prevLogTerm=a leaderCommit=decided ignore=end",
    /prevLogIndex=b and prevLogTerm=a .* would pass/,
  ],
  [
    "prevLogIndex=a prevLogTerm=b leaderCommit=end+9 ignore=decided entry.term=term+5",
    /leaderCommit=end\+9 .* do not fit/,
  ],
])("the failure with %s names the entry", async (mapping, note) => {
  const report = await checkTraces(
    { lines: rename(run()) },
    { mapping: mapping.replaceAll(" ", "\n") },
  );
  expect(report.divergences).toHaveLength(1);
  expect(report.notes?.join()).toMatch(note);
});

test("a failure names a flag that is negated against its name", async () => {
  const lines = rewritten(run(), ({ success: ok, ...it }) => ({ ...it, ok }));
  const { notes } = await checkTraces({ lines }, { read: ["success=!ok"] });
  expect(notes?.join()).toContain("with success=ok, the trace would pass");
});

test("the requests of clients and their answers get a proposal", async () => {
  const clients = {
    server: "n1",
    requests: [{ rpc_id: 1, cmd: "x" }],
    replies: [{ rpc_id: 1, idx: 1 }],
  };
  const { proposal } = await check([HEADER, ...committed, clients]);
  expect(proposal).toEqual(
    expect.arrayContaining([
      "line.asked=requests",
      "line.answered=replies",
      "asked.command=cmd",
      "asked.id=rpc_id",
      "answered.index=idx",
    ]),
  );
});

test("a real fault blames no entry", async () => {
  const report = await checkTraces({ lines: rename(run(false)) }, { read: RIGHT.split(" ") });
  expect(standingOf(report)).toBe("IsCommitted");
  expect(report.notes?.join()).not.toContain("compare");
});

test("a misspelled single entry leaves a correct trace UNCERTIFIED, and is an error in a file", async () => {
  const read = RIGHT.replace("decided", "decidd").split(" ");
  const reason = expect.stringContaining("Did you mean decided?");
  expect(await checkTraces({ lines: rename(run()) }, { read })).toMatchObject({
    invalid: 0,
    uncertified: [{ reason }],
  });
  expect(await check(rename(run()), read)).toMatchObject({ verdict: "no verdict", reason });
});

test("a run of Apache Ratis 3.1.3, as JsonFormat prints it, needs no mapping", async () => {
  const text = `${gunzipSync(readFileSync(new URL("ratis-json-format.ndjson.gz", import.meta.url)))}`;
  const { verdict, verify } = await check(text, []);
  expect([verdict, await verify()]).toMatchObject(["certified", { isCertified: true }]);
  const rejected = text.replace(/(AppendEntriesReply.*), "success": true/g, "$1");
  expect((await check(rejected)).verdict).toContain("IsCommitted");
});

test.each([
  [[1, 2], "no verdict"],
  [[2, 1], "VoteIsFree"],
])("in openraft, votes of one term for the nodes %j: %s", async (candidates, expected) => {
  const script = new Script();
  for (const candidate of candidates) script.elect(candidate, "3", 1);
  const lines = rewritten(script.lines, ({ term, lastLogIndex, lastLogTerm, ...it }) => {
    const isRequest = it.type.endsWith("Request");
    const leader_id = { term, node_id: Number((isRequest ? it.from : it.to).slice(1)) };
    return { ...it, vote: { leader_id }, last_log_id: null };
  });
  expect((await check(lines)).verdict).toContain(expected);
});

const wrap =
  (inner: (type: string, fields: Line) => Line): Rewrite =>
  ({ type, id, from, to, ...fields }) => ({ type: "raft", id, from, to, ...inner(type, fields) });

test.each<[string, Rewrite]>([
  ["a variant with the name of a kind", wrap((type, fields) => ({ [type]: fields }))],
  [
    "a tag with a positive word",
    wrap((type, it) => ({ rpc: { kind: type.replace("Append", "Accept"), ...it } })),
  ],
  [
    "a tag with an unknown word",
    wrap((type, it) => ({ rpc: { kind: type.replace("RequestVote", "canvass"), ...it } })),
  ],
  [
    "the next index as ack",
    ({ success: ok, ...it }) => (ok === undefined ? it : { ...it, ok, ack: 4 }),
  ],
  [
    "a count beside ok",
    ({ success: ok, ...it }) => (ok === undefined ? it : { ...it, ok, matched_count: 0 }),
  ],
  [
    "one name for a request and its reply",
    ({ term, ...it }) => ({ ...it, termId: term, type: it.type.replace(/Re(quest|sponse)$/, "") }),
  ],
])("a correct trace with %s breaks no rule, and its twin does", async (_, rewrite) => {
  const passes = async (isSafe: boolean) =>
    breaksNoRule(await checkTraces({ lines: rewritten(run(isSafe), rewrite) }));
  expect([await passes(true), await passes(false)]).toEqual([true, false]);
});

test("only the first failure of a run pays for the trials of other entries", async () => {
  const wrong = { name: "wrong", lines: rename(run()) };
  const mapping = RIGHT.replace("=decided", "=decided+1").replaceAll(" ", "\n");
  const votesTwice = { name: "first", lines: rename(voteTwice(new Script()).lines) };
  const isNoted = async (...traces: (typeof wrong)[]) =>
    /would pass/.test(`${(await checkTraces(traces, { mapping })).notes}`);
  expect(await isNoted(wrong, votesTwice)).toBe(true);
  expect(await isNoted(votesTwice, wrong)).toBe(false);
});
