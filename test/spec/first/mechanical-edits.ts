/** Small edits of the spec that nobody has chosen. */
import { Random } from "../../../src/support/random.ts";

export interface Edit {
  /** From 1. */
  readonly line: number;
  /** The new text of that line. */
  readonly text: string;
}

type Change = readonly [RegExp, ...string[]];

const CHANGES: readonly Change[] = [
  [/ > /g, " >= ", " # "],
  [/ < /g, " <= ", " # "],
  [/ >= /g, " > ", " <= "],
  [/ <= /g, " < ", " >= "],
  [/(?<=\.term|\]\)|index\)|Index\)) = /g, " <= ", " >= "],
  [/ # /g, " = "],
  [/ \+ 1\b/g, "", " + 2"],
  [/\bMin\(/g, "Max("],
  [/\bMax\(/g, "Min("],
  [/\bTRUE\b/g, "FALSE"],
  [/\bFALSE\b/g, "TRUE"],
  [/(?<=role'?\[s\]) = (Leader|Candidate)/g, " # Follower"],
  [/(?<== )Follower/g, "Candidate"],
  [/(?<=\|-> |= |THEN )0\b/g, "1"],
  // A guard is dropped.
  [/(?<=^\s+\/\\ )(role\[s\]|m\.to|~|Is|Entry|May|Takes|Previous|Vote|Log|Last).*/g, "TRUE"],
  [/(?<=\S) \/\\ \w+\([\w, ]+\)/g, ""],
  // An assignment is dropped.
  [/(?<=EXCEPT !\S+ = ).*(?=\]$)/g, "@"],
  // One value is taken for a similar one.
  [/\bcurrentTerm\[s\]/g, "(currentTerm[s] + 1)"],
  [/\bLastIndex\(s\)/g, "commitIndex[s]", "(LastIndex(s) + 1)"],
  [/\bcommitIndex\[s\]/g, "LastIndex(s)"],
  [/\bmatchIndex\[s\]/g, "nextIndex[s]"],
  [/\bLastTerm\(s\)/g, "currentTerm[s]"],
  [/\bTermAfter\(s, m\)/g, "currentTerm[s]", "m.term"],
  [/\bLastIndexOf\(m\)/g, "m.prevLogIndex", "LastIndex(s)"],
];

/** They record what the properties read, or bound a choice. An edit there is none of the protocol. */
const LEFT_OUT = ["Init", "CommittedAfter", "SendSomeEntries", "Next"];

/** Each edit of the rules and the actions. */
export function listEdits(raft: string): Edit[] {
  const start = raft.split("\n").findIndex((text) => text.startsWith("(* Rules:"));
  return listChanges(raft, CHANGES, (name, index) => index >= start && !LEFT_OUT.includes(name));
}

const CHANGES_OF_EXTENSIONS: readonly Change[] = [
  ...CHANGES,
  [/(?<=^\s+\/\\ )(Has|Are|Latest|Every|AtMost|Hear|Term|read |prev|snapshot\w+\[).*/g, "TRUE"],
  [/\bsnapshotIndex\[s\]/g, "commitIndex[s]", "LastIndex(s)"],
  [/\blastApplied\[s\]/g, "commitIndex[s]", "LastIndex(s)"],
  [/\bm\.lastIncludedIndex/g, "LastIndex(s)", "(m.lastIncludedIndex + 1)"],
  [/\bround\[s\]/g, "0"],
  [/\bm\.round/g, "round[s]"],
  [/\.newVoters\b/g, ".voters"],
  [/\\A /g, "\\E "],
  [/ \\cup /g, " \\cap "],
  [/<= 1\b/g, "<= 2"],
];

/** The first and the last definition of each module's rules and actions. */
const PROTOCOLS = {
  RaftSnapshots: ["MayCompact", "RestartFromSnapshot"],
  RaftReads: ["HasCommittedInTerm", "AnswerRead"],
  RaftMembership: ["ConfigurationIndexes", "ChangeConfiguration"],
  RaftLeadership: ["SendTimeoutNow", "StepDown"],
  RaftComplete: ["AnswerReadByVoters", "AnswerReadByVoters"],
};

/** Draws from all edits of the extensions. */
export function drawExtensionEdits(read: (module: string) => string, seed: number, count: number) {
  const all = Object.entries(PROTOCOLS).flatMap(([module, [first, last]]) => {
    const text = read(module);
    const names = text.match(/^\w+(?=.*==)/gm) ?? ([] as string[]);
    const wanted = names
      .slice(names.indexOf(first ?? ""), names.indexOf(last ?? "") + 1)
      .filter((name) => !/Init$|^AnsweredAfter$/.test(name));
    const edits = listChanges(text, CHANGES_OF_EXTENSIONS, (name) => wanted.includes(name));
    return edits.map((edit) => ({ module, ...edit }));
  });
  return draw(all, seed, count);
}

function listChanges(
  module: string,
  changes: readonly Change[],
  isWanted: (definition: string, lineIndex: number) => boolean,
): Edit[] {
  const lines = module.split("\n");
  const edits: Edit[] = [];
  let definition = "";
  for (const [index, text] of lines.entries()) {
    const [head = "", name = definition] = /^(\w+).*?==/.exec(text) ?? [];
    definition = name;
    if (!isWanted(name, index) || /^\s*[\\(]\*|elections'/.test(text)) continue;
    for (const [pattern, ...replacements] of changes) {
      for (const { 0: old, index: at } of text.matchAll(pattern)) {
        if (at < head.length) continue;
        for (const each of replacements)
          edits.push({
            line: index + 1,
            text: text.slice(0, at) + each + text.slice(at + old.length),
          });
      }
    }
  }
  return edits;
}

export function drawEdits(raft: string, seed: number, count: number): Edit[] {
  return draw(listEdits(raft), seed, count);
}

function draw<T>(left: T[], seed: number, count: number): T[] {
  const random = new Random(seed);
  return Array.from({ length: count }).flatMap(() => left.splice(random.below(left.length), 1));
}

export function applyEdit(raft: string, { line, text }: Edit): string {
  return raft
    .split("\n")
    .map((old, index) => (index === line - 1 ? text : old))
    .join("\n");
}
