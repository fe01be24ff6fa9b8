/** What a logger has forgotten in a whole trace gets a question, and hides no harm. */
import { describe, expect, test } from "vitest";
import {
  acknowledge,
  append,
  committed,
  LOG,
  leading,
  linesOf,
  reportOn,
  verdictOf,
} from "../handlers/lines.ts";

const WIRE = { format: "lockstep-raft-wire" };
const COMMANDS = LOG.map(({ command }) => command);
const check = async (...given: Parameters<typeof reportOn>) => verdictOf(await reportOn(...given));

const toWire = (calls: readonly { state?: object; applied?: string[]; server: string }[]) =>
  calls.map(({ state, applied = [], ...line }) => ({
    ...line,
    applied: applied.map((command, position) => ({ index: position + 1, command })),
  }));

const applies = (applied = COMMANDS) => [
  { server: "n1", sent: [append("n2", 3, [], 3)] },
  {
    server: "n2",
    received: append("n2", 3, [], 3),
    applied,
    state: { commitIndex: 3, lastApplied: 3 },
  },
];

describe.each([
  ["handler", {}, (calls: Parameters<typeof toWire>[0]) => calls],
  ["wire", WIRE, toWire],
])("a state machine begins again in a %s trace", (_, header, write) => {
  const once = [...committed, ...applies()];
  const twice = write([...once, ...applies()]);
  const FAILS = /^(MayApply|AppliedInOrder)$/;

  test("that may be an unlogged restart", async () => {
    expect(await check(twice, header)).toContain('no line has "restarted"');
  });

  test("it fails if restarts are known to be logged", async () => {
    expect(await check([...twice, { server: "n3", restarted: true }], header)).toMatch(FAILS);
    expect(await check(twice, header, { read: ["line.restarted=restarted"] })).toMatch(FAILS);
  });

  test("no restart excuses other commands", async () => {
    const report = await reportOn(write([...once, ...applies(COMMANDS.toReversed())]), header);
    expect(report.divergences[0]?.harm).toBeTruthy();
  });
});

test.each(["compacts-unapplied-and-skips", "drops-own-committed"])(
  "no restart explains %s",
  async (name) => {
    const [header, ...calls] = linesOf(
      `test/trace-check/handlers/samples/corners/${name}.unsafe.ndjson`,
    );
    expect((await reportOn(calls, header)).invalid).toBe(1);
  },
);

test("replies that no line receives get a question", async () => {
  const replies = Array(10).fill(leading.at(-1));
  const commits = { server: "n1", state: { commitIndex: 3 } };
  expect(await check([...leading, ...replies, commits])).toContain("and none as received");

  const lower = [
    { server: "n1", sent: [append("n2", 0, [])] },
    { server: "n2", received: append("n2", 0, []), sent: [acknowledge("n2", 0)] },
    { server: "n1", received: acknowledge("n2", 0) },
  ];
  expect(await check([...leading, ...replies, ...lower, commits])).toBe("IsMajority");
});

test("requests in another encoding get a question, and a wrong answer fails", async () => {
  const run = (commands: string[]) => [
    { server: "n1", asked: commands.map((command, id) => ({ id, command })) },
    ...committed,
    { server: "n1", answered: [{ id: 0, index: 1 }] },
  ];
  const encoded = run(COMMANDS.map((command) => btoa(command)));

  expect(await check(encoded)).toContain("no entry has any requested command");
  expect(await check(encoded, {}, { read: ["line.ignore=asked,answered"] })).toBe("passes");
  expect(await check(run(COMMANDS.toReversed()))).toBe("AnswerHoldsCommand");
});

test("a reply without its request hides no harm in a wire trace", async () => {
  const lines = [
    ...toWire(committed),
    { server: "n1", sent: { ...append("n2", 3, []), id: 1 } },
    { server: "n1", received: { ...acknowledge("n2", 3), id: 2 } },
  ];
  const leads = { server: "n3", sent: { ...append("n2", 0, []), from: "n3" } };

  expect(await check(lines, WIRE)).toContain("no request");
  expect(await check([...lines, leads], WIRE)).toBe("OneLeaderPerTerm");
});
