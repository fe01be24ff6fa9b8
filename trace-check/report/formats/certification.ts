/** What a result says about certificates, and the sentences about it that all reports share. */

import { counted, withCommas } from "../../../src/support/counted.ts";
import { IS_SPEC_PROVED, SPEC_IS_UNPROVED } from "../../../src/tla/engine/unproved.ts";
import type { QuestionKind } from "../../../src/trace/error.ts";
import type { ReadAs, Unread } from "../../kernel/verdict.ts";
import type { FileLocation } from "../../read/files/traces.ts";
import type { Assumption } from "../../verdict/assumptions.ts";
import type { UncertifiedCause } from "../../verdict/uncertified.ts";
import { adviseOnUnread } from "./unread-advice.ts";

/** A trace that breaks no rule, and has no certificate. It is not FAILED. */
export interface UncertifiedTrace {
  /** The name of the trace: its file, or its execution. */
  readonly trace: string;
  readonly file: string;
  /** The line that no step was found for, from 1. It is 0 for the whole file. */
  readonly line: number;
  readonly reason: string;
  /** The kind of the reason. An expectation may name it. */
  readonly cause: UncertifiedCause;
  /** What would explain the line. An expectation then names this. */
  readonly assumption?: string;
  /** The known bug whose shape that line has. An expectation may name it too. */
  readonly knownFault?: string;
  /** What to do, in sentences without the last full stop. */
  readonly next: string;
  /** A setting of the mapping or a field of the header, with which the check gets past this line. */
  readonly setting?: string;
  /** The command at the end of the reason, if that has one. */
  readonly command?: string;
  /** What answers it, if the reason is a question. */
  readonly kind?: QuestionKind;
}

/** How much of a trace without a certificate is proved: the first `count` of its `of` lines. */
export interface CertifiedLines {
  readonly count: number;
  readonly of: number;
}

/** The fields from `values` on are about the certified traces only. */
export interface CertificateCounts {
  /** How many traces have a certificate that was accepted. */
  readonly certifiedTraces: number;
  readonly uncertified: readonly UncertifiedTrace[];
  /** How many values the traces have, with the unread ones. */
  readonly values: number;
  /** The values that were not compared, with the most frequent kind first. */
  readonly unread: readonly Unread[];
  /** The names that were read as the format's own. */
  readonly readAs: readonly ReadAs[];
  /** Which of votes, logs, commits, applied commands and members no wire or handler trace shows. */
  readonly unseen?: readonly string[];
  /** How many entries the certificates need that no line shows. */
  readonly hiddenEntries: number;
  /** The start of each late trace, and the lines that are lost. Left out if there are none. */
  readonly assumed?: readonly string[];
  /**
   * The kind of each of `assumed`.
   *
   * @internal
   */
  readonly assumedKinds?: readonly string[];
  /** What each trace needs to pass, although a bug would write the same lines. Left out if none does. */
  readonly assumptions?: readonly Assumption[];
}

/** Adds up the counts of traces. A trace that brings none is not certified. */
export class CertificateTally {
  #certifiedTraces = 0;
  #values = 0;
  #unseen: readonly string[] | undefined;
  #hiddenEntries = 0;
  readonly #uncertified: UncertifiedTrace[] = [];
  readonly #assumed: string[] = [];
  readonly #assumedKinds: string[] = [];
  readonly #assumptions: Assumption[] = [];
  readonly #unread = new Map<string, number>();
  readonly #readAs = new Map<string, ReadAs>();

  add(part: Partial<CertificateCounts>): void {
    this.#certifiedTraces += part.certifiedTraces ?? 0;
    this.#unseen = part.unseen?.filter((it) => this.#unseen?.includes(it) ?? true) ?? this.#unseen;
    this.#values += part.values ?? 0;
    this.#hiddenEntries += part.hiddenEntries ?? 0;
    for (const each of part.assumed ?? []) this.#assumed.push(each);
    for (const kind of part.assumedKinds ?? []) this.#assumedKinds.push(kind);
    for (const each of part.assumptions ?? []) this.#assumptions.push(each);
    for (const each of part.uncertified ?? []) this.#uncertified.push(each);
    for (const { kind, count } of part.unread ?? [])
      this.#unread.set(kind, (this.#unread.get(kind) ?? 0) + count);
    for (const each of part.readAs ?? [])
      this.#readAs.set(JSON.stringify([each.place, each.logged, each.name]), each);
  }

