import { expect, test } from "vitest";
import { ACKS, allSteps, READS } from "../../../src/teach/exercises/behaviors.ts";
import { checkExercise } from "../../../src/teach/exercises/check.ts";
import { alike, logs } from "../../../src/teach/exercises/question.ts";
import { originalModules } from "../../../src/teach/exercises/unchanged.ts";
import { checkTexts } from "../../../src/tla/model-check/texts/check-texts.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { FILES } from "../../docs/book/book.ts";

const files: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(FILES)
    .filter(([path]) => /^specs\/(?!AnySize).+\.(tla|ndjson)$/.test(path))
    .map(([path, text]) => [path.replace("specs/", ""), text]),
);

const parser = await parserInNode();

const check = (id: string, answer: string, changed: Readonly<Record<string, string>> = {}) =>
  checkExercise(parser, { id, answer, files: { ...files, ...changed } });

test.each([
  ["Acks", ACKS, "AcksNext", logs(3, 4, 2)],
  ["Acks", ACKS, "AcksNext", logs(5, 3, 1)],
  ["Reads", READS, "Writes", logs(4, 2, 2)],
])("the checker's steps reach as many states as those of %s", (root, design, next, constants) => {
  const statesWith = (definitions: string, steps: string) => {
    const result = checkTexts(parser, {
      root: "Checker",
      modules: {
        ...originalModules(files, root),
        Checker: `---- MODULE Checker ----\nEXTENDS ${root}\n${definitions}\n====`,
      },
      configuration: `CONSTANTS ${constants} INIT ${design.init} NEXT ${steps} VIEW Alike_ CHECK_DEADLOCK FALSE`,
    });
    if (result.result !== "holds") throw new Error(JSON.stringify(result));
    return result.distinctStates;
  };
  const view = alike(`term[s_], role[s_], log[s_], ${design.lastDigit}`, design.shared);
  expect(statesWith(allSteps(design), "Steps_")).toBe(statesWith(view, next));
});

test("a log that is too long to draw is described in words", () => {
  const answer =
    "Refuses(v, c) == 1000 * LastTerm(v) + Len(log[v]) > 1000 * LastTerm(c) + Len(log[c])";
  const message = expect.stringContaining("the last index 1003");
  expect(check("5", answer)).toMatchObject({ result: "wrong", message, trace: [] });
});
