/** A custom model without its overrides. */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Override } from "../../compiler/configuration.ts";
import { readDefinitions } from "./definitions.ts";
import type { CustomModel } from "./types.ts";

/** A definition as a set that an engine cannot list, or only slowly. */
const LARGE_SET = /^\w+\s*==\s*(Nat|Int|STRING|Seq|SUBSET)\b/;

/**
 * The overrides that can be removed. They replace a definition by one of the user's own, or by a
 * `Forgotten…` rule. Other overrides must stay: those that Lockstep's model modules depend on,
 * those that give a constant its value, and those that bound a set, such as `Terms`.
 */
export function overridesToDrop(custom: CustomModel): readonly Override[] {
  const definitions = readDefinitions(custom);
  return custom.configuration.overrides.filter(({ name, target }) => {
    const replacing = definitions.get(target);
    if (!definitions.has(name) || replacing === undefined) return false;
    if (LARGE_SET.test(definitions.get(name)?.text ?? "")) return false;
    return target.startsWith("Forgotten") || !custom.libraries.includes(dirname(replacing.file));
  });
}

/** The text of the model's configuration without these overrides. */
export function configurationWithout(custom: CustomModel, overrides: readonly Override[]): string {
  let text = readFileSync(resolve(custom.folder, custom.model.config), "utf8");
  for (const { name, target } of overrides) {
    const override = new RegExp(`\\b${name}\\s*<-\\s*(\\[\\w+\\]\\s*)?${target}\\b`, "g");
    text = text.replaceAll(override, "");
  }
  return text;
}
