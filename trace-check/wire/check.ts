/** Reads and judges the wire trace of one execution. */
import { TraceFormatError } from "../../src/trace/error.ts";
import { faultInAllowed } from "../call-judge/allowable.ts";
import type { Explanation } from "../explaining/explain.ts";
import { executionName, groupOf } from "../handlers/groups.ts";
import type { Verdict } from "../judging/engine.ts";
import type { Section } from "../reading/sections.ts";
import { type LoadedTrace, refuse, WHOLE_FILE } from "../reading/traces.ts";
import type { CheckResult } from "../reporting/result.ts";
import type { AllowedRule } from "../safety/allowed.ts";
import { eventsAt, explainFinding, type Picture, pictureOf, withOtherEnds } from "./evidence.ts";
import type { Findings, WireFinding } from "./findings.ts";
import type { At, WireEvent, WireHeader } from "./format.ts";
import { WireJudge } from "./judge.ts";
import type { Ended } from "./leaders.ts";
import { WireReader } from "./read.ts";
import { HARMS, UNSENT_CHANGE } from "./rules.ts";
import { showsState } from "./stateless.ts";

export interface WireOptions {
  readonly from?: string | undefined;
  readonly strict?: boolean | undefined;
  readonly allow?: readonly string[] | undefined;
  /** Whether a report needs all events, also of a valid trace. */
  readonly needsEvents?: boolean | undefined;
}

export interface WireResult {
  /** How many lines were judged. A certificate must explain as many. */
  readonly lines: number;
  /** What reports call the execution. */
  readonly name: string;
  readonly counts: Partial<CheckResult> & Pick<CheckResult, "allowed">;
  /** Present if the trace fails, or if its events are needed. */
  readonly judged?: {
    readonly loaded: LoadedTrace;
    readonly verdict: Verdict;
    readonly explanation: Explanation | null;
  };
}

/**
 * Judges a trace by handler whose replay has failed, if it shows no state. The replay takes a line
 * for a whole call, and that accuses a Raft with threads.
 *
 * @param fault what the replay has found
 * @returns null if the verdict of the replay stands
 */
export async function judgeIfStateless(
  sections: readonly Section[],
  options: WireOptions,
  fault: string,
): Promise<WireResult | null> {
  if (options.from !== undefined || options.strict) return null;
  try {
    if (await showsState(sections)) return null;
    const outcome = await judgeWire(sections, options);
    if (outcome.judged?.explanation) return outcome;
    const note = `${fault} The trace has no state, so threads may explain that, and only its messages are judged. If each line is a whole call, add --strict`;
    const notes = [...(outcome.counts.notes ?? []), note];
    return { ...outcome, counts: { ...outcome.counts, notes } };
  } catch (error) {
    if (error instanceof TraceFormatError) return null;
    throw error;
  }
}

/**
 * Reads and judges the files of one execution. The first rule that is broken and not allowed fails
 * it.
 *
 * @throws TraceFormatError
 */
export async function judgeWire(
  sections: readonly Section[],
  options: WireOptions,
): Promise<WireResult> {
  const first = sections[0] as Section;
  const reader = new WireReader(sections);
  const { header } = reader;
  const all: WireEvent[] = [];
  const { judge, ended, basis, notes } = await judgeEvents(
    sections,
    reader,
    options.needsEvents ? all : null,
  );

  const { findings } = judge.facts;
  const allow = [...new Set([...reader.allow, ...(options.allow ?? [])])];
  // A rule in HARMS fails the trace even if it is allowed.
  const finding = findings.firsts.find(({ rule }) => !allow.includes(rule) || HARMS.includes(rule));
  // `eventAt` finds only these events. Add here any other that the code below needs.
  const wanted = [...findings.firsts.map(({ at }) => at), ...(finding?.evidence ?? [])];
  const events = wanted.length === 0 ? [] : await eventsAt(reader, wanted);
  const eventAt = (at: At) => events.find((it) => it.at === at) as WireEvent;
  const allowed = allow.map((rule) => allowedRule(rule, findings, eventAt));
  const counts = { events: judge.events, coverage: judge.coverage, notes, allowed, basis };
  const name = executionName(first, header);
  const { lines } = reader;
  if (finding === undefined) {
    if (!options.needsEvents) return { name, lines, counts };
    const { loaded } = pictureOf(name, header, all);
    const verdict = { trace: name, eventsChecked: loaded.trace.events.length, divergence: null };
    return { name, lines, counts, judged: { loaded, verdict, explanation: null } };
  }

  // This throws if the finding may come only from what the trace leaves out.
  judge.gaps.refuseIfDoubtful(ended, finding, eventAt(finding.at));
  const drawn = await withOtherEnds(
    reader,
    [finding.at, ...finding.evidence].map(eventAt),
    finding,
  );
  const picture = pictureOf(name, header, options.needsEvents ? all : drawn);
  const hints = (await mayBeUnsentChange(reader, ended, finding)) ? [UNSENT_CHANGE] : [];
  return {
    name,
    lines,
    counts,
    judged: explained(finding, picture, drawn, { first, header, hints }),
  };
}

/**
 * Whether a leader lacks a majority that it would have with `votersChange` in the header. That needs
 * an even number of voters: only then does a removal make the majority smaller. The option excuses
 * other faults too, but they are no reason to recommend it.
 */
async function mayBeUnsentChange(reader: WireReader, { members }: Ended, finding: WireFinding) {
  if (!finding.lacksMajority) return false;
  const { header } = reader;
  const takesOption = !header.isByHandler && header.commitQuorum === null;
  if (!takesOption || members.mayChange || header.voters.length % 2 === 1) return false;
  const judge = new WireJudge({ ...header, votersChange: true });
  await reader.read((event) => judge.take(event));
  judge.end();
  return judge.facts.findings.countOf(finding.rule) === 0;
}

/**
 * Gives all events to a judge, and lets it apply its rules.
 *
 * @param kept gets every event, unless it is null
 * @throws TraceFormatError if the trace cannot be judged
 */
async function judgeEvents(
  sections: readonly Section[],
  reader: WireReader,
  kept: WireEvent[] | null,
) {
  const { file, header } = sections[0] as Section;
  const atHeader = { file, line: header.line };
  const fault = faultInAllowed(reader.allow);
  if (fault !== null) refuse(atHeader, "allow", ...fault);
  const judge = new WireJudge(reader.header);
  await reader.read((event) => {
    judge.take(event);
    kept?.push(event);
  });
  const notes = sections.flatMap(({ notices }) => [...notices]);
  if (judge.messages === 0) {
    const remedy = [...notes.slice(0, 1), "Use the names of docs/wire.md"].join(". ");
    refuse({ file, line: WHOLE_FILE }, "", "it has no message about votes or logs", remedy);
  }
  const { ended, basis } = judge.end();
  const { commitQuorum, votersChange } = reader.header;
  if (commitQuorum !== null && (votersChange || judge.coverage.ChangeConfiguration > 0)) {
    const problem = "changes of the voters cannot be judged with other quorums than majorities";
    refuse(atHeader, "commitQuorum", problem, "Leave it out, or keep the voters as they are");
  }
  return { judge, ended, basis, notes };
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
  { first, header, hints }: { first: Section; header: WireHeader; hints: readonly string[] },
): NonNullable<WireResult["judged"]> {
  const { loaded, divergence, explanation } = explainFinding(
    finding,
    picture,
    new Set(drawn.map(({ at }) => at)),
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
