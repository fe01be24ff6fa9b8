/** Finds phrases that stop a reader, in pages and in messages. Comments and names may have them. */
import { ts } from "ts-morph";

/** Each phrase, and what to write in its place. */
const HARD_PHRASES: readonly (readonly [RegExp, string])[] = [
  [/\b(un)?mend(s|ed|ing)?\b/i, "fix"],
  [/\bknown faults?\b/i, "known bug"],
  [/\bfaults? (of|in) Lockstep\b/i, "bug in Lockstep"],
  [/\bhides? a fault\b|\bfault (can|could) hide\b/i, "bug"],
  [/\bsolutions? of MIT\b/i, "MIT lab solution"],
  [/\bfile of `?--[a-z]+/i, "the option first, as in: the --expect file"],
  [/\bQuestions for paper\b/i, "Exam sheets"],
  [/\banother history\b(?! \(cluster identity\))/i, "another cluster identity"],
  [/\bbugs? (has |have |that |never )?acted\b/i, "bug changed the run"],
  [/\bpermit it\b/i, "give this user access"],
];

const PAGE = /\.md$|schema\.json$|^action\.yml$/;
const PROGRAM = /^(?!test\/).*\.(m?js|tsx?)$/;
/** What a release has said stays as it is. */
const RELEASED = /^CHANGELOG\.md$|\/released\//;

/** One line for each hard phrase of a file: where it is, and what to write. */
export function hardPhrasesIn(file: string, text: string): string[] {
  if (RELEASED.test(file) || !(PAGE.test(file) || PROGRAM.test(file))) return [];
  // Parsing is slow, and few files have any of the phrases.
  if (!HARD_PHRASES.some(([pattern]) => pattern.test(text))) return [];
  const texts = PAGE.test(file) ? text.split("\n") : listStrings(file, text);
  return texts.flatMap((each) =>
    HARD_PHRASES.flatMap(([pattern, better]) => {
      const [phrase] = pattern.exec(each) ?? [];
      return phrase === undefined ? [] : [`${file}: "${phrase}": write ${better}`];
    }),
  );
}

function listStrings(file: string, text: string): string[] {
  const strings: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node) || ts.isJsxText(node))
      strings.push(node.text);
    node.forEachChild(visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  return strings;
}
