import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";

const TEXT = readFileSync(join(packageFolder(), "spec/extensions/RaftLiveness.tla"), "utf8");

/** What the pattern finds in the definition: from its name up to the next empty line. */
function named(definition: string, pattern: RegExp): string[] {
  const begin = TEXT.search(new RegExp(`^${definition}\\b.*==`, "m"));
  const text = TEXT.slice(begin, TEXT.indexOf("\n\n", begin));
  return [...text.matchAll(pattern)].map(([, name = ""]) => name).sort();
}

test("a standstill implies Fairness: FairStep has each action that Fairness is about", () => {
  const conditions = named("Fairness", /\/\\ (\w+)/g);
  const actions = [...TEXT.matchAll(/^(\w+) +== .*WF_livenessVars\((\w+)\(s\)\)$/gm)];
  expect(conditions).toEqual(actions.map(([, condition]) => condition).sort());
  expect(named("FairStep", /\\\/ (\w+)\(s\)/g)).toEqual(
    actions.map(([, , action]) => action).sort(),
  );
});
