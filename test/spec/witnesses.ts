import { readDocument } from "../docs/documents.ts";

const [, section = ""] =
  /^## No theorem is empty$(.*?)^## /ms.exec(readDocument("spec/proofs/README.md")) ?? [];

/** The rows of spec/proofs/README.md that pair theorems with a model. */
export const WITNESSES = (section.match(/^\| `.*/gm) ?? []).map((row) => {
  const cells = row.split("|").map((cell): string[] => cell.match(/\w+/g) ?? []);
  const [, proofs = [], theorems = [], [model = ""] = [], situations = []] = cells;
  return { proofs, theorems, model, situations };
});
