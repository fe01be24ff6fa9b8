/** The result of a check, and its verdict. */

import { counted } from "../../../src/support/counted.ts";
import { noActions, type TraceAction } from "../../../src/trace/format.ts";
import { type Basis, CORE_VARIABLES, emptyBasis, joinBases } from "../../read/basis.ts";
import { type Note, noteText, noteWords, type WrittenNote } from "../../read/files/note.ts";
import type { MalformedTrace } from "../../read/files/traces.ts";
import type { AllowedRule } from "../../search/safe-raft/allowed.ts";
import { type Difference, NOTES } from "../../search/safe-raft/notes.ts";
import { type CoverageCounts, coverageGaps, type RuleCounts } from "../../search/steps/coverage.ts";
import { withCause } from "../../verdict/questions.ts";
import type { Explanation } from "../explain/explain.ts";
import { joinAllowed } from "./allowed.ts";
import { type CertificateCounts, CertificateTally } from "./certification.ts";
import { describeLittleSeen } from "./little-seen.ts";
import type { Expectation, TraceRow } from "./rows.ts";

/** The result of checking traces. */
export interface CheckResult extends CoverageCounts, CertificateCounts {
  readonly engine: string;
  readonly traces: number;
  /**
   * How many events were checked, up to a divergence. A call counts once for each of its actions.
   */
  readonly events: number;
  readonly valid: number;
  readonly invalid: number;
  /** Over the whole check, including reading. It is 0 if nothing was checked. */
  readonly eventsPerSecond: number;
  /** The first divergence of each trace that has one. */
  readonly divergences: readonly Explanation[];
  readonly malformed: readonly MalformedTrace[];
  /** Remarks that are not failures. */
  readonly notes: readonly Note[];
  /** Safe differences from the paper, one for each kind. */
  readonly differences: readonly Difference[];
  /** The rules that were allowed to be false, by the option or by a header. */
  readonly allowed: readonly AllowedRule[];
  readonly basis: Basis;
  readonly otherFailures?: readonly OtherFailure[];
  /** One for each trace, and for each path that cannot be read, in the order of their names. */
  readonly rows: readonly TraceRow[];
  /** The lines of `--expect`. */
  readonly expectations?: readonly Expectation[];
  readonly proposal?: MappingProposal;
}

/** What `--write-mapping` has written. It changes no verdict. */
export interface MappingProposal {
  readonly file: string;
  /** How many entries are guessed, and how many ignore a name. */
  readonly guesses: number;
  readonly ignored: number;
  /** The lines that the user must fill in. A file that has any cannot be tried. */
  readonly blanks: readonly string[];
  /** What the traces would get with the file, and the first question among that. */
  readonly rows: readonly TraceRow[];
  readonly question?: MalformedTrace;
  /** What no setting can say. */
  readonly note?: string;
  /** The check with the file, if it has got further. */
  readonly command?: string;
}

/** Why a check fails, although no single trace causes it. */
export interface OtherFailure {
  /**
   * The required coverage is missing, UNCERTIFIED is not accepted, or an error has stopped the check.
   */
  readonly kind: "coverage" | "certificate" | "stopped";
  /** The first path that was named, for reports that need a file. */
  readonly file: string;
  /** One line. */
  readonly message: string;
  readonly details: readonly string[];
}

/**
 * What the exit code says. The order of the tests matters: a divergence counts even if other traces
 * could not be checked.
 */
export function verdictOf(result: CheckResult): "holds" | "violated" | "badInput" | "environment" {
  const red = new Set(result.rows.filter((row) => !row.accepted).map((row) => row.verdict));
  if (red.has("FAILED") || hasOther(result, "coverage")) return "violated";
  if (result.malformed.some((fault) => fault.isInternal) || hasOther(result, "stopped"))
    return "environment";
  if (hasCheckedNothing(result) || red.has("NO VERDICT") || red.has("NOTHING TO CHECK"))
    return "badInput";
  return red.has("UNCERTIFIED") ? "violated" : "holds";
}

/** Whether no trace has a verdict or a rule at stake. No expectation can then make the run green. */
export function hasCheckedNothing({ traces, malformed }: CheckResult): boolean {
  return traces === 0 && !malformed.some(({ rulesAtStake }) => rulesAtStake);
}

/** The word that every report for people begins its verdict with. */
export function verdictWordOf(
  result: CheckResult,
): "PASSED" | "UNCERTIFIED" | "FAILED" | "NO VERDICT" {
  const { traces, invalid, malformed, certifiedTraces, uncertified } = result;
  if (invalid > 0 || hasOther(result, "coverage")) return "FAILED";
  if (malformed.length > 0 || traces === 0 || hasOther(result, "stopped")) return "NO VERDICT";
  return certifiedTraces === traces && uncertified.length === 0 ? "PASSED" : "UNCERTIFIED";
}

/** Whether the result has another failure of this kind. */
export function hasOther({ otherFailures = [] }: CheckResult, kind: OtherFailure["kind"]): boolean {
  return otherFailures.some((each) => each.kind === kind);
}

/** Whether the exit code is 0 without expectations. UNCERTIFIED needs `--allow` for that. */
export function hasPassed(result: CheckResult): boolean {
  const word = verdictWordOf(result);
  return word === "PASSED" || (word === "UNCERTIFIED" && !hasOther(result, "certificate"));
}

/** Whether the exit code is 0 only because of `--expect`. */
export function isAsExpected(result: CheckResult): boolean {
  return verdictOf(result) === "holds" && !hasPassed(result);
}

