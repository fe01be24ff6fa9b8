import { readDocument } from "../docs/documents.ts";

const [, section = ""] =
  /^## No theorem is empty$(.*?)^## /ms.exec(readDocument("docs/theorems.md")) ?? [];

/** The rows of docs/theorems.md that pair theorems with a model. */
export const WITNESSES = (section.match(/^\| `.*/gm) ?? []).map((row) => {
  const cells = row.split("|").map((cell): string[] => cell.match(/\w+/g) ?? []);
  const [, proofs = [], theorems = [], [model = ""] = [], situations = []] = cells;
  return { proofs, theorems, model, situations };
});
