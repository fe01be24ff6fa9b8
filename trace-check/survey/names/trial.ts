/** A trial shows how far a trace gets with one mapping. It gives no verdict. */
import type { Rule } from "../../kernel/notation.ts";
import type { ParsedLine, Section } from "../../read/files/sections.ts";
import { type FileLocation, QuietTrace } from "../../read/files/traces.ts";
import { receive, type Work } from "../../read/files/work.ts";
import { mapSections, type OpenMapping, openMapping } from "../../read/mapping/canonical.ts";
import type { SpellingOptions } from "../../read/mapping/spellings.ts";
import { decide } from "../../verdict/decide.ts";
import { type Accusation, type Finding, isAccusation } from "../../verdict/findings.ts";

/** An alternative is first tried on so many lines of each long file. */
const FIRST_LINES = 2000;

export interface Effort {
  /** Whether to end at the first broken rule. Such a trial can only show that a trace passes. */
  readonly skipsHarm?: boolean;
  /** Whether to seek no slip of the logger behind a failure. */
  readonly omitsNothing?: boolean | undefined;
  /** Whether a wire trace goes straight to the rules. Its survey only explains what they find. */
  readonly skipsSurvey?: boolean;
  /** A trial that breaks no rule then counts as certified. */
  readonly skipsCertificates?: boolean | undefined;
}

/** It shows only whether a trace has a line that stops the check. */
export const SHALLOW: Effort = {
  skipsHarm: true,
  omitsNothing: true,
  skipsCertificates: true,
  skipsSurvey: true,
};

/** Checks canonical sections. */
export type Probe = (sections: readonly Section[], effort: Effort) => Work<Probed>;

export interface Probed {
  readonly findings: readonly Finding[];
  /** Where the search for a certificate has ended without one. */
  readonly stuck: (FileLocation & { readonly reason: string }) | undefined;
}

/** The worst comes first. An open trial ends with a question. */
export const RESULTS = ["open", "failed", "uncertified", "certified"] as const;

interface Ending {
  readonly result: (typeof RESULTS)[number];
  /** The line that has stopped it; 0 for none. */
  readonly line: number;
  /** The same as a clause, for a report. */
  readonly clause: string;
}

export interface Trial extends Ending {
  readonly mapping: OpenMapping;
  readonly sections: readonly Section[];
  readonly findings: readonly Finding[];
  readonly accusations: readonly Accusation[];
}

/** The trials of one execution. */
export interface Trials {
  /** The user's entries. */
  readonly stated: readonly Rule[];
  readonly spelling: SpellingOptions;
  /** The trial with those entries and the known spellings, and without a guess. */
  readonly plain: Trial;
  run(entries: readonly Rule[], effort?: Effort): Work<Trial>;
  /** The same, but it ends after the first lines if they show that `rival` is at least as good. */
  challenge(rival: Trial, entries: readonly Rule[], effort?: Effort): Work<Trial>;
  /** Only the rules, on so many lines of each file. */
  runFirst(count: number, entries: readonly Rule[]): Work<Trial>;
}

/** Makes the first trial. @throws TraceFormatError if a header is invalid */
export function* tryKnownNames(
  logged: readonly Section[],
  stated: readonly Rule[],
  mode: SpellingOptions["mode"],
  probe: Probe,
  effort: Effort = {},
): Work<Trials> {
  const usual = yield* openTrials(logged, stated, { mode }, probe, effort);
  const { result, mapping } = usual.plain;
  const { used, readsState } = mapping.speller.libraries;
  if (used.size === 0 || result === "certified" || (result === "failed" && !readsState))
    return usual;

  // A program may use a library's names for something else.
  const other = yield* openTrials(logged, stated, { mode, withoutLibraries: true }, probe, effort);
  return other.plain.result === "certified" ? other : usual;
}

