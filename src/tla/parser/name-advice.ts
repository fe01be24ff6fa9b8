/** Explains a name that is unknown, or has the wrong number of operands. */
import { closestName } from "../../support/suggest.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { MistakeError, type NameHint, UnknownNameError } from "./mistake.ts";
import type { Scope } from "./names.ts";
import { FOREIGN_OPERATORS } from "./precedence.ts";
import { standardModuleOf } from "./standard-modules.ts";
import type { Syntax } from "./syntax.ts";
import { FOREIGN_WORDS } from "./syntax-advice.ts";

/** @param module the syntax of the module in which the name is used */
export function unknownName(
  name: string,
  place: SourceLocation,
  scope: Scope,
  module: Syntax,
): MistakeError {
  return new UnknownNameError(place, name, findHint(name, place, scope, module));
}

function findHint(name: string, place: SourceLocation, scope: Scope, module: Syntax): NameHint {
  const other = (advice: string): NameHint => ({ kind: "other", advice });
  // The first advice that fits wins. The module's own names come before guesses at what was meant.
  const units = module.parts.map((unit) =>
    unit.type === "local_definition" ? (unit.parts[0] ?? unit) : unit,
  );
  const unit = units.find(({ type, parts, token }) =>
    type.endsWith("_declaration")
      ? parts.some((part) => part.token.text === name)
      : type.endsWith("_definition") && token.text === name,
  );
  if (unit !== undefined && unit.place.line > place.line) {
    const { line } = unit.place;
    const advice = `It is defined in line ${line}. Move that above this line.`;
    return { kind: "definedLater", line, advice };
  }
  // Its definition has begun, but the name is not known yet. So this use is inside that definition.
  if (unit?.type === "operator_definition") {
    // The parts between the name and `==` are the parameters.
    const blanks = unit.parts.slice(1, -2).map(() => "_");
    if (blanks.length === 0) return other(`${name} cannot be defined by itself.`);
    return other(`To let it call itself, write RECURSIVE ${name}(${blanks.join(", ")}) above it.`);
  }
  const standard = standardModuleOf(name);
  if (standard !== undefined) {
    const advice = `Add ${standard} to EXTENDS, in the module's second line.`;
    return { kind: "standard", module: standard, advice };
  }
  const foreign = FOREIGN_OPERATORS.get(name) ?? FOREIGN_WORDS.get(name);
  if (foreign !== undefined) return other(foreign);
  // For a symbol such as `++`, a similar spelling would be no help.
  if (!/^\w/.test(name))
    return { kind: "unknownSymbol", advice: "Define it, or extend the module that does." };
  const closest = closestName(
    name,
    [...scope.names()].filter((each) => /^\w/.test(each)),
  );
  if (closest !== null) return other(`Did you mean ${closest}?`);
  return { kind: "unknownWord", advice: `Define it above, or ${adviseToBind(name)}` };
}

/** The ways to use a word without a definition. */
export function adviseToBind(name: string): string {
  return `bind it with \\E ${name} \\in S :. For a string, write "${name}".`;
}

export function wrongOperandCount(
  name: string,
  wanted: number,
  written: readonly Syntax[],
  place: SourceLocation,
): MistakeError {
  const shown = written.map(({ parts, token, type }) =>
    parts.length === 0 || type === "string" ? token.text : "…",
  );
  if (wanted === 0) {
    const advice = `Write ${name}[${shown.join(", ")}] to apply a function, or ${name} alone.`;
    return new MistakeError(place, `${name} takes no operands in parentheses.`, advice);
  }
  const blanks = new Array<string>(wanted).fill("…").join(", ");
  return new MistakeError(
    place,
    `${name} takes ${wanted} ${wanted === 1 ? "operand" : "operands"}, but has ${written.length}.`,
    `Write ${name}(${blanks}), with round parentheses.`,
  );
}
