/** Reads and checks the wire trace of one execution. */

import { TraceFormatError } from "../../src/trace/error.ts";
import type { Note } from "../read/files/note.ts";
import type { Section } from "../read/files/sections.ts";
import type { LoadedTrace } from "../read/files/traces.ts";
import type { ResultOf, Work } from "../read/files/work.ts";
import { executionName, groupOf } from "../read/handlers/groups.ts";
import { extendHeaders, markLateStart } from "../read/late-start.ts";
import type { At, WireEvent, WireHeader } from "../read/wire/format.ts";
import { WireReader } from "../read/wire/read.ts";
import type { Explanation } from "../report/explain/explain.ts";
import { readBackground } from "../report/explain/wire-background.ts";
import { nameFaults, suspectTest } from "../report/explain/wire-causes.ts";
import {
  explainFinding,
  type FieldNames,
  type Picture,
  pictureOf,
  snapshotsBefore,
} from "../report/explain/wire-evidence.ts";
import type { CheckResult } from "../report/formats/result.ts";
import type { Certification } from "../search/feed.ts";
import type { AllowedRule } from "../search/safe-raft/allowed.ts";
import type { Verdict } from "../search/steps/engine.ts";
import {
  type RulesReading,
  WireCertifier,
  type WireCertifierOptions,
} from "../search/wire/certifier.ts";
import { EFFORT, type Effort } from "../survey/effort.ts";
import { askAboutFirstIndex } from "../survey/numbering.ts";
import { type Assumption, explainAssumption } from "../verdict/assumptions.ts";
import type { Accusation } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import type { Findings, WireFinding } from "../violations/wire/findings.ts";
import { appointmentIn, restsOnAbsence } from "../violations/wire/gaps.ts";
import { findIgnoredTerm } from "../violations/wire/known-shapes.ts";
import { HALF_COMMITS } from "../violations/wire/quorums.ts";
import {
  ALL_WIRE_RULES,
  HARMS,
  LATE_VOTERS,
  MAY_BE_LOST,
  UNSENT_CHANGE,
} from "../violations/wire/rules.ts";
import { CLIENT_HARMS } from "../violations/wire/service-rules.ts";
import { suspectOldCommit } from "./old-commit.ts";
import { mayBeUnsentChange, suspectUnsentChange, takesVotersChange } from "./unsent-change.ts";
import { checkBestReading } from "./wire-reading.ts";

export interface WireOptions extends WireCertifierOptions {
  /** By default, all that a verdict needs. */
  readonly effort?: Effort;
  readonly from?: string | undefined;
  readonly strict?: boolean | undefined;
  readonly allow?: readonly string[] | undefined;
  /** The survey's question, if the trace seems to begin late and does not say so. */
  readonly lateQuestion?: Question | null | undefined;
  /** The program's names of fields, if the trace has the format's in their place. */
  readonly fieldNames?: FieldNames | undefined;
  /** Whether a report needs all events, also of a valid trace. */
  readonly needsEvents?: boolean | undefined;
}

/** What an execution adds to a result. */
export interface Counted {
  /** What reports call the execution. */
  readonly name: string;
  readonly counts: Partial<CheckResult> & Pick<CheckResult, "allowed">;
  /** Present if the trace fails, or if its events are needed. */
  readonly checked?: {
    readonly loaded: LoadedTrace;
    readonly verdict: Verdict;
    readonly explanation: Explanation | null;
  };
}

interface WireAccusation extends Accusation {
  readonly server: string;
  show(): Work<{ readonly ready: Counted }>;
}

export interface WireResult extends Counted {
  /** The first rule that is broken and not allowed, and then the first harm of each kind. */
  readonly accusations: readonly WireAccusation[];
  readonly allowed: readonly AllowedRule[];
  readonly notes: readonly Note[];
  /** What its disks leave in doubt. */
  readonly assumptions: readonly Assumption[];
  /** The advice, if a leader commits with half of the voters, and the voters change. */
  readonly halfCommit: string | undefined;
  /** Looks for its certificate, which reads it as the rules did. */
  readonly certify: () => Work<Certification>;
}

/** The trace, after the rules have seen all of it. */
interface Read extends ResultOf<typeof checkBestReading> {
  readonly first: Section;
  readonly reader: WireReader;
  readonly options: WireOptions;
}

const ADOPT_TERM =
  "It should adopt the later term of each request, also of a snapshot, and stop leading.";

