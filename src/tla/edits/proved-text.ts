/** The record of the text for which the whole theorem Linearizability was proved. */
import { createHash } from "node:crypto";
import { locateTable, readDigests } from "./accepted.ts";
import type { Modules } from "./uses.ts";

export const PROVED_FILE = "proved.json";
export const CLIENT_PROOF = "LinearizabilityProof";

/** Of the whole text, so that no kind of edit needs a rule of its own to be noticed. */
function digestModules(modules: Modules): Record<string, string> {
  const digest = (text: string) => createHash("sha256").update(text).digest("hex");
  return Object.fromEntries([...modules].map(([name, { text }]) => [name, digest(text)]));
}

/** The content of proved.json, once the whole proof holds for these modules. */
export function recordProof(modules: Modules): string {
  return `${JSON.stringify({ [CLIENT_PROOF]: digestModules(modules) }, null, 2)}\n`;
}

/**
 * The modules of the proof that are edited, new or gone since it was recorded.
 *
 * @throws RefusedError if proved.json is missing or damaged
 */
export function listUnrecorded(home: string, modules: Modules): string[] {
  const recorded = readDigests(locateTable(home, PROVED_FILE))[CLIENT_PROOF] ?? {};
  const present = digestModules(modules);
  return Object.keys({ ...present, ...recorded }).filter(
    (name) => present[name] !== recorded[name],
  );
}
