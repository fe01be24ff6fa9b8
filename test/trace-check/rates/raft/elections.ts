/** Votes and pre-votes. */
import { lead } from "./leader.ts";
import type { Server } from "./server.ts";
import type { Ask, Message, Vote } from "./types.ts";

export function campaign(server: Server, type: Ask["type"]): void {
  const { state, name } = server;
  const term = state.term + 1;
  server.resetTimer();
  if (type === "PreVote") server.preVotes = [name];
  else {
    server.follow(term);
    state.vote = name;
    state.role = "Candidate";
    server.votes = [name];
  }

  const lastLogIndex = state.log.length;
  for (const peer of server.peers)
    server.send(peer, { type, term, lastLogIndex, lastLogTerm: server.termAt(lastLogIndex) });
  if (server.world.names.length === 1 && type === "RequestVote") lead(server);
}

export function answerPreVote(server: Server, ask: Message<Ask>): void {
  const voteGranted = ask.term > server.state.term && !server.leads && isUpToDate(server, ask);
  server.send(ask.from, { type: "PreVoteReply", voteGranted }, ask);
}

export function answerRequestVote(server: Server, ask: Message<Ask>): void {
  const { state, world } = server;
  const ignoresVote = world.bug === "votesTwice" && state.role === "Follower";
  const isFree = (state.vote ?? ask.from) === ask.from || ignoresVote;
  const voteGranted = ask.term === state.term && isFree && isUpToDate(server, ask);
  if (voteGranted) {
    state.vote = ask.from;
    server.resetTimer();
  }
  server.send(ask.from, { type: "RequestVoteReply", voteGranted }, ask);
}

export function countPreVote(server: Server, vote: Message<Vote>): void {
  const { preVotes, state } = server;
  if (preVotes === null || !vote.voteGranted || vote.answers?.term !== state.term + 1) return;

  preVotes.push(vote.from);
  if (server.hasMajority((it) => preVotes.includes(it))) campaign(server, "RequestVote");
}

export function countVote(server: Server, vote: Message<Vote>): void {
  const { state, votes, world } = server;
  if (state.role !== "Candidate" || !vote.voteGranted) return;
  if (vote.term !== state.term && world.bug !== "countsOldVote") return;

  votes.push(vote.from);
  const repeats = world.bug === "countsVoteTwice" ? votes.length - new Set(votes).size : 0;
  if (server.hasMajority((it) => votes.includes(it), repeats)) lead(server);
}

function isUpToDate(server: Server, { lastLogIndex, lastLogTerm }: Ask): boolean {
  const { bug } = server.world;
  const end = server.state.log.length;
  const termsAhead = bug === "comparesLengthOnly" ? 0 : lastLogTerm - server.termAt(end);
  return bug === "votesForAnyLog" || termsAhead > 0 || (termsAhead === 0 && lastLogIndex >= end);
}