function* openTrials(
  logged: readonly Section[],
  stated: readonly Rule[],
  spelling: SpellingOptions,
  probe: Probe,
  firstEffort: Effort,
): Work<Trials> {
  const tryOn = function* (
    lines: readonly Section[],
    entries: readonly Rule[],
    options: SpellingOptions,
    effort: Effort = {},
  ) {
    const mapping = openMapping(lines[0]?.header.value, entries, options);
    const sections = yield* mapSections(lines, mapping);
    const probed = yield* probe(sections, effort);

    const { findings } = probed;
    return {
      mapping,
      sections,
      findings,
      accusations: findings.filter(isAccusation),
      ...findEnding(probed),
    };
  };

  const lenient: SpellingOptions = { ...spelling, mode: "lenient" };
  const run = (entries: readonly Rule[], effort?: Effort) =>
    tryOn(logged, entries, lenient, effort);

  const heads = new Map<number, readonly Section[]>();
  function* getHead(count: number) {
    const head = heads.get(count) ?? (yield* takeHead(logged, count));
    heads.set(count, head);
    return head;
  }
  function* runFirst(count: number, entries: readonly Rule[]) {
    const effort = { skipsHarm: true, skipsCertificates: true };
    return yield* tryOn(yield* getHead(count), entries, lenient, effort);
  }

  const challenge = function* (rival: Trial, entries: readonly Rule[], effort?: Effort) {
    if (rival.result !== "failed" || rival.line > FIRST_LINES) return yield* run(entries, effort);
    if (!logged.some(({ lineCount }) => lineCount > 2 * FIRST_LINES))
      return yield* run(entries, effort);
    const lines = yield* getHead(FIRST_LINES);

    const trial = yield* tryOn(lines, entries, lenient, effort);
    if (trial.result !== "failed" || trial.line > rival.line) return yield* run(entries, effort);

    // A cut can break a rule too. It has not, if the rival gets as far as without it.
    const control = yield* tryOn(lines, [...rival.mapping.stated].reverse(), lenient, effort);
    return control.line === rival.line ? trial : yield* run(entries, effort);
  };
  const plain = yield* tryOn(logged, stated, spelling, firstEffort);
  return { stated, spelling, plain, run, challenge, runFirst };
}

/** The first lines of each file. */
function* takeHead(logged: readonly Section[], count: number): Work<readonly Section[]> {
  const head: Section[] = [];
  for (const section of logged) {
    let lines: readonly ParsedLine[] = [];
    for (const batch of section.read(() => {})) {
      lines = lines.concat(yield* receive(batch));
      if (lines.length >= count) break;
    }

    const read = function* () {
      yield lines.slice(0, count);
    };
    head.push({ ...section, read });
  }
  return head;
}

function findEnding({ findings, stuck }: Probed): Ending {
  const decision = decide(findings);
  if (decision.verdict === "FAILED") {
    const { file, line, rule } = decision.first;
    return { result: "failed", line, clause: `${file}:${line} would break ${rule}` };
  }
  if (decision.verdict === "NO VERDICT") {
    const { file, line, field, problem } = decision.question;
    return {
      result: "open",
      line,
      clause: `${file}:${line} cannot be checked (${field && `${field}: `}${problem})`,
    };
  }

  if (stuck === undefined) return { result: "certified", line: 0, clause: "the trace would pass" };
  return {
    result: "uncertified",
    line: stuck.line,
    clause: `no rule is broken, but ${stuck.reason}`,
  };
}

/** Whether a trial has read all lines, and has found nothing. */
export function passes({ result }: Trial): boolean {
  return result === "certified" || result === "uncertified";
}

/** Whether a trial has found nothing to check. */
export function isQuiet({ findings }: Pick<Trial, "findings">): boolean {
  return findings.some((it) => it.kind === "invalid" && it.question instanceof QuietTrace);
}

/** Whether one trial gets further than another. To turn a question into a failure does not count. */
export function isBetter(one: Trial, other: Trial): boolean {
  if (one.result === other.result) return one.line > other.line;
  return passes(one) && RESULTS.indexOf(one.result) > RESULTS.indexOf(other.result);
}
