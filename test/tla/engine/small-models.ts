/** Models of a few lines. The tests read them without Java, and the long run also asks TLC. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { type GenerateOptions, generate } from "../../../src/tla/compiler/generate.ts";
import { compileModel } from "../../../src/tla/compiler/model.ts";
import {
  constantsOf,
  type LoadedModel,
  loadSpec,
  ModelValues,
} from "../../../src/tla/engine/load.ts";
import type { CompiledSpec } from "../../../src/tla/engine/spec.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { resolveSpec } from "../../../src/tla/parser/modules.ts";
import { type Explored, exploredByTlc } from "./explored.ts";

export interface SmallModel {
  /** The definitions of the root module, which has the variable x. */
  readonly text: string;
  /** Lines of the configuration besides INIT and NEXT. */
  readonly settings?: string;
  /** The text of the module Inner. */
  readonly inner?: string;
  /** The standard modules that it needs besides Integers, Sequences and TLC. */
  readonly modules?: readonly string[];
}

function modulesOf({
  text,
  inner = "",
  modules = [],
}: SmallModel): Readonly<Record<string, string>> {
  const extended = ["Integers", "Sequences", "TLC", ...modules].join(", ");
  const module = (name: string, body: string) =>
    `---- MODULE ${name} ----\nEXTENDS ${extended}\nVARIABLE x\n${body.replace(/^ +/gm, "")}\n====\n`;
  return { Small: module("Small", text), Inner: module("Inner", inner) };
}

function configurationOf({ settings = "" }: SmallModel): string {
  return `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${settings}\n`;
}

/** @param more constants that the configuration cannot give */
export async function smallSpec(
  model: SmallModel,
  options: Partial<GenerateOptions> = {},
  more: readonly (readonly [string, Value])[] = [],
): Promise<CompiledSpec> {
  const modules = modulesOf(model);
  const spec = resolveSpec(await parserInNode(), "Small", (name) => modules[name]);
  const configuration = parseConfiguration(configurationOf(model));
  const constants = constantsOf(configuration.constants, new ModelValues());
  return loadSpec(generate({ spec, configuration, ...options }), new Map([...constants, ...more]));
}

/** A small model as the command explores it, with its cached code. */
export async function smallModel(model: SmallModel): Promise<LoadedModel> {
  const modules = modulesOf(model);
  const spec = resolveSpec(await parserInNode(), "Small", (name) => modules[name]);
  return compileModel({ spec, configuration: parseConfiguration(configurationOf(model)) });
}

export function smallByTlc(model: SmallModel): Promise<Explored> {
  return withScratchFolder("lockstep-small-", (folder) => {
    for (const [name, text] of Object.entries(modulesOf(model)))
      writeFileSync(join(folder, `${name}.tla`), text);
    const [module, configuration] = [join(folder, "Small.tla"), join(folder, "Small.cfg")];
    writeFileSync(configuration, configurationOf(model));
    return exploredByTlc({ module, configuration, libraries: [folder] });
  });
}

/** A small model with the results that are expected of it. */
export interface Case extends SmallModel {
  readonly name: string;
  /** TLC's result. For a pass, it includes the number of generated states. */
  readonly tlc: string;
  /** The engine's result, if it counts fewer generated states. docs/models.md lists these cases. */
  readonly engine?: string;
  /** The message, if the engine does not support the model. */
  readonly unsupported?: RegExp;
}
