/** What messages.costly.test.ts and its long cases share. */
import { join } from "node:path";
import { checkMessages } from "../../../src/fuzz/maelstrom/checkers.ts";
import { LinesFile, packIfLarge } from "../../../src/fuzz/maelstrom/run-folder.ts";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { type MockOptions, virtualRun } from "./virtual.ts";

export const folder = makeTemporaryFolder();

/** Odd seeds have three servers, and even seeds five. */
export async function checked(seed: number, mock: MockOptions, maxBytes?: number) {
  const { trace, reading } = await virtualRun(seed, mock, { servers: seed % 2 === 1 ? 3 : 5 });
  const file = new LinesFile(join(folder, "wire.ndjson"));
  for (const line of trace) file.write(line);
  file.close();
  return await checkMessages(await packIfLarge(file.path, maxBytes), reading, []);
}

/** The first failure of a node without this rule; null if so many runs pass. */
export async function failureWithout(rule: string, runs: number) {
  const rules = forgetRule(rule);
  if (rules === null) throw new Error(`${rule} is not a rule`);
  for (let seed = 1; seed <= runs; seed++) {
    const { verdict, rule: broken } = await checked(seed, { rules });
    if (verdict === "violated") return broken;
  }
  return null;
}
