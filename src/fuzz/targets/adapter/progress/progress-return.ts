/**
 * With the offer `stickyLeader`, a server that was cut off must not depose a working leader. For
 * example, s3 hears nothing, and its timer elapses again and again. Then its pre-votes arrive, before
 * any heartbeat has reached it. The others must reject them, so that s3 begins no new term.
 */
import { electionTicksOf } from "../protocol/offers.ts";
import { describeStall, type Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import type { Packet } from "../world/move-record.ts";
import type { Phase } from "./phase.ts";
import { canDoWithout } from "./quorums.ts";
import { awaitSteadyLeader } from "./steady-leader.ts";

/** The property of spec/extensions/RaftPreVote.tla. */
export const NEW_TERMS_HAVE_CAUSE = "NewTermsHaveCause";

/** In election timeouts: how long the server is cut off, and how long only its pre-votes get through. */
const TIMEOUTS = { away: 1.5, back: 2 };

/** Nobody writes meanwhile, so the server's log is as good as that of the others. */
export async function expectReturnToDeposeNobody(phase: Phase): Promise<void> {
  const { world, run } = phase;
  if (!world.offers.stickyLeader || world.skips.skipDemand(NEW_TERMS_HAVE_CAUSE)) return;
  const leader = await awaitSteadyLeader(phase);
  const spare = phase.followers.filter(({ id }) => canDoWithout(world, [id]));
  const away = spare[world.seed % spare.length];
  if (leader === undefined || away === undefined) return;

  const { term } = leader.state;
  const mayHaveCause = watchOthers(phase, leader, away);
  const isOver = () => mayHaveCause() || away.state.term > term;
  world.lastingFault = `Once ${leader.id} has led for a while, ${away.id} is cut off. Later its messages arrive again, but of the leader's it gets only the replies to pre-votes.`;

  run.fault = { isLost: ({ from, to }) => from === away.id || to === away.id };
  await phase.wait(TIMEOUTS.away * run.electionTimeout, isOver);
  run.fault = { isLost: (it) => it.from === leader.id && it.to === away.id && !isPreVote(it) };
  await phase.wait(TIMEOUTS.back * run.electionTimeout, isOver);

  if (!phase.goesOn || !phase.isReliable) return;
  if (!isOver() || away.state.term > term) world.situations.add("serverReturns");
  if (away.state.term <= term || mayHaveCause()) return;
  const cause: Stall = { kind: "returnDeposes", server: away.id, leader: leader.id, term };
  world.fail({
    property: NEW_TERMS_HAVE_CAUSE,
    cause,
    explanation: describeStall(cause),
    advice:
      "A server should begin a term only after a majority has granted its pre-vote. A leader, and each server that hears one, should reject that request.",
  });
}

function isPreVote({ type, logged }: Packet): boolean {
  return /pre.?(request)?.?vote/i.test(type) || (logged.preVote ?? logged.PreVote) === true;
}

/**
 * The result says whether the others may have lost their leader by themselves. A correct leader may
 * step down, and heartbeats that are nearly a timeout apart may come too late.
 */
function watchOthers({ world }: Phase, leader: AdapterHost, away: AdapterHost): () => boolean {
  const { term } = leader.state;
  const maxSilentTicks = electionTicksOf(world.offers) - 2;
  const silentTicks = new Map<AdapterHost, number>();
  let recordsSeen = world.records.length;
  let hasCause = false;

  return () => {
    for (const { host, call, received, state } of world.records.slice(recordsSeen)) {
      if (host === away || !world.members.isServedBy(leader, host)) continue;
      if (received?.from === leader.id) silentTicks.set(host, 0);
      if (call?.do === "tick" && host !== leader)
        silentTicks.set(host, (silentTicks.get(host) ?? 0) + 1);

      const role = host === leader ? "Leader" : "Follower";
      const hasChanged = state !== undefined && (state.term !== term || state.role !== role);
      const mayForget = call?.do === "timeout" || (silentTicks.get(host) ?? 0) > maxSilentTicks;
      hasCause ||= hasChanged || mayForget;
    }
    recordsSeen = world.records.length;
    return hasCause;
  };
}
