/** Lets TLC take a step that breaks an allowed rule. The rule counts as true in that step only. */
import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { specModules } from "../../../src/tla/setup/spec-folders.ts";
import { EngineError } from "../steps/engine.ts";

/** The operators that replace the rules, and their definitions. */
export async function waiversOf(rules: readonly string[]) {
  const overrides: Record<string, string> = {};
  const definitions: string[] = [];
  if (rules.length === 0) return { overrides, definitions };
  const files = specModules().filter((file) => basename(file).startsWith("Safe"));
  const texts = await Promise.all(files.map((file) => readFile(file, "utf8")));
  // A replacement does not reach the operators of an instance, so these are the rules as written.
  definitions.push("AsWritten == INSTANCE TraceSafeRaft");
  for (const rule of rules) {
    const head = new RegExp(`^${rule}(\\([^)]*\\))?\\s*==`, "m").exec(texts.join("\n"));
    if (head === null) throw new EngineError(`the spec has no rule ${rule}`);
    const call = rule + (head[1] ?? "");
    overrides[rule] = `Allowed${rule}`;
    definitions.push(`Allowed${call} == IF IsWaived("${rule}") THEN TRUE ELSE AsWritten!${call}`);
  }
  return { overrides, definitions };
}
