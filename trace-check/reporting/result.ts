/** The result of a check, and the sentences about it that all reports share. */
import { counted } from "../../src/support/counted.ts";
import { noActions, type TraceAction } from "../../src/trace/format.ts";
import type { Explanation } from "../explaining/explain.ts";
import { truncate } from "../explaining/text.ts";
import { type Basis, emptyBasis, joinBases } from "../judging/basis.ts";
import { type CoverageCounts, coverageGaps, type RuleCounts } from "../judging/coverage.ts";
import type { MalformedTrace } from "../reading/traces.ts";
import type { AllowedRule } from "../safety/allowed.ts";
import { type Difference, NOTES } from "../safety/notes.ts";
import { allowedLines, joinAllowed } from "./allowed.ts";

/** The result of checking traces. */
export interface CheckResult extends CoverageCounts {
  readonly engine: string;
  readonly traces: number;
  /**
   * How many events were judged, up to a divergence. A call counts once for each of its actions.
   */
  readonly events: number;
  readonly valid: number;
  readonly invalid: number;
  /** Over the whole check, including reading. It is 0 if nothing was judged. */
  readonly eventsPerSecond: number;
  /** The first divergence of each trace that has one. */
  readonly divergences: readonly Explanation[];
  readonly malformed: readonly MalformedTrace[];
  /** Remarks that are not failures. */
  readonly notes: readonly string[];
  /** Safe differences from the paper, one for each kind. */
  readonly differences: readonly Difference[];
  /** The rules that were allowed to be false, by the option or by a header. */
  readonly allowed: readonly AllowedRule[];
  readonly basis: Basis;
  /** For each item that was not compared: in how many traces. */
  readonly notComparedIn?: Readonly<Record<string, number>>;
  readonly otherFailures?: readonly OtherFailure[];
}

/** Why a check fails, although no single trace is at fault. */
export interface OtherFailure {
  /** The required coverage is missing, or an error has stopped the check. */
  readonly kind: "coverage" | "stopped";
  /** The first path that was named, for reports that need a file. */
  readonly file: string;
  /** One line. */
  readonly message: string;
  readonly details: readonly string[];
}

/**
 * The one verdict that every report and the exit code come from. The order of the tests matters: a
 * divergence counts even if other traces could not be checked.
 */
export function verdictOf(result: CheckResult): "holds" | "violated" | "badInput" | "environment" {
  const { traces, invalid, malformed, otherFailures = [] } = result;
  if (invalid > 0 || otherFailures.some(({ kind }) => kind === "coverage")) return "violated";
  if (otherFailures.length > 0 || malformed.some(({ isInternal }) => isInternal))
    return "environment";
  return malformed.length > 0 || traces === 0 ? "badInput" : "holds";
}

export function hasPassed(result: CheckResult): boolean {
  return verdictOf(result) === "holds";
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
  readonly #notes = new Set<string>();
  readonly #differences = new Map<string, Difference>();
  #allowed: readonly AllowedRule[] = [];
  readonly #notComparedIn: Record<string, number> = {};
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
      this.#malformed.push({ ...each, message: printable(each.message) });
    for (const note of part.notes ?? []) this.#notes.add(note);
    // A kind keeps the place where it was first seen. Only its count grows.
    for (const each of part.differences ?? []) {
      const first = this.#differences.get(each.kind) ?? { ...each, count: 0 };
      this.#differences.set(each.kind, { ...first, count: first.count + each.count });
    }
    if (part.allowed?.length) this.#allowed = joinAllowed(this.#allowed, part.allowed);
    if (part.basis !== undefined) this.#basis = joinBases(this.#basis, part.basis);
    const sums = this.#notComparedIn;
    // A single trace has no counts of its own, and counts once.
    for (const what of part.basis?.notCompared ?? [])
      sums[what] = (sums[what] ?? 0) + (part.notComparedIn?.[what] ?? 1);
  }

  /** The sums so far. @param seconds how long the events took. Without it, the speed is 0. */
  result(seconds = 0): CheckResult {
    const { traces, events } = this;
    const invalid = this.#divergences.length;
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
      notes: [...this.#notes],
      differences: [...this.#differences.values()],
      allowed: this.#allowed,
      basis: this.#basis,
      notComparedIn: this.#notComparedIn,
    };
  }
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

const MAX_SERVERS_LENGTH = 60;

/**
 * What the verdict rests on. The last lines are those of `warningsOf`: `summary` in text.ts finds
 * them by their text, and prints them after the verdict.
 */
export function basisLines(result: CheckResult): readonly string[] {
  const { basis, traces, notComparedIn } = result;
  if (traces === 0) return [];
  const seen = [
    `${counted(basis.servers.length, "server")} (${printable(truncate(basis.servers.join(", "), MAX_SERVERS_LENGTH))})`,
    `terms up to ${basis.highestTerm}`,
    counted(basis.leaders, "leader"),
    counted(basis.committed, "committed entry", "committed entries"),
    counted(basis.restarts, "restart"),
  ];
  const notCompared = basis.notCompared.map((what) => {
    const count = notComparedIn?.[what] ?? traces;
    return count < traces ? `${what} (in ${count} of ${counted(traces, "trace")})` : what;
  });
  return [
    `seen: ${seen.join(", ")}`,
    ...(notCompared.length === 0 ? [] : [printable(`not compared: ${notCompared.join("; ")}`)]),
    ...allowedLines(result.allowed).map(printable),
    ...warningsOf(result),
  ];
}

/** The lines that a text report ends with, so that nobody reads a bare PASSED. */
export function warningsOf(result: CheckResult): readonly string[] {
  const { undecided = 0, undecidedEntries: entries = 0, byMessages = 0 } = result.basis;
  const open = [
    undecided > 0 && `${counted(undecided, "request")} of clients`,
    entries > 0 && `${counted(entries, "entry", "entries")} that a state machine may have skipped`,
  ].filter((part) => part !== false);
  const some = byMessages < result.traces ? ` in ${counted(byMessages, "trace")}` : "";
  const weaker = `by messages alone${some}: a fault that no message shows is not found, so this pass is weaker than one by handler`;
  return [
    ...(byMessages > 0 && hasPassed(result) ? [weaker] : []),
    ...littleSeen(result),
    ...(open.length > 0 ? [`not decided: ${open.join(", and ")}; "not compared" says why`] : []),
  ];
}

/** The warning for a pass that shows little, because the traces lack an election or a commit. */
export function littleSeen({ coverage, traces, valid }: CheckResult): readonly string[] {
  if (traces === 0 || valid < traces) return [];
  const missing = [
    ...(coverage.BecomeLeader === 0 ? ["no election"] : []),
    ...(coverage.AdvanceCommitIndex === 0 ? ["no commit"] : []),
  ];
  if (missing.length === 0) return [];
  return [`little was seen: ${missing.join(" and ")}, so this verdict says little about the Raft`];
}

/** Text from a trace must not start a line of its own, or control a terminal. */
export function printable(text: string): string {
  const escaped = (character: string) =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, escaped);
}
