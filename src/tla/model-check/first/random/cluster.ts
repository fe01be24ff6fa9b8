/** The clusters that random behaviors run in. Each takes its constants from a planned model. */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Configuration, parseConfiguration } from "../../../compiler/configuration.ts";
import { generate } from "../../../compiler/generate.ts";
import type { SpecTree } from "../../../compiler/tree.ts";
import { constantsOf, type LoadedSpecs, loadSpec, ModelValues } from "../../../engine/load.ts";
import type { CompiledSpec } from "../../../engine/spec.ts";
import { readTree } from "../../../parser/in-node.ts";
import { folderOf } from "../../manifest.ts";
import { listEditedModels } from "../model-edits.ts";
import type { Planned } from "../plan.ts";
import { EARLY_SIGNS, HARM } from "../properties.ts";
import type { SpecEdits } from "../spec-edits.ts";
import {
  listNewActions,
  NEW_MODULE,
  NEW_NEXT,
  type NewAction,
  NOT_TAKEN,
  writeNewActions,
} from "./new-actions.ts";

export interface Cluster {
  /** The module with the moves, and any other one that the configuration needs. */
  readonly modules: readonly string[];
  readonly configuration: Configuration;
  readonly hasExtensions: boolean;
  /** The number of servers. */
  readonly size: number;
  /** The actions that the edit has added. */
  readonly newActions: readonly NewAction[];
}

/** These replacements only keep an exhaustive search small. */
const SCHEDULING = ["Order", "Budgets", "MaySpend", "MayCampaign"];
const SMALLER = ["ThreeOrFourVoters", "SendAndForget", "SendsNoMessage"];

/** Null for a model without calm steps. */
export function findCluster({ model, added }: Planned, folders: readonly string[]): Cluster | null {
  if (!model.module.startsWith("MCFirst")) return null;
  const hasExtensions = model.module.startsWith("MCFirstComplete");
  const text = readFileSync(resolve(folderOf(model), model.config), "utf8");
  const [own, more] = [parseConfiguration(text), parseConfiguration(added.join("\n"))];
  const constants = new Map([...own.constants, ...more.constants]);

  // Without the companion's module, all sizes share their compiled code.
  const isOwn = /(Four|Five)$/.test(model.module) && listEditedModels([model], folders).length > 0;
  if (!isOwn) for (const name of ["s4", "s5"]) constants.delete(name);

  // A user's own property may speak of the budgets, which these behaviors do not have.
  const isOurs = (name: string) => HARM.includes(name) || EARLY_SIGNS.includes(name);
  const servers = constants.get("Server");
  return {
    modules: [hasExtensions ? "MCRandomCalmComplete" : "MCRandomCalm"].concat(
      isOwn ? [model.module] : [],
    ),
    hasExtensions,
    newActions: [],
    size: typeof servers === "object" && "set" in servers ? servers.set.length : 0,
    configuration: {
      ...own,
      specification: null,
      init: "RandomCalmInit",
      next: "RandomCalmNext",
      view: null,
      symmetry: null,
      postcondition: null,
      constants,
      overrides: [...own.overrides, ...more.overrides].filter(
        ({ name, target }) => !SCHEDULING.includes(name) && !SMALLER.includes(target),
      ),
      invariants: [...own.invariants, ...more.invariants].filter(isOurs),
      properties: [...own.properties, ...more.properties].filter(isOurs),
    },
  };
}

/**
 * Those of the planned models. The extensions have no model with five servers, so that cluster is
 * made from the one with four. An edited model may have values that fit only four.
 */
export function listClusters(planned: readonly Planned[], folders: readonly string[]): Cluster[] {
  const clusters = planned.flatMap((each) => findCluster(each, folders) ?? []);
  const four = clusters.find((it) => it.hasExtensions && it.size === 4 && it.modules.length === 1);
  if (four === undefined) return clusters;

  const five = { set: ["s1", "s2", "s3", "s4", "s5"].map((modelValue) => ({ modelValue })) };
  const constants = new Map(four.configuration.constants);
  constants.set("Server", five).set("InitialVoters", five);
  return [...clusters, { ...four, size: 5, configuration: { ...four.configuration, constants } }];
}

/** The cluster with the actions that the edit has added. */
export function addNewActions(cluster: Cluster, edits: SpecEdits): Cluster {
  const { hasExtensions, configuration } = cluster;
  const newActions = listNewActions(edits, hasExtensions);
  if (newActions.length === 0) return cluster;
  const properties = [
    ...configuration.properties,
    ...newActions.map(({ name }) => NOT_TAKEN + name),
  ];
  const answersReads = edits.edited.some(
    ({ name, words }) => name !== "Answer" && words.join(" ").includes("answered '"),
  );
  const watch = { name: "ClientsWatch", module: null, target: "ClientsWatchAnyRead" };
  const overrides = [...configuration.overrides, ...(hasExtensions && answersReads ? [watch] : [])];
  return {
    ...cluster,
    newActions,
    configuration: { ...configuration, next: NEW_NEXT, properties, overrides },
  };
}

export interface LoadedCluster extends Cluster {
  readonly spec: CompiledSpec;
  readonly modelValues: ModelValues;
}

/** Compiles clusters. They share code, so only the one that was loaded last may be used. */
export class ClusterLoader {
  readonly #scratch: string;
  readonly #folders: readonly string[];
  readonly #trees = new Map<string, SpecTree>();
  readonly #specs: LoadedSpecs = new Map();

  constructor(folders: readonly string[], scratch: string) {
    this.#scratch = scratch;
    this.#folders = [scratch, ...folders];
  }

  async load(cluster: Cluster): Promise<LoadedCluster> {
    const { configuration } = cluster;
    const code = generate({ spec: await this.#read(cluster), configuration });
    const modelValues = new ModelValues();
    const constants = constantsOf(configuration.constants, modelValues);
    const spec = this.#specs.getOrInsertComputed(code, () => loadSpec(code, constants));
    const loaded = { ...cluster, spec, modelValues };
    this.resume(loaded);
    return loaded;
  }

  /** Makes an earlier cluster the one that may be used. */
  resume({ spec, configuration, modelValues }: LoadedCluster): void {
    spec.configure(constantsOf(configuration.constants, modelValues));
  }

  async #read({ modules, newActions }: Cluster): Promise<SpecTree> {
    const root = modules.join("And");
    if (modules.length > 1)
      this.#write(root, `---- MODULE ${root} ----\nEXTENDS ${modules.join(", ")}\n====\n`);
    const known = this.#trees.get(root);
    if (known !== undefined) return known;

    if (newActions.length > 0) this.#write(NEW_MODULE, writeNewActions(root, newActions));
    const tree = await readTree(newActions.length > 0 ? NEW_MODULE : root, this.#folders);
    this.#trees.set(root, tree);
    return tree;
  }

  #write(module: string, text: string): void {
    writeFileSync(join(this.#scratch, `${module}.tla`), text);
  }
}