/** Whether nothing has failed, and each trace was counted as certified. */
export function isCertified(result: CheckResult): boolean {
  return verdictWordOf(result) === "PASSED";
}

/** The result of `--require-coverage`: a gap fails it. @param file the first path that was named */
export function requireCoverage(result: CheckResult, file: string): CheckResult {
  const details = result.traces === 0 ? [] : coverageGaps(result);
  if (details.length === 0) return result;
  const message = `the required coverage has ${counted(details.length, "gap")}`;
  return { ...result, otherFailures: [{ kind: "coverage", file, message, details }] };
}

/** The result of a check that an error has stopped. @param file the first path that was named */
export function stoppedResult(engine: string, file: string, error: string): CheckResult {
  const message = "the check did not reach its end";
  const details = error.split("\n").map(printable);
  const otherFailures = [{ kind: "stopped", file, message, details } as const];
  return { ...new Tally(engine).result(), otherFailures };
}

/** Adds up traces, or the results of several checks. */
export class Tally {
  traces = 0;
  events = 0;
  readonly #engine: string;
  readonly #coverageCounts: CoverageCounts;
  readonly #divergences: Explanation[] = [];
  readonly #malformed: MalformedTrace[] = [];
  readonly #rows: TraceRow[] = [];
  readonly #notes = new Map<string, Note>();
  readonly #differences = new Map<string, Difference>();
  #allowed: readonly AllowedRule[] = [];
  readonly #certificates = new CertificateTally();
  #basis = emptyBasis();

  /** @param rules the counts to which the results of rules are added, or null to count none */
  constructor(engine: string, rules: RuleCounts | null = null) {
    this.#engine = engine;
    this.#coverageCounts = { coverage: noActions(), rules };
  }

  /**
   * Adds the counts and the findings of one trace, or of a whole check. A missing field adds
   * nothing.
   */
  add(part: Partial<CheckResult>): void {
    this.traces += part.traces ?? 0;
    this.events += part.events ?? 0;
    for (const [action, count] of Object.entries(part.coverage ?? {}))
      this.#coverageCounts.coverage[action as TraceAction] += count;
    for (const [rule, sum] of Object.entries(this.#coverageCounts.rules ?? {})) {
      sum.granted += part.rules?.[rule]?.granted ?? 0;
      sum.refused += part.rules?.[rule]?.refused ?? 0;
    }
    this.#divergences.push(...(part.divergences ?? []));
    for (const each of part.malformed ?? [])
      this.#malformed.push({ ...withCause(each), message: printable(each.message) });
    for (const row of part.rows ?? []) this.#rows.push(row);
    for (const note of part.notes ?? []) this.#notes.set(noteText(note), note);
    // A kind keeps the place where it was first seen. Only its count grows.
    for (const each of part.differences ?? []) {
      const first = this.#differences.get(each.kind) ?? { ...each, count: 0 };
      this.#differences.set(each.kind, { ...first, count: first.count + each.count });
    }
    if (part.allowed?.length) this.#allowed = joinAllowed(this.#allowed, part.allowed);
    if (part.basis !== undefined) this.#basis = joinBases(this.#basis, part.basis);
    this.#certificates.add(part);
  }

  /** The sums so far. @param seconds how long the events took. Without it, the speed is 0. */
  result(seconds = 0): CheckResult {
    const { traces, events } = this;
    const invalid = this.#divergences.length;
    const { counts } = this.#certificates;
    // A part that is itself a result has brought its kinds too. They are put in order again.
    const unlogged = CORE_VARIABLES.filter((name) => this.#basis.notCompared.includes(name));
    const notCompared = [...unlogged, ...counts.unread.map(({ kind }) => kind)];
    return {
      engine: this.#engine,
      traces,
      events,
      valid: traces - invalid,
      invalid,
      ...this.#coverageCounts,
      eventsPerSecond: seconds === 0 ? 0 : Math.round(events / seconds),
      divergences: this.#divergences,
      malformed: this.#malformed,
      notes: [...this.#notes.values()],
      differences: [...this.#differences.values()],
      allowed: this.#allowed,
      basis: { ...this.#basis, notCompared },
      ...counts,
      rows: this.#rows.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name)),
    };
  }
}

/** A safe difference as a note. */
export function noteDifference({ kind, file, line, server, count }: Difference): WrittenNote {
  const [section, what] = NOTES[kind];
  const text = `${kind}, ${counted(count, "time")}: ${server} ${what} (Raft, section ${section})`;
  return { kind, place: `${file}:${line}`, text };
}

function listNotes({ notes, differences }: CheckResult): readonly Note[] {
  return [...notes, ...differences.map(noteDifference)];
}

/** All notes, a line each. */
export function notesOf(result: CheckResult): readonly string[] {
  return listNotes(result).map(noteText).map(printable);
}

/** The notes for a terminal. One that many files share is printed once. */
export function joinNotes(result: CheckResult): readonly string[] {
  return [...Map.groupBy(listNotes(result), noteWords).values()].flatMap((notes) => {
    const all = notes.map(noteText).map(printable);
    return all.length <= 3 ? all : `${all[0]} (also in ${all.length - 1} more files)`;
  });
}

/** The warning for a pass that shows little, because the traces lack an election or a commit. */
export function littleSeen({ coverage, traces, valid }: CheckResult): readonly string[] {
  if (traces === 0 || valid < traces) return [];
  return describeLittleSeen((action) => coverage[action] !== 0);
}

/** Text from a trace must not start a line of its own, or control a terminal. */
export function printable(text: string): string {
  const escaped = (character: string) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, escaped);
}
