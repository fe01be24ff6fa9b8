/** Proposes pasts for a trace that begins late: each is a first state, and lines that follow it. */
import type { Start } from "../../kernel/certificate.ts";
import { isSame } from "../../kernel/json.ts";
import type { Line } from "../../kernel/read-line.ts";
import { isReply, type Message } from "../../kernel/read-message.ts";
import { byKey } from "../../violations/wire/collections.ts";
import { isEvidence } from "../wire/trace.ts";
import { Demands, type PastKind } from "./demands.ts";
import { findLateServers } from "./late-servers.ts";
import { LeadIn } from "./lead-in.ts";
import { isOfLeader } from "./made-up.ts";
import type { Opening } from "./opening.ts";
import { playPreface } from "./preface.ts";
import type { FirstState, LeadInLine } from "./stage.ts";
import { chooseLonger, EMPTY, type Log } from "./tree.ts";

export interface Past {
  readonly start: Start;
  readonly lines: readonly Line[];
  /** What servers do until their first lines, if those come later than others. Each list is in order. */
  readonly leadIns: readonly (readonly LeadInLine[])[];
  /** By the position of a line: which of its receipts are from before the trace, and have no effect. */
  readonly idle: ReadonlyMap<number, readonly number[]>;
}

/**
 * A late start assumes at most this many entries, besides the runs that no line names.
 * @limit traces
 */
export const MAX_ASSUMED_ENTRIES = 100_000;

/** The pasts to try, the smallest first. A cluster that looks new gets none. */
export function* proposePasts(opening: Opening): Generator<Past> {
  if (looksNew(opening)) return;

  const tried = new Set<string>();
  for (const kind of listKinds(opening)) {
    const demands = new Demands(opening, kind);
    if (demands.committed.index > MAX_ASSUMED_ENTRIES) return;

    for (const state of listFirstStates(demands)) {
      const start = describe(state, demands);
      const stage = playPreface(demands, state);
      const leadIns = [
        ...kind.lateServers.map((it) => new LeadIn(stage, it).play()),
        ...stage.lateReceipts.map((line) => [line]),
      ];
      const past = { start, lines: stage.lines, leadIns };
      const text = JSON.stringify(past);
      if (!tried.has(text)) yield { ...past, idle: listIdle(demands, leadIns) };
      tried.add(text);
    }
  }
}

function* listKinds(opening: Opening): Generator<PastKind> {
  yield { hasLateSends: false, lateServers: [] };
  if (opening.inFlight.size + opening.orphans.length === 0) return;
  yield { hasLateSends: true, lateServers: [] };

  const lateServers = findLateServers(opening);
  if (lateServers.length === 0) return;
  yield { hasLateSends: false, lateServers };
  yield { hasLateSends: true, lateServers };
}

/** Whether the trace begins with a first campaign. A past could then only excuse a fault. */
function looksNew({ servers, tree, inFlight }: Opening): boolean {
  if (![...tree.terms.keys()].some((term) => term > 0)) return true;
  if ([...inFlight.keys()].some(({ kind }) => kind === "Ask")) return false;

  const firsts = servers.flatMap(
    ({ lines }) =>
      lines.find(({ received, sent }) => [...received, ...sent].some(isEvidence)) ?? [],
  );
  const mayBeFirst = ({ received, sent }: Line) => {
    const receipt = received.find(isEvidence);
    return receipt === undefined ? sent.find(isEvidence)?.kind === "Ask" : !isReply(receipt);
  };
  const { term, indexTerm } =
    firsts.sort((a, b) => a.position - b.position)[0]?.sent.find(({ kind }) => kind === "Ask") ??
    {};
  return term === 1 && !indexTerm && firsts.every(mayBeFirst);
}

