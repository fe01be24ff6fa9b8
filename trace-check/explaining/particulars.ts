/** What leads to a bug that the names of rules and variables alone do not tell. */
import type { TraceEntry, TraceEvent, TraceMessage } from "../../src/trace/format.ts";
import type { Divergence, Finding, Value } from "../judging/engine.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import { isSameEntry, receivedBy } from "./event-text.ts";
import { type EventContext, explainValues } from "./facts.ts";
import { fieldOf, firstDifference, isAlike, list } from "./text.ts";

/** What there is to say of a rule or a variable that speaks against an event. */
export interface Particular {
  /** The rule, or the variable. */
  readonly name: string;
  readonly text: string;
  /** What the server should have done, where that can be said better. */
  readonly instead?: string;
  /** Whether nothing else speaks against the event, if no rule alone does. */
  readonly isAll?: boolean;
}

/** Null where there is nothing that the rules and values do not say themselves. */
export function particularOf(
  { findings, event: place }: Divergence,
  trace: TraceToCheck,
  circumstances: EventContext | null,
): Particular | null {
  if (circumstances === null) return null;
  const found = (name: string) => findings.find((each) => each.name === name);
  const [log, sent, applied] = ["log", "sent", "applied"].map(found);
  switch (circumstances.event.action) {
    case "HandleAppendEntriesRequest": {
      if (!found("commitIndex")) return log ? conflictKept(log, circumstances) : null;
      const why = explainValues("CommitIndexWithin", circumstances);
      const text = `${why} It follows the leader no further than the request covers.`;
      return why === undefined ? null : { name: "commitIndex", text };
    }
    case "HandleAppendEntriesResponse":
      return found("matchIndex") && findings.length === 1 ? matchGoesBack(circumstances) : null;
    case "HandleRequestVoteRequest":
      return sent ? voteNotGiven(sent, circumstances) : null;
    case "BecomeLeader":
      return found("IsMajority") ? voteHeardTwice(trace.events, place) : null;
    case "SendAppendEntries":
      return sent ? wrongPrevious(trace.events, place) : null;
    default:
      return applied ? wronglyApplied(applied) : null;
  }
}

/** An entry that should have made way for the leader's. */
function conflictKept(
  { expected, actual }: Finding,
  { event, received, state }: EventContext,
): Particular | null {
  if (received === undefined) return null;
  const place = firstDifference(list(expected), list(actual));
  const termIn = (log: Value) => Reflect.get(Object(list(log)[place]), "term");
  const isKept = termIn(actual) === state.logTerms[place] && termIn(actual) !== termIn(expected);
  if (place < 0 || !isKept) return null;
  const { from } = received;
  return {
    name: "log",
    text: `${event.server} kept its entry ${place + 1}, which conflicts with that of ${from}.`,
    instead: `It should remove its entries from index ${place + 1} on before it appends those of ${from}.`,
  };
}

/** A server that might have voted for a candidate, and voted for nobody. */
function voteNotGiven(
  { expected, actual }: Finding,
  { event, received, state }: EventContext,
): Particular | null {
  const isGranted = (sent: Value) => fieldOf(list(sent)[0], "voteGranted");
  if (received === undefined || isGranted(expected) !== true || isGranted(actual) !== false)
    return null;
  const { changed = {}, server } = event;
  const { currentTerm = state.currentTerm, votedFor = state.votedFor } = changed;
  if (votedFor !== null || currentTerm !== received.term) return null;
  return {
    name: "sent",
    text:
      `${server} had not voted in term ${currentTerm}, and ${received.from}'s log is up to date. A vote ` +
      "that is not given costs time, not safety.",
    isAll: true,
  };
}

