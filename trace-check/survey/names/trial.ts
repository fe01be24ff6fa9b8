/** A trial shows how far a trace gets with one mapping. It gives no verdict. */
import type { Rule } from "../../kernel/read/notation.ts";
import { type Execution, openExecution } from "../../read/execution.ts";
import type { ParsedLine, Section } from "../../read/files/sections.ts";
import { type FileLocation, QuietTrace } from "../../read/files/traces.ts";
import { receive, type Work } from "../../read/files/work.ts";
import { mapSections, type OpenMapping, openMapping } from "../../read/mapping/canonical.ts";
import type { SpellingOptions } from "../../read/mapping/spellings.ts";
import { decide } from "../../verdict/decide.ts";
import { type Accusation, type Finding, isAccusation } from "../../verdict/findings.ts";
import { EFFORT, type Effort } from "../effort.ts";

/** An alternative is first tried on so many lines of each long file. */
const FIRST_LINES = 2000;

/** Checks an execution. The survey does not look into `Result`, which is for the later stages. */
export type Probe<Result = unknown> = (
  execution: Execution,
  effort: Effort,
) => Work<Probed<Result>>;

export interface Probed<Result = unknown> {
  readonly checked: Result;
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

/** Logged lines, read with one mapping. */
interface Mapped {
  readonly mapping: OpenMapping;
  readonly execution: Execution;
}

export interface Trial<Result = unknown> extends Mapped, Probed<Result>, Ending {
  readonly effort: Effort;
  readonly accusations: readonly Accusation[];
}

/** The first trial of an execution, and how it has read the lines. */
export interface FirstTrial<Result = unknown> {
  readonly logged: readonly Section[];
  /** The user's entries. */
  readonly stated: readonly Rule[];
  readonly spelling: SpellingOptions;
  /** The trial with those entries and the known spellings, and without a guess. */
  readonly plain: Trial<Result>;
}

/** The trials of one execution. */
export interface Trials<Result = unknown> extends FirstTrial<Result> {
  run(entries: readonly Rule[], effort?: Effort): Work<Trial<Result>>;
  /** The same, but it ends after the first lines if they show that `rival` is at least as good. */
  challenge(rival: Trial, entries: readonly Rule[], effort?: Effort): Work<Trial<Result>>;
  /** Only the rules, on so many lines of each file. */
  runFirst(count: number, entries: readonly Rule[]): Work<Trial<Result>>;
}

/** Reads lines with these entries and the known spellings. @throws TraceFormatError if a header is invalid */
export function* readExecution(
  logged: readonly Section[],
  entries: readonly Rule[],
  spelling: SpellingOptions,
): Work<Mapped> {
  const mapping = openMapping(logged[0]?.header.value, entries, spelling);
  return { mapping, execution: openExecution(yield* mapSections(logged, mapping)) };
}

/** A finished check as a trial, which can be compared with others. */
export function toTrial<Result>(
  mapped: Mapped,
  effort: Effort,
  probed: Probed<Result>,
): Trial<Result> {
  const accusations = probed.findings.filter(isAccusation);
  return { ...mapped, ...probed, ...findEnding(probed), effort, accusations };
}

function* runTrial<Result>(mapped: Mapped, effort: Effort, probe: Probe<Result>) {
  return toTrial(mapped, effort, yield* probe(mapped.execution, effort));
}

/** Makes a first trial with less effort than the check. @throws TraceFormatError if a header is invalid */
export function* tryKnownNames<Result>(
  logged: readonly Section[],
  stated: readonly Rule[],
  mode: SpellingOptions["mode"],
  probe: Probe<Result>,
  effort: Effort,
): Work<Trials<Result>> {
  const spelling = { mode };
  const plain = yield* runTrial(yield* readExecution(logged, stated, spelling), effort, probe);
  return openTrials(yield* tryWithoutLibraries({ logged, stated, spelling, plain }, probe), probe);
}

/** A program may use a library's names for something else. If the trace is then certified, that counts. */
export function* tryWithoutLibraries<Result>(
  usual: FirstTrial<Result>,
  probe: Probe<Result>,
): Work<FirstTrial<Result>> {
  const { logged, stated } = usual;
  const { result, mapping, effort } = usual.plain;
  const { used, readsState, isSure } = mapping.speller.libraries;
  if (used.size === 0 || isSure || result === "certified" || (result === "failed" && !readsState))
    return usual;

  const spelling = { ...usual.spelling, withoutLibraries: true };
  const plain = yield* runTrial(yield* readExecution(logged, stated, spelling), effort, probe);
  return plain.result === "certified" ? { logged, stated, spelling, plain } : usual;
}

/** Prepares the trials of other mappings. */
export function openTrials<Result>(
  first: FirstTrial<Result>,
  probe: Probe<Result>,
): Trials<Result> {
  const { logged } = first;
  const lenient: SpellingOptions = { ...first.spelling, mode: "lenient" };
  function* tryOn(lines: readonly Section[], entries: readonly Rule[], effort = EFFORT.verdict) {
    return yield* runTrial(yield* readExecution(lines, entries, lenient), effort, probe);
  }
  const run = (entries: readonly Rule[], effort?: Effort) => tryOn(logged, entries, effort);

  const heads = new Map<number, readonly Section[]>();
  function* getHead(count: number) {
    const head = heads.get(count) ?? (yield* takeHead(logged, count));
    heads.set(count, head);
    return head;
  }
  function* runFirst(count: number, entries: readonly Rule[]) {
    return yield* tryOn(yield* getHead(count), entries, EFFORT.firstFault);
  }

  const challenge = function* (rival: Trial, entries: readonly Rule[], effort?: Effort) {
    if (rival.result !== "failed" || rival.line > FIRST_LINES) return yield* run(entries, effort);
    if (!logged.some(({ lineCount }) => lineCount > 2 * FIRST_LINES))
      return yield* run(entries, effort);
    const lines = yield* getHead(FIRST_LINES);

    const trial = yield* tryOn(lines, entries, effort);
    if (trial.result !== "failed" || trial.line > rival.line) return yield* run(entries, effort);

    // A cut can break a rule too. It has not, if the rival gets as far as without it.
    const control = yield* tryOn(lines, [...rival.mapping.stated].reverse(), effort);
    return control.line === rival.line ? trial : yield* run(entries, effort);
  };
  return { ...first, run, challenge, runFirst };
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

/** Whether two trials end at one line, with the same broken rule or the same error. */
export function stopsAlike(one: Trial, other: Trial): boolean {
  const [a, b] = [decide(one.findings), decide(other.findings)];
  if (one.line !== other.line) return false;
  if (a.verdict === "FAILED" && b.verdict === "FAILED")
    return a.first.file === b.first.file && a.first.rule === b.first.rule;
  if (a.verdict !== "NO VERDICT" || b.verdict !== "NO VERDICT") return false;
  return (["file", "field", "problem"] as const).every((it) => a.question[it] === b.question[it]);
}

/** Whether one trial gets further than another. To turn a question into a failure does not count. */
export function isBetter(one: Trial, other: Trial): boolean {
  if (one.result === other.result) return one.line > other.line;
  return passes(one) && RESULTS.indexOf(one.result) > RESULTS.indexOf(other.result);
}
