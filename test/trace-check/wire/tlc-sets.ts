/** Lets TLC evaluate a module whose only constant is `History`. */
import { copyFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { SHORT_SEARCH_FLAGS } from "../../../src/tla/setup/tlc-pool.ts";
import { locateTlcInstallation } from "../../../trace-check/index.ts";
import { runProgram } from "../../cli/program.ts";

/** For each history, written in TLA+: the members of the set `operator`, in TLC's order. */
export async function evaluateSets(
  name: string,
  operator: string,
  histories: readonly string[],
): Promise<unknown[][]> {
  const { java, jar } = await locateTlcInstallation(process.env);
  const { stdout } = await withScratchFolder("lockstep-history-", async (folder) => {
    const module = [
      "---- MODULE Check ----",
      "EXTENDS TLC",
      `Of(history) == INSTANCE ${name} WITH History <- history`,
      ...histories.map((it) => `ASSUME PrintT(<<"result", Of(${it})!${operator}>>)`),
      "====",
    ];
    await copyFile(specFile(`${name}.tla`), join(folder, `${name}.tla`));
    await writeFile(join(folder, "Check.tla"), module.join("\n"));
    await writeFile(join(folder, "Check.cfg"), "");
    const flags = [...SHORT_SEARCH_FLAGS, `-Djava.io.tmpdir=${folder}`, "-cp", jar];
    return await runProgram(java, [...flags, "tlc2.TLC", "Check.tla"], { cwd: folder });
  });
  const sets = [...stdout.matchAll(/"result",\s*\{([^}]*)\}/g)];
  expect(sets, stdout.slice(-2000)).toHaveLength(histories.length);
  return sets.map(([, members]) => JSON.parse(`[${members}]`));
}
