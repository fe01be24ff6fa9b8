/** The schemas of handler traces and of the adapter's protocol, against their readers. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { fuzzRaft } from "../../src/check.ts";
import * as answers from "../../src/fuzz/targets/adapter/protocol/answer.ts";
import { OFFERS, readOffers } from "../../src/fuzz/targets/adapter/protocol/offers.ts";
import { AdapterError } from "../../src/fuzz/targets/adapter/protocol/protocol.ts";
import { withoutShownMembers } from "../../src/fuzz/targets/adapter/world/checks/shown-members.ts";
import { MESSAGE_NAMES, MESSAGE_TYPES } from "../../trace-check/read/lenient/messages.ts";
import { alone } from "../fuzz/adapter/alone.mjs";
import { type Request, smallRaft } from "../fuzz/adapter/small-raft.ts";
import { disagreements, editsOf, isValid, type Reading, wordsOf } from "./edits.ts";
import { checkerReading, HEADER, MESSAGES, SERVERS, STATE } from "./samples.ts";

const TRACE = "handler-trace.schema.json";
const ADAPTER = "adapter.schema.json";

const WORDS = wordsOf(
  ...["kernel/read/decode", "read/handlers/call"].map((name) => `trace-check/${name}.ts`),
  ...["answer", "offers", "protocol"].map((name) => `src/fuzz/targets/adapter/protocol/${name}.ts`),
);

const definitionsOf = (name: string) =>
  JSON.parse(readFileSync(new URL(`../../spec/${name}`, import.meta.url), "utf8")).$defs;

const without = (edits: readonly string[], known: RegExp) =>
  edits.filter((what) => !known.test(what));

describe("the schema of a handler trace", () => {
  test("agrees with the reader on every edit of a header", () => {
    const header = {
      ...HEADER,
      voters: ["a", "b"],
      witnesses: ["b"],
      goesByApplied: true,
      commitQuorum: 1,
      reads: "lease",
      allow: ["VoteIsFree"],
      execution: "run",
      server: "a",
      replay: "make",
      group: 1,
      groups: {},
      seed: 1,
      implementation: "mine",
      note: "",
    };
    expect([isValid(TRACE, header), checkerReading(header)]).toEqual([true, "reads"]);
    const { tooWide, tooNarrow } = disagreements(TRACE, editsOf(header, WORDS), checkerReading);
    // These fields must fit each other, and a line without `format` is a call.
    expect(without(tooWide, /^(servers[ .]|commitQuorum = 1001|format dropped)/)).toEqual([]);
    // The reader makes a text of any value there. Only a wire trace has `stores`.
    expect(
      without(
        tooNarrow,
        /^(allow|execution|replay)[ .]|= 0\.5$|^servers\.\d = 0\.5|^stores added$/,
      ),
    ).toEqual([]);
  });

  const call = {
    server: "a",
    restarted: true,
    initial: false,
    state: STATE,
    received: null,
    sent: [],
    applied: ["x", { term: 1, command: "x" }],
    group: 1,
    note: "",
    asked: [{ id: "c", command: "x", read: false }],
    answered: [{ id: "c", index: 1, refused: false }],
  };
  const calls: readonly (readonly [string, object])[] = [
    ["a call", call],
    ["a changed end of the log", { server: "a", state: { log: [2, STATE.log] } }],
    ...MESSAGES.map(
      (message) => [`a sent ${message.type}`, { server: "a", sent: [message] }] as const,
    ),
    ["a received message", { server: "b", received: MESSAGES[0] }],
  ];

  test.each(calls)("agrees with the reader on every edit of %s", (_, line) => {
    const reading = (each: unknown) => checkerReading({ ...HEADER, server: "a" }, each);
    expect(isValid(TRACE, line)).toBe(true);
    // Only the first line has all fields, and the others would gain theirs by another name.
    const edits = [...editsOf(line, WORDS)].filter(
      ([what]) => line === call || !/^(state\.)?\w+ added$/.test(what),
    );
    const { tooWide, tooNarrow } = disagreements(TRACE, edits, reading);
    // A peer must be a server of the cluster.
    expect(without(tooWide, /^state\.(next|match)Index\.\w+ added$/)).toEqual([]);
    // The reader also takes one entry without a list, and these fields in any line or message.
    const elsewhere = /entries = \{|(seq|stored|chaos|commit|commitTerm) added$/;
    expect(without(without(tooNarrow, LENIENT), elsewhere)).toEqual([]);
  });

  test("has the names of messages that the reader knows", () => {
    const definitions = definitionsOf(TRACE);
    for (const type of MESSAGE_TYPES)
      expect(definitions[type].properties.type.enum).toEqual([type, ...MESSAGE_NAMES[type]]);
  });

  test("takes the example of the manual", () => {
    const file = new URL("../../docs/examples/votes-twice.ndjson", import.meta.url);
    for (const line of readFileSync(file, "utf8").trimEnd().split("\n"))
      expect(isValid(TRACE, JSON.parse(line)), line).toBe(true);
  });
});

/**
 * What only the readers accept: a server named 0.5, a vote that is not a boolean, and `term` for
 * `currentTerm`.
 */
