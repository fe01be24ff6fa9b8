/** The steps that change a server's term, vote and role. */
import { ReceivedInTerm, type Server } from "./cluster.ts";
import { commitUpTo } from "./commits.ts";
import { pastOf, recordHiddenVote } from "./past-terms.ts";
import { hear } from "./receiving.ts";
import { NOBODY } from "./state.ts";

export function raiseTerm(s: Server, term: number): void {
  if (term === s.term) return;
  pastOf(s).owed = new Map(
    [...s.heard.owed].map(([to, index]) => [to, Math.min(index, s.confirmed)]),
  );
  if (s.role === "Leader") stepDown(s);
  pastOf(s).end = s.cluster.spec.now;
  pastOf(s).heard = s.heard;
  s.take("RaiseTerm", term);
  s.heard = new ReceivedInTerm();
  for (const { message, from } of s.early.splice(0)) hear(s, message, from);
}

/** @param kept how much of its log a leader may have committed without logging it */
export function stepDown(s: Server, kept = s.lastIndex): void {
  if (s.hidesCommitIndex) commitUpTo(s, kept);
  if (s.role === "Leader") pastOf(s).asLeader = s.cluster.spec.now;
  if (s.role !== "Follower") s.take("StepDown");
}

/** Remembers the first moment at which the vote could be sent. A line may show it later, or never. */
export function recordVote(s: Server, vote: number): void {
  if (vote !== s.vote) recordHiddenVote(s, vote, s.term);
  const isNew = vote !== s.vote;
  if (isNew && s.vote !== NOBODY && vote === s.heard.leader?.from) {
    s.use("ClaimLeader", s.heard.leader.message, vote);
    s.cluster.notes.add("LeaderAsVote");
    return;
  }
  if (isNew) {
    s.take("RecordVote", vote);
    pastOf(s).asked = undefined;
  }
  if (isNew && vote === s.id) campaign(s);
  const ask = s.heard.asks.get(vote);
  const isAsked = ask !== undefined || (vote === s.id && s.role === "Candidate");
  if (!isAsked || pastOf(s).asVoter?.has(vote)) return;
  if (ask === undefined || s.holds("LogIsUpToDate", ask.value)) {
    const past = pastOf(s);
    past.asVoter = (past.asVoter ?? new Map()).set(vote, { ...s.cluster.spec.now, ask });
  } else if (isNew) s.cluster.notes.add("LogIsUpToDate");
}

/** Begins the election of this term, unless the server has done so. */
export function campaign(s: Server): void {
  if (Math.min(s.campaigned, s.keepsCampaignsUpTo) >= s.term) return;
  s.take("Campaign");
  s.keepsCampaignsUpTo = Number.POSITIVE_INFINITY;
  pastOf(s).asCandidate = s.cluster.spec.now;
}

export function lead(s: Server): void {
  if (s.role === "Leader") return;
  if (s.hasLed) {
    s.take("Resume");
    pastOf(s).asLeader = undefined;
    s.cluster.notes.add("LeaderResumes");
    return;
  }
  s.take("Lead");
  s.cluster.leaders++;
}
