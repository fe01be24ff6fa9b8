/** Each check of the kernel is switched off in turn, and some case of the table must notice. */
import { ts } from "ts-morph";
import { expect } from "vitest";
import { nightly } from "../../nightly.ts";
import { answerOf, CASES, CERTIFIED, type Kernel } from "./cases/index.ts";
import { changedCopy, type Insertion, inserted, isOn, withChanges } from "./changed-copy.ts";

const REJECTS = /^(need|needSame|reject)$/;

/** A step whose result nobody uses is there for its guards. */
const TAKES_STEP = /spec\.(claim|take|takeForClients)$/;

/** Puts each check of a file behind a switch, and adds it to the list. */
function withSwitches(file: string, text: string, checks: string[]): string {
  if (!file.startsWith("trace-check/kernel/")) return text;
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const insertions: Insertion[] = [];
  const visit = (node: ts.Node): void => {
    const name = ts.isCallExpression(node) ? node.expression.getText() : "";
    if (REJECTS.test(name) || (TAKES_STEP.test(name) && ts.isExpressionStatement(node.parent))) {
      insertions.push([node.getStart(), `(${isOn(checks.length)} ? undefined : `], [node.end, ")"]);
      checks.push(`${file}: ${node.getText().replace(/\s+/g, " ")}`);
    }
    node.forEachChild(visit);
  };
  visit(source);
  return inserted(text, insertions);
}

/**
 * Without one of these checks, a later one still rejects its cases. By a part of its text: why each
 * is there all the same.
 */
const ONLY_EARLIER: Readonly<Record<string, string>> = {
  MAX_SERVERS: "It bounds time and memory.",
  MAX_CERTIFIED_START: "It bounds time and memory.",
  "the state machine goes back": "Otherwise the reason would be that a log has no entry 0.",
};

/** No header makes this false today. It is an assumption of the proof, so the spec must confirm it. */
const UNREACHABLE = "(IsDialect)";

// `npm test` runs the table against the unchanged kernel.
nightly("each check of the kernel has a case that fails without it", async () => {
  const checks: string[] = [];
  const kernel = await changedCopy<Kernel>(
    ["trace-check/kernel/files.ts", "trace-check/kernel/verify.ts"],
    (file, text) => withSwitches(file, text, checks),
  );
  const runs = Object.values(CASES)
    .flat()
    .flatMap(([, , write]) => [write(false), write(true)]);
  const answers = async () => {
    const all: string[] = [];
    for (const run of runs) all.push(await answerOf(kernel, run));
    return all;
  };
  const right = await answers();
  const unnoticed: string[] = [];
  const onlyEarlier: string[] = [];
  for (const [number, check] of checks.entries()) {
    const changed = (await withChanges([number], answers))
      .map((answer, position) => [answer, right[position]])
      .filter(([answer, expected]) => answer !== expected);
    // A TypeError rejects a trace too, but only by luck.
    const isNeeded = changed.some(
      (both) => both.includes(CERTIFIED) || both[0]?.includes("is damaged"),
    );
    if (changed.length === 0) unnoticed.push(check);
    else if (!isNeeded) onlyEarlier.push(check);
  }
  console.log(`${checks.length} checks, ${runs.length / 2} cases`);
  expect(checks.length).toBeGreaterThan(100);
  expect.soft(unnoticed).toEqual([expect.stringContaining(UNREACHABLE)]);
  const listed = Object.keys(ONLY_EARLIER);
  const names = onlyEarlier.map((check) => listed.find((part) => check.includes(part)) ?? check);
  expect(names.toSorted()).toEqual(listed.toSorted());
});
