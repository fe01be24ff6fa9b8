import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkExercise } from "../../../src/teach/exercises/check.ts";
import { EXERCISES, type Exercise, splitExercise } from "../../../src/teach/exercises/exercises.ts";
import { checksumOf } from "../../../src/teach/exercises/unchanged.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { ANSWERS, CHAPTER_FILES, FILES } from "../../docs/book/book.ts";
import { sampled } from "../../sample.ts";
import { OTHER_ANSWERS } from "./answers.ts";

const SOURCE = join(import.meta.dirname, "../../../src/teach/exercises");

const files: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(FILES)
    .filter(([path]) => /^specs\/(?!AnySize).+\.(tla|ndjson)$/.test(path))
    .map(([path, text]) => [path.replace("specs/", ""), text]),
);

const parser = await parserInNode();

const check = (id: string, answer: string, changed: Readonly<Record<string, string>> = {}) =>
  checkExercise(parser, { id, answer, files: { ...files, ...changed } });

const givenIn = (exercise: Exercise): string | undefined =>
  exercise.kind === "definition"
    ? splitExercise(files[`${exercise.module}.tla`] ?? "")?.answer
    : undefined;

test("checksums.ts has the book's files; `vitest --update` writes it", async () => {
  const lines = Object.entries(files).map(
    ([file, text]) => `  "${file}": ${checksumOf(file, text)},\n`,
  );
  await expect(
    `/** Of the files of docs/book/specs; see unchanged.ts. test/teach/exercises/check.test.ts writes it. */
export const CHECKSUMS: Readonly<Record<string, number>> = {\n${lines.join("")}};\n`,
  ).toMatchFileSnapshot(join(SOURCE, "checksums.ts"));
});

test("the list has the exercises of the chapters, and each has answers", () => {
  const inChapters = CHAPTER_FILES.flatMap((chapter) =>
    [...(FILES[chapter] ?? "").matchAll(/\*\*Exercise (\w+)\.\*\*/g)].map(([, id]) => [
      id,
      chapter,
    ]),
  );
  expect(EXERCISES.map(({ id, chapter }) => [id, chapter])).toEqual(inChapters);
  const ids = EXERCISES.map(({ id }) => id);
  expect(ANSWERS.map(({ exercise }) => exercise)).toEqual(ids);
  expect(Object.keys(OTHER_ANSWERS).sort()).toEqual(ids.sort());
});

sampled(EXERCISES, ({ id }) => id === "8" || id === "12")(
  "exercise $id: right answers pass, and wrong ones fail",
  async (exercise) => {
    const { id } = exercise;
    const given = givenIn(exercise);
    const ofBook = ANSWERS.find((each) => each.exercise === id)?.answer ?? "";
    const { right = [], wrong = [] } = OTHER_ANSWERS[id] ?? {};
    const whole = (text: string) => (given ? `${given.split("==")[0]}== ${text}` : text);
    for (const answer of [ofBook, ...right.map(whole)])
      expect(check(id, answer), answer).toMatchObject({ result: "right" });
    if (given) expect(check(id, given)).toMatchObject({ result: "wrong" });
    for (const [answer, kind, says = ""] of wrong) {
      const verdict = check(id, whole(answer));
      expect(verdict, answer).toMatchObject({ result: "wrong", kind });
      if (verdict.result !== "wrong") continue;
      expect([verdict.message, ...verdict.details].join("\n"), answer).toContain(says);
      const hasState = given ? kind !== "forbidden" : id === "12" || /more/.test(verdict.message);
      if (hasState) expect(verdict.trace, answer).not.toEqual([]);
      expect(structuredClone(verdict)).toEqual(verdict);
    }
  },
);

