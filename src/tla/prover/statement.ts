/** What a proof states and assumes, in the words of its modules. */
import { readFileSync } from "node:fs";
import { endOf } from "../compiler/read.ts";
import type { Argument } from "../compiler/tree.ts";
import { specFile } from "../setup/spec-folders.ts";
import { outlineOf, usedAxioms } from "./outline.ts";
import { bodyOf, type ProofTree, Syntax } from "./syntax.ts";

/** A formula, quoted from its module. */
export interface Quotation {
  readonly name: string | null;
  readonly module: string;
  readonly line: number;
  readonly text: string;
}

export interface Statement {
  /** The THEOREMs of the proof module. They hold if every obligation is proved. */
  readonly theorems: readonly Quotation[];
  /** Every ASSUME of every module that the proof extends. Each obligation may use all of them. */
  readonly assumptions: readonly Quotation[];
  /** The axioms that a hint names. */
  readonly axioms: readonly Quotation[];
}

/** Quotes the modules, which are in these folders. @throws RefusedError for a wrong outline */
export function statementOf(tree: ProofTree, folders: readonly string[]): Statement {
  const syntax = new Syntax(tree);
  const quote = (name: string | null, { place }: Argument): Quotation => {
    const { module, line, column } = place;
    const end = endOf(place);
    const whole = readFileSync(specFile(`${module}.tla`, folders), "utf8")
      .split(/\r?\n/)
      .slice(line - 1, end.line);
    const lines = whole.map((text, k) => {
      // SANY's columns do not count characters after a tab. Too much text is better than too little.
      if (text.includes("\t")) return text;
      const upToEnd = line + k === end.line ? text.slice(0, end.column) : text;
      return k === 0 ? upToEnd.slice(column - 1).padStart(upToEnd.length) : upToEnd;
    });
    const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((at) => at >= 0));
    return { name, module, line, text: lines.map((text) => text.slice(indent)).join("\n") };
  };
  const bodyOfAxiom = (name: string) => syntax.resolved(bodyOf(syntax.definition(name))).e;
  // SANY lists an ASSUME once for each path by which its module is extended.
  const assumptions = new Map(tree.assumptions.map((each) => [JSON.stringify(each.place), each]));
  return {
    theorems: tree.theorems.map(({ name, body }) => quote(name, body)),
    assumptions: [...assumptions.values()].map((each) => quote(null, each)),
    axioms: usedAxioms(outlineOf(syntax)).map((name) => quote(name, bodyOfAxiom(name))),
  };
}
