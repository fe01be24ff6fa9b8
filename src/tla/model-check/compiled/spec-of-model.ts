/** A model of the manifest as the compiled engine runs it. */
import { readFile } from "node:fs/promises";
import { parseConfiguration } from "../../compiler/configuration.ts";
import { generate } from "../../compiler/generate.ts";
import type { SpecTree } from "../../compiler/tree.ts";
import { constantsOf, loadSpec, ModelValues } from "../../engine/load.ts";
import type { CompiledSpec } from "../../engine/spec.ts";
import { readTree } from "../../parser/in-node.ts";
import { MissingModuleError, UnreadError } from "../../parser/mistake.ts";
import { specFile, specFolders } from "../../setup/spec-folders.ts";
import type { ModelChecker } from "../check-model.ts";
import type { Model } from "../manifest.ts";
import { currentTree, type ParsedModels, parseModule, readParsed } from "./parsed-models.ts";

/** Compiles models, each module read once. */
export class ModelCompiler {
  readonly #folders: readonly string[];
  readonly #parser: (why: Error) => Promise<ModelChecker>;
  readonly #trees = new Map<string, Promise<SpecTree>>();
  #parsed: Promise<ParsedModels | null> | null = null;

  /** `parser` is called only for a module that needs SANY, such as one with a proof. */
  constructor(parser: (why: Error) => Promise<ModelChecker>, folders = specFolders()) {
    this.#folders = folders;
    this.#parser = parser;
  }

  /**
   * The model's spec under its configuration.
   *
   * @throws RefusedError with the name and location of a construct that the engine does not support
   */
  async compile({ module, config }: Pick<Model, "module" | "config">): Promise<CompiledSpec> {
    const configuration = parseConfiguration(
      await readFile(specFile(config, this.#folders), "utf8"),
    );
    const text = generate({ spec: await this.treeOf(module), configuration });
    return loadSpec(text, constantsOf(configuration.constants, new ModelValues()));
  }

  /** A root module as SANY resolves it. */
  treeOf(module: string): Promise<SpecTree> {
    const tree = this.#trees.get(module) ?? this.#read(module);
    this.#trees.set(module, tree);
    return tree;
  }

  async #read(module: string): Promise<SpecTree> {
    this.#parsed ??= readParsed();
    const committed = await currentTree(await this.#parsed, module, this.#folders);
    if (committed !== null) return committed;
    try {
      return await readTree(module, this.#folders);
    } catch (error) {
      // A missing module may be in a jar, where only SANY finds it.
      if (!(error instanceof UnreadError || error instanceof MissingModuleError)) throw error;
      return await parseModule(module, await this.#parser(error), this.#folders);
    }
  }
}
