import { counted } from "../../src/support/counted.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { STORES } from "../kernel/read/decode-stored.ts";
import { type Note, noteText } from "../read/files/note.ts";
import { gatherNotices } from "../read/files/notices.ts";
import type { Section } from "../read/files/sections.ts";
import { invalid, QuietTrace, WHOLE_FILE } from "../read/files/traces.ts";
import type { ResultOf } from "../read/files/work.ts";
import { LATE_START } from "../read/late-start.ts";
import type { Gap, WireEvent } from "../read/wire/format.ts";
import type { WireReader } from "../read/wire/read.ts";
import { faultInAllowed } from "../search/calls/allowable.ts";
import { Question } from "../verdict/question.ts";
import { WireChecker } from "../violations/wire/checker.ts";
import { DISK_RULES } from "../violations/wire/disks/rules.ts";
import { uncountedEntries } from "../violations/wire/uncounted.ts";

/**
 * The rules read a correct wire trace once if each reply comes within this many events of its
 * request. A later reply costs another pass.
 * @limit traces
 */
export const RECENT_EVENTS = 32_768;

type Forget = (checker: WireChecker) => void;

const UNCOUNTED: Note = {
  kind: "uncountedEntries",
  text: "the applied commands are numbered without the empty entries, and were read in that way",
};

const UNDECLARED: Note = {
  kind: "undeclaredWrites",
  text: `the lines "stored" are not checked. For that, name their kinds in the header: "stores":${JSON.stringify(STORES)}`,
};

/**
 * Checks all events, and leaves the reader with the reading that it has used.
 *
 * @throws TraceFormatError if the trace cannot be checked
 */
export function* checkBestReading(
  sections: readonly Section[],
  reader: WireReader,
  options: { readonly needsEvents?: boolean | undefined },
) {
  const attempt = (forget?: Forget) =>
    checkEvents(sections, reader, options.needsEvents === true, forget);
  let hasForgotten = false;
  // Only rules that have forgotten nothing may accuse a program, or call its trace invalid.
  let first: ResultOf<typeof checkEvents> | undefined;
  try {
    first = yield* attempt(({ facts }) => {
      hasForgotten = true;
      for (const server of facts.servers.values()) server.forget();
    });
    if (hasForgotten && first.checker.facts.findings.firsts.length > 0) first = undefined;
  } catch (error) {
    if (!hasForgotten || !(error instanceof TraceFormatError)) throw error;
  }
  const checked = first ?? (yield* attempt());
  if (reader.header.isByHandler || checked.checker.facts.findings.countOf("MayApply") === 0)
    return checked;
  reader.uncounted = uncountedEntries(checked.ended, checked.commits);
  if (reader.uncounted.length === 0) return checked;
  const again = yield* attempt();
  return { ...again, notes: [UNCOUNTED, ...again.notes] };
}

/**
 * Gives all events to a checker, and lets it apply its rules.
 *
 * @throws TraceFormatError if the trace cannot be checked
 */
function* checkEvents(
  sections: readonly Section[],
  reader: WireReader,
  keepsEvents: boolean,
  forget?: Forget,
) {
  const { file, header } = sections[0] as Section;
  const atHeader = { file, line: header.line };
  const fault = faultInAllowed(reader.allow);
  if (fault !== null) invalid(atHeader, "allow", ...fault);
  const checker = new WireChecker(reader.header);
  const all: WireEvent[] = [];
  const gaps: Gap[] = [];
  let hasClients = false;
  const takeGap = (gap: Gap) => {
    if (!gap.isFirst) {
      gaps.push(gap);
      checker.takeGap(gap);
    } else if (!reader.header.lateStart && !reader.skipsInvalid) {
      const problem = `the lines of ${gap.server} begin with ${gap.count + 1}, so its first ones are missing`;
      throw new Question(gap, { field: "seq", problem, ...LATE_START });
    }
  };
  yield* reader.read(
    (event) => {
      checker.take(event);
      if (checker.events % RECENT_EVENTS === 0) forget?.(checker);
      if (keepsEvents) all.push(event);
    },
    takeGap,
    (event) => {
      hasClients = true;
      checker.service.take(event);
      if (keepsEvents) all.push(event);
    },
  );
  const notes = gatherNotices(sections);
  // A sole voter sends no message. In a chaos test, its clients and its commands are the evidence.
  const servesAlone = hasClients && reader.header.voters.length === 1 && checker.coverage.Apply > 0;
  const ending = checker.end();
  // Without clients, it can still commit before its write.
  const breaksDisk = checker.facts.findings.firsts.some(({ rule }) => rule in DISK_RULES);
  if (!checker.service.hasFailure && checker.messages === 0 && !servesAlone && !breaksDisk)
    rejectSilence(file, checker, [...notes.listLosses(), ...describeGaps(gaps).map(noteText)]);
  const { commitQuorum, votersChange } = reader.header;
  if (commitQuorum !== null && (votersChange || checker.coverage.ChangeConfiguration > 0)) {
    const problem = "changes of the voters cannot be checked with other quorums than majorities";
    invalid(atHeader, "commitQuorum", problem, "Leave it out, or keep the voters as they are");
  }
  return {
    checker,
    ...ending,
    notes: [
      ...describeGaps(gaps),
      ...(reader.hasUndeclaredWrites ? [UNDECLARED] : []),
      ...notes.notes,
    ],
    all,
    hasGaps: gaps.length > 0,
  };
}

/** A trace without messages is quiet only if nothing suggests that some are missing. */
function rejectSilence(file: string, checker: WireChecker, losses: readonly string[]): never {
  const problem = "it has no message about votes or logs";
  const place = { file, line: WHOLE_FILE };
  if (losses.length > 0)
    invalid(
      place,
      "",
      problem,
      `${losses[0]}. Use the names of docs/traces.md, or add --read TYPE=KIND`,
    );

  const [finding] = checker.facts.findings.firsts;
  if (finding !== undefined) {
    const remedy = 'Log each message. If this test has one voter, name it in the header ("voters")';
    invalid(place, "", `${problem}, and yet ${finding.text}`, remedy);
  }
  throw new QuietTrace(file, WHOLE_FILE, problem, "Check a run in which servers elect a leader");
}

const MAX_NAMED_GAPS = 20;

function describeGaps(gaps: readonly Gap[]): readonly Note[] {
  const named = gaps.slice(0, MAX_NAMED_GAPS).map(({ file, line, server, count }) => ({
    kind: "gapInSeq",
    place: `${file}:${line}`,
    text: `a gap in seq: ${server} has lost ${counted(count, "line")} before this one`,
  }));
  const more = gaps.length - named.length;
  return more === 0
    ? named
    : [...named, { kind: "moreGaps", text: `seq shows ${counted(more, "more gap")}` }];
}