/** Two lines show these, whatever other lines are missing. */
const HARM_OF_TWO_LINES = ["OneLeaderPerTerm", "OneEntryPerIndex", "OneStatePerIndex"];

function isHarm({ rule, isWrongCommand = false }: WireFinding): boolean {
  return (
    isWrongCommand ||
    rule === "AppliedInOrder" ||
    HARM_OF_TWO_LINES.includes(rule) ||
    rule in CLIENT_HARMS
  );
}

function listReads(finding: WireFinding): Accusation["reads"] {
  if (finding.isBetweenApplied) return ["appliedPair"];
  const { reads } = ALL_WIRE_RULES[finding.rule];
  return isHarm(finding) ? reads : [...reads, "history"];
}

/** Reads the files of one execution, and checks them by the rules. @throws TraceFormatError */
export function* checkWire(sections: readonly Section[], options: WireOptions): Work<WireResult> {
  const certifier = new WireCertifier(sections, options);
  const { effort = EFFORT.verdict } = options;
  const reader = new WireReader(effort.has("certificate") ? certifier.sections : sections);
  const applied = yield* applyRulesOrAsk(sections, reader, options);
  const { reading, mayChange, isNumbered, ...result } = applied;
  const accusations = isNumbered
    ? result.accusations
    : yield* doubtNumbering(sections, options, result.accusations);

  // What a past cannot explain needs no answer.
  const mayHavePast = result.accusations.some(({ reads }) => reads.includes("start"));
  const inAnyCase = mayHavePast ? yield* accuseAsLate(sections, options) : [];
  return {
    ...result,
    accusations: [...accusations, ...inAnyCase],
    *certify() {
      const found = yield* certifier.certify(reading);
      const certification = reader.header.lateStart
        ? yield* suspectOldCommit(found, sections, reading)
        : found;
      if (!mayChange || !takesVotersChange(reader.header)) return certification;
      return yield* suspectUnsentChange(certification, sections, reading);
    },
  };
}

function* applyRulesOrAsk(sections: readonly Section[], reader: WireReader, options: WireOptions) {
  try {
    return yield* applyRules(sections, reader, options);
  } catch (error) {
    // The request of a reply may lie before the first line.
    const lacksRequest = error instanceof TraceFormatError && error.field.endsWith(".id");
    throw (lacksRequest && options.lateQuestion) || error;
  }
}

/** If the first entry has index 0, a leaderCommit may be the number of committed entries. */
function* doubtNumbering(
  sections: readonly Section[],
  options: WireOptions,
  accusations: readonly WireAccusation[],
) {
  if (!accusations.some(({ doubt }) => doubt === null)) return accusations;
  const fromZero = extendHeaders(sections, { firstIndex: 0 });
  const others = (yield* applyRules(fromZero, new WireReader(fromZero), options)).accusations;
  if (others.length > 0) return accusations;
  return accusations.map((it) => ({ ...it, doubt: it.doubt ?? askAboutFirstIndex(it) }));
}

function* accuseAsLate(sections: readonly Section[], options: WireOptions) {
  const late = markLateStart(sections);
  return (yield* applyRules(late, new WireReader(late), { ...options, lateQuestion: null }))
    .accusations;
}

/** The harm in those lines of an invalid trace that can be read. */
export function* findHarmInMessages(sections: readonly Section[]): Work<readonly WireAccusation[]> {
  try {
    const reader = new WireReader(markLateStart(sections), { skipsInvalid: true });
    const { accusations } = yield* applyRules(sections, reader, {});
    return accusations.filter(({ rule }) => HARM_OF_TWO_LINES.includes(rule));
  } catch (error) {
    if (error instanceof TraceFormatError) return [];
    throw error;
  }
}

/** Without an accusation, the result does not keep the facts of the rules in memory. */
function* applyRules(
  sections: readonly Section[],
  reader: WireReader,
  options: WireOptions,
): Work<
  Omit<WireResult, "certify"> & { reading: RulesReading; mayChange: boolean; isNumbered: boolean }
