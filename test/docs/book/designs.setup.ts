import { blocksIn } from "./book.ts";
import { type Bounds, DESIGNS, type Design } from "./designs.ts";

/** A row of the table. */
interface Check extends Bounds {
  readonly name: string;
  /** The number of random behaviors; undefined for a search of all states. */
  readonly runs: number | undefined;
}

const numberIn = (cell = ""): number | undefined => Number(cell.replaceAll(/\D/g, "")) || undefined;

export const CHECKS: readonly Check[] = blocksIn("checks.md")
  .flatMap((block) => (block.kind === "table" ? block.rows.slice(1) : []))
  .map(([model = "", servers, terms, entries, messages, search = ""]) => ({
    name: `${model.replaceAll("`", "")}.cfg`,
    servers: numberIn(servers),
    terms: numberIn(terms),
    entries: numberIn(entries),
    messages: numberIn(messages),
    runs: numberIn(search),
  }));

export function named(name: string): Design {
  const design = DESIGNS.find((each) => each.name === name);
  if (design === undefined) throw new Error(`No command of the book checks ${name}.`);
  return design;
}
