/** An adapter's cluster, as the scheduler sees it. */
import type { Random } from "../../../../support/random.ts";
import type { Move } from "../../../moves/move.ts";
import type { ScheduledCluster, ServerView } from "../../../moves/scheduler/cluster.ts";
import { electionTicksOf, offersMove } from "../protocol/offers.ts";
import type { AdapterHost } from "../world/host.ts";
import type { Members } from "../world/members.ts";
import type { AdapterWorld, Packet } from "../world/world.ts";

/** In thousandths: the crashes that are orderly stops, if the adapter offers those. */
const STOP_RATE = 500;

/** Lets the scheduler read the servers of a world and queue its moves. */
export function scheduledCluster(world: AdapterWorld, random: Random): ScheduledCluster<Packet> {
  const { offers, hosts, members } = world;
  const mayStop = (move: Move): Move =>
    move.type === "crash" && offers.stop && random.happens(STOP_RATE)
      ? { type: "stop", server: move.server }
      : move;
  return {
    has: (type) => offersMove(offers, type),
    electionTicks: offers.ticks ? electionTicksOf(offers) : 0,
    hasLateWrites: offers.writesLater === true,
    hasLateApplies: offers.appliesLater === true,
    hasHandoverAnywhere: offers.handoverAnywhere === true,
    view: (server) => viewOf(hosts[server] as AdapterHost, members),
    makeMove: (move) => world.apply(mayStop(move)),
    deliver: (packet) => world.deliver(packet),
    fieldsOf: ({ logged }) => logged,
  };
}

function viewOf(host: AdapterHost, members: Members): ServerView {
  const { state } = host;
  return {
    isUp: host.isUp,
    role: state.isPreCandidate ? "PreCandidate" : (state.role as ServerView["role"]),
    term: state.term,
    lastIndex: state.lastIndex,
    commitIndex: state.commitIndex,
    applied: host.applied,
    snapshotIndex: state.snapshotIndex,
    pendingWrites: host.pendingWrites,
    pendingApplies: host.pendingApplies,
    voters: host.voters,
    learners: members.lastInLog(host).learners,
    membership: membershipOf(host, members),
    change: changeOf(host, members),
    unappliedChanges: members.countUnapplied(host),
  };
}

function membershipOf(host: AdapterHost, members: Members): ServerView["membership"] {
  const { id } = host;
  const inUse = members.inUse(host);
  if (inUse.voterSets.some((voters) => voters.includes(id)))
    return host.voters.includes(id) ? "voter" : "leaving";
  return inUse.members.includes(id) ? "learner" : "outside";
}

function changeOf(host: AdapterHost, members: Members): ServerView["change"] {
  const { index, voterSets } = members.lastInLog(host);
  if (index > host.state.commitIndex) return "appended";
  if (index > host.applied) return "committed";
  return voterSets.length > 1 ? "joint" : "none";
}