> {
  const first = sections[0] as Section;
  const read = { ...(yield* checkBestReading(sections, reader, options)), first, reader, options };
  const { checker, basis, notes } = read;
  const { findings } = checker.facts;

  const allow = [...new Set([...reader.allow, ...(options.allow ?? [])])];
  const isBroken = ({ rule, cause = rule }: WireFinding) =>
    !(allow.includes(rule) || allow.includes(cause)) || HARMS.includes(rule);
  const broken = findings.firsts.find(isBroken);
  const allBroken = findings.firstsOfTerms.filter(isBroken);
  const harms = [...findings.firsts.filter(isHarm), findings.wrongCommand, findings.betweenApplied];
  const found = [broken, ...harms];
  const accused = [...new Set(found)].filter((it) => it !== undefined);

  const wanted = [...findings.firsts, ...accused].flatMap(({ at, evidence }) => [at, ...evidence]);
  const doubts = [...(checker.disks?.doubts ?? [])];
  const places = [...allBroken.map(({ at }) => at), ...doubts.map(([, at]) => at)];
  const eventAt = yield* readEvents(reader, [...wanted, ...places]);
  const assumptions = doubts.map(([name, at]) => explainAssumption({ ...eventAt(at), name }));
  const allowed = allow.map((rule) => allowedRule(rule, findings, eventAt));
  const counts = { events: checker.events, coverage: checker.coverage, notes, allowed, basis };
  const name = executionName(first, reader.header);

  const reading = {
    uncounted: reader.uncounted,
    start: read.ended.start,
    hasGaps: read.hasGaps,
    hasExcusedReceipt: checker.facts.hasExcusedReceipt,
  };
  const listPremises = (finding: WireFinding): Accusation["reads"] => {
    if (finding.isWrongCommand) return ["appliedCommand"];
    const mayRestOnStart =
      options.lateQuestion &&
      !checker.gaps.askAboutDesign(read.ended, finding, eventAt(finding.at));
    return mayRestOnStart ? ["start"] : [];
  };

  const accusations = accused.map(
    (finding): WireAccusation => ({
      kind: isHarm(finding) ? "harm" : "rule",
      file: eventAt(finding.at).file,
      line: eventAt(finding.at).line,
      server: eventAt(finding.at).server,
      rule: finding.rule,
      text: `${finding.text}.`,
      reads: [...listReads(finding), ...listPremises(finding)],
      doubt: finding.isBetweenApplied ? null : findDoubt(read, finding, allow, eventAt),
      listEvidence: () => finding.evidence.map(eventAt),
      *show() {
        return { ready: { name, counts, checked: yield* show(read, finding, allBroken, eventAt) } };
      },
    }),
  );
  const isNumbered = !reader.header.lateStart || checker.facts.numbering.isShown;
  const { mayChange } = read.ended.members;
  const half = checker.facts.halfCommit;
  const halfCommit = half && `${half.text}. ${HALF_COMMITS}`;
  const result = {
    name,
    counts,
    allowed,
    notes,
    assumptions,
    halfCommit,
    accusations,
    reading,
    mayChange,
    isNumbered,
  };
  if (accusations.length > 0 || !options.needsEvents) return result;

  const { loaded } = pictureOf(name, reader.header, read.all);
  const verdict = { trace: name, eventsChecked: loaded.trace.events.length, divergence: null };
  return { ...result, checked: { loaded, verdict, explanation: null } };
}

/** Reads these events again. The result finds only them. */
function* readEvents(reader: WireReader, wanted: readonly At[]) {
  const numbers = new Set(wanted);
  const events: WireEvent[] = [];
  const keep = (it: WireEvent) => void (numbers.has(it.at) && events.push(it));
  if (numbers.size > 0) yield* reader.read(keep, undefined, keep);
  return (at: At) => events.find((it) => it.at === at) as WireEvent;
}

