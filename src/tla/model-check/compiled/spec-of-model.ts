/** A model of the manifest as the compiled engine runs it. */
import { readFile } from "node:fs/promises";
import { EnvironmentError } from "../../../support/environment-error.ts";
import { parseConfiguration } from "../../compiler/configuration.ts";
import { compileModel } from "../../compiler/model.ts";
import { ParseError } from "../../compiler/sany.ts";
import type { SpecTree } from "../../compiler/tree.ts";
import type { LoadedModel } from "../../engine/load.ts";
import { readTree } from "../../parser/in-node.ts";
import { MissingModuleError, MistakeError, UnreadError } from "../../parser/mistake.ts";
import { specFile, specFolders } from "../../setup/spec-folders.ts";
import type { ModelChecker } from "../check-model.ts";
import { listsOf } from "../for-edits.ts";
import type { Model } from "../manifest.ts";
import { parseModule } from "./with-sany.ts";

/** Compiles models, each module read once. */
export class ModelCompiler {
  readonly #folders: readonly string[];
  readonly #parser: (why: Error) => Promise<ModelChecker>;
  readonly #trees = new Map<string, Promise<SpecTree>>();

  /** `parser` is called only for a module that our own parser does not read, or rejects. */
  constructor(parser: (why: Error) => Promise<ModelChecker>, folders = specFolders()) {
    this.#folders = folders;
    this.#parser = parser;
  }

  /**
   * The model's spec under its configuration.
   *
   * @throws RefusedError with the name and location of a construct that the engine does not support
   */
  async compile({
    module,
    config,
    isForEdits,
  }: Pick<Model, "module" | "config" | "isForEdits">): Promise<LoadedModel> {
    const configuration = parseConfiguration(
      await readFile(specFile(config, this.#folders), "utf8"),
    );
    const spec = await this.treeOf(module);
    const lists = isForEdits ? listsOf(spec) : [];
    return compileModel({ spec, configuration, namesInnerActions: true, lists });
  }

  /** A root module as SANY resolves it. */
  treeOf(module: string): Promise<SpecTree> {
    const tree = this.#trees.getOrInsertComputed(module, () => this.#read(module));
    return tree;
  }

  async #read(module: string): Promise<SpecTree> {
    try {
      return await readTree(module, this.#folders);
    } catch (error) {
      // A missing module may be in TLC's jar, where only SANY finds it.
      if (error instanceof UnreadError || error instanceof MissingModuleError)
        return await this.#readWithSany(module, error);
      if (!(error instanceof MistakeError)) throw error;
      // SANY takes some incorrect TLA+, such as a variable that is declared twice.
      return await this.#readWithSany(module, error).catch((failure: unknown) => {
        // If SANY rejects it too, or cannot run, the user gets the message of our own parser.
        throw failure instanceof ParseError || failure instanceof EnvironmentError
          ? error
          : failure;
      });
    }
  }

  async #readWithSany(module: string, why: Error): Promise<SpecTree> {
    return await parseModule(module, await this.#parser(why), this.#folders);
  }
}
