/** Looks for harm in a handler trace without the search, and so also behind the line that stops it. */

import { FormatError } from "../../src/trace/error.ts";
import type { Execution } from "../read/execution.ts";
import { CausalOrder, mergeStreams, type Wait } from "../read/files/causal-order.ts";
import type { Section } from "../read/files/sections.ts";
import { type Batches, receive, type Work } from "../read/files/work.ts";
import type { Call, HandlerHeader, LoggedMessage } from "../read/handlers/call.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import { isSameMessage, partsOf } from "../read/handlers/same-message.ts";
import type { LineSurvey } from "../survey/lines.ts";
import type { Omissions } from "../survey/omissions.ts";
import { InvariantChecker } from "../violations/invariants/checker.ts";
import type { Committed } from "../violations/invariants/committed.ts";
import { Hindsight } from "../violations/invariants/hindsight.ts";
import {
  MissingPast,
  withoutApplied,
  withoutContents,
} from "../violations/invariants/known-values.ts";
import type { Violation } from "../violations/invariants/violation.ts";
import { CallCounts } from "./call-counts.ts";

/** A call, and how many lines before it in its file could not be read. */
type ReadCall = Call & { readonly skipped: number };

/** The surveys of the first lines and of all lines. The second is null if the logger forgets nothing. */
export interface Surveys {
  readonly lines: LineSurvey;
  readonly omissions: Omissions | null;
}

/** Leaves of a call what can be compared. */
type View = (call: Call) => Call;

/** The first harm, and the calls that were read to find it. */
export interface Reached {
  readonly violation: Violation;
  readonly counts: CallCounts;
}

/** The first harm that rests on none of the survey's unknowns. */
export function* findHarmInCalls(execution: Execution, survey: Surveys): Work<Reached | null> {
  const views = survey.lines.commands.differ
    ? [withoutApplied, withoutContents]
    : [(call: Call) => call];
  for (const view of views) {
    const reached = yield* findInEachNumbering(execution, survey, view);
    if (reached !== null) return reached;
  }
  return null;
}

/** What a search has learned that has taken all calls, and found no harm. */
export interface Followed {
  readonly header: HandlerHeader;
  readonly indexing: Indexing;
  readonly invariants: InvariantChecker;
}

/** The harm that shows only when all lines are known. */
export function* findHarmInHindsight(
  { sections }: Execution,
  { header, indexing, invariants }: Followed,
): Work<Reached | null> {
  if (!invariants.hasLists) return null;
  const hindsight = new Hindsight(header, indexing, invariants);
  const counts = new CallCounts();

  const files = sections.map((section) => readCalls(section, indexing));
  const order = new CausalOrder<ReadCall>(new SendsFirst(sections.length === 1));
  yield* mergeStreams(files, order, (read) => {
    const call = indexing.fromOne(read);
    counts.take(call);
    return hindsight.take(call);
  });

  const violation = hindsight.end();
  return violation && { violation, counts };
}

/** Only an empty log shows how a program counts. Without one, harm at an index must show in each numbering. */
function* findInEachNumbering(execution: Execution, survey: Surveys, view: View) {
  const found: Reached[] = [];
  const { header, start, numbering } = survey.lines;
  const { fromZero, rivals = [] } = numbering.settled;
  const isUnknown =
    (start.seemsLate && !numbering.isShown) || survey.omissions?.low.has("lastApplied");
  const fitting = [fromZero, ...rivals].map((it) => new Indexing(header.firstIndex, it));
  for (const indexing of isUnknown ? Indexing.listPossible(header.firstIndex) : fitting) {
    const reached = yield* findHarm(execution, survey, view, indexing);
    // Initial states that contradict each other are invalid input: no Raft has run yet.
    if (reached === null || reached.violation.call.isInitial) return null;
    if (reached.violation.property === "OneLeaderPerTerm") return reached;
    found.push(reached);
  }

  // A wrong numbering contradicts itself early. And what one numbering leaves open is not sure.
  found.sort((a, b) => b.counts.calls - a.counts.calls);
  return found.find(({ violation }) => violation.needsFirstAttempt) ?? found[0] ?? null;
}

/** How one pass reads the calls. */
interface Pass {
  /** What an earlier pass has found to be committed. */
  readonly known?: Committed;
  /** Whether the first logged attempt of a request counts as its first. */
  readonly keepsRequests?: boolean;
  /** Whether the lines count as in the order of time, although some sends lie before them. */
  readonly hasTime?: boolean;
}

