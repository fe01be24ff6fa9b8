/** Looks for the situations of spec/models/situations among the steps of a model. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { generate } from "../../src/tla/compiler/generate.ts";
import { constantsOf, loadSpec, ModelValues } from "../../src/tla/engine/load.ts";
import { Fingerprints } from "../../src/tla/engine/numbered/fingerprints.ts";
import { Numbering } from "../../src/tla/engine/numbered/numbering.ts";
import { StateIdentity } from "../../src/tla/engine/numbered/state-identity.ts";
import type { CompiledSpec, State } from "../../src/tla/engine/spec.ts";
import type { Value } from "../../src/tla/engine/values.ts";
import { forced } from "../../src/tla/engine/values.ts";
import type { ModelChecker } from "../../src/tla/model-check/check-model.ts";
import { parseModule } from "../../src/tla/model-check/compiled/with-sany.ts";
import { type Model, modelsFolder } from "../../src/tla/model-check/manifest.ts";
import { runTlc } from "../../src/tla/model-check/run-tlc.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";

const FOLDER = join(modelsFolder(), "situations");
const MODULES = readdirSync(FOLDER).map((file) => ({
  name: basename(file, ".tla"),
  text: readFileSync(join(FOLDER, file), "utf8"),
}));

const PROPERTIES = /^(INVARIANT|PROPERT).*\n( .*\n)*/gm;

/** The module that defines a situation. */
export function moduleOf(situation: string): { readonly name: string; readonly text: string } {
  const found = MODULES.find(({ text }) => text.includes(`\n${situation} ==`));
  if (found === undefined) throw new Error(`${FOLDER} does not define ${situation}.`);
  return found;
}

/** Those of the situations that no step of the model is in. */
export function unreached(
  model: Model,
  situations: readonly string[],
  checker: ModelChecker,
): Promise<readonly string[]> {
  return withScratchFolder("lockstep-reach-", async (folder) => {
    const modules = new Set([
      model.module,
      "TLC",
      ...situations.map((each) => moduleOf(each).name),
    ]);
    // Only TLC knows which behaviors its seed gives.
    const needsTlc = model.simulate !== undefined || model.kind === "liveness";
    // A register of TLC for each situation. The last one to be reached ends the run.
    const noted = situations.map((each, i) => `(${each} => TLCSet(${i}, TRUE))`);
    const all = `0 .. ${situations.length - 1}`;
    const forTlc = [
      `ASSUME \\A i \\in ${all} : TLCSet(i, FALSE)`,
      `SomeIsUnreached == [][${noted.join(" /\\ ")} /\\ \\E i \\in ${all} : ~TLCGet(i)]_<<${variablesOf(model)}>>`,
    ];
    const lines = [
      "---- MODULE Reach ----",
      `EXTENDS ${[...modules].join(", ")}`,
      ...(needsTlc ? forTlc : []),
      "====",
    ];
    writeFileSync(join(folder, "Reach.tla"), lines.join("\n"));
    const libraries = [folder, FOLDER, ...specFolders()];
    const text = readFileSync(specFile(model.config), "utf8");
    if (needsTlc) {
      writeFileSync(
        join(folder, "Reach.cfg"),
        `${text.replace(PROPERTIES, "")}\nPROPERTY SomeIsUnreached\n`,
      );
      const reach = { ...model, module: "Reach", config: "Reach.cfg" };
      const report = await runTlc({
        ...checker,
        folder,
        libraries,
        model: reach,
        workers: 1,
        coverage: false,
      });
      if (report.result === "error") throw new Error(`${report.problem}`);
      return report.violated === "SomeIsUnreached" ? [] : [`one of ${situations.join(", ")}`];
    }
    const own = parseConfiguration(text);
    const actionConstraints = [...own.actionConstraints, ...situations];
    const configuration = { ...own, invariants: [], properties: [], actionConstraints };
    const code = generate({ spec: await parseModule("Reach", checker, libraries), configuration });
    return search(loadSpec(code, constantsOf(own.constants, new ModelValues())), situations);
  });
}

function variablesOf({ module }: Model): string {
  return module === "MCComplete" ? "completeVars" : "vars";
}

/** So many steps deep, before the search goes on elsewhere. */
const DIVE = 40;

/** Takes all states in the end, but dives at random: a deep situation is found long before that. */
function search(spec: CompiledSpec, situations: readonly string[]): readonly string[] {
  let missing = spec.actionConstraints.filter(({ name }) => situations.includes(name));
  const bounds = spec.actionConstraints.filter((each) => !missing.includes(each));
  const seen = new Fingerprints();
  const numbering = new Numbering();
  const identity = new StateIdentity(spec, numbering);
  const open: State[] = [];
  const add = (made: State): void => {
    const state = spec.copy(made);
    for (const name of spec.variables) state[name] = forced(made[name] as Value);
    if (!spec.constraints.every((each) => each.holds(state))) return;
    const numberOf = (name: string) => numbering.numberOfSettled(state[name] as Value);
    if (spec.view === null) identity.ofState(Int32Array.from(spec.variables, numberOf));
    else identity.ofView(spec.view(state), true);
    if (!seen.add(identity.lane1, identity.lane2)) return;
    open.push(state);
  };
  spec.init?.(spec.blank(), add);
  let newFrom = 0;
  for (let step = 1, random = 1; open.length > 0 && missing.length > 0; step++) {
    random = (random * 48_271) % 2_147_483_647;
    const from = step % DIVE === 0 || newFrom === open.length ? 0 : newFrom;
    const place = from + (random % (open.length - from));
    const state = open[place] as State;
    open[place] = open.at(-1) as State;
    newFrom = --open.length;
    spec.next?.(state, spec.blank(), (next) => {
      if (!bounds.every((each) => each.holds(state, next))) return;
      missing = missing.filter((each) => !each.holds(state, next));
      add(next);
    });
  }
  return missing.map(({ name }) => name);
}
