/** Finds private words in code and text, where our field has a word of its own. */
import { ts } from "ts-morph";

/** Each word, and what to write in its place. */
const PRIVATE_WORDS: readonly (readonly [RegExp, string])[] = [
  [/\b(un|mis)?judg\w*/, "check, checker or verdict"],
  [/\b(un)?refus\w*/, "reject, invalid, unsupported or not enabled"],
  [/\bstor(y|ies)\b/, "counterexample, or report"],
  [/\bplot(s|ted)?\b/, "fault scenario"],
  [/\btraces?,? by handler\b/, "handler trace"],
  [/\btraces? of steps\b/, "step trace"],
  [/\blamps?\b/, "property"],
  [/\b(a|its|each|every|no|that|this|one) yes\b|\byeses\b/, "granted vote, or acknowledgement"],
  [/\b(an|its|each|every) ask\b/, "request"],
  [/\b(first|earlier|next|new|same|last|former|previous|each) life\b/, "incarnation"],
];

/** Users rely on these names of exports, fields, rules and models. */
const RELEASED_NAMES = [
  "notJudged",
  "RefusedError",
  "AppendEntriesRefusal",
  "NeedlessRefusal",
  "NeedlessVoteRefusal",
  "CutsAtRefusal",
  "lockstep_clients_refused_total",
  "Refuse",
  "Refusal",
  "isRefused",
  "RefusedNeverRuns",
  "RefusedStaysOut",
  "RefusedCannotCommit",
  "RefusedAreRuledOut",
  "LivenessWithoutRefusals",
  "MCLivenessWithoutRefusals",
  "AppendedCommandIsRefused",
  "RefusalsArrive",
  "nextIndexAfterRefusal",
  "RefusesPending",
  // A function of the logger for Go.
  "rafttrace.Refused",
  // A field, and parts of two names of obligations, in `prove Code --json`.
  "isRefusal",
  "if it refuses",
  "it refuses only if",
  // A stem in the patterns that read the traces of other programs.
  "refus",
];

/** Released names that may stand only in some folders, because several are words of English. */
const RELEASED_BY_FOLDER: readonly (readonly [RegExp, RegExp])[] = [
  // The release notes name what was removed.
  [/^CHANGELOG/, /`(HandlerJudge|Story|StoryMove)`/g],
  // These files quote code that has a released field.
  [/^(docs\/reference\/api-reference|test\/server\/simulator\/defects)\./, /\brefus(ed|al): /g],
  // A constant of MCHypotheses.tla.
  [/^test\/prove\/prover\/availability/, /\bStories\b/g],
  // Readers have copies of the book's specs, and a checksum covers their names.
  [
    /^(docs\/book|(src|test)\/teach\/exercises)\//,
    /(Refuses?|ElectUnlessRefused|NextAfterRefusal)\b/g,
  ],
  [/^(lab|(src|test)\/teach\/lab)\//, /\b([rR]efuseRead|refuse_read)\b/g],
  // Results of grading have the names of the lab's scenarios.
  [/^(src|test)\/teach\/lab\//, /a refused vote does not reset|a replaced leader are refused/g],
  [
    /^(test\/)?loggers\//,
    /\b(Refused|Life|refuse|_?refusing|refuseOtherType|_refuse_other_type)\b/g,
  ],
  [/^docs\/chaos/, /\brun\.Refused\b/g],
  [/^docs\/examples\/alerts/, /LockstepRefusesClients/g],
];

/** Released fields that are also words of English. They may stand only as code, or in quotes. */
const RELEASED_FIELDS = ["refused", "refusal", "judges", "story"];

const RELEASED = new RegExp(`\\b(${RELEASED_NAMES.join("|")})\\b`, "g");
const FIELD = `(${RELEASED_FIELDS.join("|")})`;
const QUOTED_FIELD = new RegExp(
  `(?<=["'\`.])${FIELD}\\b(?! [a-z])|\\b${FIELD}(?=["'\`(=_]|\\?: )`,
  "g",
);
/** The operating system's own words. */
const OF_SOCKETS = /connection (is |was )?refused/gi;

/** One line for each private word of a file: where it is, and what to write. */
export function privateWordsIn(file: string, text: string): string[] {
  if (findIn(text).length === 0) return [];
  const prose = /\.(m?js|tsx?)$/.test(file) ? withoutFields(file, text) : commentsIfTla(file, text);
  const left = RELEASED_BY_FOLDER.reduce(
    (rest, [folder, names]) => (folder.test(file) ? rest.replaceAll(names, "") : rest),
    prose,
  );
  return findIn(left).map((found) => `${file}:${found}`);
}

function findIn(text: string): string[] {
  if (!/judg|refus|stor[yi]|plot|by handler|of steps|lamp|yes| ask|life/i.test(text)) return [];
  const words = text
    .replaceAll(RELEASED, "")
    .replaceAll(QUOTED_FIELD, "")
    .replaceAll(OF_SOCKETS, "")
    .replaceAll(/(?<=[a-z])(?=[A-Z])|_/g, " ")
    .toLowerCase();
  if (!PRIVATE_WORDS.some(([pattern]) => pattern.test(words))) return [];
  return words.split("\n").flatMap((line, position) =>
    PRIVATE_WORDS.flatMap(([pattern, better]) => {
      const [word] = pattern.exec(line) ?? [];
      return word === undefined ? [] : [`${position + 1}: "${word}": write ${better}`];
    }),
  );
}

/** Code that reads a released field may name a variable after it. */
function withoutFields(file: string, text: string): string {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest);
  let left = text;
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node) && RELEASED_FIELDS.includes(node.text)) {
      const start = node.end - node.text.length;
      left = left.slice(0, start) + " ".repeat(node.text.length) + left.slice(node.end);
    }
    node.forEachChild(visit);
  };
  visit(source);
  return left;
}

/** Users' models and recorded proofs name operators and variables, so only the comments count. */
function commentsIfTla(file: string, text: string): string {
  if (!/^spec\/.*\.(tla|cfg)$/.test(file)) return text;
  return text.replaceAll(/^.*?(?=\\\*|\(\*|$)/gm, "");
}
