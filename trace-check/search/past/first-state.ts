/** The state before the election of the first term. It summarizes all earlier terms. */

import { byKey } from "../../../src/support/collections.ts";
import { FOUNDING_TERM } from "../../kernel/missing/reachable.ts";
import { countElectors } from "../../kernel/spec.ts";
import { isLater } from "../../violations/wire/logs.ts";
import { isQuorum } from "../wire/quorums.ts";
import type { Demands } from "./demands.ts";
import { listOldVoters, type OldVoters } from "./old-voters.ts";
import { EMPTY, type Log } from "./tree.ts";

export interface FirstState extends OldVoters {
  readonly committed: Log;
  /** By server, from 0. */
  readonly logs: readonly Log[];
}

/** One for each set of voters that may have been in force. */
export function listFirstStates(demands: Demands): readonly FirstState[] {
  const { opening, firstTerm } = demands;
  const { tree, servers } = opening;

  let committed = tree.cutBefore(demands.committed, firstTerm + 1);
  for (const [term, own] of byKey(tree.terms))
    if (term >= firstTerm && own.leader > 0) committed = tree.share(committed, tree.findLog(term));

  const needed = servers.map(({ id }) => findNeededLog(demands, id));
  const summary = outlastRivals(demands, tree.cutBefore(committed, firstTerm), needed);
  return listOldVoters(demands, committed).map((old) => ({
    ...old,
    ...spread(demands, { ...old, committed: summary, logs: needed }),
  }));
}

/**
 * A log of a later term that lacks an entry shows that its own term has not committed it (Figure 8 of
 * the paper). An entry of a still later term must have, and that is then committed too.
 */
function outlastRivals(
  { opening: { tree }, firstTerm }: Demands,
  committed: Log,
  logs: readonly Log[],
): Log {
  const hasRival = (entry: Log) =>
    logs.some((log) => log.term > entry.term && !tree.has(log, entry));
  const later = tree
    .listEnds(tree.cutBefore(tree.trunk, firstTerm))
    .filter(({ term }) => term > committed.term)
    .map((end) => tree.cut(end, tree.findBase(end).index + 1));

  let safe = [committed, ...later].find((it) => !hasRival(it)) ?? committed;
  while (hasRival(safe)) safe = tree.cut(safe, safe.index - 1);
  return safe;
}

/** By server, from 0: its term. A quorum has left all terms of the first logs. */
export function listFirstTerms(
  { opening, inFlight }: Demands,
  { logs, voters }: FirstState,
): number[] {
  const last = Math.max(...logs.map(({ term }) => term));
  const sendsOld = (voter: number) =>
    Number([...inFlight].some(({ from, term = 0 }) => from === voter && term <= last));
  const ahead = voters
    .filter((voter) => last > FOUNDING_TERM && opening.get(voter).highestTerm > last)
    .sort((a, b) => sendsOld(a) - sendsOld(b))
    .slice(0, countElectors(voters.length, opening.header.commitQuorum));
  return logs.map((_, at) => (ahead.includes(at + 1) ? last + 1 : 0));
}

/** The entries of earlier terms that a server's own lines need. */
function findNeededLog(demands: Demands, server: number): Log {
  const { opening, firstTerm, led } = demands;
  const { tree } = opening;
  const { base = EMPTY } = tree.get(firstTerm);
  let log = EMPTY;
  for (const need of demands.listNeeds(server)) {
    // With these entries it could not vote for the first leader. A later one may bring them.
    const all = tree.cutBefore(need.log, firstTerm);
    const mayBring = (term: number) =>
      term <= need.term && tree.get(term).leader !== server && tree.has(tree.findLog(term), all);
    const old = isLater(all, base) && [...led.keys()].some(mayBring) ? tree.share(all, base) : all;
    if (tree.has(old, log)) log = old;
    if (need.isWhole) break;
  }
  return log;
}

/** Gives the committed entries to enough voters. If too few can have them, fewer are committed. */
function spread(demands: Demands, state: FirstState): FirstState {
  const { tree, header } = demands.opening;
  const { voters } = state;

  for (let { committed } = state; ; committed = tree.cut(committed, committed.index - 1)) {
    const logs = [...state.logs];
    const holds = (voter: number) => tree.has(logs[voter - 1] as Log, committed);
    const isStored = () => isQuorum({ voters, newVoters: [] }, header.commitQuorum, holds);

    for (const voter of voters) {
      const fits = tree.has(committed, logs[voter - 1] as Log);
      if (!isStored() && fits && demands.mayHold(voter, committed, 0)) logs[voter - 1] = committed;
    }
    if (isStored() || committed.index === 0) return { ...state, committed, logs };
  }
}