/** A leader that takes the last acknowledgement to come for the one that reaches furthest. */
function matchGoesBack({ event, received, state }: EventContext): Particular | null {
  const peer = received?.from ?? "";
  const before = state.matchIndex[peer] ?? 0;
  const after = event.changed?.matchIndex?.[peer] ?? before;
  if (after >= before) return null;
  return {
    name: "MatchIndexAfter",
    text: `${event.server}'s matchIndex for ${peer} went back from ${before} to ${after}. This costs time, not safety.`,
    instead: `It should keep the larger matchIndex, here ${before} for ${peer}.`,
  };
}

/** A candidate that counts a voter twice takes fewer votes for a majority. */
function voteHeardTwice(events: readonly TraceEvent[], place: number): Particular | null {
  const server = events[place]?.server;
  const heard = new Set<string>();
  for (let before = place - 1; before >= 0; before--) {
    const { server: who, action } = events[before] as TraceEvent;
    if (who !== server) continue;
    if (["Timeout", "HandleTimeoutNow", "Restart"].includes(action)) return null;
    const vote = action === "HandleRequestVoteResponse" ? receivedBy(events, before) : undefined;
    if (vote?.type !== "RequestVoteResponse" || !vote.voteGranted) continue;
    if (heard.has(vote.from)) {
      const text = `${server} heard ${vote.from}'s vote twice: a voter counts once, however often its vote comes.`;
      return { name: "IsMajority", text, instead: `It should count ${vote.from}'s vote once.` };
    }
    heard.add(vote.from);
  }
  return null;
}

/** A message whose prevLogIndex is not the one that belongs to the rest of it. */
function wrongPrevious(events: readonly TraceEvent[], place: number): Particular | null {
  const { server, sent } = events[place] as TraceEvent;
  const message: TraceMessage | undefined = sent?.[0];
  if (message?.type !== "AppendEntriesRequest") return null;
  const { entries, prevLogIndex, prevLogTerm } = message;
  const log = logOf(events.slice(0, place), server);
  const termAt = (index: number) => (index === 0 ? 0 : log[index - 1]?.term);
  const fits = (index: number) => entries.every((entry, at) => isSameEntry(entry, log[index + at]));
  const others = [prevLogIndex + 1, prevLogIndex - 1];
  if (!fits(prevLogIndex)) {
    const after = others.find(fits);
    if (after === undefined) return null;
    return {
      name: "sent",
      text: `The message has the prevLogIndex ${prevLogIndex}, and the entries are those after index ${after}.`,
      instead: `It should send these entries with a prevLogIndex of ${after}.`,
    };
  }
  const own = termAt(prevLogIndex);
  const meant = others.find((index) => termAt(index) === prevLogTerm);
  if (own === undefined || own === prevLogTerm || meant === undefined) return null;
  return {
    name: "sent",
    text: `The message has the prevLogIndex ${prevLogIndex}, and the prevLogTerm of entry ${meant}.`,
    instead:
      `It should send both of the same entry: prevLogIndex ${meant} with prevLogTerm ${prevLogTerm}, or ` +
      `${prevLogIndex} with ${own}.`,
  };
}

/** A server's log as its events tell it; what a snapshot stands for is not there. */
function logOf(events: readonly TraceEvent[], server: string): readonly (TraceEntry | undefined)[] {
  const log: (TraceEntry | undefined)[] = [];
  for (const { server: who, changed } of events) {
    if (who !== server || changed?.log === undefined) continue;
    const [from, entries] = changed.log;
    log.length = from - 1;
    for (const entry of entries) log.push(entry);
  }
  return log;
}

/** The first command that was applied and is not the one in the log. */
function wronglyApplied({ expected, actual }: Finding): Particular | null {
  const [right, wrong] = [list(expected), list(actual)];
  const told = (entry?: Value) => JSON.stringify(fieldOf(entry, "command"));
  const place = right.findIndex((each, at) => !isAlike(["command", "term"], each, wrong[at]));
  return {
    name: "applied",
    text:
      place < 0
        ? "More was applied than the log has up to there."
        : `The log has ${told(right[place])} where ${told(wrong[place])} was applied.`,
    instead: "It should apply the commands of its log, each once and in their order.",
  };
}
