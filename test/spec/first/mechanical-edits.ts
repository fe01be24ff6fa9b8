/** Small edits of Raft.tla that nobody has chosen. */
import { Random } from "../../../src/support/random.ts";

export interface Edit {
  /** From 1. */
  readonly line: number;
  /** The new text of that line. */
  readonly text: string;
}

const CHANGES: readonly (readonly [RegExp, ...string[]])[] = [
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
  const lines = raft.split("\n");
  const start = lines.findIndex((text) => text.startsWith("(* Rules:"));
  const edits: Edit[] = [];
  let definition = "";
  for (const [index, text] of lines.entries()) {
    const [head = "", name = definition] = /^(\w+).*?==/.exec(text) ?? [];
    definition = name;
    if (index < start || LEFT_OUT.includes(name) || /^\s*[\\(]\*|elections'/.test(text)) continue;
    for (const [pattern, ...replacements] of CHANGES) {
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
  const random = new Random(seed);
  const left = listEdits(raft);
  return Array.from({ length: count }).flatMap(() => left.splice(random.below(left.length), 1));
}

export function applyEdit(raft: string, { line, text }: Edit): string {
  return raft
    .split("\n")
    .map((old, index) => (index === line - 1 ? text : old))
    .join("\n");
}
