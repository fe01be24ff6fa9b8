/** The text of a failure, in our own core or in another Raft. */
import { counted } from "../../support/counted.ts";

/** The parts of a failure's report. Each list has lines, and may be empty. */
export interface FailureParts {
  /** What is violated, and what follows from that. */
  readonly verdict: readonly string[];
  /** The cluster before the first move. */
  readonly start: readonly string[];
  readonly servers: number;
  readonly moveCount: number;
  readonly moves: readonly string[];
  /** Such as why the specification forbids a move. */
  readonly paragraphs: readonly (readonly string[])[];
}

/** The failure for people, without the word FAILED. */
export function failureText(parts: FailureParts): string {
  const { verdict, start, servers, moveCount, moves, paragraphs } = parts;
  const length = `It takes ${counted(moveCount, "move")} with ${counted(servers, "server")}:`;
  return [verdict, moveCount === 0 ? start : [...start, length, ...moves], ...paragraphs]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join("\n")}\n`)
    .join("\n");
}

/** A move in the list. The first has the number 1. */
export function moveLine(number: number, move: string): string {
  return `${String(number).padStart(4)}  ${move}`;
}

/**
 * Begins a failure in words, as in `s1 voted twice in term 1 (OneVoteATerm)`. The name ends the
 * first line, because further lines may be a stack or a table.
 */
export function nameAfterWords(failure: { property: string; explanation: string }): string {
  const [first = "", ...others] = failure.explanation.split("\n");
  const colon = first.endsWith(":") ? ":" : "";
  return [`${first.replace(/(?<!\.)[.:]$/, "")} (${failure.property})${colon}`, ...others].join(
    "\n",
  );
}
