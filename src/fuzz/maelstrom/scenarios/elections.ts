/** Fault scenarios for the rules of Figure 2 about terms and votes. */
import { type Choice, MAX_DELAY, NONE } from "../network.ts";
import type { Moment } from "../observer.ts";
import { ALL, across, isCampaign, isVote, ofKind } from "./choices.ts";
import type { Nemesis } from "./nemesis.ts";

export async function stopAfterVote(nemesis: Nemesis): Promise<void> {
  nemesis.block(across([nemesis.leader]));
  const vote = await nemesis.next((moment) => isVote(moment) && moment.event === "received", {
    withinTimeouts: 4,
  });
  if (vote === null) return;
  nemesis.stage.observer.cases.afterVote++;
  await nemesis.stop(vote.to);
  await nemesis.newLeader();
}

/** Votes arrive when their candidate has begun its next election. */
export async function lateVotes(nemesis: Nemesis): Promise<void> {
  const { network } = nemesis.stage;
  nemesis.block(across([nemesis.leader]));
  network.hold(({ gist }) => gist?.kind === "RequestVoteResponse");
  const vote = await nemesis.next(isVote, { withinTimeouts: 4 });
  if (vote === null) return;
  // Without rivals, the same server campaigns again.
  nemesis.block(({ gist }) => gist?.kind.endsWith("Request") === true);
  await nemesis.next((moment) => isCampaign(moment) && moment.from === vote.to, {
    withinTimeouts: MAX_DELAY,
  });
  network.hold(NONE);
  await nemesis.sleep(0.1, 0.2);
}

/** Only these servers do not hear the leader. So one of them campaigns while all other votes are free. */
async function campaignFirst(nemesis: Nemesis, servers: readonly string[]): Promise<void> {
  nemesis.block(({ to, gist }) => servers.includes(to) && gist?.kind.endsWith("Request") === true);
  await nemesis.next(({ kind }) => kind === "RequestVoteResponse", { withinTimeouts: 3 });
}

/** A bare majority commits entries. Then only servers that lack them may ask for votes. */
export async function favourShortLog(nemesis: Nemesis): Promise<void> {
  const leader = nemesis.leader;
  const behind = nemesis.followers(nemesis.stage.nodes.names.length - nemesis.majority);
  nemesis.block(across(behind));
  await nemesis.entriesAcknowledged(leader);
  await nemesis.sleep(0.2, 0.5);
  await campaignFirst(nemesis, behind);
  nemesis.block(
    (packet) =>
      across([leader])(packet) ||
      (packet.gist?.kind === "RequestVoteRequest" && !behind.includes(packet.from)),
  );
  await nemesis.next((moment) => moment.kind === "RequestVoteResponse", { withinTimeouts: 4 });
  await nemesis.sleep(0.2, 1);
}

/** Only a replaced leader may ask for votes. Its log is the longest, but ends in an old term. */
export async function favourOldLog(nemesis: Nemesis): Promise<void> {
  const old = await nemesis.diverge({ lost: 5, kept: nemesis.stage.random.between(1, 3) });
  if (old === null) return;
  await campaignFirst(nemesis, [old]);
  nemesis.favour(old);
  if (await nemesis.awaitCampaign(old)) await nemesis.sleep(0.2, 0.4);
}

/**
 * Nobody hears the leader, so the followers campaign. All their requests are held.
 *
 * @returns the requests to the leader of the first term that has enough of them, the latest first
 */
async function holdCampaigns(
  nemesis: Nemesis,
  isComplete = (requests: readonly Moment[]) => requests.length > 1,
): Promise<readonly Moment[]> {
  const { leader } = nemesis;
  nemesis.block(ALL);
  nemesis.stage.network.hold(ofKind("RequestVoteRequest"));
  const byTerm = new Map<number, readonly Moment[]>();
  const completesTerm = (moment: Moment) => {
    if (!isCampaign(moment) || moment.to !== leader) return false;
    const others = byTerm.get(moment.term)?.filter(({ from }) => from !== moment.from) ?? [];
    byTerm.set(moment.term, [moment, ...others]);
    return isComplete([moment, ...others]);
  };
  const last = await nemesis.next(completesTerm, { withinTimeouts: 5 });
  return (last && byTerm.get(last.term)) ?? [];
}

