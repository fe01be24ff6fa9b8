/** The steps that change a server's term, vote and role. */
import { type PastTerm, type Server, Term } from "./cluster.ts";
import { hear } from "./receiving.ts";
import { type Message, NOBODY } from "./state.ts";

/** A line may show a message of one of so many earlier terms of its server. */
const MAX_PAST_TERMS = 256;

export function raiseTerm(s: Server, term: number): void {
  if (term === s.term) return;
  pastOf(s).owed = new Map(
    [...s.heard.owed].map(([to, index]) => [to, Math.min(index, s.confirmed)]),
  );
  if (s.role === "Leader") pastOf(s).asLeader = s.cluster.spec.now;
  pastOf(s).end = s.cluster.spec.now;
  s.take("RaiseTerm", term);
  s.heard = new Term();
  for (const { message, from } of s.early.splice(0)) hear(s, message, from);
}

export function stepDown(s: Server): void {
  if (s.role === "Leader") pastOf(s).asLeader = s.cluster.spec.now;
  if (s.role !== "Follower") s.take("StepDown");
}

function pastOf({ past, term }: Server): PastTerm {
  const known = past.get(term) ?? {};
  past.set(term, known);
  if (past.size > MAX_PAST_TERMS) past.delete(past.keys().next().value as number);
  return known;
}

/** Votes and requests for them are sent as soon as the spec allows. A line may show them later. */
export function recordVote(s: Server, vote: number): void {
  const isNew = vote !== s.vote;
  if (isNew && s.vote !== NOBODY && vote === s.heard.leader?.from) {
    s.use("ClaimLeader", s.heard.leader.message, vote);
    s.cluster.notes.add("LeaderAsVote");
    return;
  }
  if (isNew) s.take("RecordVote", vote);
  if (isNew && vote === s.id) campaign(s);
  const ask = s.heard.asks.get(vote);
  const route =
    ask && s.cluster.servers[vote - 1]?.inbox.route("RequestVoteResponse", s.id, s.term);
  if (ask === undefined || route === undefined || route.ready !== undefined) return;
  if (s.holds("LogIsUpToDate", ask.value)) {
    route.ready = s.use("GrantVote", ask) as Message;
  } else if (isNew) s.cluster.notes.add("LogIsUpToDate");
}

/** Begins the election of this term, unless the server has done so. */
export function campaign(s: Server): void {
  if (s.campaigned >= s.term) return;
  s.take("Campaign");
  for (const { id, inbox } of s.cluster.servers) {
    const ask = s.take("AskForVote", id);
    inbox.route("RequestVoteRequest", s.id, s.term).ready = ask;
    if (id === s.id) s.heard.asks.set(id, ask);
  }
}

export function lead(s: Server): void {
  if (s.role === "Leader") return;
  s.take("Lead");
  s.cluster.leaders++;
}
