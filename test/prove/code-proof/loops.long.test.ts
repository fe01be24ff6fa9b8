/** Loops that count need no @invariant. Each that is proved has a wrong twin that is not. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { explanationLines } from "../../../src/cli/prove-counterexample.ts";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { explainerOf } from "../../../src/prove/code-replay/counterexample.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { treeOf, Z3 } from "../prover/tools.ts";
import { beforeStep } from "./loops.edits.ts";
import { edited } from "./translation/tools.ts";

const tree = await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
const OPTIONS = { ...Z3, attempts: 1, skipsQueries: true };
const SLOW = { timeout: 900_000 };

const LAST_AT_MOST =
  "result >= 0 && result <= list.length && (result === 0 || at(list, result - 1) <= bound)";
const SKIPS_ONLY_LARGER = `${LAST_AT_MOST} && (result === list.length || at(list, result) > bound)`;
const IS_WITHIN = "result >= 0 && result <= list.length";

/** Each has its contract, its body, and the change that makes it wrong. */
const LOOPS = {
  down: [
    SKIPS_ONLY_LARGER,
    "let n = list.length; while (n > 0 && (list[n - 1] ?? 0) > bound) n--; return n;",
    ["0) > bound", "0) >= bound"],
  ],
  up: [
    `${IS_WITHIN} && (result === 0 || at(list, 0) < bound)`,
    "let n = 0; while (n < list.length && (list[n] ?? 0) < bound) n += 1; return n;",
    ["n < list.length", "n <= list.length"],
  ],
  withBreak: [
    LAST_AT_MOST,
    "let n = list.length; while (n > 0) { if ((list[n - 1] ?? 0) <= bound) break; n--; } return n;",
    ["<= bound", "<= bound + 1"],
  ],
  withReturn: [
    SKIPS_ONLY_LARGER,
    "for (let n = list.length; n > 0; n--) { if ((list[n - 1] ?? 0) <= bound) return n; } return 0;",
    ["n > 0", "n > 1"],
  ],
  withLongHead: [
    IS_WITHIN,
    "for (let n = 0; n < list.length && bound > 0; n++) { if (list[n] === bound) return n + 1; } return 0;",
    ["n + 1", "n + 2"],
  ],
  // The syntax shows one step a turn, but a function takes the counter back.
  hiddenStep: [
    IS_WITHIN,
    "let n = 0; const skip = () => { n += 0; }; while (n < list.length) { skip(); n++; } return n;",
    ["n += 0", "n += 1"],
  ],
  // Only a turn after the first can fail.
  lateFault: [
    IS_WITHIN,
    "let n = 0; while (n < list.length) { if (n === 7) return n; n++; } return n;",
    ["return n; n++", "return -1; n++"],
  ],
} as const;

const AT = "function at(list: readonly number[], n: number): number { return list[n] ?? 0; }\n";

const writeHelper = (name: string, ensures: string, body: string) =>
  `/** @ensures ${ensures} */\nexport function ${name}(list: readonly number[], bound: number): number {\n${body}\n}\n`;

test("a loop that counts is proved, and its wrong twin is not", SLOW, async () => {
  const text = Object.entries(LOOPS).map(
    ([name, [ensures, body, [right, wrong]]]) =>
      writeHelper(`loop_${name}`, ensures, body) +
      writeHelper(`loop_${name}_twin`, ensures, body.replace(right, wrong)),
  );

  const { functions } = await proveCode(edited(["loops.ts", "", AT + text.join("")]), tree, {
    ...OPTIONS,
    only: /^loop_/,
  });

  const verdicts = functions.map(({ name, lost }) => [name, lost.length === 0]);
  const expected = Object.keys(LOOPS).flatMap((name) => [
    [`loop_${name}`, true],
    [`loop_${name}_twin`, false],
  ]);
  expect(Object.fromEntries(verdicts)).toEqual(Object.fromEntries(expected));
  expect(functions.flatMap(({ lost }) => lost).filter(({ isRefusal }) => isRefusal)).toEqual([]);
});

/** Proves `sendTimeoutNow` with these lines before its step. */
async function proveWith(lines: string) {
  const sources = edited(beforeStep(lines));
  const { functions } = await proveCode(sources, tree, { ...OPTIONS, only: /^sendTimeoutNow$/ });
  const [result = { name: "", lost: [] }] = functions;
  const explanation = result.lost.length > 0 && explainerOf(sources, tree, 0, 300)(result);
  const lost = result.lost.map(({ name }) => name);
  return { lost, report: explanation ? explanationLines(explanation).join("\n") : "" };
}

const DOWN =
  "let n = server.log.lastIndex;\nwhile (n > server.commitIndex) n--;\nserver.commitIndex = n;";

test("an action may have a loop", SLOW, async () => {
  expect((await proveWith(DOWN)).lost).toEqual([]);
});

test.each([
  ["goes too far", DOWN.replace("n >", "n >="), /SameCommitIndex/],
  ["counts the wrong way", DOWN.replace("n--", "n++"), /counts away from its bound/],
  [
    "skips its step",
    DOWN.replace("n--;", "{ if (n === 2) continue; n--; }"),
    /a turn changes a variable/,
  ],
  [
    "leaves the log",
    "let n = server.log.lastIndex;\nwhile (n > -1 && server.log.termAt(n) >= 0) n--;",
    /never throws RangeError/,
  ],
  [
    "throws in a later turn",
    'let n = 0;\nwhile (n < server.commitIndex) { if (n === 2) throw new ActionNotEnabled("SendTimeoutNow", server, "no"); n++; }',
    /action is disabled/,
  ],
])("an action whose loop %s is not proved", SLOW, async (_, lines, why) => {
  expect((await proveWith(lines)).lost.join("\n")).toMatch(why);
});

test("a loop that needs an invariant is named, and is proved with it", SLOW, async () => {
  const write = (comment: string) =>
    `let last = 0;\n${comment}\nfor (let n = 0; n < server.commitIndex; n++) last = n + 1;\nserver.commitIndex = last;`;

  expect((await proveWith(write(""))).report).toMatch(
    /the loop at leadership.ts:\d+.*\/\/ @invariant 0 <= last && last <= /s,
  );
  const invariant = "// @invariant last === n && n <= server.commitIndex";
  expect((await proveWith(write(invariant))).lost).toEqual([]);
});

test(
  "the advice names the variable that the proof lacks, in a form for its type",
  SLOW,
  async () => {
    const { report } = await proveWith(
      "let seen = false;\nlet n = 0;\nwhile (n < server.commitIndex) { n++; seen = true; }\n" +
        "if (seen && server.commitIndex === 0) server.commitIndex = 1;",
    );

    expect(report).toMatch(/all that holds of seen before.*@invariant \(!seen \|\| /s);
    expect(report).not.toContain("0 <= ");
  },
);
