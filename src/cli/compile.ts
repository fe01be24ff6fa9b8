/** `lockstep compile`: compiles the specs to the modules that the engine runs without Java. */

import { readFile } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import { requireClone } from "../support/clone.ts";
import { packageFolder } from "../support/environment.ts";
import { deriveModules } from "../tla/declared/derive.ts";
import { describeUnprovedSpec } from "../tla/engine/unproved.ts";
import { isFaultOfSpec, readModule } from "../tla/parser/read-module.ts";
import { badInput, type Command, type CommandIo, EXIT } from "./command.ts";
import type { Help } from "./help.ts";
import { jsonText } from "./io.ts";
import { JSON_OPTION, parseFlags } from "./option-table.ts";
import { writeOut } from "./out-folder.ts";
import { counted } from "./progress.ts";
import { tuneForSearch } from "./tune-v8.ts";

const OPTIONS = {
  check: "write nothing; exit with 1 if a generated file is out of date",
  ...JSON_OPTION,
};

const HELP: Help = {
  summary: [
    "Writes the files that are generated from the spec:",
    "",
    "  spec/generated/                  the actions of a trace",
    "  spec/trace.schema.json           the schema of a trace's lines",
    "  spec/Raft*.tla                   the marked lines that follow from an edit of Raft.tla",
    "  src/trace/protocol/generated.ts  the names of actions, messages, variables and rules",
    "  src/tla/engine/generated/        the spec in TypeScript, for `lockstep check`",
    "",
    "It needs a clone. After a change of the spec, the commands that check traces do this by themselves.",
  ],
  usages: ["lockstep compile [OPTIONS]"],
  sections: [{ table: OPTIONS }],
  examples: ["lockstep compile", "lockstep compile --check"],
  exitCodes: `0 every file is up to date; 1 with --check, a file is out of date; 2 a spec is not valid
TLA+, or uses something that the compiler does not cover; 3 there is no clone.`,
};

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
    const wasStale = compiled.some(({ isCurrent }) => !isCurrent);
    return wasStale && values.check ? EXIT.violated : EXIT.holds;
  },
};

async function compileAll(isCheck: boolean, io: CommandIo): Promise<readonly Compiled[]> {
  requireClone("compile");
  const { compileSpecs, findSpecEdits } = await import("../../tools/spec-generator/targets.ts");
  const folder = packageFolder();
  tuneForSearch();
  const update = async (module: string, file: string, text: string): Promise<Compiled> => {
    const path = join(folder, file);
    const before = await readFile(path, "utf8").catch(() => "");
    if (!isCheck)
      writeOut(
        path,
        text,
        "give this user access to the file, or use --check, which writes nothing",
      );
    return { module, file, bytes: text.length, isCurrent: before === text };
  };
  const specFolder = join(folder, "spec");
  // The other files are made from these modules, so they come first.
  const derived = await Promise.all(
    (await deriveModules(specFolder)).map(({ file, text }) =>
      update("spec/Raft.tla", relative(folder, file).replaceAll(sep, "/"), text),
    ),
  );
  const specs = await compileSpecs({ specFolder, parse: readModule });
  for (const line of describeUnprovedSpec(findSpecEdits(specFolder))) io.stderr(`${line}\n`);
  const compiled = specs.map(({ module, file, text }) => update(module, file, text));
  return [...derived, ...(await Promise.all(compiled))];
}

/** Rethrows an error in a spec as bad input. */
function throwAsBadInput(error: unknown): never {
  throw isFaultOfSpec(error) ? badInput(error.message) : error;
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
