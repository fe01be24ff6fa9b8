/** Harm and slips that show only when all lines are known. Each has a twin with the other verdict. */
import { describe, expect, test } from "vitest";
import {
  acknowledge,
  append,
  committed,
  election,
  LOG,
  reportOn,
  verdictOf,
  vote,
} from "../handlers/lines.ts";

const WIRE = { format: "lockstep-raft-wire" };
const COMMANDS = LOG.map(({ command }) => command);
const TERMS = LOG.map(({ term }) => ({ term }));
const messages = committed.map(({ state, ...line }) => line);

/** The harm that is seen, or else the verdict. */
async function check(...given: Parameters<typeof reportOn>) {
  const report = await reportOn(...given);
  const harm = report.divergences[0]?.harm;
  return harm ? `harm: ${harm.rule}` : verdictOf(report);
}

/** n1 and n2 commit three entries, which only the messages show. */
const commit = (entries: readonly object[], asked: readonly object[] = []) => [
  ...election(["n2"]),
  { server: "n1", received: vote("n2"), state: { role: "Leader" } },
  { server: "n1", asked, sent: [append("n2", 0, entries)], state: { lastLogIndex: 3 } },
  { server: "n2", received: append("n2", 0, entries), sent: [acknowledge("n2", 3)] },
  {
    server: "n1",
    received: acknowledge("n2", 3),
    sent: [append("n2", 3, [], 3)],
    state: { commitIndex: 3 },
  },
  { server: "n2", received: append("n2", 3, [], 3), state: { commitIndex: 3 } },
];
const toRequests = (commands: readonly string[]) =>
  commands.map((command, id) => ({ id, command }));

test("a rejected command is applied, and no line has its entry or its index", async () => {
  const run = (id: number, fourth: string) => [
    ...commit(TERMS, toRequests([...COMMANDS, fourth])),
    { server: "n1", answered: [{ id, refused: true }] },
    { server: "n2", applied: COMMANDS },
  ];
  expect(await check(run(1, "other"))).toBe("harm: RefusedNeverRuns");
  expect(await check(run(3, "other"))).toBe("passes");
  expect(await check(run(1, "set x 2"))).toBe("passes");
});

test("a wrong command is applied before any line has its entry", async () => {
  const run = (applied: readonly string[]) => [
    ...commit(TERMS),
    { server: "n2", applied },
    { server: "n1", sent: [append("n3", 0, LOG, 3)] },
  ];
  expect(await check(run(["set x 1", "wrong"]))).toBe("harm: AppliedInOrder");
  expect(await check(run(["set x 1", "set x 3"]))).toBe("harm: AppliedInOrder");
  expect(await check(run(COMMANDS))).toBe("passes");
  expect(await check(run(COMMANDS.map((it) => btoa(it))))).toContain("no applied command equals");
});

test("a retry that only one server drops gets a question", async () => {
  const [a, b] = [1, 2].map((seq) => ({ client: 7, seq, op: "incr" }));
  const start = commit([a, b, a].map((command) => ({ term: 1, command })));
  const at = (server: string, lastApplied: number, ...applied: unknown[]) => ({
    server,
    applied,
    state: { lastApplied },
  });

  for (const drops of [[at("n2", 3, a, b)], [at("n2", 2, a, b), at("n2", 3)]]) {
    expect(await check([...start, at("n1", 3, a, b, a), ...drops])).toContain("n2 leaves it out");
    expect(await check([...start, at("n1", 3, a, b), ...drops])).toBe("passes");
  }
});

test("no guessed name of a message excuses two commands at one index", async () => {
  const run = (command: string) => {
    const lines = [
      ...commit(LOG).map(({ server, received, sent }: Record<string, unknown>) => ({
        server,
        received,
        sent,
      })),
      { server: "n1", applied: { index: 1, command: "set x 1" } },
      { server: "n2", applied: { index: 1, command } },
      { server: "n3", boot: true },
    ];
    const text = JSON.stringify(lines).replaceAll("prevLogIndex", "prev_idx");
    return JSON.parse(text.replaceAll("leaderCommit", "commit_to").replaceAll("success", "ok"));
  };
  expect(await check(run("set x 2"), WIRE)).toBe("harm: OneEntryPerIndex");
  expect(await check(run("set x 1"), WIRE)).not.toMatch(/^(harm|[A-Z])/);
});

describe("a leader whose lines are lost", () => {
  const run = (term: number) => [
    ...committed,
    { server: "n2", received: { ...append("n2", 0, []), from: "n3", term } },
  ];

  test("shows in a receipt", async () => {
    expect(await check(run(1))).toBe("harm: OneLeaderPerTerm");
    expect(await check(run(2))).toContain("there is no call of n3");
  });

  test("the report counts the calls", async () => {
    expect(await reportOn(run(1))).toMatchObject({
      events: 6,
      basis: { servers: ["n1", "n2"], committed: 3 },
      divergences: [{ server: "n2", seq: 3, line: 7 }],
    });
  });
});

describe("one index counts from 0", () => {
  const applied = COMMANDS.map((command, index) => ({ index, command }));
  const answered = COMMANDS.map((_, id) => ({ id, index: id }));

  test.each([
    ["applied", WIRE, [...messages, { server: "n1", applied }]],
    ["answered", {}, [...commit(LOG, toRequests(COMMANDS)), { server: "n1", answered }]],
  ])("%s %j", async (place, header, lines) => {
    const entry = `${place}.index=index`;
    expect((await reportOn(lines, header)).malformed[0]?.command).toContain(`${entry}+1`);
    expect(await check(lines, header, { read: [`${entry}+1`] })).toBe("passes");
    expect(await check(lines, header, { read: [entry] })).toContain("harm");
  });

  test("applied values of calls", async () => {
    const lines = [...committed, { server: "n1", applied }];
    expect(await check(lines)).toContain("seems to count from 0");
    expect(await check(lines, {}, { read: ["applied.command=command"] })).toBe("passes");
  });

  test("lastApplied", async () => {
    const run = (commands: readonly string[]) => [
      { server: "n1", state: { log: [], commitIndex: 0, lastApplied: -1 } },
      ...committed,
      { server: "n1", applied: commands, state: { lastApplied: 2 } },
    ];
    const read = ["state.lastApplied=lastApplied+1"];
    expect((await reportOn(run(COMMANDS))).malformed[0]?.command).toContain(read[0]);
    expect(await check(run(COMMANDS), {}, { read })).toBe("passes");
    expect(await check(run(COMMANDS.toReversed()))).toContain("harm");
  });

  test("that does not explain a skipped first command", async () => {
    expect(await check([...messages, { server: "n1", applied: applied.slice(1) }], WIRE)).toContain(
      "harm",
    );
  });
});

test.each([
  ["handler", {}, committed],
  ["wire", WIRE, messages],
])("two runs under one header of a %s trace get a question", async (_, header, first) => {
  const second: object[] = JSON.parse(
    JSON.stringify(first).replace(/n[12]/g, (it) => (it === "n1" ? "n2" : "n1")),
  );
  const restarts = ["n1", "n2"].map((server) => ({ server, restarted: true }));
  const usurps = { server: "n3", sent: [{ ...append("n1", 0, []), from: "n3" }] };

  expect(await check([...first, ...second], header)).toContain("a new run seems to begin");
  expect(await check([...first, ...restarts, ...second], header)).toContain("harm");
  expect(await check([...first, ...second, usurps], header)).toContain("harm");
});
