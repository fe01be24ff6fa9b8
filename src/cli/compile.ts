/** `lockstep compile`: the specs to the modules that the engine without Java runs. */

import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ParseError } from "../compiler/sany.ts";
import { compileSpecs } from "../compiler/targets.ts";
import { RefusedError } from "../engine/errors.ts";
import {
  currentTree,
  PARSED_FILE,
  type Parser,
  parsedText,
  parseModule,
  readParsed,
} from "../model-check/compiled/parsed-models.ts";
import { modelsFolder, readManifest } from "../model-check/manifest.ts";
import { packageFolder } from "../setup/environment.ts";
import { locateJava } from "../setup/java.ts";
import { locateTlc } from "../setup/tlc.ts";
import { badInput, type Command, type CommandIo, EXIT, type ExitCode } from "./command.ts";
import { jsonText } from "./io.ts";
import { parseFlags } from "./options.ts";
import { cannotWrite } from "./out-folder.ts";
import { counted } from "./progress.ts";

const HELP = `Writes the files that are generated from the spec:

  spec/TraceActions.tla      the actions, with the names that the events of a trace have
  spec/trace.schema.json     the schema of a trace's lines
  src/protocol/generated.ts  the names of actions, messages, variables and rules
  src/engine/generated/      the spec in TypeScript, for \`lockstep check --engine compiled\`
  spec/models/parsed.json    the models as SANY, the parser of TLC, reads them, for
                             \`lockstep model --engine compiled\`

It needs Java if something has changed. After a change of the spec, run it before you build.

Usage: lockstep compile [OPTIONS]

Options:
  --check   write nothing; exit with 1 if a generated file is out of date
  --json    one JSON document on standard output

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

/** The root modules of the models, each once. */
function modelModules(): readonly string[] {
  return [...new Set(readManifest().map(({ module }) => module))];
}

/** What SANY reads in the models; modules whose text is the one that was read are not read again. */
async function compileModels(parser: Parser, isCheck: boolean, io: CommandIo): Promise<Compiled> {
  const folder = modelsFolder();
  const parsed = await readParsed(folder).catch(() => null);
  const text = await parsedText(modelModules(), folder, async (module) => {
    const current = await currentTree(parsed, module, folder);
    if (current !== null) return current;
    io.stderr(`SANY reads spec/models/${module}.tla\n`);
    return await parseModule(module, folder, parser).catch(told);
  });
  const file = join(folder, PARSED_FILE);
  const before = await readFile(file, "utf8").catch(() => "");
  if (!isCheck) await writeFile(file, text);
  return {
    module: "spec/models/*.tla",
    file: `spec/models/${PARSED_FILE}`,
    bytes: text.length,
    isCurrent: before === text,
  };
}

export const compileCommand: Command = {
  name: "compile",
  help: HELP,
  run: async (args, io) => {
    const values = parseFlags(args, { check: { type: "boolean", default: false } });
    const compiled = await compileAll(values.check, io);
    io.stdout(values.json ? jsonText({ compiled }) : report(compiled, values.check));
    return exitCodeOf(compiled, values.check);
  },
};

async function compileAll(isCheck: boolean, io: CommandIo): Promise<readonly Compiled[]> {
  const folder = packageFolder();
  const generated = join(folder, "src", "engine", "generated");
  if (!existsSync(generated)) {
    throw badInput(
      `${folder} is not a clone of lockstep. An installed package has everything compiled: run lockstep compile in a clone.`,
    );
  }
  const java = await locateJava(io.env);
  const jar = await locateTlc({ env: io.env });
  const compiled: Compiled[] = [];
  const options = { java: java.java, jar, specFolder: join(folder, "spec") };
  for (const { module, file, text } of await compileSpecs(options).catch(told)) {
    const path = join(folder, file);
    const before = await readFile(path, "utf8").catch(() => "");
    if (!isCheck) await writeFile(path, text).catch(unwritten(path));
    compiled.push({ module, file, bytes: text.length, isCurrent: before === text });
  }
  compiled.push(await compileModels({ java: java.java, jar }, isCheck, io));
  return compiled;
}

function unwritten(file: string): (error: unknown) => never {
  return (error) => {
    throw cannotWrite(file, error, "permit it, or use --check, which writes nothing");
  };
}

/** What a user can do something about, as an error for them. */
function told(error: unknown): never {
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

function exitCodeOf(compiled: readonly Compiled[], isCheck: boolean): ExitCode {
  return isCheck && compiled.some(({ isCurrent }) => !isCurrent) ? EXIT.violated : EXIT.holds;
}
