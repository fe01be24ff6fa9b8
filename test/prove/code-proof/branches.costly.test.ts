/** Which branches count as dead. whole-proof.costly.test.ts has a whole proof with one. */
import { expect, test } from "vitest";
import { branchesOf, deadBranches } from "../../../src/prove/code-proof/branches.ts";
import { beginPlain, finish, runOnAnyArguments } from "../../../src/prove/code-proof/execution.ts";
import { CORE, subjectOf } from "./translation/tools.ts";

const BODIES = {
  alive: "return a > 0 && a < 9 ? 1 : [a].some((k) => k > 3) ? 2 : 3;",
  folded:
    "const o: { k?: number } = {}; if (o.k !== undefined) { if (a > 0) return 1; } return o.k ?? 2;",
  guarded:
    'const kind = "x"; if (kind !== "x") throw new Error(""); switch (kind) { case "x": return 1; default: throw new Error(""); }',
  skipped:
    'const none: number[] = []; for (const k of none) a = k; switch ("x") { case "y": return 1; } return none.some((k) => k > 0);',
  listed:
    "const placed = a; if (placed === undefined) return 1; if (placed === undefined) return 2; return 3;",
};

const text = Object.entries(BODIES).map(
  ([name, body]) => `function ${name}(a: number) { ${body} }`,
);
const subject = await subjectOf(new Map(CORE).set("programs.ts", text.join("\n")));

async function deadIn(name: keyof typeof BODIES, { isSkipped = false, impossible = "" } = {}) {
  const node = subject.program.functions.get(name) ?? expect.unreachable();
  const { called, taken } = finish(runOnAnyArguments(beginPlain(subject, node), node).returns);
  const visit = { called, reaches: new Set<string>(), isSkipped, taken: () => taken };
  const branches = branchesOf(subject.program.files);
  const { dead } = await deadBranches(
    branches,
    [visit],
    async ({ node, side }) => side && node.getText() === impossible,
  );
  return dead.map(({ what }) => what);
}

test("code whose branches are all reached has no dead one, also if its proof was on record", async () => {
  expect(await deadIn("alive")).toEqual([]);
  expect(await deadIn("alive", { isSkipped: true })).toEqual([]);
});

test("a branch is dead if z3 finds its paths impossible", async () => {
  expect(await deadIn("alive", { impossible: "a > 0" })).toEqual(["a > 0 is true"]);
});

test("a condition that the translation has decided is reported, and not the code inside it", async () => {
  expect(await deadIn("folded")).toEqual(["o.k !== undefined is true", "o.k is there"]);
});

test("a loop, a case and a callback that never run are dead", async () => {
  expect(await deadIn("skipped")).toEqual([
    "the body of a loop",
    'case "y"',
    "the function (k) => k > 0",
  ]);
});

test("a guard that only throws is not reported", async () => {
  expect(await deadIn("guarded")).toEqual([]);
});

test("an entry of the list excuses one branch, and no second one", async () => {
  expect(await deadIn("listed")).toEqual(["placed === undefined is true"]);
});