/** One for each set of voters that may have been in force. */
function listFirstStates(demands: Demands): readonly FirstState[] {
  const { opening, firstTerm } = demands;
  const { tree, servers } = opening;
  const leader = findFirstLeader(demands);

  let committed = tree.cutBefore(demands.committed, firstTerm + Number(leader > 0));
  for (const [term, own] of byKey(tree.terms))
    if (term >= firstTerm && own.leader > 0) committed = tree.share(committed, tree.findLog(term));
  const change = tree.listVoters(committed).at(-1);
  if (change?.voters.newVoters.length && change.term === firstTerm)
    committed = tree.cut(committed, change.index - 1);

  const keepFirst = (log: Log) =>
    chooseLonger(tree.cutBefore(log, firstTerm), tree.share(log, committed));
  const logs = servers.map(({ id }) => {
    if (id === leader) return keepFirst(tree.findLog(firstTerm));
    let log = EMPTY;
    for (const need of demands.listNeeds(id)) {
      if (tree.has(keepFirst(need.log), log)) log = keepFirst(need.log);
      if (need.isWhole) break;
    }
    return log;
  });

  return listFirstVoters(opening, committed).map((voters) => ({ leader, committed, logs, voters }));
}

/** The sets of voters that may be in force after the committed entries. */
function listFirstVoters({ tree, header }: Opening, committed: Log): (readonly number[])[] {
  const later = tree.listVoters(tree.trunk).filter(({ index }) => index > committed.index);
  const next = later[0]?.voters;
  // A joint phase has the voters before it as its first set.
  const before = next?.newVoters.length ? next.voters : [];

  // An entry that no line has may have replaced an old change. Its few voters would excuse any commit.
  const shown = [...tree.listVoters(committed), ...tree.listVoters(committed, "snapshots")];
  const last = shown.sort((a, b) => a.index - b.index).at(-1);
  const isHeaderLater = later.some(({ voters }) => isSame(voters.voters, header.voters));
  const counts = last !== undefined && (isHeaderLater || tree.isLoggedAfter(committed, last.index));
  const logged = counts ? [last.voters.voters, last.voters.newVoters] : [];

  return [before, ...logged, header.voters].filter((voters) => voters.length > 0);
}

/** The server that leads in the first state, or 0. It cannot campaign for that term any more. */
function findFirstLeader({ opening, firstTerm, led, inFlight }: Demands): number {
  if (!led.has(firstTerm)) return 0;
  const { leader } = opening.tree.get(firstTerm);
  const sent = opening.servers.flatMap(({ lines }) => lines.flatMap((line) => line.sent));
  const isOfCampaign = ({ kind, from, to, term }: Message) =>
    term === firstTerm && (kind === "Ask" ? from === leader : kind === "Vote" && to === leader);
  return [...sent, ...inFlight].some(isOfCampaign) ? 0 : leader;
}

function describe({ leader, committed, logs, voters }: FirstState, demands: Demands): Start {
  const { firstTerm } = demands;
  const { tree } = demands.opening;
  return {
    currentTerm: logs.map((_, at) => (at + 1 === leader ? firstTerm : 0)),
    votedFor: logs.map(() => 0),
    log: logs.map((log) => tree.toRuns(log)),
    commitIndex: logs.map((log) => tree.share(log, committed).index),
    committed: tree.toRuns(committed),
    firstTerm,
    leader,
    voters,
  };
}

function listIdle(
  { opening, inFlight, firstTerm }: Demands,
  leadIns: Past["leadIns"],
): Past["idle"] {
  const sent = new Set([...inFlight, ...leadIns.flat().flatMap((line) => line.sent)]);
  const idle = new Map<number, readonly number[]>();
  for (const [message, { position, received }] of opening.inFlight) {
    const { kind, term = 0, index } = message;
    const needsSender = term >= firstTerm && (isOfLeader(message) || (kind === "Ack" && index));
    if (!sent.has(message) && !needsSender)
      idle.set(position, [...(idle.get(position) ?? []), received.indexOf(message)]);
  }
  return idle;
}
