/** The steps that change a server's term, vote and role. */

import type { Call } from "../../read/handlers/call.ts";
import { ReceivedInTerm, type Server } from "./cluster.ts";
import { commitUpTo } from "./commits.ts";
import { hear } from "./hearing.ts";
import { pastOf, recordUnloggedVote } from "./past-terms.ts";
import { NOBODY } from "./state.ts";

/**
 * Moves the server to a term. Later lines may still show messages of the old term, so its last
 * moment is kept. Then the messages arrive that waited for the new term.
 */
export function raiseTerm(server: Server, term: number): void {
  if (term === server.term) return;
  pastOf(server).owed = new Map(
    [...server.heard.owed].map(([to, index]) => [to, Math.min(index, server.confirmed)]),
  );
  if (server.role === "Leader") stepDown(server);
  pastOf(server).end = server.cluster.spec.now;
  pastOf(server).heard = server.heard;
  server.take("RaiseTerm", term);
  server.heard = new ReceivedInTerm();
  for (const { message, from } of server.early.splice(0)) hear(server, message, from);
}

/**
 * Makes the server a follower. A leader whose lines omit commitIndex first commits all that it may,
 * because it cannot do so later.
 *
 * @param kept how much of its log it may have committed without logging that
 */
export function stepDown(server: Server, kept = server.lastIndex): void {
  if (server.omitsCommitIndex) commitUpTo(server, kept);
  if (server.role === "Leader") pastOf(server).asLeader = server.cluster.spec.now;
  if (server.role !== "Follower") server.take("StepDown");
}

/** Makes `vote` the server's vote. The spec allows no second vote in a term. */
export function recordVote(server: Server, vote: number): void {
  if (vote !== server.vote) recordUnloggedVote(server, vote, server.term);
  // Compare again: `recordUnloggedVote` may just have set the vote.
  const isNew = vote !== server.vote;
  // Some programs write the leader of the term into votedFor. The vote itself stays.
  if (isNew && server.vote !== NOBODY && vote === server.heard.leader?.from) {
    server.use("ClaimLeader", server.heard.leader.message, vote);
    server.cluster.notes.add("LeaderAsVote");
    return;
  }
  if (isNew) {
    server.take("RecordVote", vote);
    pastOf(server).asked = undefined;
  }
  if (isNew && vote === server.id) campaign(server);
  noteGrantable(server, vote, isNew);
}

/** Remembers the first moment at which a vote could be sent. A line may show it later, or never. */
function noteGrantable(server: Server, vote: number, isNew: boolean): void {
  const voteRequest = server.heard.voteRequests.get(vote);
  // A candidate's vote for itself needs no request. It is stored with `ask` undefined.
  const isAsked = voteRequest !== undefined || (vote === server.id && server.role === "Candidate");
  if (!isAsked || pastOf(server).asVoter?.has(vote)) return;
  // A vote for a log that is behind may be recorded, but not sent. So it gets a note, and no
  // moment.
  if (voteRequest === undefined || server.holds("LogIsUpToDate", voteRequest.value)) {
    const past = pastOf(server);
    past.asVoter = (past.asVoter ?? new Map()).set(vote, {
      ...server.cluster.spec.now,
      voteRequest,
    });
  } else if (isNew) server.cluster.notes.add("LogIsUpToDate");
}

/** Begins the election of this term, unless the server has done so. */
export function campaign(server: Server): void {
  if (Math.min(server.campaigned, server.keepsCampaignsUpTo) >= server.term) return;
  server.take("Campaign");
  server.keepsCampaignsUpTo = Number.POSITIVE_INFINITY;
  pastOf(server).asCandidate = server.cluster.spec.now;
}

/**
 * The search begins an election as soon as a server votes for itself, and a change of the log ends
 * it. That is only the search's choice while the server has asked nobody. So it begins again here.
 */
export function campaignAgain(server: Server): void {
  const { asCandidate, hasAsked } = pastOf(server);
  if (server.role !== "Follower" || asCandidate === undefined || hasAsked || server.hasLed) return;

  server.cluster.spec.withdrawCampaign(asCandidate, server.id, server.term - 1);
  campaign(server);
}

/**
 * Makes the server the leader of its term: by its votes, or again if it has led this term before.
 */
export function lead(server: Server): void {
  if (server.role === "Leader") return;
  // Only the allowed loss of a term makes its leader a candidate of it again. That is a new election.
  if (server.hasLed && server.role !== "Candidate") {
    server.take("Resume");
    pastOf(server).asLeader = undefined;
    server.cluster.notes.add("LeaderResumes");
    return;
  }
  campaignAgain(server);
  server.take("Lead");
  server.cluster.leaders++;
}

/** The vote that the server has, or else the one that the call's messages of this term show. */
export function voteInMessages(server: Server, { sent }: Call): number {
  if (server.vote !== NOBODY) return server.vote;
  for (const { type, term, to, voteGranted } of sent) {
    if (term !== server.term) continue;
    if (type === "RequestVoteRequest") return server.id;
    if (voteGranted === true) return server.cluster.idOf(to);
  }
  return NOBODY;
}
