/** Timing that does no harm costs no certificate. Each case has an unsafe twin. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { EMPTY, entry, type Point, Script } from "./script.ts";

const FIRST: Point = [1, 1];

/** All logs begin with an entry of term 1, and n1 campaigns in that term without success. */
function seed(): Script {
  return new Script("12345", { startIndex: 1 }).elect(1, "5", 1, FIRST);
}

const lead = () => new Script("12345").elect(1, "23", 1).copy(1, "24", 1, EMPTY, [entry(1)]);

const CASES: readonly (readonly [string, twin: string, (isSafe: boolean) => Script])[] = [
  [
    "the second candidate of a seeded term wins",
    "IsMajority",
    (isSafe) =>
      seed()
        .elect(2, isSafe ? "34" : "3", 1, FIRST)
        .copy(2, "13", 1, FIRST, [entry(1)]),
  ],
  [
    "nobody wins a seeded term",
    "VoteIsFree",
    (isSafe) =>
      seed()
        .elect(2, isSafe ? "3" : "5", 1, FIRST)
        .elect(3, "12", 2, FIRST)
        .copy(3, "12", 2, FIRST, [entry(2)]),
  ],
  [
    "the winner of a seeded term sends nothing in it",
    "ClaimsOwnLog",
    (isSafe) =>
      seed()
        .elect(2, isSafe ? "34" : "3", 1, FIRST)
        .elect(2, "34", 2, [2, 1]),
  ],
  [
    "the winner asks late",
    "VoteIsFree",
    (isSafe) =>
      new Script("12345")
        .elect(4, isSafe ? "" : "5", 1)
        .elect(1, "23", 1)
        .elect(1, "5", 1, FIRST),
  ],
  [
    "a follower that has the entry grants a late request",
    "UNCERTIFIED",
    (isSafe) => lead().elect(1, "4", 1, isSafe ? FIRST : EMPTY),
  ],
  [
    "the vote for a late request is not needed",
    "UNCERTIFIED",
    (isSafe) =>
      new Script("12345")
        .elect(1, isSafe ? "23" : "2", 1)
        .elect(1, "4", 1, FIRST)
        .copy(1, "2", 1, EMPTY, [entry(1)]),
  ],
  [
    "a loser asks late, with the winner's entry",
    "ClaimsOwnLog",
    (isSafe) => lead().elect(isSafe ? 4 : 5, isSafe ? "5" : "4", 1, FIRST),
  ],
];

test.for(CASES)("%s", async ([, twin, write]) => {
  const { rows } = await checkTraces([write(true), write(false)]);
  expect(rows[0]).toMatchObject({ verdict: "PASSED", causes: [] });
  expect(rows[1]?.causes[0]?.name).toBe(twin);
});
