/**
 * Each construct, at each level and on operands of every kind: the engine answers as TLC does, or
 * reports it as unsupported.
 */
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { ACCEPTED } from "../../../src/tla/compiler/accepted.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { agrees, isFailure, nestedQuestions, singleQuestions } from "./questions.ts";
import { Evaluators, holesOf, type Term, textOf } from "./terms.ts";

/** The term with 0 for each constant operand, so that only the constructs of its own text count. */
function outline([text, ...operands]: Term): Term {
  return [text, ...operands.map((each): Term => (/^[abc]'?$|\$/.test(each[0]) ? each : ["0"]))];
}

test("the compiler accepts exactly the constructs that agree with TLC, at their levels", {
  timeout: 3_600_000,
}, async () => {
  const checker = await locateModelChecker(process.env);
  await withScratchFolder("lockstep-constructs-", async (folder) => {
    const evaluators = await Evaluators.in(folder, checker);
    const single = singleQuestions(evaluators, chooseCount({ daily: 2, long: 10, soak: Infinity }));
    const nested = chooseCount({ daily: 0, long: 1200, soak: 24_000 });
    const questions = [...single, ...nestedQuestions(evaluators, nested, SEED_OFFSET + 1)];
    const [ours, tlc] = [evaluators.engine(questions), await evaluators.tlc(questions)];
    expect(tlc).toHaveLength(questions.length);
    const disagreements = questions.flatMap((question, i) => {
      if (agrees(question, ours[i] ?? "", tlc[i] ?? "")) return [];
      return [{ ...question, term: textOf(question.term), ours: ours[i], tlc: tlc[i] }];
    });
    expect(disagreements.slice(0, 20)).toEqual([]);

    // An unsupported case compares nothing. So each use needs a case with an equal value, and one
    // in which TLC fails.
    const [withValue, illTyped] = [new Set<string>(), new Set<string>()];
    const counted = new Set<string>();
    for (const [i, { term }] of single.entries()) {
      const isIllTyped = isFailure(tlc[i] ?? "");
      const key = `${isIllTyped} ${textOf(outline(term))}`;
      if ((!isIllTyped && ours[i] !== tlc[i]) || counted.has(key)) continue;
      counted.add(key);
      for (const use of evaluators.usesOf(outline(term))) {
        if (!isIllTyped) withValue.add(use);
        if (isIllTyped || holesOf(term[0]) === 0) illTyped.add(use);
      }
    }
    const accepted = [...ACCEPTED].flatMap(([name, levels]) =>
      levels.map((level) => `${name} at ${level}`),
    );
    expect([...withValue].filter((use) => illTyped.has(use)).sort()).toEqual(accepted.sort());
  });
});
