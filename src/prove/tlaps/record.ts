/** `spec/tlaps/checked.json`: which text of each module TLAPS has checked, and in which version. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { RefusedError } from "../../tla/engine/errors.ts";
import { type ProofModule, TLAPS_FOLDER } from "./proof.ts";

export const RECORD_FILE = join(TLAPS_FOLDER, "checked.json");

export interface Checked {
  readonly digest: string;
  readonly tlapm: string;
  readonly obligations: number;
}

/** The record of a module. Undefined if it, or a module that it extends, has changed since. */
export function findRecord({ name, digest }: ProofModule, file = RECORD_FILE): Checked | undefined {
  const checked = readRecord(file)[name];
  return checked?.digest === digest ? checked : undefined;
}

/** Writes the record of one module at once, so that a run that is stopped loses little. */
export function addRecord(name: string, checked: Checked, file = RECORD_FILE): void {
  const entries = Object.entries({ ...readRecord(file), [name]: checked });
  entries.sort(([one], [other]) => (one < other ? -1 : 1));
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}

function readRecord(file: string): Readonly<Record<string, Checked | undefined>> {
  try {
    return existsSync(file) ? { ...JSON.parse(readFileSync(file, "utf8").trim()) } : {};
  } catch (error) {
    throw new RefusedError(`${file} cannot be read (${error}). Restore it, or delete it.`);
  }
}
