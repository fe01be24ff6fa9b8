/** The edits of container.long.test.ts. */
import { inFile, type Planted } from "../../../planted.ts";

export const DIFFERENCES = [
  ["position < 0 ? undefined", "position <= 0 ? undefined", /^at.*result/],
  ["this.#spare.splice(-1)", "this.#spare.splice(0, 1)", /^push.*container.#(pages|spare)/],
  ["PAGE_ENTRIES), spare)", "PAGE_ENTRIES).reverse(), spare)", /^push.*page -?\d/],
] as const;

export const PLANTED: Planted = DIFFERENCES.map(([find, by]) =>
  inFile("src/server/host/packed-entries.ts", [find, by]),
);
