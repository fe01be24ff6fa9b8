/** The network, the faults and the clients of `fuzz --maelstrom`, in virtual time. */
import { expect, test } from "vitest";
import { describeTestedRules } from "../../../src/cli/fuzz/tested-rules.ts";
import { checkAnswers } from "../../../src/fuzz/maelstrom/checkers.ts";
import { ScenarioDeck, type ScenarioName } from "../../../src/fuzz/maelstrom/fault-scenarios.ts";
import type { StartNode } from "../../../src/fuzz/maelstrom/nodes.ts";
import type { Way } from "../../../src/fuzz/maelstrom/paper-rules.ts";
import { RuleCounter } from "../../../src/fuzz/maelstrom/rule-counter.ts";
import { sampled } from "../../sample.ts";
import { type Json, type MockOptions, TIMEOUT, virtualRun } from "./virtual.ts";

const deck = new ScenarioDeck();
const runs = await Promise.all([1, 2, 3, 4].map((seed) => virtualRun(seed, {}, { deck })));

test("a correct node gives linearizable answers, and makes progress", () => {
  for (const { history, progress, nodeFault, reading, served } of runs) {
    expect(checkAnswers(history).verdict).toBe("holds");
    expect(progress.verdict).toBe("holds");
    expect([nodeFault, reading.problems]).toEqual([null, []]);
    expect(served).toBeGreaterThan(30);
  }
});

test("a few runs make every fault, and reach every hard case", () => {
  const counts = runs.flatMap(({ faults, hardCases }) =>
    Object.entries({ ...faults, ...hardCases }),
  );
  const reached = counts.filter(([, count]) => count > 0);
  expect(new Set(reached.map(([name]) => name))).toEqual(new Set(counts.map(([name]) => name)));
});

async function countWays(scenarios: readonly ScenarioName[], servers = 3) {
  const { trace } = await virtualRun(1, {}, { scenarios, servers, electionTimeout: 1.5 * TIMEOUT });
  const counter = new RuleCounter(servers);
  for (const line of trace.slice(1)) counter.take(line);
  return counter.counts;
}

const calm = await countWays([]);

sampled<[ScenarioName, Way, number]>(
  [
    ["rivals-after-reply", "rivalInKnownTerm", 3],
    ["rivals-after-rejection", "rivalInKnownTerm", 5],
    ["rivals-after-leader", "rivalAfterLeader", 3],
    ["rivals", "rivalAfterRestart", 3],
    ["ask-candidate", "rivalAfterOwnRestart", 3],
    ["old-candidate", "oldCandidate", 3],
    ["old-log", "olderLog", 3],
    ["repair-log", "previousDiffers", 3],
    ["entries-again", "oldEntries", 3],
    ["lead-again-late", "oldAcknowledgement", 5],
    ["restart-all", "campaignAfterLeading", 3],
    ["restart-after-heartbeat", "restartAfterLearntTerm", 3],
  ],
  ([name]) => name === "rivals-after-reply",
)("%s leads to %s, and a calm run does not", async (name, way, servers) => {
  expect((await countWays([name, name, name], servers))[way]).toBeGreaterThan(0);
  expect(calm[way]).toBe(0);
});

test("the report names the rules and the ways that were never put to the test", () => {
  const lines = describeTestedRules({ ...calm, shorterLog: 2 });
  expect(lines).toContain("untested  votedFor is persistent");
  expect(lines.filter((line) => line.includes("up to date"))).toEqual([
    expect.stringMatching(/ 2 +RequestVote 2/),
    expect.stringMatching(/^untested .*, when .* ends in an earlier term$/),
  ]);
});

test("the election timeout is measured", () => {
  for (const { electionTimeout } of runs) {
    expect(electionTimeout).toBeGreaterThanOrEqual(TIMEOUT);
    expect(electionTimeout).toBeLessThan(2.5 * TIMEOUT);
  }
});

test("Raft's messages are repeated, and forwarded requests never", () => {
  const repeated = runs.flatMap(({ logged }) => {
    const seen = new Set<number>();
    return logged.flatMap((line) => {
      if (line.event !== "received") return [];
      const isRepeated = seen.has(line.id);
      seen.add(line.id);
      return isRepeated ? line.type : [];
    });
  });
  expect(repeated).toContain("AppendEntriesRequest");
  expect(runs[0]?.reading.types).toContainEqual({
    type: "write",
    as: "client traffic",
    fields: {},
  });
  expect(repeated.filter((type) => !/Request|Response/.test(type))).toEqual([]);
});

test("only the chosen faults are made", async () => {
  const { faults } = await virtualRun(1, {}, { faults: new Set(["pause"]) });
  expect(Object.entries(faults).filter(([, count]) => count > 0)).toEqual([["pause", 6]]);
});

test("a run without time still gets a fault", async () => {
  for (const seed of [1, 2, 3]) {
    const { faults } = await virtualRun(seed, {}, { faults: new Set(["pause"]), deadline: 0 });
    expect(faults.pause).toBe(1);
  }
});

test("a node that reads from its own state is not linearizable", async () => {
  const { history } = await virtualRun(1, { readsLocally: true });
  expect(checkAnswers(history).verdict).toBe("violated");
});

test("a cluster that gets stuck fails by progress", async () => {
  const { progress } = await virtualRun(1, { deafFromTerm: 6 });
  expect(progress.verdict).toBe("violated");
  expect(progress.explanation).toMatch(
    /^no server acknowledged a write in 20\.\d s after the faults/,
  );
});

test("nodes that are too slow to elect a leader are not accused", async () => {
  const { progress } = await virtualRun(1, { slowness: 3 * TIMEOUT });
  expect(progress.verdict).toBe("undecided");
  expect(progress.explanation).toContain("slow");
});