/** Releases one held RequestVote. @returns whether the vote is granted */
async function ask(
  nemesis: Nemesis,
  { from, to, term }: Pick<Moment, "from" | "to" | "term">,
): Promise<boolean> {
  const isChosen: Choice = (it) => it.from === from && it.to === to && it.gist?.term === term;
  nemesis.block((it) => !isChosen(it) && (it.from !== to || !it.gist?.isPositive));
  nemesis.stage.network.hold((it) => ofKind("RequestVoteRequest")(it) && !isChosen(it));
  const reply = await nemesis.next(
    (it) =>
      it.event === "sent" && it.kind === "RequestVoteResponse" && it.from === to && it.to === from,
    { withinTimeouts: 1 },
  );
  return reply?.isPositive === true;
}

/** Two candidates ask one voter, which may restart between them. */
async function askTwice(nemesis: Nemesis, [first, second]: readonly Moment[]): Promise<void> {
  if (first === undefined || second === undefined) return;
  if ((await ask(nemesis, first)) && (await nemesis.restartAtRandom(first.to)))
    nemesis.stage.observer.cases.restartAfterVote++;
  await ask(nemesis, second);
}

/** The old leader learns the term of this campaign from the reply to a heartbeat, and has no vote in it. */
async function teachTerm(nemesis: Nemesis, { from, to, term }: Moment): Promise<void> {
  nemesis.block((it) => ![it.from, it.to].every((server) => server === from || server === to));
  await nemesis.next((it) => it.event === "received" && it.to === to && it.term >= term, {
    withinTimeouts: 1,
  });
  // The reply must be handled before the next request.
  await nemesis.sleep(0.04, 0.04);
}

/** Two candidates with equal logs ask the old leader. It learns their term from the first. */
export async function rivals(nemesis: Nemesis): Promise<void> {
  await nemesis.settle();
  await askTwice(nemesis, await holdCampaigns(nemesis));
}

/** Like `rivals`, but the voter knows the term already from a reply. */
export async function rivalsAfterReply(nemesis: Nemesis): Promise<void> {
  await nemesis.settle();
  const requests = await holdCampaigns(nemesis);
  if (requests[0] !== undefined) await teachTerm(nemesis, requests[0]);
  await askTwice(nemesis, requests);
}

/** Like `rivals`, but the voter knows the term already from a third candidate, whose log is too short. */
export async function rivalsAfterRejection(nemesis: Nemesis): Promise<void> {
  const leader = await nemesis.settle();
  const behind = nemesis.followers(1);
  nemesis.block(across(behind));
  await nemesis.entriesAcknowledged(leader);
  await nemesis.sleep(0.1, 0.1);
  const isBehind = ({ from }: Moment) => behind.includes(from);
  const requests = await holdCampaigns(nemesis, (all) => all.length > 2 && all.some(isBehind));
  for (const request of requests.filter(isBehind)) await ask(nemesis, request);
  await askTwice(
    nemesis,
    requests.filter((request) => !isBehind(request)),
  );
}

/** One of two candidates wins. The other requests arrive when all have heard from it. It may restart first. */
export async function rivalsAfterLeader(nemesis: Nemesis): Promise<void> {
  const { network } = nemesis.stage;
  await nemesis.settle();
  const [winner, loser] = await holdCampaigns(nemesis);
  if (winner === undefined || loser === undefined) return;
  nemesis.block(NONE);
  network.hold(
    (it) => ofKind("RequestVoteRequest")(it) && (it.from !== winner.from || it.to === loser.from),
  );
  await nemesis.newLeader();
  await nemesis.sleep(0.1, 0.2);
  await nemesis.restartAtRandom(winner.from);
  network.hold(NONE);
  await nemesis.sleep(0.1, 0.2);
}

/** A candidate has voted for itself, and may restart. Then its rival asks it. */
export async function askCandidate(nemesis: Nemesis): Promise<void> {
  await nemesis.settle();
  const [candidate, rival] = await holdCampaigns(nemesis);
  if (candidate === undefined || rival === undefined) return;
  await nemesis.restartAtRandom(candidate.from);
  await ask(nemesis, { ...rival, to: candidate.from });
}

/** A request of an old term reaches a server that has not voted in its new term. */
export async function askInOldTerm(nemesis: Nemesis): Promise<void> {
  await nemesis.settle();
  const [first] = await holdCampaigns(nemesis, () => true);
  if (first === undefined) return;
  const later = await nemesis.awaitCampaign(first.from, first.term);
  if (later !== null) await teachTerm(nemesis, { ...later, to: first.to });
  await ask(nemesis, first);
}

/** The largest minority is cut off. Its candidates get one vote too few, in several terms. */
export async function withholdVotes(nemesis: Nemesis): Promise<void> {
  await nemesis.settle();
  const side = nemesis.followers(nemesis.majority - 1);
  nemesis.block(across(side));
  await nemesis.sleep(2.5, 3.5);
}
