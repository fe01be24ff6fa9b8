/** Bugs to plant in hashicorp/raft, which the check of wire traces must find from the messages. */
import { after, before, HASHICORP_PLANTS, type Plant } from "./plants.ts";

/** Those bugs for handler traces that show without a client. */
const SHARED: Readonly<Record<string, RegExp>> = {
  "votes twice in a term": /VoteIsFree/,
  "votes for a log that is behind": /LogIsUpToDate/,
  "commits an entry of an older term": /EntryIsOfThisTerm/,
  "commits without a majority": /IsCommitted/,
  "does not compare the previous term": /PreviousTermMatches/,
};

const ELECTIONS: readonly Plant[] = [
  {
    name: "leads with one vote too few",
    rule: /IsMajority/,
    ...after(
      "raft.go",
      "if grantedVotes >= votesNeeded",
      " || isPlanted && grantedVotes == votesNeeded-1",
    ),
  },
  {
    name: "counts a rejection as a vote",
    rule: /IsMajority/,
    ...after("raft.go", "if vote.Granted", " || isPlanted"),
  },
  {
    name: "does not store its vote for itself",
    rule: /IsMajority|VoteIsFree|OneLeaderPerTerm/,
    ...after(
      "raft.go",
      "r.persistVote(req.Term, req.RPCHeader.Addr); err != nil",
      " || isPlanted && r.stable.SetUint64(keyLastVoteTerm, 0) != nil",
    ),
  },
  {
    name: "votes for a shorter log of the same term",
    rule: /LogIsUpToDate/,
    ...before(
      "raft.go",
      'lastIdx > req.LastLogIndex {\n\t\tr.logger.Warn("rejecting vote',
      "!isPlanted && ",
    ),
  },
];

const RESTARTS: readonly Plant[] = [
  {
    name: "forgets its vote in a restart",
    rule: /VoteIsFree/,
    ...after(
      "api.go",
      "r.setCurrentTerm(currentTerm)",
      "; if isPlanted { stable.SetUint64(keyLastVoteTerm, 0) }",
    ),
  },
  {
    name: "forgets its term in a restart",
    rule: /KeepsShownTerm/,
    ...before(
      "api.go",
      "r.setCurrentTerm(currentTerm)",
      "if isPlanted { currentTerm = lastLog.Term }; ",
    ),
  },
  {
    name: "loses its last entry in a restart",
    rule: /KeepsPromise|LogIsUpToDate/,
    ...before(
      "api.go",
      "var lastLog Log",
      "if isPlanted && logs.GetLog(lastIndex-1, new(Log)) == nil { logs.DeleteRange(lastIndex, lastIndex); lastIndex-- }; ",
    ),
  },
];

const FOLLOWERS: readonly Plant[] = [
  {
    name: "accepts entries of an older term",
    rule: /KeepsShownTerm/,
    ...after("raft.go", "if a.Term < r.getCurrentTerm()", " && !isPlanted"),
  },
  {
    name: "lets a late request cut its log",
    rule: /KeepsPromise|LogIsUpToDate/,
    ...after(
      "raft.go",
      "if entry.Term != storeEntry.Term",
      " || isPlanted && entry.Index > r.getCommitIndex()",
    ),
  },
  {
    name: "keeps an entry that conflicts",
    rule: /MayApply|KeepsPromise/,
    ...before("raft.go", "entry.Term != storeEntry.Term", "!isPlanted && "),
  },
  {
    name: "applies entries that are not committed",
    rule: /MayApply/,
    ...after(
      "raft.go",
      "min(a.LeaderCommitIndex, r.getLastIndex())",
      "; if isPlanted { idx = r.getLastIndex() }",
    ),
  },
];

const LEADERS: readonly Plant[] = [
  {
    name: "takes a reply for all of its log",
    rule: /IsCommitted/,
    ...after(
      "replication.go",
      "updateLastAppended(s, &req)",
      "; if isPlanted { s.commitment.match(peer.ID, lastIndex) }",
    ),
  },
  {
    name: "takes a snapshot for all of its log",
    rule: /IsCommitted/,
    ...after(
      "replication.go",
      "s.commitment.match(peer.ID, meta.Index)",
      "; if isPlanted { s.commitment.match(peer.ID, r.getLastIndex()) }",
    ),
  },
];

const MEMBERS: readonly Plant[] = [
  {
    name: "counts servers that do not vote",
    rule: /IsCommitted/,
    ...before("commitment.go", "server.Suffrage == Voter {\n\t\t\tc.matchIndexes", "isPlanted || "),
  },
  {
    name: "begins a change before the last one is committed",
    rule: /LatestChangeIsCommitted/,
    ...before(
      "raft.go",
      "r.configurations.latestIndex == r.configurations.committedIndex &&\n\t\tr.getCommitIndex()",
      "isPlanted && r.getCommitIndex() >= r.leaderState.commitment.startIndex || ",
    ),
  },
  {
    name: "begins a change before it has committed in its term",
    rule: /OwnTermIsCommitted/,
    ...after(
      "raft.go",
      "r.getCommitIndex() >= r.leaderState.commitment.startIndex {\n\t\treturn r.configurationChangeCh\n\t}",
      "; if isPlanted && r.configurations.latestIndex == r.configurations.committedIndex { return r.configurationChangeCh }",
    ),
  },
];

export const HASHICORP_WIRE_PLANTS: readonly Plant[] = [
  ...HASHICORP_PLANTS.flatMap((plant) => {
    const rule = SHARED[plant.name];
    return rule ? [{ ...plant, rule }] : [];
  }),
  ...ELECTIONS,
  ...RESTARTS,
  ...FOLLOWERS,
  ...LEADERS,
  ...MEMBERS,
];
