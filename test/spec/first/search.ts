/** Runs the model First and its companions on another text of Raft.tla. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { exploreCompiled } from "../../../src/tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../../src/tla/model-check/compiled/spec-of-model.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";

export const RAFT = readFileSync(specFile("Raft.tla"), "utf8");

/** The first model that does not pass, with its violated property or `error`. Null if all pass. */
export function searchEdited(
  raft: string,
  models = ["First", "FirstFour", "FirstFive"],
): Promise<string | null> {
  return withScratchFolder("lockstep-first-", async (folder) => {
    writeFileSync(join(folder, "Raft.tla"), raft);
    const compiler = new ModelCompiler((why) => Promise.reject(why), [folder, ...specFolders()]);
    for (const name of models) {
      const spec = await compiler.compile({ module: `MC${name}`, config: `MC${name}.cfg` });
      const { result, violated } = exploreCompiled(spec);
      if (result !== "pass") return `${name}: ${violated ?? result}`;
    }
    return null;
  });
}

/** Raft.tla with one rule as ForgottenRules.tla has it. */
export function removeRule(rule: string): string {
  const definition = (name: string) => new RegExp(`^${name}(\\(.*\\n(?: .*\\n)*)`, "m");
  const forgotten = readFileSync(specFile("ForgottenRules.tla"), "utf8");
  const [, body] = definition(`Forgotten${rule}`).exec(forgotten) ?? [];
  if (body === undefined) throw new Error(`There is no Forgotten${rule}.`);
  if (!body.includes("LogAfter")) return RAFT.replace(definition(rule), () => rule + body);
  // A definition must stand below those that it uses.
  return RAFT.replace(definition(rule), "").replace(
    definition("LogAfter"),
    (used) => used + rule + body,
  );
}
