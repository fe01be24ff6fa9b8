/** Runs a small model, given as texts, on the compiled engine and on TLC. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { compileModel } from "../../../src/tla/compiler/model.ts";
import type { LoadedModel } from "../../../src/tla/engine/load.ts";
import type { Exploration } from "../../../src/tla/engine/search.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { runTlc } from "../../../src/tla/model-check/run-tlc.ts";
import { parserInNode } from "../../../src/tla/parser/in-node.ts";
import { resolveSpec } from "../../../src/tla/parser/modules.ts";
import { SHORT_SEARCH_FLAGS, TlcPool } from "../../../src/tla/setup/tlc-pool.ts";

/** The bodies of the modules Root and Inner, and the configuration. */
export interface Texts {
  readonly root: string;
  readonly inner?: string;
  readonly settings: string;
}

const parser = await parserInNode();

function listFiles({ root, inner = "", settings }: Texts): Readonly<Record<string, string>> {
  const wrap = (name: string, body: string) =>
    `---- MODULE ${name} ----\nEXTENDS Integers, Sequences, TLC\n${body.replace(/^ +/gm, "")}\n====\n`;
  return {
    "Root.tla": wrap("Root", root),
    "Inner.tla": wrap("Inner", inner),
    "Root.cfg": `CHECK_DEADLOCK FALSE\n${settings}\n`,
  };
}

export function compileTexts(texts: Texts): LoadedModel {
  const files = listFiles(texts);
  const spec = resolveSpec(parser, "Root", (name) => files[`${name}.tla`]);
  return compileModel({ spec, configuration: parseConfiguration(files["Root.cfg"] ?? "") });
}

/** "fail", "error", or the number of states of a pass. */
export function summarize({ violation, distinctStates }: Exploration): string {
  if (violation === null) return String(distinctStates);
  return violation.kind === "error" || violation.kind === "assumption" ? "error" : "fail";
}

/** The same by TLC with one worker. It leaks threads, so give it at most a few hundred models. */
export async function askTlc(models: readonly Texts[]): Promise<string[]> {
  const checker = await locateModelChecker(process.env);
  const pool = new TlcPool({
    ...checker,
    flags: [...SHORT_SEARCH_FLAGS, "-Xmx256m", "-XX:+DisableExplicitGC"],
  });
  const model = { module: "Root", config: "Root.cfg", kind: "liveness", seconds: 1 } as const;
  return await withScratchFolder("lockstep-liveness-", async (folder) => {
    const results: string[] = [];
    for (const texts of models) {
      for (const [name, text] of Object.entries(listFiles(texts)))
        writeFileSync(join(folder, name), text);
      const run = {
        ...checker,
        pool,
        folder,
        libraries: [folder],
        model,
        workers: 1,
        coverage: false,
      };
      const { result, distinctStates, problem } = await runTlc(run);
      if (problem !== null) process.stderr.write(`TLC, on model ${results.length}: ${problem}\n`);
      results.push(result === "pass" ? String(distinctStates) : result);
    }
    return results;
  }).finally(() => pool.close());
}
