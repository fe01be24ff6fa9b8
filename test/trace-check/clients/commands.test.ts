/** What a trace proves about a command that is wrapped, skipped, or logged late. */
import { expect, test } from "vitest";
import { acknowledge, append, election, HEADER, vote } from "../handlers/lines.ts";
import { check } from "../mapping/outcome.ts";

const PUT = { op: "put", key: "x", time: 0 };
const ELECTED = [
  HEADER,
  ...election(["n2"]),
  { server: "n1", received: vote("n2"), state: { role: "Leader" } },
];

/** n1 commits an entry. The first line and the last get further fields. */
function commit(index: number, fields: object, first: object, last: object) {
  const entries = [{ term: 1, ...fields }];
  const [request, reply] = [append("n2", index - 1, entries), acknowledge("n2", index)];
  return [
    { server: "n1", sent: [request], state: { log: [index, entries] }, ...first },
    { server: "n2", received: request, sent: [reply], state: { log: [index, entries] } },
    { server: "n1", received: reply, state: { commitIndex: index, lastApplied: index }, ...last },
  ];
}

/** Clients ask for commands, and the first is told that its own is in this entry. */
function answer(commands: readonly unknown[], command: unknown, applied = command) {
  const asked = commands.map((command, id) => ({ id, command }));
  return [
    ...ELECTED,
    ...commit(1, { command }, { asked }, { applied: [applied], answered: [{ id: 0, index: 1 }] }),
  ];
}

test.each([
  [PUT, { request: PUT, at: 7 }],
  [PUT, { ...PUT, at: 7 }],
  [PUT, { ...PUT, time: 7 }],
  [PUT, [{ request: PUT }]],
  [PUT, { data: JSON.stringify(PUT) }],
  ["set x 1", "7:set x 1"],
])(
  "a leader may append %j as %j, but not answer another request with it",
  async (asked, command) => {
    const { verdict, reason } = await check(answer([asked], command));
    expect([verdict, reason]).toEqual(["uncertified", expect.stringContaining("wraps or stamps")]);
    for (const wrong of [[{ ...PUT, key: "y" }], ["set x 10"], [asked, command]])
      expect((await check(answer(wrong, command))).verdict).toBe("AnswerHoldsCommand in line 7");
  },
);

test("a state machine may get the command without its wrapper, and a mapping certifies that", async () => {
  const command = { request: PUT, at: 7 };
  expect((await check(answer([PUT], command, PUT))).verdict).toBe("uncertified");
  const mapping = ["entry.command=command.request", "entry.ignore=command.at"];
  expect((await check(answer([PUT], command, PUT), mapping)).verdict).toBe("certified");
  // The only applied command equals no entry, so it may only be logged in another form.
  expect((await check(answer([PUT], command, { ...PUT, key: "y" }))).verdict).toBe("no verdict");
});

test("a missing list proves a skipped command only if the mapping says that it is empty", async () => {
  const applying = (second: object) => [
    ...ELECTED,
    ...commit(1, { command: "a" }, {}, { applied: ["a"] }),
    ...commit(2, { command: "b" }, {}, second),
    ...commit(3, { command: "c" }, {}, { applied: ["c"] }),
  ];
  const entry = "line.applied=applied|[]";
  expect((await check(applying({}))).verdict).toBe("no verdict");
  const withEmptyList = [...applying({}), { server: "n1", applied: [] }];
  expect(await check(withEmptyList)).toMatchObject({
    verdict: "uncertified",
    reason: expect.stringContaining(entry),
  });
  expect((await check(applying({}), [entry])).verdict).toBe("applied in line 13");
  const correct = await check(applying({ applied: ["b"] }), [entry]);
  expect(await correct.verify()).toMatchObject({ isCertified: true });
});

test.each([
  [1, "no verdict"],
  [0, "certified"],
])("a call that rejects a command and appends %i unlogged entries: %s", async (count, verdict) => {
  const ask = (id: number, end: number) => ({
    server: "n1",
    asked: [{ id, command: PUT }],
    state: { lastLogIndex: end, lastLogTerm: end },
  });
  const rejecting = { ...ask(1, count), answered: [{ id: 1, refused: true }] };
  const lines = [...ELECTED, rejecting, ask(2, 1), ...commit(1, { command: PUT }, {}, {})];
  expect((await check(lines)).verdict).toBe(verdict);
});

test("a mapping takes the voters out of a list of objects", async () => {
  const changeTo = (...names: string[]) =>
    check(
      [
        ...ELECTED,
        ...commit(1, { command: "a" }, {}, {}),
        ...commit(2, { peers: names.map((id) => ({ id, port: 80 })) }, {}, {}),
      ],
      ["entry.configuration.voters=peers.*.id"],
    );
  expect(await (await changeTo("n1", "n2")).verify()).toMatchObject({ isCertified: true });
  expect((await changeTo("n1")).verdict).toMatch(/ in line 8/);
});