/** Draws and explains a finding. */
function* show(
  read: Read,
  finding: WireFinding,
  allBroken: readonly WireFinding[],
  eventAt: (at: At) => WireEvent,
) {
  const { first, reader, options, checker, ended, all } = read;
  const { effort = EFFORT.verdict } = options;
  const { header } = reader;

  const failing = eventAt(finding.at);
  const evidence = finding.evidence.map(eventAt);
  if (failing.kind === "observed")
    return showObserved(read, finding, [...evidence, failing], allBroken, eventAt);
  const snapshots = snapshotsBefore(checker.facts, failing, evidence);
  const ignored = findIgnoredTerm(checker.facts, failing);
  const further = ignored === undefined ? snapshots : [...snapshots, ignored];
  const events = [...evidence, ...further.map(yield* readEvents(reader, further))];
  const background = yield* readBackground(reader, failing, events, finding);
  const { drawn } = background;
  const remarks = new Map(background.remarks);
  if (ignored !== undefined) remarks.set(ignored, "it answers a later term, and keeps its own");
  const instead = ignored === undefined ? background.instead : ADOPT_TERM;
  const picture = pictureOf(
    executionName(first, header),
    header,
    options.needsEvents ? all : drawn,
    finding.at,
    remarks,
  );

  const appointment = finding.rule === "IsMajority" && appointmentIn(checker.facts, finding.term);
  const hints = [
    ...(effort.has("slips") ? suspectTest(checker.facts, finding, failing, background) : []),
    ...(appointment ? [`${appointment}. If that is your design, add --allow IsMajority.`] : []),
    ...((yield* mayBeUnsentChange(reader, ended, finding)) ? [UNSENT_CHANGE] : []),
    ...(finding.lacksMajority && checker.facts.halfCommit?.term === finding.term
      ? [`${HALF_COMMITS}.`]
      : []),
    ...(header.lateStart && finding.lacksMajority ? [LATE_VOTERS] : []),
  ];
  const mayBeLost = restsOnAbsence(finding) && !reader.isNumbered && !header.isByHandler;
  const lastHints = mayBeLost ? [MAY_BE_LOST] : [];
  const fieldNames = { ...listFieldNames(first), ...options.fieldNames };
  const whole = { ...finding, evidence: [...events, ...background.causes].map(({ at }) => at) };
  const faults = {
    ...nameFaults(checker.facts, finding, allBroken, eventAt),
    ...(instead && { instead }),
  };
  return explained(whole, picture, drawn, { first, header, hints, lastHints, fieldNames, faults });
}

/** The lines of clients, and the last exchange before a stall, need no further background. */
function showObserved(
  { first, reader: { header }, options, checker, all }: Read,
  finding: WireFinding,
  events: readonly WireEvent[],
  allBroken: readonly WireFinding[],
  eventAt: (at: At) => WireEvent,
) {
  const drawn = events.toSorted((one, other) => one.at - other.at);
  const picture = pictureOf(
    executionName(first, header),
    header,
    options.needsEvents ? all : drawn,
    finding.at,
    undefined,
    drawn,
  );
  const faults = nameFaults(checker.facts, finding, allBroken, eventAt);
  return explained(finding, picture, drawn, {
    first,
    header,
    hints: [],
    lastHints: [],
    fieldNames: {},
    faults,
  });
}

/** The question, if a finding may come only from what the trace leaves out. */
function findDoubt(
  { checker: { gaps, facts }, ended }: Read,
  finding: WireFinding,
  allow: readonly string[],
  eventAt: (at: At) => WireEvent,
): Question | null {
  const errorFor = (each: WireFinding) =>
    gaps.askAboutDesign(ended, each, eventAt(each.at)) ??
    gaps.askAboutLogging(ended, each, eventAt(each.at));
  const error = errorFor(finding);
  if (error === null) return null;
  const doubtful = facts.findings.firsts.filter(errorFor).map(({ rule }) => rule);
  const rules = [...new Set([...gaps.rulesWithoutLogEnd, ...doubtful])];
  const flags = rules.filter((it) => !allow.includes(it)).map((rule) => `--allow ${rule}`);
  if (flags.length === 0 || rules.some((rule) => HARMS.includes(rule))) return error;
  const remedy = `${error.remedy}. If your design cannot show that, ${flags.join(" ")} gives a weaker verdict.`;
  return new Question(error, {
    cause: error.cause,
    field: error.field,
    problem: error.problem,
    remedy,
  });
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
  // A path may lead through the tag of one type of message. It then names nothing in the others.
  const plain = renames.map(
    ({ field, source }) => [field, source.paths[0]?.at(-1) ?? field] as const,
  );
  const isUnique = ([field, name]: (typeof plain)[number]) =>
    plain.every(([other, own]) => other !== field || own === name);
  return Object.fromEntries(plain.filter(isUnique));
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
    lastHints,
    fieldNames,
    faults,
  }: {
    faults: Partial<Explanation>;
    first: Section;
    header: WireHeader;
    hints: readonly string[];
    lastHints: readonly string[];
    fieldNames: FieldNames;
  },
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
      ...faults,
      hints: [...hints, ...explanation.hints, ...lastHints],
      ...(group !== undefined && { group }),
      replay: header.replay ?? null,
    },
  };
}
