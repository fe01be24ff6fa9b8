/** `lockstep model --export`: one flat folder that the standard tools open. */

import { existsSync, readFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { keepWhole } from "../../support/keep-whole.ts";
import { isModelFile } from "../../tla/model-check/custom/find-model.ts";
import { folderOf } from "../../tla/model-check/manifest.ts";
import { simulationArguments } from "../../tla/model-check/run-tlc.ts";
import { readModules } from "../../tla/setup/read-modules.ts";
import { specFolders } from "../../tla/setup/spec-folders.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { outFolder, writeOut } from "../out-folder.ts";
import { counted } from "../progress.ts";
import { quoted } from "../quoted.ts";
import { type ModelArguments, selectModels } from "./arguments.ts";
import { modelFromFiles } from "./custom.ts";

/** @throws CommandError before it writes anything, if it would replace a different file */
export function exportModel(target: string, options: ModelArguments, io: CommandIo): ExitCode {
  const { model, folder, libraries, jars } = findModel(options);
  const modules = [...readModules(model.module, [folder, ...libraries]).values()];
  const copies = [...modules.map(({ file }) => file), join(folder, model.config), ...jars].map(
    (file) => ({ file: join(target, basename(file)), bytes: readFileSync(file) }),
  );
  outFolder(target, "--export");
  for (const { file, bytes } of copies) {
    if (existsSync(file) && !readFileSync(file).equals(bytes))
      throw badInput(`${file} exists, and differs. Remove it, or give --export another folder.`);
  }
  for (const { file, bytes } of copies) writeOut(file, bytes, "give --export another folder");
  const classPath = ["tla2tools.jar", ...jars.map((jar) => basename(jar))].join(delimiter);
  const search = model.simulate === undefined ? [] : simulationArguments(model.simulate);
  const args = [...search, "-config", basename(model.config), `${model.module}.tla`];
  io.stdout(
    `Wrote ${counted(copies.length, "file")} to ${target}. Put tla2tools.jar into that folder, and run there:\n` +
      `  ${keepWhole(`java -cp ${quoted(classPath)} tlc2.TLC ${args.map((word) => quoted(word)).join(" ")}`)}\n`,
  );
  return EXIT.holds;
}

function findModel(options: ModelArguments) {
  if (options.names.some(isModelFile)) return modelFromFiles(options.names, options.libraries);
  const [model] = selectModels(options);
  if (model === undefined || options.names.length !== 1)
    throw badInput(
      `--export takes one model, as in ${keepWhole("lockstep model Smoke --export smoke/")}.`,
    );
  return { model, folder: folderOf(model), libraries: specFolders(), jars: [] };
}
