/** Diagnoses a rejected step about terms, votes or leadership, by the name of the false guard. */
import { NOBODY, voterSets } from "../search/safe-raft/state.ts";
import { type CallContext, type Diagnosers, type Diagnosis, namesOf, votersOf } from "./context.ts";

/** The server is in a lower term than before: after a restart, or without one. */
function termGoesBack(context: CallContext): Diagnosis {
  const { who, server } = context;
  const [newTerm] = context.args;
  const vote =
    server.vote === NOBODY ? "" : `, where it had voted for ${namesOf(context, [server.vote])}`;
  const facts = `${who} was in term ${server.term}${vote}. Now it is in term ${newTerm}.`;
  const store = "store its term and vote before it sends a message, and read them at a restart";
  const evidence = server.hasLed ? "Its election" : "A message or an election";
  const withTerm = `${facts} ${evidence} had shown term ${server.shownTerm}.`;
  const fits = server.vote === server.id ? "campaignsBeforeStoring" : undefined;
  if (context.call.isRestart) return ["RecoveredCurrentTerm", withTerm, store, fits];
  return ["TermGrows", facts, `stay in term ${server.term}`];
}

function voteText(context: CallContext, verb: "had" | "has" = "had"): string {
  return `${context.who} ${verb} voted for ${namesOf(context, [context.server.vote])} in term ${context.server.term}.`;
}

/** The server has a second vote in a term. The rule depends on how that came about. */
function voteChanges(context: CallContext): Diagnosis {
  const { who, server, call } = context;
  const store = "store its vote before it sends a message, and read it at a restart";
  if (call.isRestart) return ["RecoveredVotedFor", voteText(context), store];
  if (call.state.votedFor === who)
    return ["TermOfElection", voteText(context), `begin term ${server.term + 1} for an election`];
  const keep = `keep its vote for ${namesOf(context, [server.vote])} until a larger term`;
  return ["VoteIsFree", voteText(context), `${keep}, and reject other candidates`];
}

/** Applies if the server accepted a request whose term is not the server's term. */
export function requestOfOtherTerm({ who, server, received }: CallContext): Diagnosis | null {
  if (!received?.type.endsWith("Request") || received.term === server.term) return null;
  const facts = `The request is of term ${received.term}, and ${who} is in term ${server.term}.`;
  if (received.term < server.term)
    return ["TermIsStale", facts, "reject the request, and change nothing"];
  return ["TermIsLarger", facts, `adopt term ${received.term} before it accepts the request`];
}

/** The server sent a vote that its votedFor does not have. */
function voteNotRecorded(context: CallContext): Diagnosis {
  if (context.server.vote !== NOBODY)
    return ["VoteIsFree", voteText(context), "reject the request"];
  const facts = `${context.who} granted a vote, and its votedFor is still nobody.`;
  return ["VoteIsRecorded", facts, "store votedFor before it grants the vote"];
}

function logEndText({ who, server }: CallContext): string {
  return `${who}'s log ends at index ${server.lastIndex} in term ${server.termAt(server.lastIndex)}.`;
}

/** The server voted for a candidate whose log is behind its own. */
function logIsBehind(context: CallContext): Diagnosis {
  const ask = context.step?.message;
  const facts = `The candidate's log ends at index ${ask?.index} in term ${ask?.indexTerm}. ${logEndText(context)}`;
  const compare = "compare the last terms first, and then the lengths";
  return ["LogIsUpToDate", facts, `reject the request: ${compare}`];
}

/** The server asks for votes, or leads, without an election of its own in this term. */
function notCandidate(context: CallContext): Diagnosis {
  const { who, server } = context;
  const should = "begin an election in a new term, with its own vote";
  if (server.vote !== server.id) return ["LeaderVotedForItself", voteText(context, "has"), should];
  const facts = `${who} is not a candidate of term ${server.term}: it has begun no election in it, or has given that election up.`;
  return ["IsCandidate", facts, should];
}

/** Applies if this call received a vote response that must not count. */
function miscountedVote({ who, server, received }: CallContext): Diagnosis | null {
  if (received?.type !== "RequestVoteResponse") return null;
  const { from, term, voteGranted } = received;
  if (voteGranted === false)
    return [
      "VoteIsGranted",
      `${from} did not grant its vote.`,
      "count only votes that are granted",
    ];
  const facts = `The vote of ${from} is of term ${term}, and ${who} is in term ${server.term}.`;
  return term === server.term
    ? null
    : ["VoteIsOfThisTerm", facts, "count only votes of its own term"];
}

