/** Which rules a wire trace has tested. A pass says nothing about the others. */
import type { TraceAction } from "../../../src/trace/format.ts";
import type { Facts, WireServer } from "./facts.ts";
import type { WIRE_RULES } from "./rules.ts";

/** By rule: 1 if the trace has a line that the rule applies to, and otherwise 0. */
export function testedRules(
  facts: Facts,
  coverage: Readonly<Record<TraceAction, number>>,
): Record<string, number> {
  const servers = [...facts.servers.values()];
  const tenures = servers.flatMap((server) => [...server.tenures.values()]);
  const ballots = tenures.flatMap((tenure) => tenure.ballots);
  const hasLeader = facts.leaders.size > 0;
  const hasEntries = facts.logs.stretches.size > 0;
  const hasCommit = coverage.AdvanceCommitIndex > 0;
  const hasChange = coverage.ChangeConfiguration > 0;
  const hasApplied = coverage.Apply > 0;
  const isTested: Record<keyof typeof WIRE_RULES, boolean> = {
    WasSent: servers.some(({ received }) => received.size > 0),
    KeepsShownTerm: facts.lastTerm > facts.firstTerm,
    VoteIsFree: tenures.some(({ vote }) => vote !== undefined),
    ClaimsOwnLog: ballots.some(({ request }) => request.indexTerm > 0),
    KeepsPromise: servers.some(
      (server) => votesAfterPromise(server, true) || showsEndAfterPromise(server),
    ),
    LogIsUpToDate: servers.some((server) => votesAfterPromise(server, false)),
    OneLeaderPerTerm: hasLeader,
    IsMajority: hasLeader,
    IsLeader: hasEntries,
    LogMatching: hasEntries,
    LeaderAppendOnly: hasEntries,
    PreviousTermMatches:
      tenures.some(({ acknowledgements }) =>
        acknowledgements.some((it) => it.request === undefined && it.index > 1),
      ) ||
      servers.some(({ acceptances }) =>
        acceptances.some(({ requests }) => requests.some(({ indexTerm }) => indexTerm > 0)),
      ),
    AcknowledgedIndex: tenures.some(({ promise }) => promise !== undefined),
    LatestChangeIsCommitted: hasChange,
    OwnTermIsCommitted: hasChange,
    IsOneVoterApart: hasChange,
    BeginsJointPhase: hasChange && hasJointPhase(facts),
    EndsJointPhase: hasChange && hasJointPhase(facts),
    EntryIsOfThisTerm: hasCommit && facts.leaders.size > 1,
    IsCommitted: hasCommit,
    OneEntryPerIndex:
      (hasCommit && facts.leaders.size > 1) ||
      [...facts.applied.values()].some((all) => all.length > 1),
    MayApply: hasApplied,
    AppliedInOrder: hasApplied,
    SnapshotHasVoters: facts.snapshotVoters.length > 0,
    OneStatePerIndex: facts.hasComparedDigests,
  };
  return Object.fromEntries(Object.entries(isTested).map(([rule, is]) => [rule, Number(is)]));
}

/**
 * Whether a server votes, for itself or for another, in a later term than it has acknowledged
 * entries in.
 */
function votesAfterPromise({ name, tenures }: WireServer, isForItself: boolean): boolean {
  let first = Number.POSITIVE_INFINITY;
  for (const [term, { promise }] of tenures) if (promise) first = Math.min(first, term);
  return [...tenures].some(
    ([term, { ballots }]) =>
      term > first && ballots.some(({ candidate }) => (candidate === name) === isForItself),
  );
}

function showsEndAfterPromise({ logEnds, tenures }: WireServer): boolean {
  const last = logEnds.at(-1);
  return (
    last !== undefined &&
    [...tenures].some(
      ([term, { promise }]) => promise && (term < last.term || promise.at < last.after),
    )
  );
}

function hasJointPhase({ logs }: Facts): boolean {
  for (const { entries } of logs.stretches.values())
    for (const { entry } of entries.values())
      if (entry.configuration?.newVoters.length) return true;
  return false;
}
