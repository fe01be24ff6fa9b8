/** Why a step about terms, votes or leadership was refused: by the name of its false guard. */
import { NOBODY, voterSets } from "../../safety/state.ts";
import { type Diagnosis, namesOf, type Scene, type Suspects, votersOf } from "./scene.ts";

function termGoesBack(scene: Scene): Diagnosis {
  const { who, s, call, args } = scene;
  const vote = s.vote === NOBODY ? "" : `, where it had voted for ${namesOf(scene, [s.vote])}`;
  const facts = `${who} was in term ${s.term}${vote}. Now it is in term ${args[0]}.`;
  if (!call.isRestart) return ["TermGrows", facts, `It should stay in term ${s.term}.`];
  return [
    "RecoveredCurrentTerm",
    facts,
    "It should store its term and vote before it sends a message, and read them at a restart.",
  ];
}

function voteChanges(scene: Scene): Diagnosis {
  const { who, s, call } = scene;
  const first = namesOf(scene, [s.vote]);
  const facts = `${who} had voted for ${first} in term ${s.term}.`;
  if (call.isRestart)
    return [
      "RecoveredVotedFor",
      facts,
      "It should store its vote before it sends a message, and read it at a restart.",
    ];
  if (call.state.votedFor === who)
    return ["TermOfElection", facts, `It should begin term ${s.term + 1} for an election.`];
  return [
    "VoteIsFree",
    facts,
    `It should keep its vote for ${first} until a larger term, and refuse other candidates.`,
  ];
}

/** A request was obeyed in a term that is not its own. */
export function ofOtherTerm({ who, s, call: { received } }: Scene): Diagnosis | null {
  if (received === null || received.term === s.term || !received.type.endsWith("Request"))
    return null;
  const facts = `The request is of term ${received.term}, and ${who} is in term ${s.term}.`;
  if (received.term < s.term)
    return ["TermIsStale", facts, "It should refuse the request, and change nothing."];
  return [
    "TermIsLarger",
    facts,
    `It should adopt term ${received.term} before it accepts the request.`,
  ];
}

function voteNotRecorded(scene: Scene): Diagnosis {
  const { who, s } = scene;
  if (s.vote !== NOBODY) {
    const facts = `${who} had voted for ${namesOf(scene, [s.vote])} in term ${s.term}.`;
    return ["VoteIsFree", facts, "It should refuse the vote."];
  }
  const facts = `${who} granted a vote, and its votedFor is still nobody.`;
  return ["VoteIsRecorded", facts, "It should store votedFor before it grants the vote."];
}

function logIsBehind({ who, s, fault }: Scene): Diagnosis {
  const ask = fault.kind === "notEnabled" ? fault.step.message : null;
  const facts = `The candidate's log ends at index ${ask?.index} in term ${ask?.indexTerm}. ${who}'s log ends at index ${s.lastIndex} in term ${s.termAt(s.lastIndex)}.`;
  return [
    "LogIsUpToDate",
    facts,
    "It should refuse the vote: compare the last terms first, and then the lengths.",
  ];
}

function notCandidate(scene: Scene): Diagnosis {
  const { who, s, call } = scene;
  const instead = "It should begin an election in a new term, with its own vote.";
  if (s.vote !== s.id) {
    return [
      "LeaderVotedForItself",
      `${who} has voted for ${namesOf(scene, [s.vote])} in term ${s.term}.`,
      instead,
    ];
  }
  const why = call.isRestart
    ? "has restarted since it led"
    : "has already stepped down or changed its log in";
  return ["IsCandidate", `${who} ${why} term ${s.term}.`, instead];
}

/** The vote response of this call, if it must not count. */
function miscountedVote({ who, s, call: { received } }: Scene): Diagnosis | null {
  if (received?.type !== "RequestVoteResponse") return null;
  if (received.voteGranted === false)
    return [
      "VoteIsGranted",
      `${received.from} refused its vote.`,
      "It should count only votes that are granted.",
    ];
  if (received.term === s.term) return null;
  return [
    "VoteIsOfThisTerm",
    `The vote of ${received.from} is of term ${received.term}, and ${who} is in term ${s.term}.`,
    "It should count only votes of its own term.",
  ];
}

function tooFewVotes(scene: Scene): Diagnosis {
  const { who, s, call, earlier } = scene;
  const { rule, text } = votersOf(scene, s.votes);
  const facts = `In term ${s.term}, ${who} has the votes of ${namesOf(scene, s.votes)}. ${text}`;
  const isVoter = voterSets(scene.cluster.configurationOf(s)).flat().includes(s.id);
  const voter = call.received?.voteGranted === true ? call.received.from : null;
  const isRepeated = earlier.some(
    ({ received }) => received?.voteGranted && received.from === voter && received.term === s.term,
  );
  if (s.vote !== s.id && isVoter)
    return [
      "LeaderVotedForItself",
      `${facts} ${who} has not voted for itself.`,
      "It should record its own vote before it counts it.",
    ];
  if (isRepeated)
    return [
      rule,
      `${facts} ${who} heard ${voter}'s vote twice: a voter counts once.`,
      `It should count ${voter}'s vote once.`,
    ];
  return (
    miscountedVote(scene) ?? [rule, facts, "It should lead only when a majority has voted for it."]
  );
}

function staysLeader({ who, s, before, call }: Scene): Diagnosis | null {
  if (before.role !== "Leader" || call.state.role !== "Leader" || before.term === s.term)
    return null;
  return [
    "RoleInLargerTerm",
    `${who} led term ${before.term}, and stayed leader in term ${s.term}.`,
    "It should become a follower.",
  ];
}

export const ELECTIONS: Suspects = {
  TermGrows: termGoesBack,
  VoteIsFree: voteChanges,
  VoteIsRecorded: [ofOtherTerm, voteNotRecorded],
  LogIsUpToDate: logIsBehind,
  IsCandidate: [staysLeader, notCandidate],
  MayElect: [staysLeader, tooFewVotes],
  VoteIsGranted: (scene) =>
    miscountedVote(scene) ?? [
      "VoteIsOfThisTerm",
      `${scene.who} counts a vote of ${namesOf(scene, scene.args)}, and has received none in term ${scene.s.term}.`,
      "It should begin each election with its own vote alone.",
    ],
  TermOfElection: ({ who, s }) => [
    "TermOfElection",
    `${who} has an entry of term ${s.term}, so that term has had a leader.`,
    "It should begin a new term for an election.",
  ],
  ClaimsOwnLog: ({ who, s, args }) => [
    "ClaimsOwnLog",
    `The request says index ${args[1]} in term ${args[2]}. ${who}'s log ends at index ${s.lastIndex} in term ${s.termAt(s.lastIndex)}.`,
    "It should send the index and the term of its last entry.",
  ],
  ContinuesStart: ({ who, s }) => [
    "ContinuesStart",
    `${who} lacks an entry that was committed in the initial states, or they show that term ${s.term} had a leader already.`,
    "Check that the initial states of all servers are logged, and are of one moment.",
  ],
  IsLeader: ({ who, s, call }) => [
    "FollowersIssueNoRequests",
    `${who} sent AppendEntries as a ${(call.state.role ?? s.role).toLowerCase()} of term ${s.term}.`,
    "It should check that it still leads before it sends entries or heartbeats.",
  ],
};
