/** The rules that are tried together on an action are those that the action evaluates. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { definitionsOf } from "../../src/teach/explorer/model/sources.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { ACTIONS } from "../../src/trace/protocol/index.ts";
import { readWords } from "../../trace-check/index.ts";
import { rulesAskedBy } from "../../trace-check/report/explain/deviations.ts";
import { rulesIn } from "../../trace-check/report/explain/meanings.ts";

const rules = new Set(rulesIn(readWords()));
const modules = [
  "Raft",
  "RaftSnapshots",
  "RaftReads",
  "RaftLeadership",
  "RaftMembership",
  "RaftComplete",
  "ForgottenRules",
  "ForgottenSnapshotRules",
  "ForgottenReadRules",
  "ForgottenMembershipRules",
].map((module) => {
  return [module, readFileSync(specFile(`${module}.tla`), "utf8")] as const;
});
const definitions = definitionsOf(Object.fromEntries(modules));

/** The names that a definition uses, directly or indirectly, with or without removed rules. */
function namesIn(name: string, known = new Set<string>()): ReadonlySet<string> {
  const text = definitions.get(name)?.text.replaceAll(/\\\*.*$/gm, "") ?? "";
  for (const [each] of text.matchAll(/[A-Z]\w*/g)) {
    if (known.has(each) || !definitions.has(each)) continue;
    known.add(each);
    namesIn(each, known);
    namesIn(`Forgotten${each}`, known);
  }
  return known;
}

test.each(ACTIONS)("of %s", (action) => {
  const asked = [...namesIn(`Do${action}`)].filter((name) => rules.has(name));
  expect([...rulesAskedBy(action)].sort()).toEqual(asked.sort());
});
