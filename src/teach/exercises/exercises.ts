/** The exercises of the book. This file loads neither the parser nor the engine. */

export type Exercise = { readonly id: string; readonly chapter: string } & (
  | { readonly kind: "definition"; readonly module: string }
  | { readonly kind: "number" }
  /** The answer is a whole module, which the reader begins from an empty file. */
  | { readonly kind: "specification" }
  | { readonly kind: "choice"; readonly choices: readonly string[] }
);

/** In the order of the book. A module is a file of docs/book/specs. */
export const EXERCISES: readonly Exercise[] = [
  { id: "1a", chapter: "01-copies.md", kind: "number" },
  { id: "1b", chapter: "01-copies.md", kind: "definition", module: "Exercise1" },
  { id: "2", chapter: "02-one-leader.md", kind: "definition", module: "Exercise2" },
  {
    id: "3",
    chapter: "03-terms.md",
    kind: "choice",
    choices: ["OneVotePerTerm", "OneLeader", "LeaderVotedForItself"],
  },
  {
    id: "4",
    chapter: "04-logs.md",
    kind: "choice",
    choices: ["TermsInOrder", "NoEntryFromTheFuture", "LeaderHasLongestLog"],
  },
  { id: "5", chapter: "05-who-may-lead.md", kind: "definition", module: "Exercise5" },
  { id: "6", chapter: "06-figure-8.md", kind: "definition", module: "Exercise6" },
  { id: "6b", chapter: "06b-append-entries.md", kind: "definition", module: "Exercise6b" },
  { id: "7", chapter: "07-restarts.md", kind: "definition", module: "Exercise7" },
  { id: "7b", chapter: "07b-snapshots.md", kind: "definition", module: "Exercise7b" },
  { id: "7c", chapter: "07b-snapshots.md", kind: "definition", module: "Exercise7c" },
  { id: "8", chapter: "08-clients.md", kind: "definition", module: "Exercise8" },
  { id: "9", chapter: "09-reads.md", kind: "definition", module: "Exercise9" },
  { id: "9b", chapter: "09-reads.md", kind: "definition", module: "Exercise9b" },
  { id: "10", chapter: "10-members.md", kind: "definition", module: "Exercise10" },
  { id: "10b", chapter: "10b-pre-votes.md", kind: "definition", module: "Exercise10b" },
  { id: "11", chapter: "11-proof.md", kind: "definition", module: "Exercise11" },
  {
    id: "12",
    chapter: "12-traces.md",
    kind: "choice",
    choices: [
      "IsMajority",
      "VoteIsFree",
      "TermIsStale",
      "VoteIsOfThisTerm",
      "PreviousTermMatches",
      "LogIsUpToDate",
      "EntryIsOfThisTerm",
      "ResponseIsOfThisTerm",
      "CommitIndexWithin",
      "RecoveredVotedFor",
    ],
  },
  { id: "13", chapter: "13-your-own-spec.md", kind: "specification" },
];

/** The three parts of an exercise's module. The reader may edit only the answer. */
export interface ExerciseParts {
  readonly before: string;
  readonly answer: string;
  readonly after: string;
}

const PARTS = /^(.*?\\\* Your answer:[ \t]*\r?\n)(.*?)(\r?\n[ \t]*\\\* End of your answer\..*)$/s;

/** `before + answer + after` is the text. Null if a comment that marks the answer is missing. */
export function splitExercise(text: string): ExerciseParts | null {
  const [, before, answer = "", after = ""] = PARTS.exec(text) ?? [];
  return before === undefined ? null : { before, answer, after };
}

/** The numbers of the answer's first and last line in its module. */
export function linesOfAnswer({ before, answer }: ExerciseParts): { first: number; last: number } {
  const first = before.split("\n").length;
  return { first, last: first + answer.split(/\r\n?|\n/).length - 1 };
}
