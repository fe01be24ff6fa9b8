/** The loop of `lockstep start`; `npm run test:long` runs the command itself, as `npm start` does. */
import { expect, test } from "vitest";
import { EXIT } from "../../src/cli/command.ts";
import { exitCodeOfCode } from "../../src/cli/prove-code.ts";
import { findModel, runLoop } from "../../src/cli/start/loop.ts";
import { summaryText } from "../../src/cli/start/summary.ts";
import { FALSE } from "../../src/prove/code-proof/logic.ts";
import { withoutMarks } from "../../src/support/keep-whole.ts";
import { checkModel, locateModelChecker } from "../../src/tla/model-check/check-model.ts";
import { createCompiledEngine } from "../../trace-check/index.ts";
import { TLC_MILLISECONDS, tlcForTests } from "../trace-check/tlc.ts";

const tlc = tlcForTests();

test("each engine checks its share of the executions to their end", {
  timeout: TLC_MILLISECONDS,
}, async () => {
  const checkers = [
    { engine: tlc(), oneIn: 4 },
    { engine: createCompiledEngine(), oneIn: 1 },
  ];
  const options = { runs: 5, seed: 1, sizes: [3], modelEngine: null, onStage: () => {} };
  const { engines, campaign } = await runLoop({ ...options, checkers });
  expect(engines).toMatchObject([
    { engine: "tlc", traces: 2, invalid: 0, isComplete: true },
    { engine: "compiled", traces: 5, invalid: 0, isComplete: true, events: campaign.events },
  ]);
});

test("a violation in TLC's model fails the loop, and the last screen has the results", async () => {
  const spec = findModel("ForgetVoteIsFree");
  const checker = await locateModelChecker(process.env);
  const plainEngine = () => checkModel({ ...spec, expected: "pass" }, checker, { workers: 1 });
  const lines: string[] = [];
  const sizes = [3, 5];
  const options = { runs: 20, seed: 1, sizes, modelEngine: null, checkers: [], plainEngine };
  const result = await runLoop({ ...options, onStage: (line) => lines.push(line) });
  expect(lines).toHaveLength(2);

  const io = { stdout: () => {}, stderr: () => {}, env: {}, color: false };
  const showEnd = (shown: typeof result) =>
    withoutMarks(summaryText({ result: shown, sizes, leftOut: [], seconds: 1 }, io))
      .split("\n")
      .slice(-12)
      .join("\n");
  expect(showEnd(result)).toMatch(/✗ the spec, by TLC .*violates a property.*\nFAILED/s);
  expect(showEnd({ ...result, plainModel: null, verdict: "holds" })).toMatch(
    /✓ the implementation.*\nPASSED.*Try next/s,
  );
});

test.each([
  [[["unsupported", "lost"]], false, EXIT.badInput],
  [[["unsupported", "lost"]], true, EXIT.violated],
  [[["lost"]], false, EXIT.violated],
  [[["unsupported"], ["lost"]], false, EXIT.violated],
])("the obligations %j, with a differing state %s, give exit code %i", (losses, differs, code) => {
  const place = "commitment.ts:85";
  const obligation = { name: "", place, given: [], goal: FALSE };
  const proof = { name: "apply", place, obligations: 16, digest: "", isCached: false };
  const functions = losses.map((kinds) => ({
    ...proof,
    kind: "action" as const,
    lost: kinds.map((kind) => ({ ...obligation, isRefusal: kind === "unsupported" })),
  }));
  const result = { holds: false, isComplete: true, trusted: [], missed: [], functions };
  const state = { server: "s1", state: {}, call: "apply", calls: [], differences: [], changes: {} };
  const apply = { variables: {}, counterexample: differs ? state : null, tried: 1, failure: null };
  expect(exitCodeOfCode({ ...result, explanations: { apply } })).toBe(code);
});

test.each([
  [[], "holds", /✓ the proof +Raft.tla is safe for any number of servers\n/],
  [
    ["TypeOK"],
    "violated",
    /not proved: Timeout keeps TypeOK\n.*--only TypeOK:Timeout\n\n✗ the proof/,
  ],
])("with the lemmas %j not proved, the verdict is: %s", async (lemmas, verdict, text) => {
  const notProved = lemmas.map((lemma) => ({
    lemma,
    action: "Timeout",
    arms: [],
    provedBy: null,
    steps: 1,
  }));
  const counts = { obligations: 9, provedByZ3: 1, cached: 0, steps: 1, seconds: 1 };
  const prover = async () => ({ ...counts, theorems: [], axioms: [], foundHints: [], notProved });
  const sizes = [3, 5];
  const quiet = { modelEngine: null, checkers: [], onStage: () => {} };
  const result = await runLoop({ ...quiet, runs: 20, seed: 1, sizes, prover });
  expect(result.verdict).toBe(verdict);
  const io = { stdout: () => {}, stderr: () => {}, env: {}, color: false };
  expect(withoutMarks(summaryText({ result, sizes, leftOut: [], seconds: 1 }, io))).toMatch(text);
});

test("a lost obligation about clients fails the loop, and the table has a line for it", async () => {
  const lost = { lemma: "ServiceNext", action: "Execute", arms: [], provedBy: null, steps: 1 };
  const clientProver = async () => ({
    edited: ["Sessions"],
    obligations: 9,
    seconds: 1,
    notProved: [lost],
  });
  const sizes = [3, 5];
  const quiet = { modelEngine: null, checkers: [], onStage: () => {} };

  const result = await runLoop({ ...quiet, runs: 20, seed: 1, sizes, clientProver });

  expect(result.verdict).toBe("violated");
  const io = { stdout: () => {}, stderr: () => {}, env: {}, color: false };
  expect(withoutMarks(summaryText({ result, sizes, leftOut: [], seconds: 1 }, io))).toMatch(
    /was proved: Sessions\n.*\n.*prove Linearizability --only ServiceNext:Execute\n\n✗ what clients get/,
  );
});

test.each([
  [[], "holds", /✓ the code's proof +src\/core keeps to the spec in the 1 basic action\n/],
  [
    ["SameLog"],
    "violated",
    /NOT PROVED +apply: SameLog[\s\S]*prove Code --only.*\n\n✗ the code's proof/,
  ],
])("with the obligations %j of the code lost, the verdict is: %s", async (names, verdict, text) => {
  const place = "commitment.ts:85";
  const lost = names.map((name) => ({ name, place, isRefusal: false, given: [], goal: FALSE }));
  const proof = { obligations: 16, digest: "", isCached: false, lost };
  const codeProver = async () => ({
    holds: lost.length === 0,
    isComplete: false,
    trusted: [],
    missed: [],
    core: "src/core",
    seconds: 1,
    functions: [{ name: "apply", kind: "action" as const, place, ...proof }],
  });
  const sizes = [3, 5];
  const quiet = { modelEngine: null, checkers: [], onStage: () => {} };
  const result = await runLoop({ ...quiet, runs: 20, seed: 1, sizes, codeProver });
  expect(result.verdict).toBe(verdict);
  const io = { stdout: () => {}, stderr: () => {}, env: {}, color: false };
  expect(withoutMarks(summaryText({ result, sizes, leftOut: [], seconds: 1 }, io))).toMatch(text);
});