const LENIENT = /(server|votedFor|from|to|\.\d) = 0\.5$|votesGranted = \{|^state = \{"term"/;

/** What the simulator does with an answer, in the order of ClusterRecord. */
function simulatorReading(line: unknown, before: answers.Summary | null): Reading {
  try {
    const answer = answers.readAnswer(JSON.stringify(line));
    const { state, applied, coverage } = answer;
    readOffers(answer.offers);
    if (coverage !== undefined && coverage !== null) answers.readCoverage(coverage);
    answers.readSummary(state, before);
    for (const count of [answer.pendingWrites, answer.pendingApplies])
      answers.readPending(count, "", null);
    const sent = answers
      .readMessages(answer.sent, SERVERS)
      .map(({ content }) => answers.withId(content, "a", 1));
    const answered = answer.answered ? answers.readAnswered(answer.answered) : [];
    const logged = withoutShownMembers(state as answers.Fields);
    return checkerReading(HEADER, { server: "a", state: logged, sent, applied, answered });
  } catch (error) {
    if (error instanceof AdapterError) return "rejects";
    throw error;
  }
}

describe("the schema of the adapter's protocol", () => {
  const offers = Object.entries(OFFERS).map(([name, { values }]) => [name, values.at(0)]);
  const answer = {
    server: "a",
    state: STATE,
    sent: [{ ...MESSAGES[1], wire: "x" }],
    applied: ["x"],
    disk: 1,
    answered: [{ id: "c", index: 1, refused: false }],
    pendingWrites: 1,
    pendingApplies: 1,
    coverage: [1],
    machine: 1,
    timerReset: true,
    error: null,
    offers: { ...Object.fromEntries(offers), reads: "lease", electionTicks: 5 },
  };

  test.each([
    ["answer", answers.NEW_SERVER],
    ["answerToStart", null],
  ] as const)("agrees with the simulator on every edit of an %s", (name, before) => {
    const schema = `${ADAPTER}#/$defs/${name}`;
    const reading = (line: unknown) => simulatorReading(line, before);
    expect([isValid(schema, answer), reading(answer)]).toEqual([true, "reads"]);
    const { tooWide, tooNarrow } = disagreements(schema, editsOf(answer, WORDS), reading);
    // The answer to a tick may lack the state, and a peer must be a server of the cluster.
    expect(without(tooWide, /^state dropped$|^state\.(next|match)Index\.\w+ added$/)).toEqual([]);
    // The simulator sets `from`, asks only whether some fields are true, and reads no more of an answer to a client.
    const unread =
      /^(sent\.0\.from|timerReset|error) = |^answered(\.0\.refused|\.0\.\w+ added| = (false|0|""))/;
    expect(without(without(tooNarrow, LENIENT), unread)).toEqual([]);
  });

  test("has exactly the requests that the simulator makes, and takes a Raft's answers", async () => {
    const seen = new Set<string>();
    const watching = (raft: (request: Request) => object) => (request: Request) => {
      const reply = raft(request);
      for (const field in request) seen.add(`${request.do} ${field}`);
      for (const line of [request, reply].map((each) => JSON.stringify(each)))
        if (!isValid(ADAPTER, JSON.parse(line))) invalid.push(line);
      return reply;
    };
    const invalid: string[] = [];
    type Form = { properties: { do: { enum: string[] } } };
    const described = definitionsOf(ADAPTER).request.anyOf.flatMap(({ properties }: Form) =>
      properties.do.enum.flatMap((kind) => Object.keys(properties).map((key) => `${kind} ${key}`)),
    );
    const schedule = (moves: string, dials: object) =>
      JSON.stringify({
        format: "lockstep-schedule",
        version: 1,
        forgotten: null,
        dials,
        adapter: { seed: 1, heals: false },
        moves: moves.split(/;\s+/),
      });
    await fuzzRaft(watching(withChangeIds(smallRaft())), {
      replay: schedule(WITH_OFFERS, { servers: 4, firstVoters: 3 }),
    });
    await fuzzRaft(watching(withSnapshots(alone())), {
      replay: schedule("timeout s1; ask c1 s1; heartbeat s1; compact s1; stop s1", { servers: 1 }),
    });
    expect(invalid).toEqual([]);
    expect([...seen].sort()).toEqual(described.sort());
  });
});

function withSnapshots(raft: (request: never) => object): (request: Request) => object {
  return (request) => ({ ...raft(request as never), offers: { snapshots: true, stop: true } });
}

function withChangeIds(raft: ReturnType<typeof smallRaft>) {
  return (request: Request) => {
    const answer = raft(request);
    return answer.offers
      ? { ...answer, offers: { ...answer.offers, answersChanges: true } }
      : answer;
  };
}

const WITH_OFFERS = `timeout s1; flush s1; deliver s1 to s2 RequestVoteRequest; flush s2; flush s2;
  deliver s2 to s1 RequestVoteResponse; flush s1; deliver s1 to s2 AppendEntriesRequest; flush s2;
  deliver s2 to s1 AppendEntriesResponse; apply s1; ask c1 s1; read c2 s1; change s1 to s1,s2,s3,s4;
  handover s1 to s2; failStorage s2`;
