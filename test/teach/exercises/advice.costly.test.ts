/** A slip is shown where it is, with advice that the reader can follow inside the answer. */
import { expect, test } from "vitest";
import { checkExercise } from "../../../src/teach/exercises/check.ts";
import { splitExercise } from "../../../src/teach/exercises/exercises.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { FILES } from "../../docs/book/book.ts";

const parser = await parserInNode();
const tla = String.raw;

const files = Object.fromEntries(
  Object.entries(FILES).map(([path, text]) => [path.replace("specs/", ""), text]),
);

/** Checks an answer that has `§` before its slip. Also returns that place, as a report has it. */
function checkMarked(id: string, marked: string) {
  const module = `Exercise${id}`;
  const before = splitExercise(files[`${module}.tla`] ?? "")?.before ?? "";
  const lines = (before + marked.split("§")[0]).split("\n");
  const place = { module, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
  return {
    place,
    verdict: checkExercise(parser, { id, answer: marked.replace("§", ""), files }),
  };
}

test.each([
  // The parser's own advice would change a line outside the answer.
  ["2", "Enough(voters) == §Len(voters) >= 3", "Write Cardinality(S)"],
  ["2", "Enough(voters) == §Head(voters) = Big", "Write your answer without Head."],
  ["2", "Enough(voters) == voters §## voters", "Write your answer without it."],
  ["10", "IsSmallChange(a, b) == §MajoritiesOverlap", "after your answer"],
  ["8", "IsNew(r) == r > §Last\nLast == last", "Move that above this line."],
  ["8", "§ClientStep == last\nIsNew(r) == r > ClientStep", "Choose another name."],
  ["10", "§p == 1\nIsSmallChange(a, b) == TRUE", "Choose another name."],
  ["8", "IsNew(r) == r > last # newer §ones", "A comment begins with"],
  // These are not forbidden reads.
  ["5", "Refuses(v, c) == §LastTerm(log[v]) > LastTerm(log[c])", "Give the server itself"],
  ["6b", "NextAfterRefusal(l, f, n) == Min(§nextIndex[l, f] - 1, n + 1)", "write f[a][b]"],
  // An error of evaluation has its own line.
  ["5", "End(s) == §log[s][Len(log[s])]\n\nRefuses(v, c) ==\n  End(v) > End(c)", "test for <<>>"],
  ["5", "Refuses(v, c) ==\n  \\/ FALSE\n  \\/ TRUE /\\ §log[v] > log[c]", "Write Len(s)"],
  ["5", "Refuses(v, c) ==\n  \\/ FALSE\n  \\/ §Len(log[v])", "TRUE or FALSE"],
  ["5", "Refuses(v, c) ==\n  LET a == 1\n      b == §log[v][0]\n  IN  a > b", "begins at index 1"],
  ["2", tla`Enough(voters) == §IF Big \in voters THEN 2 ELSE 1 >= 3`, "TRUE or FALSE"],
  [
    "7",
    "Restart(s) ==\n  /\\ UNCHANGED <<role, log, committed>>\n  /\\ term' = [term EXCEPT ![s] = §log[s][0]]",
    "begins at index 1",
  ],
  // Usual slips.
  ["9", "MayServe(f, l) == MayRead(l)\n  §commitIndex[f] >= commitIndex[l]", "put /\\"],
  ["7", "Restart(s) ==\n  /\\ role' = role\n  §UNCHANGED <<term, log, committed>>", "put /\\"],
  ["10", "IsSmallChange(a, b) == Cardinality(§a - b) <= 1", "Write a \\ b"],
  ["10", "IsSmallChange(a, b) == Cardinality(§a + b) <= 1", "Write a \\cup b"],
  ["10", "IsSmallChange(a, b) == Cardinality(a §/ b) <= 1", "a \\ b for the difference"],
  ["10", tla`IsSmallChange(a, b) == Cardinality((§a \ b) \/ (b \ a)) <= 1`, "Join sets with"],
  ["11", tla`Lemma == \A s \in Server : copy[s] # None §-> copy[s] = copy[Leader]`, "Write =>"],
  ["2", "Enough(voters) == §|voters| >= 3", "Write Cardinality(S)"],
  ["2", tla`Enough(voters) == §1 + IF Big \in voters THEN 1 ELSE 0 >= 3`, "with the parentheses"],
  ["5", "Refuses(v, c) == §Cardinality(log[v]) > 0", "Write Len(s)"],
])("in exercise %s, %j is shown at its mark", (id, marked, advice) => {
  const { place, verdict } = checkMarked(id, marked);
  expect(verdict).toMatchObject({
    result: "error",
    place,
    message: expect.not.stringContaining("only where"),
    advice: expect.stringContaining(advice),
  });
});

test("an error outside the answer says that its line is only the start of the definition", () => {
  const marked = `§Restart(s) ==\n  role' = "follower" /\\ UNCHANGED <<term, log, committed>>`;
  const { place, verdict } = checkMarked("7", marked);
  const message = expect.stringContaining("only where Restart begins");
  expect(verdict).toMatchObject({ place, message });
});

test("an answer with an unclear read is neither passed nor called wrong", () => {
  const { place, verdict } = checkMarked(
    "6b",
    "NextAfterRefusal(l, f, n) == §matchIndex[<<l>>[1]][f] + 1",
  );
  const message = "The checker cannot tell whose matchIndex NextAfterRefusal reads here.";
  expect(verdict).toMatchObject({ result: "error", kind: "refused", place, message });
});

test("the answer to exercise 6 can use IsOld", () => {
  const answer = "MayCommitOld(l, i) == ~IsOld(l, i)";
  expect(checkExercise(parser, { id: "6", answer, files })).toMatchObject({ kind: "too-strict" });
});
