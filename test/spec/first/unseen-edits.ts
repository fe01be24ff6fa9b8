/** Seventy edits that were fixed before any of them ran: see unseen.long.test.ts. */
import { readFileSync } from "node:fs";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { applyEdit, drawEdits, drawExtensionEdits, type Edit } from "./mechanical-edits.ts";
import type { SpecEdit } from "./text-edits.ts";
import { UNSEEN_BUGS } from "./unseen-bugs.ts";

type Drawn = Edit & { readonly module: string };

const read = (module: string) => readFileSync(specFile(`${module}.tla`), "utf8");
const nameOf = ({ module, line, text }: Drawn) => `${module} ${line}: ${text.trim()}`;

/** Thirty of seed 3. The search is tuned on 60 of seed 1 and on 30 of seed 2, so those are left out. */
function drawNew(draw: (seed: number, count: number) => Drawn[]): Drawn[] {
  const seen = new Set<string>();
  const takeNew = (seed: number, count: number) => {
    const taken = draw(seed, seen.size + count)
      .filter((edit) => !seen.has(nameOf(edit)))
      .slice(0, count);
    for (const edit of taken) seen.add(nameOf(edit));
    return taken;
  };
  takeNew(1, 60);
  takeNew(2, 30);
  return takeNew(3, 30);
}

const OF_RAFT = drawNew((seed, count) =>
  drawEdits(read("Raft"), seed, count).map((edit) => ({ module: "Raft", ...edit })),
);
const OF_EXTENSIONS = drawNew((seed, count) => drawExtensionEdits(read, seed, count));

export const UNSEEN_EDITS: readonly (readonly [name: string, edit: SpecEdit])[] = [
  ...Object.entries(UNSEEN_BUGS),
  ...OF_RAFT.flatMap((edit, at) => [edit, OF_EXTENSIONS[at] as Drawn]).map(
    (edit) => [nameOf(edit), { [edit.module]: [(text: string) => applyEdit(text, edit)] }] as const,
  ),
];
