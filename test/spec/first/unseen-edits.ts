/** Seventy edits that were fixed before the random behaviors first ran: see unseen.long.test.ts. */
import { readFileSync } from "node:fs";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { applyEdit, drawEdits, drawExtensionEdits, type Edit } from "./mechanical-edits.ts";
import { REPORTED_BUGS } from "./reported-bugs.ts";
import type { SpecEdit } from "./text-edits.ts";

type Drawn = Edit & { readonly module: string };

const read = (module: string) => readFileSync(specFile(`${module}.tla`), "utf8");
const nameOf = ({ module, line, text }: Drawn) => `${module} ${line}: ${text.trim()}`;

/** The first 30 of seed 2 that are not among the 60 of seed 1, on which the budgets are tuned. */
function drawNew(draw: (seed: number, count: number) => Drawn[]): Drawn[] {
  const seen = new Set(draw(1, 60).map(nameOf));
  return draw(2, 90)
    .filter((edit) => !seen.has(nameOf(edit)))
    .slice(0, 30);
}

const OF_RAFT = drawNew((seed, count) =>
  drawEdits(read("Raft"), seed, count).map((edit) => ({ module: "Raft", ...edit })),
);
const OF_EXTENSIONS = drawNew((seed, count) => drawExtensionEdits(read, seed, count));

export const UNSEEN_EDITS: readonly (readonly [name: string, edit: SpecEdit])[] = [
  ...Object.entries(REPORTED_BUGS),
  ...OF_RAFT.flatMap((edit, at) => [edit, OF_EXTENSIONS[at] as Drawn]).map(
    (edit) => [nameOf(edit), { [edit.module]: [(text: string) => applyEdit(text, edit)] }] as const,
  ),
];
