import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** A folder with these modules, and with Mine.cfg. It is removed when the test ends. */
export function saveModel(modules: Record<string, string>, config: string): string {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-clash-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(modules))
    writeFileSync(join(folder, `${name}.tla`), `---- MODULE ${name} ----\n${text}\n====\n`);
  writeFileSync(join(folder, "Mine.cfg"), config);
  return folder;
}
