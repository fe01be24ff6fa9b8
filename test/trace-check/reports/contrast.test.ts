/** A report that calls two values different shows where they differ. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { contrast } from "../../../src/support/contrast.ts";
import { differencesIn } from "../../../trace-check/report/explain/differences.ts";
import { acknowledge, append, election, FOLLOWS, reportOn, vote } from "../handlers/lines.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

const long = (color: string) => `${"put ".repeat(150)}${color}${" now".repeat(150)}`;
const [GREEN, PURPLE] = [long("green"), long("purple")];
const BOTH = /green.*purple|purple.*green/s;

test("short texts stay whole, and an early difference keeps the beginning", () => {
  expect(contrast("set x", "set y", 20)).toEqual(["set x", "set y"]);
  expect(contrast("a123456789", "b123456789", 6)).toEqual(["a1234…", "b1234…"]);
});

test("the difference stays at each position, also if one text ends there or is wrapped", () => {
  for (let length = 0; length < 100; length++) {
    const [head, tail] = [`head of command ${"-".repeat(length)}`, "-".repeat(100)];
    const pairs = [
      [`${head}A${tail}`, `${head}B${tail}`, /A.* \| .*B/],
      [head, `${head}B${tail}`, /[^…] \| .*B/],
      [`${head}A${tail}`, `{"payload":"${head}B${tail}"}`, /A.* \| .*B/],
    ] as const;
    for (const [one, other, shown] of pairs) {
      const texts = contrast(one, other, 40);
      expect(texts.join(" | ")).toMatch(shown);
      expect(Math.max(...texts.map((it) => it.length))).toBeLessThanOrEqual(40);
    }
  }
});

const committed = () =>
  new Script()
    .elect(1, "2", 1)
    .copy(1, "2", 1, EMPTY, [entry(1, GREEN)])
    .copy(1, "2", 1, [1, 1], [], 1);

test.each([
  ["two applied commands", committed().apply(1, 1, GREEN).apply(2, 1, PURPLE)],
  ["two digests", committed().apply(1, 1, GREEN, GREEN).apply(2, 1, GREEN, PURPLE)],
  ["two entries", committed().copy(1, "3", 1, EMPTY, [entry(1, PURPLE)])],
  [
    "an applied command and its entry",
    committed()
      .copy(1, "2", 1, [1, 1], [entry(1)])
      .apply(1, 1, PURPLE)
      .apply(1, 2, "set 1"),
  ],
])("in a wire trace: %s", async (_, { lines }) => {
  const [failure] = (await checkTraces({ lines })).divergences;
  expect(failure?.did).toMatch(BOTH);
});

const LOG = [{ term: 1, command: GREEN }];
const OTHER_LOG = [{ term: 1, command: PURPLE }];
const request = append("n2", 0, LOG);
const sends = {
  server: "n1",
  received: vote("n2"),
  sent: [request],
  state: { role: "Leader", log: LOG },
};
const reply = acknowledge("n2", 1);
const takes = { server: "n2", received: request, sent: [reply], state: { ...FOLLOWS, log: LOG } };
const notice = append("n2", 1, [], 1);
const APPLIED = { commitIndex: 1, lastApplied: 1 };
const applies = (ofLeader: object, ofFollower: object, digests: readonly string[] = []) => [
  takes,
  {
    server: "n1",
    received: reply,
    sent: [notice],
    state: { ...APPLIED, stateDigest: digests[0] },
    ...ofLeader,
  },
  { server: "n2", received: notice, state: { ...APPLIED, stateDigest: digests[1] }, ...ofFollower },
];

test.each([
  ["a stored entry", [{ ...takes, state: { ...FOLLOWS, log: OTHER_LOG } }]],
  ["a received entry", [{ ...takes, received: append("n2", 0, OTHER_LOG) }]],
  ["an applied command", applies({ applied: [GREEN] }, { applied: [PURPLE] })],
  ["two digests", applies({}, {}, [GREEN, PURPLE])],
])("in a handler trace: %s", async (_, calls) => {
  const { divergences, malformed } = await reportOn([...election(["n2", "n3"]), sends, ...calls]);
  expect(malformed).toEqual([]);
  expect(divergences[0]?.because[0]?.facts).toMatch(BOTH);
});

test.each([
  ["log", LOG, OTHER_LOG],
  ["sent", [request], [append("n2", 0, OTHER_LOG)]],
])("in a step trace: %s", (name, expected, actual) => {
  const [difference] = differencesIn({ name, expected, actual } as never, {} as never, true);
  expect(difference?.text).toMatch(BOTH);
});
