import { readPackageFile } from "../../../src/support/environment.ts";
import { MODULE } from "../../../src/trace/protocol/index.ts";
import { MEANINGS, type Words } from "./meanings.ts";

/** The modules that define the names in a divergence. */
const MODULES = [...Object.keys(MODULE), "RaftProperties"].map((module) => `${module}.tla`);

/**
 * Reads the meanings of actions, properties, guards and rules. The rules come from spec/data/rules.json,
 * and the locations from the modules of the spec.
 */
export function readWords(): Words {
  const { rules } = JSON.parse(readPackageFile("spec/data/rules.json"));
  const words = new Map(MEANINGS);
  for (const { name, section, sentence, forgotten } of rules) {
    if (!name || section === undefined || !sentence || !forgotten)
      throw new TypeError(`the rule ${name} of spec/data/rules.json is not complete`);
    words.set(name, { section, sentence, forgotten });
  }
  for (const module of MODULES) {
    const lines = readPackageFile(`spec/${module}`).split("\n");
    for (const [line, text] of lines.entries()) {
      // A definition at the start of a line: `Name ==` or `Name(parameters) ==`.
      const name = /^([A-Z]\w*)(?:\([^)]*\))?\s*==/.exec(text)?.[1] ?? "";
      const meaning = words.get(name);
      if (meaning !== undefined)
        words.set(name, { ...meaning, place: `spec/${module}:${line + 1}` });
    }
  }
  return words;
}
