/** `lockstep compile`: compiles the specs to the modules that the engine runs without Java. */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { packageFolder } from "../support/environment.ts";
import { ParseError } from "../tla/compiler/sany.ts";
import { compileSpecs } from "../tla/compiler/targets.ts";
import { RefusedError } from "../tla/engine/errors.ts";
import { locateModelChecker, type ModelChecker } from "../tla/model-check/check-model.ts";
import {
  currentTree,
  PARSED_FILE,
  parsedText,
  parseModule,
  readParsed,
} from "../tla/model-check/compiled/parsed-models.ts";
import { readManifest } from "../tla/model-check/manifest.ts";
import { modulePath } from "../tla/setup/spec-folders.ts";
import { badInput, type Command, type CommandIo, EXIT } from "./command.ts";
import { jsonText } from "./io.ts";
import { JSON_OPTION, optionsHelp, parseFlags } from "./option-table.ts";
import { writeOut } from "./out-folder.ts";
import { counted } from "./progress.ts";

const OPTIONS = {
  check: "write nothing; exit with 1 if a generated file is out of date",
  ...JSON_OPTION,
};

const HELP = `Writes the files that are generated from the spec:

  spec/generated/            the actions, with the names that the events of a trace have; the models
                             as SANY, the parser of TLC, reads them, for \`--engine compiled\`
  spec/trace.schema.json     the schema of a trace's lines
  src/trace/protocol/generated.ts  the names of actions, messages, variables and rules
  src/tla/engine/generated/      the spec in TypeScript, for \`lockstep check\`

It needs Java if something has changed. After a change of the spec, run it before you build.

Usage: lockstep compile [OPTIONS]

Options:
${optionsHelp(OPTIONS)}

Examples:
  lockstep compile
  lockstep compile --check

Exit codes: 0 every file is up to date; 1 with --check, a file is out of date; 2 a spec is not valid
TLA+, or uses something that the compiler does not cover; 3 there is no Java or no TLC.
`;

interface Compiled {
  readonly module: string;
  readonly file: string;
  readonly bytes: number;
  readonly isCurrent: boolean;
}

export const compileCommand: Command = {
  name: "compile",
  help: HELP,
  options: OPTIONS,
  run: async (args, io) => {
    const values = parseFlags(args, OPTIONS);
    const compiled = await compileAll(values.check, io).catch(throwAsBadInput);
    io.stdout(values.json ? jsonText({ compiled }) : report(compiled, values.check));
    const isStale = values.check && compiled.some(({ isCurrent }) => !isCurrent);
    return isStale ? EXIT.violated : EXIT.holds;
  },
};

async function compileAll(isCheck: boolean, io: CommandIo): Promise<readonly Compiled[]> {
  const folder = packageFolder();
  const generated = join(folder, "src", "tla", "engine", "generated");
  if (!existsSync(generated)) {
    throw badInput(
      `${folder} is not a clone of lockstep. An installed package has everything compiled: run lockstep compile in a clone.`,
    );
  }
  const parser = await locateModelChecker(io.env);
  const update = async (module: string, file: string, text: string): Promise<Compiled> => {
    const path = join(folder, file);
    const before = await readFile(path, "utf8").catch(() => "");
    if (!isCheck) writeOut(path, text, "permit it, or use --check, which writes nothing");
    return { module, file, bytes: text.length, isCurrent: before === text };
  };
  const specs = await compileSpecs({ ...parser, specFolder: join(folder, "spec") });
  return [
    ...(await Promise.all(specs.map(({ module, file, text }) => update(module, file, text)))),
    await update("spec/models/*.tla", PARSED_FILE, await parseModels(parser, io)),
  ];
}

/** The text of the parsed models. SANY parses only the modules that have changed. */
async function parseModels(parser: ModelChecker, io: CommandIo): Promise<string> {
  const parsed = await readParsed().catch(() => null);
  const roots = new Set(readManifest().map(({ module }) => module));
  return await parsedText([...roots], async (module) => {
    const current = await currentTree(parsed, module);
    if (current !== null) return current;
    io.stderr(`SANY reads ${modulePath(module)}\n`);
    return await parseModule(module, parser);
  });
}

/** Rethrows an error in a spec as bad input. */
function throwAsBadInput(error: unknown): never {
  if (error instanceof RefusedError || error instanceof ParseError) {
    throw badInput(error.message);
  }
  throw error;
}

function report(compiled: readonly Compiled[], isCheck: boolean): string {
  return compiled
    .map(({ module, file, bytes, isCurrent }) => {
      if (!isCheck) return `${module} -> ${file} (${counted(bytes, "byte")})\n`;
      return isCurrent
        ? `${file} is up to date with ${module}\n`
        : `${file} is out of date with ${module}: run lockstep compile\n`;
    })
    .join("");
}