function voteNeverReceived(context: CallContext): Diagnosis {
  const facts = `${context.who} counts a vote of ${namesOf(context, context.args)}, and has received none in term ${context.server.term}.`;
  return ["VoteIsOfThisTerm", facts, "begin each election with its own vote alone"];
}

/**
 * The server leads without a quorum. It looks for the usual causes: its own vote, a vote counted
 * twice, or one that must not count.
 */
function tooFewVotes(context: CallContext): Diagnosis {
  const { who, server, received, earlier } = context;
  const { rule, text } = votersOf(context, server.votes);
  const facts = `In term ${server.term}, ${who} has the votes of ${namesOf(context, server.votes)}. ${text}`;
  const own = `${facts} ${who} has not voted for itself.`;
  // A missing own vote is the cause only if the server is a voter.
  if (server.vote !== server.id && voterSets(server.configuration()).flat().includes(server.id))
    return ["LeaderVotedForItself", own, "record its own vote before it counts it"];
  // Null if this call received no vote. No earlier vote then matches.
  const voter = received?.voteGranted === true ? received.from : null;
  const twice = `${facts} ${who} heard ${voter}'s vote twice: a voter counts once.`;
  const wasHeardBefore = earlier.some(
    ({ received: it }) => it?.voteGranted && it.from === voter && it.term === server.term,
  );
  if (wasHeardBefore) return [rule, twice, `count ${voter}'s vote once`];
  const fits = rule === "CountsPeer" ? "lateSnapshotResetsMembers" : undefined;
  return (
    miscountedVote(context) ?? [rule, facts, "lead only when a majority has voted for it", fits]
  );
}

/** Applies if a leader has moved to a later term, and is still logged as leader. */
function staysLeader({ who, server, before, call }: CallContext): Diagnosis | null {
  const stays =
    before.role === "Leader" && call.state.role === "Leader" && before.term !== server.term;
  const facts = `${who} led term ${before.term}, and stayed leader in term ${server.term}.`;
  return stays ? ["RoleInLargerTerm", facts, "become a follower"] : null;
}

export const ELECTION_DIAGNOSERS: Diagnosers = {
  TermGrows: termGoesBack,
  HasWholeLog(context) {
    const { call, before, server } = context;
    const resumes = call.isRestart && before.role === "Leader" && call.state.role === "Leader";
    const facts = `${context.who} leads term ${context.server.term} again, and its log has changed since it led. ${logEndText(context)}`;
    return [
      "HasWholeLog",
      facts,
      "begin an election in a new term, or store each entry before it sends it",
      resumes && server.lastIndex < before.lastIndex ? "resumesWithoutSent" : undefined,
    ];
  },
  StoresCommands: ({ who }) => [
    "StoresCommands",
    `${who} is a witness, and it leads.`,
    "never begin an election",
  ],
  MaySendSnapshot: ({ who }) => [
    "StoresCommands",
    `${who} is a witness, and it sent a snapshot.`,
    "leave that to the leader",
  ],
  VoteIsFree: voteChanges,
  VoteIsRecorded: [requestOfOtherTerm, voteNotRecorded],
  LogIsUpToDate: logIsBehind,
  IsCandidate: [staysLeader, notCandidate],
  MayElect: [staysLeader, tooFewVotes],
  VoteIsGranted: [miscountedVote, voteNeverReceived],
  TermOfElection({ who, server }) {
    const facts = `${who} has an entry of term ${server.term}, so that term has had a leader.`;
    return ["TermOfElection", facts, "begin a new term for an election"];
  },
  ClaimsOwnLog(context) {
    const [, lastLogIndex, lastLogTerm] = context.args;
    const facts = `The request says index ${lastLogIndex} in term ${lastLogTerm}. ${logEndText(context)}`;
    return ["ClaimsOwnLog", facts, "send the index and the term of its last entry"];
  },
  ContinuesStart: ({ who, server }) => [
    "ContinuesStart",
    `${who} lacks an entry that was committed in the initial states, or they show that term ${server.term} had a leader already.`,
    "Check that the initial states of all servers are logged, and are of one moment.",
  ],
  IsLeader: ({ who, server, call }) => [
    "FollowersIssueNoRequests",
    `${who} sent AppendEntries as a ${(call.state.role ?? server.role).toLowerCase()} of term ${server.term}.`,
    "check that it still leads before it sends entries or heartbeats",
  ],
};
