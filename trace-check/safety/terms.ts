/** The steps that change a server's term, vote and role. */
import { type Cluster, type PastTerm, type Server, Term } from "./cluster.ts";
import { hear } from "./receiving.ts";
import { type Message, NOBODY } from "./state.ts";

/** A line may show a message of one of so many earlier terms of its server. */
const MAX_PAST_TERMS = 256;

export function raiseTerm(cluster: Cluster, s: Server, term: number): void {
  if (term === s.term) return;
  const { spec } = cluster;
  pastOf(s).owed = new Map(
    [...s.heard.owed].map(([to, index]) => [to, Math.min(index, s.confirmed)]),
  );
  if (s.role === "Leader") pastOf(s).asLeader = spec.now;
  pastOf(s).end = spec.now;
  spec.take("RaiseTerm", s.id, term);
  s.heard = new Term();
  for (const { message, from } of s.early.splice(0)) hear(cluster, s, message, from);
}

export function stepDown({ spec }: Cluster, s: Server): void {
  if (s.role === "Leader") pastOf(s).asLeader = spec.now;
  if (s.role !== "Follower") spec.take("StepDown", s.id);
}

function pastOf({ past, term }: Server): PastTerm {
  const known = past.get(term) ?? {};
  past.set(term, known);
  if (past.size > MAX_PAST_TERMS) past.delete(past.keys().next().value as number);
  return known;
}

/** Votes and requests for them are sent as soon as the spec allows. A line may show them later. */
export function recordVote(cluster: Cluster, s: Server, vote: number): void {
  const { spec } = cluster;
  const isNew = vote !== s.vote;
  if (isNew && s.vote !== NOBODY && vote === s.heard.leader?.from) {
    spec.use("ClaimLeader", s.id, s.heard.leader.message, vote);
    cluster.notes.add("LeaderAsVote");
    return;
  }
  if (isNew) spec.take("RecordVote", s.id, vote);
  if (isNew && vote === s.id) campaign(cluster, s);
  const ask = s.heard.asks.get(vote);
  const route = ask && cluster.servers[vote - 1]?.inbox.route("RequestVoteResponse", s.id, s.term);
  if (ask === undefined || route === undefined || route.ready !== undefined) return;
  if (spec.holds("LogIsUpToDate", s.id, ask.value)) {
    route.ready = spec.use("GrantVote", s.id, ask) as Message;
  } else if (isNew) cluster.notes.add("LogIsUpToDate");
}

/** Begins the election of this term, unless the server has done so. */
export function campaign({ spec, servers }: Cluster, s: Server): void {
  if (s.campaigned >= s.term) return;
  spec.take("Campaign", s.id);
  for (const { id, inbox } of servers) {
    const ask = spec.send("AskForVote", s.id, id);
    inbox.route("RequestVoteRequest", s.id, s.term).ready = ask;
    if (id === s.id) s.heard.asks.set(id, ask);
  }
}

export function lead(cluster: Cluster, s: Server): void {
  if (s.role === "Leader") return;
  cluster.spec.take("Lead", s.id);
  cluster.leaders++;
}
