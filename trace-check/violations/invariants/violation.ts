/** What the invariant check reports. The properties are those of spec/checker/Outcome.tla. */
import { contrast } from "../../../src/support/contrast.ts";
import type { Call } from "../../read/handlers/call.ts";

/** By property: the section of the paper, and what must hold. */
export const OUTCOME_PROPERTIES = {
  OneLeaderPerTerm: ["5.2", "Two servers must not be the leader of the same term."],
  OneEntryPerIndex: [
    "5.4.3",
    "All lines that show an index as committed must show the same entry, and each later leader must have it.",
  ],
  AppliedInOrder: ["5.3", "A state machine must get the committed commands in order, each once."],
  OneStatePerIndex: [
    "7",
    "State machines that have applied the same index must have the same digest.",
  ],
  AcknowledgedIsCommitted: [
    "8",
    "A command that was acknowledged to a client must be committed at its index.",
  ],
  AcknowledgedIsKept: [
    "8",
    "Some server must still have the last command that was acknowledged to a client.",
  ],
  RefusedNeverRuns: [
    "8",
    "A command must not be committed if its client was told that it will never run.",
  ],
  ReadsAreFresh: ["8", "A read must see every write and read that was answered before it began."],
  ReadsAreApplied: [
    "8",
    "A state machine must have applied a read's index before it serves that read.",
  ],
} as const;

export type OutcomeProperty = keyof typeof OUTCOME_PROPERTIES;

/** Where a value was logged. It is kept instead of the call, which is much larger. */
export type Origin = Pick<Call, "file" | "line" | "server">;

/** Logged values that contradict each other. */
export class Violation extends Error {
  readonly property: OutcomeProperty;
  /** The line that completes the contradiction. */
  readonly call: Call;
  /** What the other lines require, and what this one has. Values of a program are JSON. */
  readonly expected: string | number | null;
  readonly actual: string | number | null;

  /** Whether it rests on the guess that a missing list `applied` is an empty one. */
  lacksList = false;
  /** Whether it rests on the guess that a retry changes the state. */
  isAboutRetry = false;
  /** Whether it rests on the guess that a request had no attempt before the trace. */
  needsFirstAttempt = false;

  /** @param facts whole sentences */
  constructor(
    property: OutcomeProperty,
    call: Call,
    facts: string,
    [expected, actual]: readonly [Violation["expected"], Violation["actual"]],
  ) {
    super(facts);
    this.property = property;
    this.call = call;
    this.expected = expected;
    this.actual = actual;
  }
}

export function originOf({ file, line, server }: Origin): Origin {
  return { file, line, server };
}

/** Refers to another line in the report on `call`. The file is named only if it differs. */
export function lineText({ file, line }: Origin, call: Call): string {
  return file === call.file ? `line ${line}` : `${file}:${line}`;
}

const MAX_VALUE_TEXT = 200;

/** A value of the program, short enough for a sentence. */
export function valueText(json: string | null): string {
  if (json === null) return "nothing";
  return json.length > MAX_VALUE_TEXT ? `${json.slice(0, MAX_VALUE_TEXT)}…` : json;
}

/** Two values that should be equal, around their first difference. */
export function contrastValues(one: string | null, other: string | null): [string, string] {
  return contrast(one ?? "nothing", other ?? "nothing", MAX_VALUE_TEXT);
}
