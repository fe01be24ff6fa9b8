/** `lockstep fuzz --list-rules`. */
import { RULE_NAMES } from "../../fuzz/moves/forgotten-rules.ts";
import { readPackageFile } from "../../support/environment.ts";

/** A rule that can be forgotten. */
export interface RuleInfo {
  readonly name: string;
  /** What is lost without the rule: safety, liveness, or only efficiency. */
  readonly kind: "safety" | "liveness" | "cost";
  /** The section of the Raft paper. */
  readonly section: string;
  readonly sentence: string;
}

/** The rules in the order of `spec/Raft.tla`. */
export function readRules(): readonly RuleInfo[] {
  // The file is part of the package. A test compares it with the rules of the core.
  const { rules }: { readonly rules: readonly RuleInfo[] } = JSON.parse(
    readPackageFile("spec/data/rules.json"),
  );
  return rules.filter(({ name }) => RULE_NAMES.includes(name));
}

/** Each rule, with its sentence below it. */
export function rulesText(rules: readonly RuleInfo[]): string {
  return rules
    .map(({ name, kind, section, sentence }) => `${name} (${kind}, §${section})\n    ${sentence}\n`)
    .join("");
}
