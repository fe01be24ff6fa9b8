/** One record for each rule and guard, by the name that a report gives it. */
import { GUARDS } from "./guards.ts";
import { RAFT_RULES } from "./raft-rules.ts";
import type { DescribedRule, Rule } from "./rule.ts";
import { CLIENT_RULES, SAFE_RULES } from "./safe-rules.ts";

/** The rules whose sentences are not in spec/data/rules.json. */
export const DESCRIBED_RULES: Readonly<Record<string, DescribedRule>> = {
  ...GUARDS,
  ...SAFE_RULES,
  ...CLIENT_RULES,
};

/** A variable, and a rule of a user's own module, have no record. */
export const EXPLAINED_RULES: ReadonlyMap<string, Rule> = new Map<string, Rule>(
  Object.entries({ ...RAFT_RULES, ...DESCRIBED_RULES }),
);

/** Whether the rule rejects a step when it is true. A server that lacks it treats it as false. */
export function forbidsWhereTrue(name: string): boolean {
  return EXPLAINED_RULES.get(name)?.form === "forbids";
}