/** After a late start, the search accuses nobody. So two more passes find what it would report. */
function* findHarm(
  execution: Execution,
  survey: Surveys,
  view: View,
  indexing: Indexing,
): Work<Reached | null> {
  const { header, sections } = execution;
  const run = (pass: Pass) => runPass(execution, survey, view, indexing, pass);
  const first = yield* run({});
  if (first.reached !== null || !header.lateStart) return first.reached;

  if (first.invariants.hasLists) {
    const { reached } = yield* run({ known: first.invariants.committed });
    if (reached?.violation.property === "AppliedInOrder") return reached;
  }

  if (!first.hasClients) return null;
  const hasTime = sections.length === 1 && (yield* isInterleaved(sections[0] as Section));
  const { reached } = yield* run({ keepsRequests: true, hasTime });
  return reached && keepHarmToClient(reached);
}

function keepHarmToClient(reached: Reached): Reached | null {
  const { violation } = reached;
  // No attempt excuses this. But only lastApplied shows where a state machine is after a late start.
  if (violation.property === "ReadsAreApplied")
    return violation.call.state.lastApplied === undefined ? null : reached;

  violation.needsFirstAttempt = ["ReadsAreFresh", "RefusedNeverRuns"].includes(violation.property);
  return violation.needsFirstAttempt ? reached : null;
}

/** False if a file has all lines of one server, then all of the next, and so on. */
function* isInterleaved(section: Section): Work<boolean> {
  const servers: string[] = [];
  for (const batch of readCalls(section, new Indexing()))
    for (const { server, isInitial } of yield* receive(batch)) {
      if (isInitial || server === servers.at(-1)) continue;
      if (servers.includes(server)) return true;
      servers.push(server);
    }
  return false;
}

function* runPass(
  { header, sections }: Execution,
  { lines: { start, slips }, omissions }: Surveys,
  view: View,
  indexing: Indexing,
  { known, keepsRequests = false, hasTime = false }: Pass,
): Work<{ reached: Reached | null; invariants: InvariantChecker; hasClients: boolean }> {
  const invariants = new InvariantChecker(header, indexing, undefined, known);
  const order = new SendsFirst(sections.length === 1);
  const past = new MissingPast({ keepsRequests });
  const skippedBefore = new Map<string, number>();

  const followsGap = ({ server, skipped, isInitial }: ReadCall) => {
    const before = skippedBefore.get(server);
    if (isInitial) return false;
    skippedBefore.set(server, skipped);
    if (before !== undefined) return skipped > before;
    return skipped > 0 || start.seemsLate || slips.servers.includes(server);
  };

  const hasOtherRequests = omissions?.requests.differ ?? false;
  const { batches, low } = omissions ?? {};
  const withoutLowIndexes = {
    ...(low?.has("applied") && { applied: undefined }),
    ...((low?.has("answered") || low?.has("lastApplied")) && { answered: undefined }),
  };
  const isAllKnown = !hasOtherRequests && !batches && !low?.size;
  const allowForOmissions = (read: Call): Call => {
    const logged = omissions?.tails.keepKnown(omissions.snapshots.complete(read)) ?? read;
    if (isAllKnown && !omissions?.restarts.isAt(logged)) return logged;
    const reads = logged.asked?.filter(({ command }) => command === null);
    const call = {
      ...(batches?.keepKnown(logged) ?? logged),
      ...withoutLowIndexes,
      ...(low?.has("lastApplied") && { state: { ...logged.state, lastApplied: undefined } }),
      ...(hasOtherRequests && { asked: reads }),
    };
    return omissions?.restarts.isAt(call) ? { ...call, isRestart: true } : call;
  };

  let violation: Violation | null = null;
  let hasClients = false;
  const counts = new CallCounts();
  const files = sections.map((section) => readCalls(section, indexing));
  yield* mergeStreams(files, new CausalOrder<ReadCall>(hasTime ? AS_LOGGED : order), (read) => {
    hasClients ||= Boolean(read.asked?.length);
    if (followsGap(read) || omissions?.handlers.mayPrecede(read)) {
      past.add(read.server);
      invariants.forget(read.server);
    }
    const call = view(past.keepKnown(indexing.fromOne(allowForOmissions(read))));
    const isInTimeOrder = !call.isInitial && (hasTime || (order.isInTimeOrder && !past.isAny));
    const lacksSender = call.received !== null && !start.hasSeen(call.received.from);
    violation = invariants.take(call, isInTimeOrder, lacksSender);
    counts.take(call);
    return violation === null;
  });

  // What fails only at the end rests on the lack of a line. No rule was checked, so each is waived.
  const isWhole = !past.isAny && order.hasAllSends;
  violation ??= isWhole || keepsRequests ? invariants.end({ isWaived: true }) : null;
  return { reached: violation && { violation, counts }, invariants, hasClients };
}

