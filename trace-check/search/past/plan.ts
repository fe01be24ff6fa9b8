/** Proposes pasts for a trace that begins late: each is a first state, and lines that follow it. */
import type { Start } from "../../kernel/certificate.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import { isReply } from "../../kernel/read/read-message.ts";
import { isEvidence } from "../wire/trace.ts";
import { Demands, type PastKind } from "./demands.ts";
import { type FirstState, listFirstStates, listFirstTerms } from "./first-state.ts";
import { findLateServers } from "./late-servers.ts";
import { LeadIn } from "./lead-in.ts";
import { isOfLeader } from "./made-up.ts";
import { findOldCommits } from "./old-commits.ts";
import type { Opening } from "./opening.ts";
import { playPreface } from "./preface.ts";
import type { LeadInLine } from "./stage.ts";

export interface Past {
  readonly start: Start;
  readonly lines: readonly Line[];
  /** By server, from 0: what it does until its first line, after logged lines of others. */
  readonly leadIns: readonly (readonly LeadInLine[])[];
  /** By the position of a line: which of its receipts are from before the trace, and have no effect. */
  readonly idle: ReadonlyMap<number, readonly number[]>;
}

/**
 * A late start assumes at most this many entries, besides the runs that no line names.
 * @limit traces
 */
export const MAX_ASSUMED_ENTRIES = 100_000;

/** The pasts to try, the smallest first. A cluster that looks new gets none, unless a line needs one. */
export function* proposePasts(
  opening: Opening,
  { isNeeded = false, assumesOldCommits = false } = {},
): Generator<Past> {
  if (!isNeeded && looksNew(opening)) return;

  const tried = new Set<string>();
  for (const kind of listKinds(opening, assumesOldCommits)) {
    const demands = new Demands(opening, kind);
    if (demands.committed.index > MAX_ASSUMED_ENTRIES) return;

    for (const state of listFirstStates(demands)) {
      const start = describe(state, demands);
      const { lines, players } = opening.tree.withChanges(demands.firstTerm, state.changes, () => {
        const stage = playPreface(demands, state);
        for (const server of kind.lateServers) new LeadIn(stage, server).play();
        return stage;
      });
      const leadIns = players.map(({ leadIn }) => leadIn);
      const past = { start, lines, leadIns };
      const text = JSON.stringify(past);
      if (!tried.has(text)) yield { ...past, idle: listIdle(demands, leadIns) };
      tried.add(text);
    }
  }
}

function* listKinds(opening: Opening, assumesOldCommits: boolean): Generator<PastKind> {
  const oldCommits = findOldCommits(opening, assumesOldCommits);
  function* listReadings() {
    yield* listDelays(opening);
    if (oldCommits.size > 0) for (const kind of listDelays(opening)) yield { ...kind, oldCommits };
  }

  yield* listReadings();
  if (opening.assumeCopies()) yield* listReadings();
  if (opening.assumePartialReplies()) yield* listReadings();
}

function* listDelays(opening: Opening): Generator<PastKind> {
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

function describe(state: FirstState, demands: Demands): Start {
  const { committed, logs, voters } = state;
  const { firstTerm } = demands;
  const { tree } = demands.opening;
  return {
    currentTerm: listFirstTerms(demands, state),
    votedFor: logs.map(() => 0),
    log: logs.map((log) => tree.toRuns(log)),
    commitIndex: logs.map((log) => tree.share(log, committed).index),
    committed: tree.toRuns(committed),
    firstTerm,
    leader: 0,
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
