/** Reads and checks the wire trace of one execution. */
import { TraceFormatError } from "../src/trace/error.ts";
import type { Section } from "./read/files/sections.ts";
import { type FileLocation, invalid, type LoadedTrace } from "./read/files/traces.ts";
import { executionName, groupOf } from "./read/handlers/groups.ts";
import type { At, WireEvent, WireHeader } from "./read/wire/format.ts";

import { WireReader } from "./read/wire/read.ts";
import { showsState } from "./read/wire/stateless.ts";
import type { Explanation } from "./report/explain/explain.ts";
import {
  eventsAt,
  explainFinding,
  type FieldNames,
  type Picture,
  pictureOf,
  snapshotsBefore,
  withOtherEnds,
} from "./report/explain/wire-evidence.ts";
import type { CheckResult } from "./report/formats/result.ts";
import type { Certification } from "./search/feed.ts";
import type { AllowedRule } from "./search/safe-raft/allowed.ts";
import type { Verdict } from "./search/steps/engine.ts";
import { WireCertifier, type WireCertifierOptions } from "./search/wire/certifier.ts";
import { WireChecker } from "./violations/wire/checker.ts";
import type { Findings, WireFinding } from "./violations/wire/findings.ts";
import { appointmentIn } from "./violations/wire/gaps.ts";
import type { Ended } from "./violations/wire/leaders.ts";
import { HARMS, UNSENT_CHANGE } from "./violations/wire/rules.ts";
import { checkBestReading } from "./wire-reading.ts";

export interface WireOptions extends WireCertifierOptions {
  readonly skipsCertificates?: boolean | undefined;
  readonly from?: string | undefined;
  readonly strict?: boolean | undefined;
  readonly allow?: readonly string[] | undefined;
  /** The program's names of fields, if the trace has the format's in their place. */
  readonly fieldNames?: FieldNames | undefined;
  /** Whether a report needs all events, also of a valid trace. */
  readonly needsEvents?: boolean | undefined;
}

export interface WireResult {
  /** What reports call the execution. */
  readonly name: string;
  readonly counts: Partial<CheckResult> & Pick<CheckResult, "allowed">;
  /** Looks for its certificate, which reads it as the rules did. */
  readonly certify: () => Promise<Certification>;
  /** The first rule that is broken, and not allowed. */
  readonly broken?: FileLocation & { readonly rule: string };
  /** Present if the trace fails, or if its events are needed. */
  readonly checked?: {
    readonly loaded: LoadedTrace;
    readonly verdict: Verdict;
    readonly explanation: Explanation | null;
  };
}

/**
 * Checks a handler trace whose replay has failed, if it logs no state. The replay takes a line for
 * a whole call, and so may blame a correct Raft that has threads.
 *
 * @param fault what the replay has found
 * @returns null if the verdict of the replay stands
 */
