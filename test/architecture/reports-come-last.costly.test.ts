/** In a copy of the checker, each function of `report/` notes its call. None may precede a verdict. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { expect, test } from "vitest";
import type { runAsync } from "../../trace-check/read/files/work.ts";
import type { groupSectionsOf } from "../../trace-check/run/executions.ts";
import type { decideExecution } from "../../trace-check/stages/stages.ts";
import {
  changedCopy,
  type Insertion,
  inserted,
  isOn,
  ROOT,
  withChanges,
} from "../trace-check/kernel/changed-copy.ts";

interface Checker {
  readonly runAsync: typeof runAsync;
  readonly groupSectionsOf: typeof groupSectionsOf;
  readonly decideExecution: typeof decideExecution;
}

const MODULES = ["read/files/work.ts", "run/executions.ts", "stages/stages.ts"];
const FOLDERS = [
  "docs/examples",
  "test/trace-check/handlers/samples/corners",
  "test/trace-check/verdict/samples",
];

function noteCalls(file: string, text: string, names: string[]): string {
  if (!file.startsWith("trace-check/report/")) return text;
  const insertions: Insertion[] = [];
  ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true).forEachChild((node) => {
    if (!ts.isFunctionDeclaration(node) || node.body === undefined) return;
    insertions.push([node.body.getStart() + 1, `${isOn(names.length)};`]);
    names.push(`${file}: ${node.name?.text}`);
  });
  return inserted(text, insertions);
}

test("no function of report/ runs before a trace has its verdict", async () => {
  const names: string[] = [];
  const checker = await changedCopy<Checker>(
    MODULES.map((it) => `trace-check/${it}`),
    (file, text) => noteCalls(file, text, names),
  );
  const files = FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .filter((it) => it.endsWith(".ndjson"))
      .map((it) => join(ROOT, folder, it)),
  );

  const [before, after] = [new Set<number>(), new Set<number>()];
  const verdicts = new Set<string>();
  for (const file of files)
    for (const options of [{}, { lateStart: true }, { allow: ["VoteIsFree"] }]) {
      const sections = await checker.groupSectionsOf({ file }, options);
      if (JSON.stringify(sections[0]?.header).includes("lockstep-raft-trace")) continue;
      const decide = () => checker.runAsync(checker.decideExecution(sections, options));
      const { decision } = await withChanges([], decide, before);
      verdicts.add(decision.verdict);
      if (decision.verdict === "FAILED")
        await withChanges([], () => checker.runAsync(decision.first.show()), after);
    }

  expect([...before].map((it) => names[it])).toEqual([]);
  expect(after.size).toBeGreaterThan(0);
  expect(verdicts.size).toBe(4);
});
