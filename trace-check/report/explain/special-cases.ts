/** Recognises common bugs that the names of rules and variables alone do not explain. */

import type { TraceEntry } from "../../../src/trace/format.ts";
import { entriesAfter, hasSameFields } from "../../diagnosis/phrases.ts";
import type { Divergence, Finding } from "../../search/steps/engine.ts";
import { list, recordOf } from "../../search/steps/plain-values.ts";
import type { StepContext } from "./context.ts";
import { isSameEntry, receivedBy } from "./event-text.ts";
import { commitIndexes } from "./facts.ts";
import { firstDifference } from "./text.ts";

/** Extra text for a rule or a variable that rejects an event. */
export interface SpecialCase {
  readonly name: string;
  readonly text: string;
  /** More specific advice on what the server should have done. */
  readonly instead?: string;
  /**
   * Whether this text replaces all other reasons, unless a single missing rule explains the event.
   */
  readonly isOnlyReason?: boolean;
}

/**
 * By action and finding, with a space between them. Only the first that matches the divergence is
 * tried.
 */
const SPECIAL_CASES: Record<
  string,
  (context: StepContext, finding: Finding) => SpecialCase | null
> = {
  "HandleAppendEntriesRequest commitIndex": (context) => ({
    name: "commitIndex",
    text: `${commitIndexes(context)} A follower must not raise commitIndex above min(leaderCommit, prevLogIndex + number of entries).`,
  }),
  "HandleAppendEntriesRequest log": conflictKept,
  "HandleAppendEntriesResponse matchIndex": matchGoesBack,
  "HandleRequestVoteRequest sent": voteNotGiven,
  "BecomeLeader IsMajority": voteHeardTwice,
  "SendAppendEntries sent": wrongPrevious,
  "Apply applied": wronglyApplied,
};

/**
 * The special case that fits a divergence; null if none does. A matchIndex that goes back counts
 * only if nothing else differs.
 */
export function specialCaseOf(
  { action, findings }: Divergence,
  context: StepContext,
): SpecialCase | null {
  for (const [key, specialCase] of Object.entries(SPECIAL_CASES)) {
    const finding = findings.find(({ name }) => `${action} ${name}` === key);
    if (finding && (specialCase !== matchGoesBack || findings.length === 1))
      return specialCase(context, finding);
  }
  return null;
}

/** The server kept an entry that conflicts with the leader's. */
function conflictKept(
  { event, received, state }: StepContext,
  { name, expected, actual }: Finding,
) {
  const position = firstDifference(list(expected), list(actual));
  const [leaderTerm, keptTerm] = [expected, actual].map(
    (log) => recordOf(list(log)[position]).term,
  );
  // The entry must be one that the server had before, and entries conflict only by their terms.
  const hadEntry = keptTerm !== undefined && keptTerm === state.logTerms[position];
  if (!hadEntry || keptTerm === leaderTerm) return null;
  const text = `${event.server} kept its entry ${position + 1}, which conflicts with that of ${received?.from}.`;
  const instead = `It should remove its entries from index ${position + 1} on before it appends those of ${received?.from}.`;
  return { name, text, instead };
}

/** The server could have voted for the candidate, and voted for nobody. */
function voteNotGiven(
  { event, received, state }: StepContext,
  { name, expected, actual }: Finding,
) {
  // Each is undefined if there is no reply. A missing reply is not a rejection.
  const [specGrants, serverGrants] = [expected, actual].map(
    (sent) => recordOf(list(sent)[0]).voteGranted,
  );
  const { currentTerm, votedFor } = { ...state, ...event.changed };
  if (!specGrants || serverGrants !== false) return null;
  // The text below says that the server has no vote in the candidate's term.
  if (votedFor !== null || currentTerm !== received?.term) return null;
  const text = `${event.server} had not voted in term ${currentTerm}, and ${received.from}'s log is up to date. A vote that is not given costs time, not safety.`;
  return { name, text, isOnlyReason: true };
}