test.each([
  ["1b", "\\A s \\in Server : copy[s] = None", 5, 'Begin with "MayAccept =="'],
  ["1b", "MayAccept = Init", 5, 'Write "MayAccept ==".'],
  ["1b", "MayAccept(s) == Init", 5, 'Keep "MayAccept =="'],
  ["1b", "MayAccept == copy[s] = None", 5, "bind it with \\E s"],
  ["1b", "MayAccept == copy = None", 5, "Write f[x]"],
  ["1b", "MayAccept == IF Init THEN 1 ELSE 0", 5, "TRUE or FALSE"],
  ["2", "Enough(voters) == voters >= 3", 6, "Write Cardinality(S)"],
  ["2", "Enough(voters) == Cardinality(voters) > 2.5", 6, "2 * x > 5"],
  ["5", "Refuses(v, c) == log[v][Len(log[v])] > 0", 5, "test for <<>> first"],
  ["5", "Refuses(v, c) == Len(log[v]) => Len(log[c])", 5, '=> means "implies"'],
  ["6b", 'NextAfterRefusal(l, f, n) == "banana"', 5, "must give a number"],
  ["7c", 'IndexToAcknowledge(f, i) == "all"', 5, "must give a number"],
  ["7", "Restart(s) == UNCHANGED <<role, term, committed>>", 5, "UNCHANGED log"],
  ["8", "", 6, 'Begin with "IsNew(r) =="'],
])("in exercise %s, %j is a mistake at the answer's line", (id, answer, line, advice) => {
  expect(check(id, answer)).toMatchObject({
    kind: expect.stringMatching(/mistake|evaluation/),
    message: expect.not.stringMatching(/Checker|TLC|It is met|Successor/),
    place: { module: expect.stringContaining("Exercise"), line },
    advice: expect.stringContaining(advice),
  });
});

describe("around the answer", () => {
  const RIGHT = "IsNew(r) == r > last";
  const edited = (file: string, from: string | RegExp, to: string) => ({
    [file]: (files[file] ?? "").replace(from, to),
  });

  test.each([
    ["the property", edited("Retries.tla", /ExactlyOnce == .*/, "ExactlyOnce == TRUE")],
    ["the steps", edited("Exercise8.tla", " \\/ ApplyByNumber", "")],
    ["the column of a bullet", edited("Exercise8.tla", "  /\\ HasWork", " /\\ HasWork")],
    ["a mark", edited("Exercise8.tla", "\\* End of your answer.", "")],
  ])("a change of %s is refused", (_, changed) => {
    expect(check("8", RIGHT, changed)).toMatchObject({ result: "wrong", kind: "edited" });
  });

  test("a configuration without its invariant changes nothing", () => {
    const changed = { "Exercise8.cfg": "CONSTANTS MaxLen = 4 INIT ExerciseInit NEXT ExerciseNext" };
    expect(check("8", "IsNew(r) == r # last", changed)).toMatchObject({ kind: "unsafe" });
  });

  test.each([
    "IsNew(r) == TRUE\nExerciseInit == Init /\\ last = 0\nExerciseNext == FALSE\n====",
    `${RIGHT}\nVARIABLE more`,
    `${RIGHT}\nASSUME FALSE`,
  ])("an answer may not change the model: %j", (answer) => {
    expect(check("8", answer)).toMatchObject({ result: "wrong", kind: "edited" });
  });

  test("comments, the line ends of Windows and definitions of one's own do no harm", () => {
    const changed = {
      ...edited("Retries.tla", "HasWork ==", "\\* my note\nHasWork =="),
      ...edited("Exercise8.tla", /\n/g, "\r\n"),
    };
    const answer = "Cases == last\r\nn == Cases + 1\r\nIsNew(r) == r >= n \\* VARIABLE";
    expect(check("8", answer, changed)).toMatchObject({ result: "right" });
  });

  test.each([
    "Seen == done\nIsNew(r) == r \\notin Seen",
    "IsNew(r) == LET f[k \\in 0..1] == IF k = 0 THEN balance ELSE f[k - 1] IN r > f[1]",
    "Ask(P(_), r) == P(r)\nIsNew(r) == Ask(LAMBDA k : k > balance, r)",
  ])("a forbidden variable is found behind definitions: %j", (answer) => {
    expect(check("8", answer)).toMatchObject({ kind: "forbidden" });
  });

  test.each([
    ["8", "IsNew(r) == r != last", { module: "Exercise8", line: 6 }],
    ["8", "IsNew(r) == <<1>>[last] = r", { module: "Exercise8" }],
    ["8", "", { module: "Exercise8" }],
    ["1a", "eight", null],
    ["3", "TRUE", null],
    ["99", "", null],
  ])("exercise %s with %j is an error", (id, answer, place) => {
    const verdict = check(id, answer);
    expect(verdict).toMatchObject({ result: "error", place });
    expect(verdict.message).not.toContain("Checker");
  });
});
