import type { Server, ServerId } from "../../core/index.ts";
import { isFarSlower, SPANS } from "./disk-cost.ts";
import type { Members } from "./members.ts";

interface Leader {
  readonly core: Server;
  readonly members: Members;
  /** The voters that were asked and did not take over, the latest one last. */
  readonly failed: readonly ServerId[];
}

/** Orders the voters that could take over, the best first. Each kind of handover uses this. */
export function rankSuccessors(
  voters: readonly ServerId[],
  { core, members, failed }: Leader,
): readonly ServerId[] {
  const readMatch = (voter: ServerId) => core.matchIndex.get(voter) ?? 0;
  const isSlowerThan = (voter: ServerId, other: ServerId) =>
    SPANS.some((span) =>
      isFarSlower(
        members.findPeer(voter)?.report?.diskCosts[span] ?? 0,
        members.findPeer(other)?.report?.diskCosts[span] ?? Infinity,
      ),
    );

  // The first one in which two voters differ decides. Less is better.
  const drawbacks: readonly ((voter: ServerId) => number | boolean)[] = [
    // The connection to a frozen server stays open for seconds.
    (voter) => !members.gate.answers(voter),
    // A voter whose state machine hangs has all entries, and still does not take over.
    (voter) => Boolean(members.findPeer(voter)?.whyUnfitToLead),
    (voter) => failed.indexOf(voter),
    // It may need longer to catch up than a transfer lasts.
    (voter) => readMatch(voter) < core.commitIndex,
    (voter) => voters.filter((other) => isSlowerThan(voter, other)).length,
    (voter) => -readMatch(voter),
  ];
  return voters.toSorted((one, other) => {
    const differences = drawbacks.map((measure) => Number(measure(one)) - Number(measure(other)));
    return differences.find((difference) => difference !== 0) ?? 0;
  });
}
