import { execFile } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../../src/tla/compiler/model.ts";
import { readSpec } from "../../../src/tla/compiler/read.ts";
import { exportXml } from "../../../src/tla/compiler/sany.ts";
import type { SpecTree } from "../../../src/tla/compiler/tree.ts";
import type { LoadedModel } from "../../../src/tla/engine/load.ts";
import type { Exploration } from "../../../src/tla/engine/search.ts";
import { readTree } from "../../../src/tla/parser/in-node.ts";
import { locateJava } from "../../../src/tla/setup/java.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { locateTlc } from "../../../src/tla/setup/tlc.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { exploreEachWay } from "./each-way.ts";

/** The result of exploring a model, in terms that TLC and the engine share. */
export interface Explored {
  /** "pass", "invariant Name", "property Name", "deadlock" or "error". */
  readonly result: string;
  readonly depth: number;
  /**
   * Only for a model that passes and whose counts must equal TLC's. A failing one stops inside a
   * level.
   */
  readonly distinctStates: number | null;
  readonly generatedStates: number | null;
}

/** A model: its configuration's file, the module's file, and where other modules are. */
export interface Model {
  readonly module: string;
  readonly configuration: string;
  readonly libraries: readonly string[];
}

const SPECS = join(import.meta.dirname, "specs");

/** The specs of test/tla/engine/specs: each configuration belongs to the module its name begins with. */
export async function testModels(): Promise<ReadonlyMap<string, Model>> {
  const files = await readdir(SPECS);
  const modules = files.filter((file) => file.endsWith(".tla")).map((file) => file.slice(0, -4));
  const models = files
    .filter((file) => file.endsWith(".cfg"))
    .map((file) => file.slice(0, -4))
    .sort()
    .map((name): [string, Model] => {
      const fitting = modules.filter((module) => name.startsWith(module));
      const module = fitting.sort((a, b) => b.length - a.length)[0];
      if (module === undefined) throw new Error(`${name}.cfg belongs to no module`);
      return [
        name,
        {
          module: join(SPECS, `${module}.tla`),
          configuration: join(SPECS, `${name}.cfg`),
          libraries: [SPECS],
        },
      ];
    });
  return new Map(models);
}

const trees = new Map<string, Promise<SpecTree>>();

/** Our parser reads the spec's own models. SANY reads the others, which takes half a second. */
export async function treeOf(model: Model): Promise<SpecTree> {
  const folder = dirname(model.module);
  const name = basename(model.module, ".tla");
  if (specFolders().includes(folder)) return await readTree(name, [folder, ...model.libraries]);
  const { java } = await locateJava();
  const jar = await locateTlc();
  return readSpec(await exportXml({ java, jar, file: model.module, libraries: model.libraries }));
}

/** A model as the engine runs it. */
export async function compiled(model: Model): Promise<LoadedModel> {
  const configuration = parseConfiguration(await readFile(model.configuration, "utf8"));
  const tree = trees.get(model.module) ?? treeOf(model);
  trees.set(model.module, tree);
  return compileModel({ spec: await tree, configuration });
}

export async function exploredByEngine(model: Model): Promise<Explored> {
  return summary(exploreEachWay(await compiled(model)));
}

export function summary(exploration: Exploration): Explored {
  const { violation, depth, distinctStates, generatedStates } = exploration;
  if (violation === null) return { result: "pass", depth, distinctStates, generatedStates };
  const named = violation.kind === "invariant" || violation.kind === "property";
  const result = named ? `${violation.kind} ${violation.name}` : violation.kind;
  return { result, depth, distinctStates: null, generatedStates: null };
}

/** The same by TLC, with one worker. */
export async function exploredByTlc(model: Model): Promise<Explored> {
  const folder = makeTemporaryFolder("lockstep-explored-");
  return parseTlc(await runTlc(model, folder));
}

async function runTlc(model: Model, folder: string): Promise<string> {
  const { java } = await locateJava();
  const jar = await locateTlc();
  const args = [
    "-Xmx2g",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    `-Djava.io.tmpdir=${folder}`,
    `-DTLA-Library=${model.libraries.join(":")}`,
    "-cp",
    jar,
    "tlc2.TLC",
    "-workers",
    "1",
    "-metadir",
    folder,
    "-config",
    model.configuration,
    model.module,
  ];
  return new Promise((resolve) => {
    execFile(java, args, { cwd: folder, maxBuffer: 64 * 1024 * 1024 }, (_error, stdout) => {
      resolve(stdout);
    });
  });
}

function parseTlc(output: string): Explored {
  const counts = /(\d+) states generated, (\d+) distinct states found, \d+ states left/.exec(
    output,
  );
  const depth = Number(
    /The depth of the complete state graph search is (\d+)/.exec(output)?.[1] ?? 0,
  );
  const invariant = /Error: Invariant (\w+) is violated/.exec(output)?.[1];
  const property = /Error: Action property (?:(\w+)|line.*?) is violated/.exec(output);
  if (output.includes("Model checking completed. No error has been found.")) {
    return {
      result: "pass",
      depth,
      distinctStates: Number(counts?.[2]),
      generatedStates: Number(counts?.[1]),
    };
  }
  const failed = (result: string): Explored => ({
    result,
    depth,
    distinctStates: null,
    generatedStates: null,
  });
  if (invariant !== undefined) return failed(`invariant ${invariant}`);
  if (property !== null) return failed(`property ${property[1] ?? ""}`.trim());
  if (output.includes("Error: Deadlock reached")) return failed("deadlock");
  if (output.includes("Error:")) return failed("error");
  throw new Error(`TLC said nothing that can be read:\n${output}`);
}