  get counts(): CertificateCounts {
    const unread = Array.from(this.#unread, ([kind, count]) => ({ kind, count }));
    return {
      certifiedTraces: this.#certifiedTraces,
      uncertified: this.#uncertified,
      values: this.#values,
      unread: unread.sort((a, b) => b.count - a.count || (a.kind < b.kind ? -1 : 1)),
      readAs: [...this.#readAs.values()],
      ...(this.#unseen && { unseen: this.#unseen }),
      hiddenEntries: this.#hiddenEntries,
      ...(this.#assumed.length > 0 && { assumed: this.#assumed, assumedKinds: this.#assumedKinds }),
      ...(this.#assumptions.length > 0 && { assumptions: this.#assumptions }),
    };
  }
}

/** `file:line`, or only the file if there is no line. */
export function locationText({ file, line }: FileLocation): string {
  return file + (line > 0 ? `:${line}` : "");
}

/** Where the certificate ends, and why. */
export function uncertifiedText(trace: UncertifiedTrace): string {
  return `${locationText(trace)}: ${trace.reason}`;
}

/** The next step, after the name of the cause. */
export function describeNextStep({
  cause,
  assumption,
  knownFault,
  next,
}: UncertifiedTrace): string {
  return `to do (${assumption ?? knownFault ?? cause}): ${next}`;
}

/** A line for each of these traces, and then the next step for each of their causes. */
export function listUncertified(traces: readonly UncertifiedTrace[]): readonly string[] {
  const places = traces.map((each) => `no certificate: ${uncertifiedText(each)}`);
  return [...places, ...new Set(traces.map(describeNextStep))];
}

/** What the verdict UNCERTIFIED says, wherever it is reported. */
export const UNCERTIFIED_MEANS = `nothing failed, but ${IS_SPEC_PROVED ? "no certificate was found" : SPEC_IS_UNPROVED}, so the Raft may be right or wrong`;

/** The same, unless all these traces have a certificate that needs an assumption. */
export function describeMeaning(traces: readonly Pick<UncertifiedTrace, "assumption">[]): string {
  const areRejected = traces.length > 0 && traces.every(({ assumption }) => assumption);
  return areRejected
    ? "nothing failed, but a pass needs an assumption, and a bug would look the same"
    : UNCERTIFIED_MEANS;
}

/** The kinds of unread values get about this many characters in a short report. */
const MAX_KINDS_LENGTH = 60;

/**
 * How many values were not compared, their kinds, and whether to do anything.
 *
 * @param isShort whether to name only the kinds that fit into one line
 */
export function unreadText(
  { values, unread, assumptions }: Pick<CertificateCounts, "values" | "unread" | "assumptions">,
  isShort: boolean,
): string {
  const total = unread.reduce((sum, { count }) => sum + count, 0);
  if (total === 0) return `none of ${counted(values, "value")}`;
  const sorted = unread.toSorted((a, b) => b.count - a.count);
  const advice = adviseOnUnread(
    sorted.map(({ kind }) => kind),
    { hasAssumptions: assumptions !== undefined },
  );
  const all = sorted.map(({ kind, count }) => `${kind} (${withCommas(count)})`);
  let length = 0;
  const shown = all.filter((text, position) => {
    length += text.length;
    return !isShort || position === 0 || length <= MAX_KINDS_LENGTH;
  });
  const left = all.length - shown.length;
  const more = left > 0 ? [`and ${counted(left, "more kind")}`] : [];
  return `${withCommas(total)} of ${counted(values, "value")}: ${[...shown, ...more].join(", ")}; ${advice}`;
}
