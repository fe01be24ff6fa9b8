/**
 * Values of the code and of the spec in the words of Raft. These texts are printed, and compare.ts
 * also compares them. So equal values must get equal words, and a part that is left out is not
 * compared.
 */
import { hasMembers, membersIn } from "./world.ts";

/** What the spec has only for its proofs, and what only the host reads. */
const UNSEEN = ["committedBefore", "addresses", "id", "observer"];

/** The fields that stand first. The others follow by the alphabet. */
const FIRST = ["from", "to", "term", "prevLogIndex", "prevLogTerm", "round", "voters", "newVoters"];

/** A value in one line. */
export function wordsFor(value: unknown): string {
  if (value === null || value === undefined) return "none";
  if (hasMembers(value)) return wordsFor(membersIn(value));
  if (typeof value !== "object") return `${value}`;
  if (value instanceof Set) return `{${[...value].sort().join(", ")}}`;
  if (Array.isArray(value)) {
    // The code keeps a set of servers as an array in any order. scenes.ts names them s1, s2 and so on.
    const isServers = value.length > 0 && value.every((each) => /^s\d$/.test(`${each}`));
    return isServers ? wordsFor(new Set(value)) : `[${value.map(wordsFor).join(", ")}]`;
  }
  const { type, ...fields } = value as Record<string, unknown>;
  // An entry of a log.
  if ("command" in fields) return `${fields.term}:${wordsFor(fields.command ?? "no-op")}`;
  const isEmptyInConfiguration = (part: unknown) => "voters" in fields && `${part}` === "";
  const isShown = ([name, part]: [string, unknown]) =>
    !UNSEEN.includes(name) && part !== undefined && !isEmptyInConfiguration(part);
  // The names in FIRST keep its order, and all others come after them.
  const rank = (name: string) => FIRST.indexOf(name) + 1 || FIRST.length + 1;
  const parts = Object.entries(fields).filter(isShown);
  parts.sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1));
  return `${type ?? ""}(${parts.map(([name, part]) => `${name} ${wordsFor(part)}`).join(", ")})`;
}

/** The variables of the spec, each in one line. Those for peers have nothing for `id`. */
export function wordsForVariables(variables: object, id: string): Map<string, string> {
  const words = ([name, value]: [string, unknown]) => {
    if (name === "votesGranted") return wordsFor(new Set(value as string[]));
    if (name === "reads") return wordsFor(new Set((value as object[]).map(wordsFor)));
    const isByPeer = typeof value === "object" && value !== null && id in value;
    return wordsFor(isByPeer ? { ...value, [id]: undefined } : value);
  };
  return new Map(Object.entries(variables).map((each) => [each[0], words(each)]));
}
