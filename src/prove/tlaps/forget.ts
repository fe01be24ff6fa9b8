/** Weakens a rule in the text of a proof's modules, since TLAPS cannot override a definition. */
import { outlineModule } from "../../tla/edits/outline.ts";
import type { ProofModule } from "./proof.ts";

/** The rules X for which one of the modules defines ForgottenX. */
export function listRules(modules: readonly ProofModule[]): string[] {
  return modules.flatMap(({ text }) => text.match(/(?<=^Forgotten)\w+/gm) ?? []);
}

/** The modules, with ForgottenX in the place of the rule X. Undefined if they lack either. */
export function forgetRule(
  modules: readonly ProofModule[],
  rule: string,
): ProofModule[] | undefined {
  if (!listRules(modules).includes(rule)) return undefined;
  const definition = `${rule}\\b.*==.*(\\n+ .*)*`;
  const strong = new RegExp(`^${definition}`, "m");
  const all = modules.map(({ text }) => text).join("\n");
  const [weak] = all.match(new RegExp(`(?<=^Forgotten)${definition}`, "m")) ?? [];
  const home = modules.find(({ text }) => strong.test(text));
  if (weak === undefined || home === undefined) return undefined;
  // The weak form may use later definitions, so it goes just before the rule's first use.
  const { units } = outlineModule(home.name, home.text);
  const user = units.find(({ name, words }) => name !== rule && words.includes(rule));
  const line = (user ?? units.find(({ name }) => name === rule))?.line ?? 1;
  const lines = home.text.replace(strong, (found) => found.replace(/.+/g, "")).split("\n");
  // The spaces keep the columns, which group the items of a list.
  lines.splice(line - 1, 0, " ".repeat("Forgotten".length) + weak);
  return modules.map((each) => (each === home ? { ...home, text: lines.join("\n") } : each));
}
