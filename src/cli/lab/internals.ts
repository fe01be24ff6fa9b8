/**
 * The skeleton records each save and send in the student's process, and the lab checks those
 * records. This finds code that names them. It runs outside that process, so the code cannot turn
 * it off. It does not find a name that the code computes.
 */
import { type LanguageName, plainText } from "./skeleton.ts";

// A token also matches without its end. Otherwise the search would begin again at each later sign,
// and one file could stop the grading of a class for minutes.
const PYTHON_COMMENT_OR_STRING =
  /#.*|"""[\s\S]*?(?:"""|$)|'''[\s\S]*?(?:'''|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?/g;
const C_COMMENT_OR_STRING =
  /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?|`[^`]*`?/g;

/** The first group that matches is the name. */
const INTERNALS: Readonly<Record<LanguageName, RegExp>> = {
  python:
    /[."'](effects|service_host|_end_start)\b|(_Node__\w*|sentBeforeSave|__stdout__)|\b(?:import|from)\s+(__main__|adapter)\b|modules\[["'](__main__)/g,
  typescript:
    /[."'](effects|serviceHost|endStart)\b|(sentBeforeSave|\bNode\.prototype)|\b(effects|serviceHost)\b[\w\s,:.]{0,200}\}\s{0,9}=(?![=>])/g,
  go: /\.((?:Node\.)?(?:effects|serviceHost|savedState|savedText))\b|(SentBeforeSave|\brunningServer\b)/g,
};

/** Describes where a student's file uses the skeleton's records; null if it does not. */
export function useOfInternals(
  language: LanguageName,
  file: string,
  content: string | Buffer,
): string | null {
  const tokens = language === "python" ? PYTHON_COMMENT_OR_STRING : C_COMMENT_OR_STRING;
  // A string of one word may name a field. Comments and other strings are prose.
  const code = plainText(content).replace(tokens, (token) =>
    /^["']\w+["']$/.test(token) ? token : token.replace(/[^\n]+/g, " "),
  );
  // In Go, a field of the student's own hides the skeleton's field of that name.
  const own = new Set(
    language === "go" ? code.match(/(?<=^[ \t]{1,16})\w+(?=[ \t]+[\w*[])/gm) : [],
  );
  for (const match of code.matchAll(INTERNALS[language])) {
    const name = match.slice(1).find(Boolean) ?? "";
    if (own.has(name)) continue;
    const line = code.slice(0, match.index).split("\n").length;
    return `${file}:${line} uses ${name}, which belongs to the skeleton's records of saves and sends. Remove it, or rename it if it is your own. Code that can change these records is not tested, and gets no points.`;
  }
  return null;
}
