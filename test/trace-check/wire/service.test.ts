/** What the clients of a chaos test may see, each beside its unsafe twin. */
import { expect, test } from "vitest";
import { checkAfterOpening, checkLines, listBroken } from "./service-histories.ts";

test.for([
  [
    "a read misses a command that was still open",
    "propose c1, read r1, answered c1, answered r1 []",
    "propose c1, answered c1, read r1, answered r1 []",
    "ReadIsFresh",
  ],
  [
    "an inspection shows an old state",
    "propose c1, answered c1, inspect i1, answered i1 []",
    "propose c1, answered c1, read i1, answered i1 []",
    "ReadIsFresh",
  ],
  [
    "a follower is ahead of the server that reads",
    "propose c1, inspect i1, answered i1 [c1], read r1, answered r1 []",
    "propose c1, read i1, answered i1 [c1], read r1, answered r1 []",
    "ReadIsFresh",
  ],
  [
    "a command without an answer is lost",
    "propose c1, propose c2, inspect i1, answered i1 [c2]",
    "propose c1, answered c1, propose c2, inspect i1, answered i1 [c2]",
    "KeepsAnswer",
  ],
  [
    "two open commands run in another order",
    "propose c1, propose c2, answered c1, inspect i1, answered i1 [c2 c1]",
    "propose c1, answered c1, propose c2, inspect i1, answered i1 [c2 c1]",
    "KeepsAnswer",
  ],
  [
    "a command runs twice",
    "propose c1, propose c2, inspect i1, answered i1 [c1 c1 c2], inspect i2, answered i2 [c1 c1]",
    "propose c1, propose c2, inspect i1, answered i1 [c1 c1 c2], inspect i2, answered i2 [c1 c2]",
    "OneHistory",
  ],
  [
    "a state has a command without an answer",
    "propose c1, inspect i1, answered i1 [c1]",
    "propose c1, inspect i1, answered i1 [c2]",
    "OneHistory",
  ],
  [
    "a command is rejected",
    "propose c1, rejected c1, inspect i1, answered i1 []",
    "propose c1, rejected c1, inspect i1, answered i1 [c1]",
    "RefusedNeverRuns",
  ],
])("%s", async ([, safe = "", unsafe = "", rule]) => {
  expect(await listBroken(safe.split(", "))).toEqual([]);
  expect(await listBroken(unsafe.split(", "))).toEqual([rule]);
});

test.for([
  ["before", 1, "n1 or n2 acknowledged c1"],
  ["after", 2, "n1 acknowledged c1"],
] as const)(
  "with a retry %s its answer, a lost command names who may have answered",
  async ([, at, text]) => {
    const history = [
      { propose: "c1" },
      { answered: "c1" },
      { propose: "c2" },
      { inspect: "i1" },
      { answered: "i1", state: ["c2"] },
    ].map((chaos) => ({ server: "n1", chaos }));
    const { rows } = await checkAfterOpening([
      ...history.slice(0, at),
      { server: "n2", chaos: { retry: "c1" } },
      ...history.slice(at),
    ]);
    expect(rows).toMatchObject([
      { causes: [{ name: "KeepsAnswer", text: expect.stringMatching(`^${text}`) }] },
    ]);
  },
);

test.for([
  [[{ answered: "c1" }], "no earlier line of this file asks for c1"],
  [[{ propose: "c1" }, { propose: "c1" }], "c1 is asked twice"],
  [[{ read: "r1" }, { answered: "r1" }], "the answer does not fit r1"],
  [[{ stalled: "Somehow", text: "" }], "it is no request, answer, rejection or failure"],
] as const)("%j gets no verdict", async ([lines, problem]) => {
  const { rows } = await checkLines(lines);
  expect(rows).toMatchObject([
    { verdict: "NO VERDICT", causes: [{ text: expect.stringContaining(problem) }] },
  ]);
});