/** The leader treats the latest acknowledgement as the highest one. */
function matchGoesBack({ event, received, state }: StepContext) {
  const peer = received?.from ?? "";
  const before = state.matchIndex[peer] ?? 0;
  const after = event.changed?.matchIndex?.[peer] ?? before;
  const text = `${event.server}'s matchIndex for ${peer} went back from ${before} to ${after}. This costs time, not safety.`;
  const instead = `It should keep the larger matchIndex, here ${before} for ${peer}.`;
  return after < before ? { name: "MatchIndexAfter", text, instead } : null;
}

/** The candidate counts a voter twice, so it sees a majority too early. */
function voteHeardTwice(
  { trace: { events }, position, event: { server } }: StepContext,
  { name }: Finding,
) {
  const heard = new Set<string>();
  for (let before = position - 1; before >= 0; before--) {
    // The events of other servers are skipped. The search ends where this election began.
    const action = events[before]?.server === server ? events[before]?.action : "";
    if (action === "Timeout" || action === "HandleTimeoutNow" || action === "Restart") break;
    const vote = action === "HandleRequestVoteResponse" ? receivedBy(events, before) : undefined;
    if (vote?.type !== "RequestVoteResponse" || !vote.voteGranted) continue;
    const text = `${server} heard ${vote.from}'s vote twice: a voter counts once, however often its vote comes.`;
    // A late vote of an earlier term is another vote, and no repetition.
    const key = `${vote.from} ${vote.term}`;
    if (heard.has(key)) return { name, text, instead: `It should count ${vote.from}'s vote once.` };
    heard.add(key);
  }
  return null;
}

/** The prevLogIndex of a message does not match its entries or its prevLogTerm. */
function wrongPrevious({ trace, position, event }: StepContext, { name }: Finding) {
  const message = event.sent?.[0];
  if (message?.type !== "AppendEntriesRequest") return null;
  const { entries, prevLogIndex, prevLogTerm } = message;
  // The log by index, as the events show it. Entries that only a snapshot has are missing.
  const log: TraceEntry[] = [{ term: 0, command: null }];
  for (const { server, changed } of trace.events.slice(0, position)) {
    if (server !== event.server || changed?.log === undefined) continue;
    log.length = changed.log[0];
    for (const entry of changed.log[1]) log.push(entry);
  }
  const fits = (index: number) => entries.every((it, at) => isSameEntry(it, log[index + 1 + at]));
  const [after, remedy] = entriesAfter(prevLogIndex, fits) ?? [];
  // First case: the entries are those after a neighbouring index.
  if (!fits(prevLogIndex)) return after && remedy ? { name, text: after, instead: remedy } : null;
  // Second case: the entries fit, but prevLogTerm is the term of a neighbouring entry.
  const own = log[prevLogIndex]?.term;
  const intended = [prevLogIndex + 1, prevLogIndex - 1].find(
    (index) => log[index]?.term === prevLogTerm,
  );
  if (own === undefined || own === prevLogTerm || intended === undefined) return null;
  const text = `The message has the prevLogIndex ${prevLogIndex}, and the prevLogTerm of entry ${intended}.`;
  const instead = `It should send both of the same entry: prevLogIndex ${intended} with prevLogTerm ${prevLogTerm}, or ${prevLogIndex} with ${own}.`;
  return { name, text, instead };
}

/** The first command that was applied and is not the one in the log. */
function wronglyApplied(_: StepContext, { name, expected, actual }: Finding) {
  const position = list(expected).findIndex(
    (it, at) => !hasSameFields(["command"], it, list(actual)[at]),
  );
  const [own, other] = [expected, actual].map((all) =>
    JSON.stringify(recordOf(list(all)[position]).command ?? null),
  );
  const text =
    position < 0
      ? "It applied more commands than its log has up to lastApplied."
      : `The log has ${own} where ${other} was applied.`;
  return {
    name,
    text,
    instead: "It should apply the commands of its log, each once and in their order.",
  };
}