test("a node that acts only when a message arrives is woken by clients", async () => {
  const { nodeFault, progress } = await virtualRun(1, { sleepsWhenIdle: true });
  expect([nodeFault, progress.verdict]).toEqual([null, "holds"]);
});

test("a broken line of a cluster that has served is a failure, and not bad input", async () => {
  const { nodeFault } = await virtualRun(1, { garblesFromTerm: 6 });
  expect(nodeFault).toMatchObject({
    kind: "KeepsProtocol",
    message: expect.stringContaining("It has two messages"),
  });
});

/** Changes the bodies of one type that a node sends to its clients. */
const answering = (type: string, change: (body: Json) => Json): MockOptions => ({
  misanswer: (it) =>
    it.body.type === type ? { ...it, body: { ...it.body, ...change(it.body) } } : it,
});

/** These faults need only a calm cluster. */
const calmRun = (mock: MockOptions) =>
  virtualRun(1, mock, { faults: new Set(["pause"]), electionTimeout: TIMEOUT, deadline: 3000 });

test.each<[string, MockOptions, RegExp]>([
  [
    "loses key 0",
    { misread: (it) => (it.type === "write" && it.key === 0 ? { ...it, key: -1 } : it) },
    /^key 0: /,
  ],
  [
    "loses the value 0",
    { misread: (it) => (it.value === 0 ? { ...it, key: -1 } : it) },
    /got (no value|the error)/,
  ],
  [
    "returns a value as text",
    answering("read_ok", ({ value }) => ({ value: `${value}` })),
    /read_ok with "\d+". Nobody wrote/,
  ],
])("a node that %s is not linearizable", async (_, mock, explanation) => {
  expect(checkAnswers((await calmRun(mock)).history).explanation).toMatch(explanation);
});

function byIdAlone(): MockOptions {
  const waiting = new Map<number, string>();
  return {
    misread: (request, client) => void waiting.set(request.msg_id, client),
    misanswer: (it) =>
      /^(read|write|cas)_ok$/.test(it.body.type)
        ? { ...it, dest: waiting.get(it.body.in_reply_to) }
        : it,
  };
}

test.each<[string, MockOptions, string, RegExp]>([
  [
    "finds its client by msg_id alone",
    byIdAlone(),
    "KeepsProtocol",
    /each client counts its msg_id from 1/,
  ],
  [
    "answers a cas with write_ok",
    answering("cas_ok", () => ({ type: "write_ok" })),
    "KeepsProtocol",
    /must be cas_ok/,
  ],
  [
    "gives in_reply_to as text",
    answering("error", (it) => ({ in_reply_to: `${it.in_reply_to}` })),
    "protocol",
    /no client gets its answer/,
  ],
  [
    "uses a service after it has served",
    { misanswer: (it) => (it.body.type === "read_ok" ? { ...it, dest: "lin-tso" } : it) },
    "unsupported",
    /lin-tso/,
  ],
])("a node that %s gets an error that explains it", async (_, mock, kind, message) => {
  expect((await calmRun(mock)).nodeFault).toMatchObject({
    kind,
    message: expect.stringMatching(message),
  });
});

test("the served operations are counted by their type", async () => {
  const { operations } = await calmRun({
    misread: (it) => (it.type === "cas" ? { ...it, type: "read", msg_id: 0 } : it),
  });
  expect([operations.cas.served, operations.cas.asked > 0, operations.read.served > 0]).toEqual([
    0,
    true,
    true,
  ]);
});

const INIT_OK = '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}';
const OLD_LOG =
  '{"src":"n0","dest":"n1","body":{"type":"request_vote","term":9,"last_log_index":7,"last_log_term":8}}';

test.each([
  [[], "protocol", "n0 did not answer init within 30 s"],
  [["hello"], "protocol", "n0 wrote a line that is not JSON: hello"],
  [["[1]"], "protocol", 'n0 wrote a line without "dest" or "body"'],
  [['{"src":"n0","dest":"c0","body":{"type":"hello"}}'], "protocol", "must be init_ok"],
  [[INIT_OK.replace(":1", ":2")], "protocol", "with the number 1 in in_reply_to"],
  [[INIT_OK.replace('"src":"n0",', "")], "protocol", 'n0 wrote a message without "src"'],
  [[INIT_OK.replace("n0", "me")], "protocol", 'n0 sent a message from "me", which is not a node'],
  [[INIT_OK.replace("c0", "n99")], "protocol", 'n0 sent a message to "n99", which is not a node'],
  [[INIT_OK.replace("{", '{"term":1,')], "protocol", 'with "term" beside its body'],
  [['{"src":"n0","dest":"lin-kv","body":{}}'], "unsupported", "n0 uses Maelstrom's service lin-kv"],
  [[INIT_OK], "protocol", "No node sent a message to another one in 30 s"],
  [[INIT_OK, OLD_LOG], "protocol", "n0 began with the log of an earlier run"],
  [new Array(20_001).fill(""), "NeverFloods", "n0 wrote more than 20000 lines in a second"],
])("a node that does not behave ends the run, case %#", async (lines, kind, message) => {
  let running = 0;
  const start: StartNode = (_server, events) => {
    running++;
    return {
      isFull: () => false,
      write: () => queueMicrotask(() => lines.map((line) => events.onLine(line))),
      pause() {},
      resume() {},
      kill: async () => void running--,
    };
  };
  const { nodeFault, progress } = await virtualRun(1, {}, { start });
  expect(nodeFault).toMatchObject({ kind, message: expect.stringContaining(message) });
  expect([progress.verdict, running]).toEqual(["undecided", 0]);
});
