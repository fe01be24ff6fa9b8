/** What the reports say about `votersChange`. Its verdicts are in twins.ts. */

import { expect, test } from "vitest";
import { UNSENT_CHANGE } from "../../../trace-check/violations/wire/rules.ts";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { standingOf } from "../handlers/lines.ts";
import { change, EMPTY, entry, Script } from "./script.ts";

/** n1 has the votes of all. It calls its first entry committed when these followers have it. */
function commitWith(servers: string, followers: string, header: Line = {}) {
  const script = new Script(servers, header).elect(1, servers.slice(1), 1);
  script.append(1, 2, 1, EMPTY, [entry(1)]);
  return script.copy(1, followers, 1, EMPTY, [entry(1)]).commit(1, 1, [1, 1]);
}

test.each([
  ["12", "", true],
  ["1234", "2", true],
  ["1234", "", false],
  ["123", "", false],
])(
  "voters %s, acknowledged by [%s]: the failure names the option: %s",
  async (servers, followers, isNamed) => {
    const [failure] = (await checkTraces({ lines: commitWith(servers, followers).lines }))
      .divergences;
    expect(failure?.property).toBe("IsCommitted");
    expect(failure?.hints.includes(UNSENT_CHANGE)).toBe(isNamed);
  },
);

const ofTwo = (header: Line = {}) => commitWith("12", "2", header);

/** Two of four voters have the first entry, and no message calls it committed. */
const onHalf = (header: Line = {}) =>
  new Script("1234", header).elect(1, "234", 1).copy(1, "2", 1, EMPTY, [entry(1)]);

function acknowledgesTooMuch() {
  const script = ofTwo();
  return script.accept(script.append(1, 2, 1, [1, 1], [entry(1)]), { matchIndex: 9 });
}

test.each([
  ["a leader applies what half have", "MayApply", true, onHalf().apply(1, 1, "set 1")],
  ["a leader applies what it never sent", "MayApply", true, ofTwo().apply(1, 2, "change")],
  ["a follower applies what it never got", "MayApply", false, ofTwo().apply(2, 7, "junk")],
  ["a follower acknowledges too much", "AcknowledgedIndex", false, acknowledgesTooMuch()],
])("%s: %s names the option: %s", async (_, rule, isNamed, { lines }) => {
  const [failure] = (await checkTraces({ lines })).divergences;
  expect(failure?.property).toBe(rule);
  expect(failure?.hints.includes(UNSENT_CHANGE)).toBe(isNamed);
});

const CHANGING = { votersChange: true };

/** n1 has an entry that no message carries. */
const withUnsentEntry = () => new Script("123", CHANGING).elect(1, "23", 1).commit(1, 1, [1, 1], 0);

function changesAfterUnsentEntry() {
  const script = withUnsentEntry();
  script.append(1, 2, 1, [1, 1], [change(1, "1")]);
  return script;
}

test.each([
  ["half commit", "uncertified", commitWith("1234", "2", CHANGING)],
  ["a leader applies what half have", "uncertified", onHalf(CHANGING).apply(1, 1, "set 1")],
  [
    "the next leader commits what half had",
    "uncertified",
    onHalf(CHANGING).elect(2, "134", 2, [1, 1]).commit(2, 2, [1, 1]),
  ],
  // With the leader, three of the four have it.
  ["half have an entry without the leader", "certified", commitWith("1234", "23", CHANGING)],
  ["one of two goes on alone", "uncertified", ofTwo(CHANGING).apply(1, 2, "change")],
  [
    "a leader inherits an unsent entry as committed",
    "uncertified",
    withUnsentEntry().elect(1, "23", 2, [1, 1]).commit(1, 2, [1, 1]),
  ],
  ["a change follows an unsent entry", "uncertified", changesAfterUnsentEntry()],
])("%s: %s", async (_, outcome, { lines }) => {
  const report = await checkTraces({ lines });
  expect(standingOf(report)).toBe(outcome);
});

test.each([
  ["123", "2"],
  ["1234", "234"],
])("voters %s, acknowledged by [%s]: the pass needs no guess", async (servers, followers) => {
  const fixed = await checkTraces({ lines: commitWith(servers, followers).lines });
  const changing = await checkTraces({ lines: commitWith(servers, followers, CHANGING).lines });
  expect([fixed, changing]).toMatchObject(Array(2).fill({ certified: true, hiddenEntries: 0 }));
});

test.each([
  [{ votersChange: "often" }, "votersChange"],
  [{ votersChange: true, commitQuorum: 2 }, "changes of the voters cannot be checked"],
])("the header %j is invalid", async (header, message) => {
  const { malformed } = await checkTraces({ lines: commitWith("123", "2", header).lines });
  expect(malformed[0]?.message).toContain(message);
});
