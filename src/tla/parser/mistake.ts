/** What the front end throws: a mistake in a module, or a construct that it does not read. */
import { RefusedError, type SourceLocation, showLocation } from "../engine/errors.ts";

/** A mistake in TLA+, with its place and what to write. */
export class MistakeError extends Error {
  override name = "MistakeError";
  readonly place: SourceLocation;
  /** Null if the message says it all. */
  readonly advice: string | null;

  constructor(place: SourceLocation, message: string, advice: string | null = null) {
    super(message);
    this.place = place;
    this.advice = advice;
  }
}

/** Why a name may be unknown, with the advice for that. */
export type NameHint = { readonly advice: string } & (
  | { readonly kind: "definedLater"; readonly line: number }
  | { readonly kind: "standard"; readonly module: string }
  | { readonly kind: "unknownSymbol" | "unknownWord" | "other" }
);

/** A name has no definition. */
export class UnknownNameError extends MistakeError {
  readonly symbol: string;
  readonly hint: NameHint;

  constructor(place: SourceLocation, symbol: string, hint: NameHint) {
    super(place, `${showSymbol(symbol)} is not defined.`, hint.advice);
    this.symbol = symbol;
    this.hint = hint;
  }
}

/** A name as a sentence begins with it. */
export function showSymbol(symbol: string): string {
  return symbol === "-." ? "The minus sign" : symbol;
}

/** A name is defined a second time. */
export class DuplicateNameError extends MistakeError {
  readonly symbol: string;

  /** @param where the place of its first definition, in words */
  constructor(place: SourceLocation, symbol: string, where: string) {
    super(place, `${symbol} is already defined in ${where}.`, "Choose another name.");
    this.symbol = symbol;
  }
}

/** No rule of the grammar takes this token here. */
export class UnexpectedTokenError extends MistakeError {
  constructor(place: SourceLocation, token: string, advice: string | null) {
    super(place, `${token} is not expected here.`, advice);
  }
}

/** A module names another one, which was not found. */
export class MissingModuleError extends MistakeError {
  constructor(place: SourceLocation, missing: string, advice: string | null) {
    super(place, `There is no module ${missing}.`, advice);
  }
}

/** The module may be correct TLA+, but only SANY, the parser of TLC, can tell. */
export class UnreadError extends RefusedError {
  readonly what: string;

  constructor(what: string, place: SourceLocation) {
    super(`${what} is not covered by the compiled engine (${showLocation(place)}).`, { place });
    this.what = what;
  }
}

/** Throws for a mistake. */
export function mistake(
  place: SourceLocation,
  message: string,
  advice: string | null = null,
): never {
  throw new MistakeError(place, message, advice);
}

/** Throws for a construct that the front end does not read. */
export function unread(what: string, place: SourceLocation): never {
  throw new UnreadError(what, place);
}

const TAB_WIDTH = 8;

/** The column after a character. SANY has a tab stop every eight columns. */
export function columnAfter(column: number, character: string): number {
  return character === "\t" ? column + TAB_WIDTH - ((column - 1) % TAB_WIDTH) : column + 1;
}

/** A line of a text, from 1, with spaces for its tabs. So a column is a position in it. */
export function lineOf(text: string, line: number): string {
  let shown = "";
  for (const character of (text.split(/\r\n?|\n/)[line - 1] ?? "").split("")) {
    const width = columnAfter(shown.length + 1, character) - 1;
    shown = character === "\t" ? shown.padEnd(width) : shown + character;
  }
  return shown.trimEnd();
}

/** A mistake as a terminal shows it: the place, the line with a mark, and the advice. */
export function mistakeText({ place, message, advice }: MistakeError, moduleText: string): string {
  const { module, line, column } = place;
  const margin = `  ${line} | `;
  return [
    `${module}.tla, line ${line}, column ${column}: ${message}`,
    `${margin}${lineOf(moduleText, line)}`,
    `${"| ".padStart(margin.length)}${"^".padStart(column)}`,
    ...(advice === null ? [] : [advice]),
  ].join("\n");
}
