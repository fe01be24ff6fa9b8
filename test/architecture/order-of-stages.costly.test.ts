/** In a copy of the checker, each stage notes its call. trace-check/README.md must have that order. */
import { join } from "node:path";
import { ts } from "ts-morph";
import { expect, onTestFinished, test, vi } from "vitest";
import type { runAsync } from "../../trace-check/read/files/work.ts";
import type { groupSectionsOf } from "../../trace-check/run/executions.ts";
import type { checkExecution } from "../../trace-check/stages/stages.ts";
import { readDocument } from "../docs/documents.ts";
import { changedCopy, type Insertion, inserted, ROOT } from "../trace-check/kernel/changed-copy.ts";

interface Checker {
  readonly runAsync: typeof runAsync;
  readonly groupSectionsOf: typeof groupSectionsOf;
  readonly checkExecution: typeof checkExecution;
}

const MODULES = ["read/files/work.ts", "run/executions.ts", "stages/stages.ts"];

/** The functions in one row of the README's table. */
function readRow(head: string): readonly string[] {
  const rows = readDocument("trace-check/README.md").split("\n");
  return rows.find((it) => it.startsWith(`| ${head} |`))?.match(/(?<=`)\w+(?=`)/g) ?? [];
}

const FIRST = readRow("a trace in known names");
const STAGES = [...FIRST, ...readRow("gets a question")];

function noteCalls(file: string, text: string): string {
  if (!/^trace-check\/(stages|survey|checks)\//.test(file)) return text;
  const insertions: Insertion[] = [];
  ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true).forEachChild((node) => {
    if (ts.isFunctionDeclaration(node) && node.body && STAGES.includes(`${node.name?.text}`))
      insertions.push([node.body.getStart() + 1, `calledStages.push("${node.name?.text}");`]);
  });
  return inserted(text, insertions);
}

const checker = await changedCopy<Checker>(
  MODULES.map((it) => `trace-check/${it}`),
  noteCalls,
);

test.for([
  { row: "passes", trace: "one-write", outcome: { part: { isCertified: true } } },
  { row: "fails", trace: "votes-twice", outcome: { broken: { rule: "VoteIsFree" } } },
  { row: "gets a question", trace: "begins-late", outcome: { cause: "lateStart" } },
])("the README has the stages of a trace that $row", async ({ row, trace, outcome }) => {
  const called: string[] = [];
  vi.stubGlobal("calledStages", called);
  onTestFinished(() => void vi.unstubAllGlobals());

  const file = join(ROOT, `docs/examples/${trace}.ndjson`);
  const checking = checker.checkExecution(await checker.groupSectionsOf({ file }, {}), {});
  expect(await checker.runAsync(checking).catch((question) => question)).toMatchObject(outcome);
  expect(called).toContain("checkOnce");
  expect(called).toEqual([...FIRST, ...readRow(row)]);
});
