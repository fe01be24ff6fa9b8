/**
 * How a cluster fails to elect, or a follower to catch up. Separate bugs do that in separate ways, so
 * `--allow` takes each way by itself. For example, a sole voter that never counts its own vote is
 * `LeaderIsElected@votesNotCounted`. A voter that never answers still fails then.
 */
import { isMajority } from "../members.ts";
import type { MoveRecord } from "../move-record.ts";
import type { AdapterWorld } from "../world.ts";
import type { CatchUpWay, ElectionWay, Stall } from "./stall-causes.ts";
import { listRepeated, readVoteReplies } from "./symptoms.ts";

/** The stall with its way, if its demand has ways. Call it at the deadline. */
export function addWay(world: AdapterWorld, property: string, stall: Stall): Stall {
  const { records, healedAt } = world;
  const ending = () => records.slice(Math.ceil(((healedAt ?? 0) + records.length) / 2));
  if (property === "LeaderIsElected" && stall.kind === "noLeader")
    return { ...stall, way: findElectionWay(world, ending()) };
  if (property === "FollowersCatchUp" && stall.kind === "notApplied")
    return { ...stall, way: findCatchUpWay(world, ending(), stall) };
  return stall;
}

function findElectionWay({ members }: AdapterWorld, ending: readonly MoveRecord[]): ElectionWay {
  /** By candidate: its term, and who has granted it a vote or a pre-vote in that term. */
  const rounds = new Map<string, { term: number; granters: string[] }>();
  let asks = false;
  for (const record of ending) {
    const { host, state, sent = [], received } = record;
    asks ||= state?.role === "Candidate" || (received === undefined && sent.length > 0);
    if (state?.role !== "Candidate") continue;

    const known = rounds.get(host.id);
    const round = known?.term === state.term ? known : { term: state.term, granters: [host.id] };
    rounds.set(host.id, round);
    const vote = record.lines?.[0]?.received;
    const isVote = vote?.type === "RequestVoteResponse" && vote.term === state.term;
    if (isVote && vote.voteGranted) round.granters.push(vote.from);
    if (members.inUse(host).voterSets.every((voters) => isMajority(round.granters, voters)))
      return "votesNotCounted";
  }
  if (!asks) return "noCandidate";
  const isUnanswered = listRepeated(ending).some(({ kind }) => kind === "ignoresVote");
  const hasReplies = ending.some((record) => readVoteReplies(record).length > 0);
  return isUnanswered || !hasReplies ? "voteUnanswered" : "votesRejected";
}

function findCatchUpWay(
  { hosts }: AdapterWorld,
  ending: readonly MoveRecord[],
  { server, committed }: Stall & { kind: "notApplied" },
): CatchUpWay {
  const { commitIndex = 0, lastIndex = 0 } = hosts.find(({ id }) => id === server)?.state ?? {};
  if (commitIndex >= committed) return "commitNotApplied";

  const kinds = listRepeated(ending.filter(({ host }) => host.id === server)).map((it) => it.kind);
  if (kinds.includes("getsSnapshot")) return "snapshotRepeats";
  if (kinds.includes("rejectsEntries")) return "entriesRejected";
  if (lastIndex >= committed) return "commitNotLearned";
  return kinds.includes("ignoresEntries") ? "entriesIgnored" : "entriesNotSent";
}
