/**
 * Reads, snapshots and changes of the members, the modules on top of Raft.tla: each of their rules
 * has a model that forgets it, and TLC finds the property that is violated, with the counts of the
 * manifest. The models of minutes are those of `lockstep model --size full`.
 */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { checkModel } from "../../src/tla/model-check/check-model.ts";
import { readManifest } from "../../src/tla/model-check/manifest.ts";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { atMost, findChecker, TLC_MILLISECONDS } from "./checker.ts";
import { readRules } from "./rule-names.ts";

const checker = await findChecker();
const models = readManifest().filter(({ name }) => /^(Reads|Snapshots|Membership)/.test(name));
const oneACore = atMost(2);

/** The operators between the header "Rules" of a module and the next header. */
function rulesOf(module: string): readonly string[] {
  const text = readFileSync(specFile(`${module}.tla`), "utf8");
  const [, rules = ""] = /\(\* Rules {2,}\*\)\n\(\*+\)\n([\s\S]*?)\n-{20,}/.exec(text) ?? [];
  return [...rules.matchAll(/^(\w+)\([\w, ]+\) ==/gm)].map(([, name = ""]) => name);
}

describe.each([
  { module: "RaftReads", count: 6, prefix: "ReadsForget", passing: ["Reads"] },
  { module: "RaftSnapshots", count: 4, prefix: "SnapshotsForget", passing: ["Snapshots"] },
  {
    module: "RaftMembership",
    count: 7,
    prefix: "MembershipForget",
    passing: ["MembershipOneVoter", "MembershipApplied", "MembershipJoint", "MembershipLearner"],
  },
])("$module", ({ module, count, prefix, passing }) => {
  const rules = rulesOf(module);
  const forgetting = models.filter(({ name }) => name.startsWith(prefix));

  test("has a model for each rule and for nothing else, with a violation if safety needs the rule", () => {
    expect(rules.length).toBeGreaterThanOrEqual(count);
    const forgotten = new Set(forgetting.map(({ rule }) => rule));
    expect([...forgotten].sort()).toEqual([...rules].sort());
    const harmless = readRules().flatMap(({ kind, model }) => (kind === "safety" ? [] : model));
    for (const { name, expected } of forgetting)
      expect(expected === "pass", name).toBe(harmless.includes(name));
  });

  test("is forgotten by the configuration of each, and kept by those that pass", () => {
    const configOf = (name: string): string => readFileSync(specFile(`MC${name}.cfg`), "utf8");
    for (const { name, rule } of forgetting) {
      const forgotten = `Forgotten${name.replace(prefix, "")}`;
      expect(configOf(name), name).toContain(`  ${rule} <- ${forgotten}\n`);
    }
    for (const name of passing) expect(configOf(name), name).not.toContain("Forgotten");
  });
});

describe.skipIf(typeof checker === "string").concurrent("without the rule", () => {
  // Those of changing members are in counterexamples.costly.test.ts.
  const here = models.filter(({ name }) => !name.startsWith("MembershipForget"));
  for (const model of here.filter(({ size }) => size === "smoke")) {
    test(
      `${model.name}: ${model.expected} is violated`,
      async ({ expect }) => {
        if (typeof checker === "string") throw new Error(checker);
        const verdict = await oneACore(() => checkModel(model, checker, { workers: 1 }));
        expect(verdict.problems).toEqual([]);
      },
      TLC_MILLISECONDS,
    );
  }
});
