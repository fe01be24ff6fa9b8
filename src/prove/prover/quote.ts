/** The text of a formula, from the modules that were parsed. */
import { endOf } from "../../tla/compiler/spans.ts";
import type { Argument } from "../../tla/compiler/tree.ts";
import { invalid, type ProofTree } from "./syntax.ts";

/** The lines keep their alignment. A line with a tab is given whole. */
export function quote({ modules }: ProofTree, { place }: Argument): string {
  const { module, line, column } = place;
  const end = endOf(place);
  const source = modules.get(module) ?? invalid(`Put ${module}.tla beside the proof`, place);
  const whole = source.text.split("\n").slice(line - 1, end.line);
  const lines = whole.map((text, index) => {
    // SANY's columns do not count characters after a tab. Too much text is better than too little.
    if (text.includes("\t")) return text;
    const upToEnd = line + index === end.line ? text.slice(0, end.column) : text;
    return index === 0 ? upToEnd.slice(column - 1).padStart(upToEnd.length) : upToEnd;
  });
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((at) => at >= 0));
  return lines.map((text) => text.slice(indent)).join("\n");
}
