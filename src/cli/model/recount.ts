/** After an accepted edit, the models of `npm start` may have other numbers of states. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { endingAtSignal } from "../../support/exit-on-signals.ts";
import { locateModelChecker } from "../../tla/model-check/check-model.ts";
import { exploreModel } from "../../tla/model-check/compiled/explore-model.ts";
import { ModelCompiler } from "../../tla/model-check/compiled/spec-of-model.ts";
import { type Model, modelsFolder, readManifest } from "../../tla/model-check/manifest.ts";
import type { ModelVerdict } from "../../tla/model-check/verdict.ts";
import { isFaultOfSpec } from "../../tla/parser/read-module.ts";
import type { CommandIo } from "../command.ts";
import { writeOut } from "../out-folder.ts";
import { withCommas } from "../progress.ts";

const MODELS = ["Plain", "Smoke"];
const COUNTS = ["distinctStates", "generatedStates", "depth"] as const;

/**
 * Writes their counts into the manifest, if nothing else is wrong with them. Any other fault is left
 * for `npm start` to report.
 *
 * @returns a line for each model whose counts have changed
 */
export async function recountModels(io: CommandIo): Promise<string[]> {
  const compiler = new ModelCompiler(() => locateModelChecker(io.env));
  const file = join(modelsFolder(), "manifest.json");
  const lines: string[] = [];
  for (const model of readManifest().filter(({ name }) => MODELS.includes(name))) {
    io.stderr(`${model.name}: counting its states\n`);
    const verdict = await tryModel(model, compiler);
    if (!verdict?.countsDiffer) continue;

    writeOut(
      file,
      replaceCounts(readFileSync(file, "utf8"), verdict),
      "correct its counts by hand",
    );
    const [before, after] = [model, verdict].map((each) => withCommas(each.distinctStates ?? 0));
    lines.push(
      `Counted: ${model.name} has ${after} states, and had ${before}. spec/models/manifest.json has the new counts.`,
    );
  }
  return lines;
}

/** Null if the engine cannot run the edited model. The edit is accepted by then, and stays so. */
async function tryModel(model: Model, compiler: ModelCompiler): Promise<ModelVerdict | null> {
  try {
    const spec = await compiler.compile(model);
    return await endingAtSignal(() => exploreModel(model, spec));
  } catch (error) {
    if (isFaultOfSpec(error)) return null;
    throw error;
  }
}

/** The manifest's text with the counts of one model. All other text stays as it is. */
function replaceCounts(
  manifest: string,
  verdict: Pick<ModelVerdict, "name" | (typeof COUNTS)[number]>,
): string {
  return manifest.replace(new RegExp(`"name": "${verdict.name}",[^]*?\\n {4}}`), (row) => {
    let text = row;
    for (const count of COUNTS)
      text = text.replace(new RegExp(`(?<="${count}": )\\d+`), (old) => `${verdict[count] ?? old}`);
    return text;
  });
}
