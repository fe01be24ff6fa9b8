/**
 * What the search and the kernel keep of the lines that the kernel has taken. If that proves too
 * little, the search is repeated with a larger window.
 */
import type { Agenda, Arrival, Inbox } from "./agenda.ts";
import { promiseMost } from "./decisions.ts";
import { RECENT_NEWS } from "./follower.ts";
import type { Source, State } from "./server.ts";

/**
 * Takes the first lines out of an agenda.
 *
 * @param state of its server after these lines
 * @param kept a later reply may answer the requests in this many of them
 */
export function forgetLines(agenda: Agenda, count: number, state: State, kept: number): void {
  agenda.written = agenda.written.concat(agenda.lines.splice(0, count)).slice(-kept);
  const now = agenda.written.at(-1)?.position ?? -1;
  for (const { send } of agenda.decisions) send.decision = -1;
  agenda.decisions = agenda.decisions.slice(state.decided).filter(({ latest }) => latest > now);
  agenda.decisions.forEach(promiseMost);
  state.decided = 0;
  state.acksSeen = 0;
  for (const news of [agenda.snapshots, agenda.commits, agenda.risingCommits])
    news.splice(0, news.findLastIndex(({ position }) => position <= now) - RECENT_NEWS);
  for (const [term, inbox] of agenda.inboxes) {
    if (term < state.shownTerm) agenda.inboxes.delete(term);
    else if (inbox.requests.length > 0)
      forgetRequests(inbox, now, term === state.term ? state : undefined);
    if (inbox.acks.length > 0) forgetAcks(inbox, now);
  }
}

/**
 * A request is of no use if the next one repeats it, or if the server has acknowledged its entries.
 *
 * @param state undefined if the server is in another term
 */
function forgetRequests(inbox: Inbox, now: number, state: State | undefined): void {
  const { requests } = inbox;
  const held = state === undefined ? 0 : Math.min(state.agreed, state.promised);
  const isKept = requests.map(({ send, end }, at) => {
    const next = requests[at + 1];
    if (next === undefined || next.position > now) return true;
    return end.index > held && (next.end !== end || next.send.message.index !== send.message.index);
  });
  inbox.requests = requests.filter((_, at) => isKept[at]);
  if (state) state.requestsSeen = isKept.slice(0, state.requestsSeen).filter(Boolean).length;
}

/** Of the acknowledgements that have arrived, a leader counts only the highest of each follower. */
function forgetAcks(inbox: Inbox, now: number): void {
  const highest: Arrival[] = [];
  for (const ack of inbox.acks) {
    const { promise, message } = ack.send;
    if (ack.position <= now && promise > (highest[message.from]?.send.promise ?? 0))
      highest[message.from] = ack;
  }
  inbox.acks = inbox.acks.filter((ack) => ack.position > now || highest.includes(ack));
}

/** The messages that later lines and steps of a server may use. */
export function listSources(agenda: Agenda, state: State): readonly (Source | undefined)[] {
  const sources = [state.vote?.step, state.stored?.step, ...state.acks];
  const mayAnswer = (term: number) => term >= state.shownTerm || term === state.vote?.term;
  for (const { first } of agenda.reader.keepTerms(mayAnswer)) sources.push(first);
  for (const { received, delivered, sent } of [...agenda.written, ...agenda.lines]) {
    for (const { first } of received) sources.push(first);
    for (const send of delivered) sources.push(send);
    for (const send of sent) sources.push(send);
  }
  for (const { send } of [...agenda.snapshots, ...agenda.commits, ...state.waiting])
    sources.push(send);
  for (const { send } of agenda.risingCommits) sources.push(send);
  for (const { requests, votes, acks } of agenda.inboxes.values()) {
    for (const { send, mostCommitted } of requests) sources.push(send, mostCommitted);
    for (const { send } of [...votes, ...acks]) sources.push(send);
  }
  return sources;
}
