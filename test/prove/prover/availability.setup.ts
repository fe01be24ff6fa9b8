/** What availability.costly.test.ts and its long cases share. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { prove } from "../../../src/prove/prover/prove.ts";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { treeOf, writeModules, Z3 } from "./tools.ts";

export const TEN_MINUTES = { timeout: 600_000 };

/** The obligations that are not proved, of those with this name. */
export async function lostOf(
  proof: string,
  obligation: string,
  forgotten?: string,
): Promise<string[]> {
  const options = { ...Z3, only: new RegExp(`^${obligation}$`), attempts: 2, stopsEarly: true };
  const { notProved, obligations } = await prove(await treeOf(proof), { ...options, forgotten });
  expect(obligations).toBeGreaterThan(0);
  return notProved.map(({ lemma, action }) => `${lemma}:${action}`);
}

/** A copy of the proof, beside a changed copy of one module. */
export function planted(module: string, right: string, wrong: string): string {
  const folder = writeModules({});
  for (const name of new Set(["AvailabilityProof", module])) {
    const text = readFileSync(specFile(`${name}.tla`), "utf8");
    if (name === module) expect(text).toContain(right);
    writeFileSync(join(folder, `${name}.tla`), name === module ? text.replace(right, wrong) : text);
  }
  return join(folder, "AvailabilityProof.tla");
}

/** For each rule that liveness needs, an obligation that fails without it. */
export const LOST = {
  TermIsLarger: "Informed:reached",
  VoteInLargerTerm: "OtherVotesAreForRivals:HandleRequestVoteRequest",
};