/** The calls of a file that can be read. */
function* readCalls({ file, read }: Section, indexing: Indexing): Batches<ReadCall> {
  const reader = new CallReader(file, indexing);
  const invalidLines: number[] = [];
  let skipped = 0;

  for (const batch of read(({ line }) => invalidLines.push(line))) {
    const lines = yield* receive(batch);
    invalidLines.sort((a, b) => b - a);
    const calls: ReadCall[] = [];
    for (const { value, line } of lines) {
      for (; (invalidLines.at(-1) ?? line) < line; invalidLines.pop()) skipped++;
      try {
        calls.push(Object.assign(reader.read(value, line), { skipped }));
      } catch (error) {
        if (!(error instanceof FormatError)) throw error;
        skipped++;
      }
    }
    yield calls;
  }
}

const AS_LOGGED = { rankOf: ({ line }: Call) => line, waitOf: () => null };

/** A receipt is looked up among at least this many of the last messages between its two servers. */
const RECENT_MESSAGES = 2000;

/** Orders calls by their messages alone: a receipt waits for its sending. */
class SendsFirst {
  /** Whether the line numbers may be the order of time. */
  isInTimeOrder: boolean;
  /** Whether each receipt so far had its sending. */
  hasAllSends = true;
  readonly #sent = new Map<string, RecentSends>();

  constructor(isOneFile: boolean) {
    this.isInTimeOrder = isOneFile;
  }

  rankOf({ line, isInitial }: Call): number {
    return isInitial ? 0 : line;
  }

  waitOf({ received }: Call): Wait | null {
    if (received === null || this.#wasSent(received)) return null;
    this.isInTimeOrder = false;
    return { server: received.from, waitPriority: 0 };
  }

  taken({ received, sent }: Call): void {
    this.hasAllSends &&= received === null || this.#wasSent(received);
    for (const message of sent) this.#findRoute(message).add(message);
  }

  #wasSent(received: LoggedMessage): boolean {
    return this.#findRoute(received).has(received);
  }

  #findRoute({ type, from, to }: LoggedMessage): RecentSends {
    return this.#sent.getOrInsertComputed(`${type} ${from} ${to}`, () => new RecentSends());
  }
}

/** Bit `n` is set if a message has the part at position `n`. */
function maskOf(message: LoggedMessage): number {
  return partsOf(message).reduce<number>((mask, it, at) => mask | (Number(it != null) << at), 0);
}

function keyOf(message: LoggedMessage, mask: number): string {
  return `${message.term} ${partsOf(message).filter((_, at) => mask & (1 << at))}`;
}

/** The last messages of one route. In separate files, most look-ups are for one that is not there. */
class RecentSends {
  readonly #all: LoggedMessage[] = [];
  readonly #masks = new Set<number>();
  /** By the parts that a receipt has: the first `count` messages, by the parts that both have. */
  readonly #tables = new Map<number, { count: number; byKey: Map<string, LoggedMessage[]> }>();

  add(message: LoggedMessage): void {
    if (this.#all.push(message) <= 2 * RECENT_MESSAGES) return;
    this.#all.splice(0, RECENT_MESSAGES);
    this.#tables.clear();
  }

  has(received: LoggedMessage): boolean {
    const isIt = (sent: LoggedMessage) => isSameMessage(sent, received);
    if (this.#all.slice(-4).findLast(isIt)) return true;

    const own = maskOf(received);
    const table = this.#tables.getOrInsertComputed(own, () => ({ count: 0, byKey: new Map() }));
    for (const sent of this.#all.slice(table.count)) {
      this.#masks.add(maskOf(sent));
      table.byKey
        .getOrInsertComputed(keyOf(sent, own & maskOf(sent)), (): LoggedMessage[] => [])
        .push(sent);
    }
    table.count = this.#all.length;
    return [...this.#masks].some((mask) =>
      table.byKey.get(keyOf(received, own & mask))?.some(isIt),
    );
  }
}
