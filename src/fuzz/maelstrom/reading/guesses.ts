/** Asks the proposer of `lockstep check` about the names that a run cannot read. */
import { propose, requireRule, writePath } from "../../../../trace-check/index.ts";
import type { LearnedType } from "./message-type.ts";

/** An entry of a mapping that may end a problem. */
export interface Guess {
  readonly entry: string;
  /** Whether a faulty Raft could be certified if it is wrong. Then only the user can confirm it. */
  readonly mayHideFault: boolean;
}

const HEADER = { format: "lockstep-raft-wire", version: 1, servers: [] };
/** A run never guesses these fields. */
const SETTLED = ["id", "matchIndex", "configuration"].map((field) => `${field}=${field}`);

/** @param more what is missing besides the type's own doubts: `entry.term` or `preVote` */
export function guessNames(type: LearnedType, more: readonly string[]): readonly Guess[] {
  const open = [...type.doubts.keys(), ...more];
  const isUnknown = type.meaning === "unknown";
  if (!isUnknown && (open.length === 0 || type.kind === null)) return [];
  const lines = type.samples.map((sent, line) => ({ value: { sent }, line }));
  const sample = [{ file: type.name, header: HEADER, lines }];
  const guess = (stated: readonly string[]) =>
    propose(sample, [...SETTLED, ...type.listEntries(open), ...stated].map(requireRule)).guesses;
  const rules = guess([]);
  return rules.flatMap((rule) => {
    const { place, field, right, source, text } = rule;
    if (place === "entry")
      // Entries may be one list of terms and one of commands. Its first term is not that of all.
      return field === "term" && !/s\.\d$/.test(right) && (isUnknown || open.includes("entry.term"))
        ? { entry: text, mayHideFault: false }
        : [];
    if (!isUnknown && !open.includes(field)) return [];
    // Another field may be the real verdict of a reply, or the real commit index.
    const hasRival = () => {
      const others = rules.filter((it) => it !== rule).map((it) => it.text);
      return guess([...others, `ignore=${source.paths.map(writePath)}`]).some(
        (it) => it.field === field && it.source.paths.length > 0,
      );
    };
    return {
      entry: `${type.name}${field === "kind" ? "" : `:${field}`}=${right}`,
      mayHideFault:
        field === "preVote" ||
        source.paths.length === 0 ||
        type.stated.some((it) => it.field === field) ||
        (/^(success|voteGranted|leaderCommit)$/.test(field) && hasRival()),
    };
  });
}
