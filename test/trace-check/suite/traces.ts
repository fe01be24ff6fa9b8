/** The traces of a small test suite. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { makeTemporaryFolder } from "../../temporary.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

export const good = () =>
  new Script()
    .elect(1, "2", 1)
    .copy(1, "2", 1, EMPTY, [entry(1)])
    .commit(1, 1, [1, 1]);

export const quiet = () => new Script("1").apply(1, 1, "a");

export const voteTwice = (script = good()) =>
  script.elect(1, "3", 7, [1, 1]).elect(2, "3", 7, [1, 1]);

export const commitEarly = () => good().commit(1, 1, [2, 1]);

/** n1 follows n2 in term 2, and then sends its new commit index in term 1. */
export const sendAsReplaced = () =>
  good()
    .elect(2, "1", 2, [1, 1])
    .copy(2, "1", 2, [1, 1], [entry(2)])
    .commit(1, 1, [1, 1], 2);

export const toText = ({ lines }: { lines: readonly unknown[] }) =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join("");

/** A folder with these files, which is removed when the test ends. */
export function saveFiles(files: Record<string, Script | string | Uint8Array>): string {
  const folder = makeTemporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content instanceof Script ? toText(content) : content);
  }
  return folder;
}
