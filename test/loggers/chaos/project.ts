/** A user's folder with the small Rafts of docs/examples/chaos, their tests and the loggers. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../docs/documents.ts";
import { withLoggers } from "../wire/folder.ts";

export const EXAMPLES = {
  python: { raft: "small_raft.py", command: "python3 -m pytest -q -s test_chaos.py" },
  javascript: { raft: "small-raft.mjs", command: "node chaos.test.mjs" },
} as const;

export type Language = keyof typeof EXAMPLES;

/** The folder also has the files of this one. */
export function createFolder(): string {
  const folder = withLoggers("../chaos");
  cpSync(join(ROOT, "docs/examples/chaos"), folder, { recursive: true });
  return folder;
}

/** Replaces a text that the file has once. */
export function edit(folder: string, file: string, [old, edited]: readonly [string, string]): void {
  const parts = readFileSync(join(folder, file), "utf8").split(old);
  if (parts.length !== 2) throw new Error(`${file} must have this text once: ${old}`);
  writeFileSync(join(folder, file), parts.join(edited));
}
