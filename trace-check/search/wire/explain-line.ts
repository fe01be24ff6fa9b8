/** Takes the steps that one line of a server needs. */

import type { PlannedChange } from "../../kernel/read/read-chaos.ts";
import type { Send } from "./copies.ts";
import type { Decision } from "./decisions.ts";
import { tryToLead } from "./election.ts";
import { absorb, learnFromEarlierLeader } from "./follower.ts";
import { commitKnown, commitUnsent } from "./leader.ts";
import type { Entry } from "./log-tree.ts";
import { mayElect } from "./quorums.ts";
import { restart } from "./restart.ts";
import type { Server } from "./server.ts";
import { advanceTo, decideBefore, nextTerm } from "./terms.ts";
import type { Line } from "./trace.ts";

/** How many of the decisions before a positive reply are looked at. A retry finds any others. */
const LOOKBACK = 256;

/** @throws Stuck */
export function explainLine(server: Server, line: Line): void {
  const { state, agenda } = server;
  server.now = line.position;
  if (line.isRestart) restart(server, agenda.lowestTermFrom(state.incarnation + 1));
  for (const send of line.sent) {
    if (send.decision >= state.decided && isWorthDeciding(server, send.decision))
      decideBefore(server, send.decision + 1);
    sendCommits(server, send);
  }
  const isWitness = server.history.header.witnesses.includes(server.id);
  if (!isWitness && !learnCommit(server, line.applied)) server.fail("Apply", "MayApply");
  if (line.planned !== undefined) takePlanned(server, line.planned);
}

/** A request for a change counts only at a leader, so a candidate that has its votes leads now. */
function takePlanned(server: Server, change: PlannedChange): void {
  const { state, leadership } = server;
  if (leadership === undefined) return;
  if (state.role === "Candidate") {
    advanceTo(server, state.term);
    tryToLead(server, leadership.base);
  }
  if (state.role === "Leader") state.planned = [...state.planned, change];
}

/** A reply that may promise nothing must not take the server out of a term that it still needs. */
function isWorthDeciding({ state, agenda, choices, now }: Server, number: number): boolean {
  const { isOptional, term } = agenda.decisions[number] as Decision;
  if (!isOptional) return true;
  if (term > agenda.lowestTermFrom(state.incarnation + 1)) return false;
  if (term <= state.term) return true;
  for (let before = Math.max(state.decided, number - LOOKBACK); before < number; before++) {
    const earlier = agenda.decisions[before] as Decision;
    if (!earlier.isOptional && earlier.earliest > now) return false;
  }
  return choices.decide(`enters ${term} at ${now}`, now, true);
}

/** Sends a snapshot, and the commit that any message may name. Both may be sent in a later term. */
function sendCommits(server: Server, send: Send): void {
  const { kind, to, term, index = 0, indexTerm, isDone, commit } = send.message;
  const sendCommit = (index: number, term: number, isWhole: boolean) => {
    if (!learnCommit(server, index) || server.state.log.upTo(index).term !== term)
      server.fail("SendSnapshot", "IsCommitted");
    return server.take("SendSnapshot", [to, index, isWhole]);
  };
  if (kind === "Commit") {
    if (term > server.state.term) advanceTo(server, term);
    server.match(send, sendCommit(index, indexTerm, isDone));
  }
  if (commit !== undefined) server.match(send, sendCommit(...commit, false), true);
}

/** Comes to know that an index is committed, in the earliest term in which it can. */
function learnCommit(server: Server, index: number): boolean {
  const { state, history, choices, now } = server;
  if (index <= state.commitIndex) return true;
  const entry = history.trunk.upTo(index);
  for (;;) {
    advanceTo(server, state.term);
    if (entry.term <= state.term && learnInTerm(server, index)) return true;
    const next = nextTerm(server);
    const mayBeAlone = state.role === "Leader" || isOnlyVoter(server);
    const name = `commits ${index} alone in ${state.term}`;
    const triesAlone = mayBeAlone && (next === undefined || choices.decide(name, now, false));
    if (triesAlone && commitAlone(server, index)) return true;
    if (next === undefined) return false;
    advanceTo(server, next);
  }
}

function learnInTerm(server: Server, index: number): boolean {
  const { state, leadership } = server;
  if (leadership === undefined || state.lastLed?.term === state.term) absorb(server);
  if (index <= state.commitIndex) return true;
  if (leadership !== undefined && !tryToLead(server, leadership.base)) return false;
  return (state.role === "Leader" ? commitKnown : learnFromEarlierLeader)(server, index);
}

function isOnlyVoter({ counting, id }: Server): boolean {
  return mayElect(counting, (voter) => voter === id);
}

/** Commits with entries that no message names, if need be in a term that no message names. */
function commitAlone(server: Server, index: number): boolean {
  const { state, history } = server;
  if (state.role !== "Leader") {
    let term = state.term + 1;
    while (history.leaderships.has(term)) term++;
    advanceTo(server, term);
    if (!tryToLead(server, findKept(server))) return false;
  }
  return commitUnsent(server, index);
}

/**
 * The log with which a sole voter begins a silent term. The search takes each entry that has
 * arrived, but the server may have rejected it. An entry of its own fits any applied command.
 */
function findKept({ state, history, id }: Server): Entry {
  const least = Math.max(state.promised, state.commitIndex, state.log.configuration.index);
  const isForeign = ({ term }: Entry) => (history.leaderships.get(term)?.leader ?? id) !== id;
  let kept = state.log;
  while (kept.index > least && isForeign(kept) && !history.mentions.isSkipped(kept.index))
    kept = kept.parent;
  return kept;
}