export async function checkIfStateless(
  sections: readonly Section[],
  options: WireOptions,
  fault: string,
): Promise<WireResult | null> {
  if (options.from !== undefined || options.strict) return null;
  try {
    if (await showsState(sections)) return null;
    const outcome = await checkWire(sections, options);
    if (outcome.checked?.explanation) return outcome;
    const note = `${fault} The trace has no state, so threads may explain that, and only its messages are checked. If each line is a whole call, add --strict`;
    const notes = [...(outcome.counts.notes ?? []), note];
    return { ...outcome, counts: { ...outcome.counts, notes } };
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}

/**
 * Reads and checks the files of one execution. The first rule that is broken and not allowed fails
 * it.
 *
 * @throws TraceFormatError
 */
export async function checkWire(
  sections: readonly Section[],
  options: WireOptions,
): Promise<WireResult> {
  const first = sections[0] as Section;
  const certifier = new WireCertifier(sections, options);
  const reader = new WireReader(options.skipsCertificates ? sections : certifier.sections);
  const { header } = reader;
  const outcome = await checkBestReading(sections, reader, options);
  const { checker, ended, basis, notes, all } = outcome;

  const { findings } = checker.facts;
  const allow = [...new Set([...reader.allow, ...(options.allow ?? [])])];
  // A rule in HARMS fails the trace even if it is allowed.
  const finding = findings.firsts.find(({ rule }) => !allow.includes(rule) || HARMS.includes(rule));
  // `eventAt` finds only these events. Add here any other that the code below needs.
  const wanted = [...findings.firsts.map(({ at }) => at), ...(finding?.evidence ?? [])];
  const events = wanted.length === 0 ? [] : await eventsAt(reader, wanted);
  const eventAt = (at: At) => events.find((it) => it.at === at) as WireEvent;
  const allowed = allow.map((rule) => allowedRule(rule, findings, eventAt));
  const counts = { events: checker.events, coverage: checker.coverage, notes, allowed, basis };
  const name = executionName(first, header);
  const { uncounted } = reader;
  // A closure would keep the facts of the rules in memory during the search.
  const certify = certifier.certify.bind(certifier, { uncounted });
  const result = { name, counts, certify };
  if (finding === undefined) {
    if (!options.needsEvents) return result;
    const { loaded } = pictureOf(name, header, all);
    const verdict = { trace: name, eventsChecked: loaded.trace.events.length, divergence: null };
    return { ...result, checked: { loaded, verdict, explanation: null } };
  }

  requireNoDoubt(outcome, finding, allow, eventAt);
  const failing = eventAt(finding.at);
  const snapshots = snapshotsBefore(checker.facts, failing, finding.evidence.map(eventAt));
  if (snapshots.length > 0) events.push(...(await eventsAt(reader, snapshots)));
  const whole = { ...finding, evidence: [...finding.evidence, ...snapshots] };
  const drawn = await withOtherEnds(reader, [failing, ...whole.evidence.map(eventAt)], finding);
  const picture = pictureOf(name, header, options.needsEvents ? all : drawn);
  const appointment = finding.rule === "IsMajority" && appointmentIn(checker.facts, finding.term);
  const hints = [
    ...(appointment ? [`${appointment}. If that is your design, add --allow IsMajority.`] : []),
    ...((await mayBeUnsentChange(reader, ended, finding)) ? [UNSENT_CHANGE] : []),
  ];
  const fieldNames = { ...listFieldNames(first), ...options.fieldNames };
  return {
    ...result,
    broken: { file: failing.file, line: failing.line, rule: finding.rule },
    checked: explained(whole, picture, drawn, { first, header, hints, fieldNames }),
  };
}

/**
 * Whether a leader lacks a majority that it would have with `votersChange` in the header. That
 * needs an even number of voters: only then does a removal make the majority smaller. The option
 * excuses other faults too, but they are not a reason to recommend it.
 */
async function mayBeUnsentChange(reader: WireReader, { members }: Ended, finding: WireFinding) {
  if (!finding.lacksMajority) return false;
  const { header } = reader;
  const takesOption = !header.isByHandler && header.commitQuorum === null;
  if (!takesOption || members.mayChange || header.voters.length % 2 === 1) return false;
  const checker = new WireChecker({ ...header, votersChange: true });
  await reader.read((event) => checker.take(event));
  checker.end();
  return checker.facts.findings.countOf(finding.rule) === 0;
}

/**
 * Throws if the trace's finding may come only from what it leaves out.
 *
 * @throws TraceFormatError
 */
function requireNoDoubt(
  { checker: { gaps, facts }, ended }: Awaited<ReturnType<typeof checkBestReading>>,
  finding: WireFinding,
  allow: readonly string[],
  eventAt: (at: At) => WireEvent,
): void {
  const errorFor = (each: WireFinding) => {
    try {
      gaps.requireNoDoubt(ended, each, eventAt(each.at));
      return null;
    } catch (error) {
      if (error instanceof TraceFormatError) return error;
      throw error;
    }
  };
  const error = errorFor(finding);
  if (error === null) return;
  const doubtful = facts.findings.firsts.filter(errorFor).map(({ rule }) => rule);
  const rules = [...new Set([...gaps.rulesWithoutLogEnd, ...doubtful])];
  const flags = rules.filter((it) => !allow.includes(it)).map((rule) => `--allow ${rule}`);
  if (flags.length === 0 || rules.some((rule) => HARMS.includes(rule))) throw error;
  const remedy = `${error.remedy}. If your design cannot show that, ${flags.join(" ")} gives a weaker verdict.`;
  invalid(error, error.field, error.problem, remedy);
}

/** The program's own name of each field of a message. */
function listFieldNames({ mapping }: Section): FieldNames {
  const rules = [...(mapping?.known.values() ?? []), ...(mapping?.stated ?? [])];
  const renames = rules.filter(
    ({ place, field, right, source }) =>
      place === "message" &&
      !/^(from|to|id|type|ignore)$/.test(field) &&
      source.paths[0]?.join(".") === right,
  );
  return Object.fromEntries(renames.map(({ field, right }) => [field, right]));
}

/** How often an allowed rule was broken, and where first. */
function allowedRule(
  rule: string,
  findings: Findings,
  eventAt: (at: At) => WireEvent,
): AllowedRule {
  const finding = findings.firsts.find((it) => it.rule === rule);
  if (finding === undefined) return { rule, count: 0, first: null };
  const { file, line, server } = eventAt(finding.at);
  return { rule, count: findings.countOf(rule), first: { file, line, server } };
}

/**
 * The verdict for a finding, and its explanation.
 *
 * @param drawn the events that its timeline shows
 */
function explained(
  finding: WireFinding,
  picture: Picture,
  drawn: readonly WireEvent[],
  {
    first,
    header,
    hints,
    fieldNames,
  }: { first: Section; header: WireHeader; hints: readonly string[]; fieldNames: FieldNames },
): NonNullable<WireResult["checked"]> {
  const { loaded, divergence, explanation } = explainFinding(
    finding,
    picture,
    new Set(drawn.map(({ at }) => at)),
    fieldNames,
  );
  const group = groupOf(first.header.value);
  return {
    loaded,
    verdict: { trace: loaded.trace.name, eventsChecked: picture.events.length, divergence },
    explanation: {
      ...explanation,
      hints: [...hints, ...explanation.hints],
      ...(group !== undefined && { group }),
      replay: header.replay ?? null,
    },
  };
}
