/**
 * Rewrites the errors of TLC and its parser: the location comes first, and stack traces are
 * dropped.
 */
import type { ErrorFacts, Reason } from "../engine/errors.ts";

/** Lines about the parser itself, which say neither what is wrong nor where. */
const PARSER_NOISE =
  /^(\*\*\*|tla2sany|Semantic errors|Could not parse|In module|Fatal errors|Residual|\s*at )| starting at line \d+, column \d+\.$|^Unknown location$/;

/** Standard modules that came after the pinned TLC. */
const MODULES_OF_LATER_TLC = ["TLCExt"];

/** @param output what SANY prints, whole or its end */
export function parserErrorText(output: string): string {
  const file = /^Fatal errors while parsing TLA\+ spec in file (\S+)/m.exec(output)?.[1];
  const module = file?.replace(/^.*[/\\]/, "").replace(/\.tla$/, "");
  const [, missing, importer] =
    /Cannot find source file for module (\w+) imported in module (\w+)/.exec(output) ?? [];
  if (missing !== undefined && MODULES_OF_LATER_TLC.includes(missing)) {
    return `${importer}.tla names the module ${missing}, which this TLC lacks. Set TLA2TOOLS_JAR to the path of a later tla2tools.jar.`;
  }
  if (missing !== undefined) {
    return `${importer}.tla names the module ${missing}, and there is no ${missing}.tla: not beside it, among Lockstep's modules or the standard ones. Name its folder or jar with --library PATH.`;
  }
  const lines = output
    .split("\n")
    .filter((line) => line.trim() !== "" && !PARSER_NOISE.test(line))
    .map((line) => line.trim());
  const where = module === undefined ? "" : `${module}.tla: `;
  const advice = output.includes("Precedence conflict") ? ` ${ADD_PARENTHESES}` : "";
  return `The spec is not correct TLA+. ${where}${plainErrorText(lines.join("\n"))}${advice}`;
}

const ADD_PARENTHESES = "Add parentheses to say which of the two operators applies first.";

/** The markers that TLC prints around each message. */
const MARKER = /@!@!@(?:START|END)MSG [\d:]+ @!@!@\n?/g;

/** Lines about TLC itself, which it prints when an evaluation fails. */
const TLC_NOISE =
  /^(TLC threw an unexpected exception|This was probably caused by an error|See the User Output|The exception was a|: @!@!@STARTMSG|Attempted to apply the operator overridden|public static |but it produced the following error).*\n/gm;

/** TLC's positions of an expression that failed, the innermost last. */
const NESTED_POSITIONS =
  /The error occurred when TLC was evaluating the nested\s+expressions at the following positions:\s+(?:\d+\. .*\s*)*?\d+\. Line (\d+), column (\d+) to line \d+, column \d+ in (\w+)\s*$/;

const KINDS: Readonly<Record<string, string>> = {
  Int: "a number",
  String: "a string",
  Bool: "TRUE or FALSE",
  Model: "a model value",
  SetEnum: "a set",
  Tuple: "a sequence",
  Record: "a record",
  FcnRcd: "a function",
};

/**
 * Drops TLC's noise, and rewrites "line 7, col 27 to line 7, col 27 of module M" as
 * `M.tla, line 7, column 27`.
 */
export function plainErrorText(text: string): string {
  return text
    .replaceAll(TLC_NOISE, "")
    .replaceAll(MARKER, "")
    .replace(NESTED_POSITIONS, "The expression is at $3.tla, line $1, column $2.")
    .replaceAll(
      /Cannot cast tlc2\.value\.impl\.(\w+)Value to tlc2\.value\.impl\.(\w+)Value/g,
      (_, given, wanted) =>
        `It has ${KINDS[given] ?? given} where ${KINDS[wanted] ?? wanted} is needed.`,
    )
    .replaceAll(
      /line (\d+), col (\d+) to line \d+, col \d+ of module (\w+)/g,
      "$3.tla, line $1, column $2",
    )
    .replaceAll(/^(\w+\.tla, line \d+, column \d+)\n/gm, "$1: ")
    .replace(
      /^Assumption (\w+\.tla, .*) is false\.$/m,
      "The ASSUME at $1 is false: change the constants in the configuration, or the ASSUME.",
    );
}

/** Reads from an error of TLC what the compiled engine knows of its own errors. */
export function readFacts(problem: string): ErrorFacts {
  const [, definition] = /Evaluating (?:invariant|action property) (\w+)/.exec(problem) ?? [];
  return { reason: readReason(problem), definition };
}

const NAMED_REASONS = [
  ["undefinedName", /(\w+) specified in the configuration file\s+is not defined/],
  ["unassignedConstant", /constant parameter (\w+) is not assigned a value/],
  ["unassignedVariable", /(\w+'?) is either undefined or not an operator/],
] as const;

function readReason(problem: string): Reason | undefined {
  for (const [code, pattern] of NAMED_REASONS) {
    const [, name] = pattern.exec(problem) ?? [];
    if (name !== undefined) return { code, name };
  }
  const [, names] =
    /variables? (?:is|are) not (?:assigned|defined): (\w+(?:, \w+)*)/.exec(problem) ?? [];
  const [, action = ""] = /specified by action (\w+) /.exec(problem) ?? [];
  return names === undefined
    ? undefined
    : { code: "incompleteStep", action, variables: names.split(", ") };
}

/** Whether TLC has failed at one of these keywords, or has taken it for a name that the spec lacks. */
export function isAboutKeyword(problem: string, keywords: readonly string[]): boolean {
  if (keywords.length === 0 || !problem.includes("configuration file")) return false;
  return problem.includes("expecting") || keywords.some((each) => problem.includes(each));
}
