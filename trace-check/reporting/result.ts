/** What came of a check, and the sentences that every report has about it. */
import { counted } from "../../src/trace/counted.ts";
import type { Explanation } from "../explaining/explain.ts";
import { cut } from "../explaining/text.ts";
import type { Basis } from "../judging/basis.ts";
import type { Tried } from "../judging/coverage.ts";
import type { MalformedTrace } from "../reading/traces.ts";
import { type Difference, NOTES } from "../safety/notes.ts";

/** What came of checking traces. */
export interface CheckResult extends Tried {
  readonly engine: string;
  readonly traces: number;
  /** How many events or calls were judged: of a trace that diverges, up to there. */
  readonly events: number;
  readonly valid: number;
  readonly invalid: number;
  /** Of the engine alone, or with reading where it reads as it checks; 0 where it did nothing. */
  readonly eventsPerSecond: number;
  /** The first divergence of each trace that has one. */
  readonly divergences: readonly Explanation[];
  readonly malformed: readonly MalformedTrace[];
  /** What is worth saying and no fault. */
  readonly notes: readonly string[];
  /** Safe differences from the paper, one for each kind. */
  readonly differences: readonly Difference[];
  readonly basis: Basis;
}

/** Each kind once, with its first line and the sum of its counts. */
export function joinDifferences(all: readonly Difference[]): readonly Difference[] {
  const kinds = new Map<string, Difference>();
  for (const each of all) {
    const first = kinds.get(each.kind);
    kinds.set(
      each.kind,
      first === undefined ? each : { ...first, count: first.count + each.count },
    );
  }
  return [...kinds.values()];
}

/** A safe difference as a note. */
export function differenceText({ kind, file, line, server, count }: Difference): string {
  const [section, what] = NOTES[kind];
  return `${file}:${line}: ${kind}, ${counted(count, "time")}: ${server} ${what} (Raft, section ${section})`;
}

/** All notes, a line each. */
export function notesOf({ notes, differences }: CheckResult): readonly string[] {
  return [...notes, ...differences.map(differenceText)].map(printable);
}

/** What the verdict rests on. */
export function basisLines({ basis, traces }: CheckResult): readonly string[] {
  if (traces === 0) return [];
  const seen = [
    `${counted(basis.servers.length, "server")} (${cut(basis.servers.join(", "), 60)})`,
    `terms up to ${basis.highestTerm}`,
    counted(basis.leaders, "leader"),
    counted(basis.committed, "committed entry", "committed entries"),
    counted(basis.restarts, "restart"),
  ];
  const { notCompared } = basis;
  return [
    `seen: ${seen.join(", ")}`,
    ...(notCompared.length === 0 ? [] : [`not compared: ${notCompared.join("; ")}`]),
  ];
}

/** Text from a trace must not start a line of its own, or control a terminal. */
export function printable(text: string): string {
  const escaped = (character: string) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, escaped);
}
