/** `--allow RULE`, of `check` and of `fuzz --exec`. */
import { faultInAllowed } from "../../../trace-check/index.ts";
import { badInput } from "../command.ts";

/** The option may be repeated, and may have rules with commas between them. @throws CommandError */
export function allowOption(
  values: readonly string[] = [],
  findFault: (rules: readonly string[]) => readonly string[] | null = faultInAllowed,
): readonly string[] {
  const rules = [
    ...new Set(values.flatMap((value) => value.split(",").map((rule) => rule.trim()))),
  ];
  const fault = findFault(rules);
  if (fault !== null) throw badInput(`--allow: ${fault.join(". ")}.`);
  return rules;
}

/** The option again, with a space before it, for a command that is printed. */
export function allowText(rules: readonly string[]): string {
  return rules.length === 0 ? "" : ` --allow ${rules.join(",")}`;
}
