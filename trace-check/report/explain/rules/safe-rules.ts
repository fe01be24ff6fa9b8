/** The rules that only the specs of handler traces have. */
import { COMMITS_ITSELF, type DescribedRule, OTHER_CHANGES } from "./rule.ts";

const LOG_ALL =
  'Log a read as "asked" before the server sends anything for it. Log every message that serves it, of any type, with "from" and "to".';
const LEASE =
  'If reads rest on a lease by design, write "reads":"lease" in the header. Then only their outcome is checked, and for that all servers must write one file.';

/** The rules of SafeRaft. The last two are properties of Raft.tla too. */
export const SAFE_RULES: Readonly<Record<string, DescribedRule>> = {
  VoteIsRecorded: {
    section: "5.2",
    sentence: "A server must set votedFor to a candidate before it grants that vote.",
    form: "requires",
    facts: null,
  },
  IsCandidate: {
    section: "5.2",
    sentence:
      "A server must be a candidate to ask for votes or to become leader. It must not begin two elections in one term.",
    form: "requires",
    facts: null,
  },
  ClaimsOwnLog: {
    section: "5.4.1",
    sentence: "A candidate's lastLogIndex and lastLogTerm must not claim a newer log than it has.",
    form: "requires",
    facts: null,
  },
  KeepsPromise: {
    section: "5.3",
    sentence:
      "A server must keep the entries that it has acknowledged, until a leader sends a conflicting one.",
    form: "requires",
    facts: null,
  },
  IsCommitted: {
    section: "5.3",
    sentence:
      "A server must treat an entry as committed only if it has that entry, and knows that a leader has counted a majority for it.",
    form: "requires",
    facts: null,
    safeDesign: COMMITS_ITSELF,
  },
  ContinuesStart: {
    section: "5.4",
    sentence: "A leader must have all committed entries, and must be the only one of its term.",
    form: "requires",
    facts: null,
    safeDesign: [
      "was traced from a moment at which it was not idle",
      "its first leader has all entries that were committed before the trace began",
    ],
  },
  HasWholeLog: {
    section: "5.3",
    sentence: "A leader that continues its term after a restart must still have its whole log.",
    form: "requires",
    facts: null,
    safeDesign: [
      "leads a term again after it has lost entries in a restart",
      "it stores each entry before it sends it",
    ],
  },
  MayGoOn: {
    section: "6",
    sentence:
      "If one leader cancels a joint phase, another must commit an entry of its term before it completes that phase.",
    form: "requires",
    facts: null,
  },
  MayGoBack: {
    section: "6",
    sentence:
      "To cancel a joint phase, each leader that ends it must first commit an entry of its own term.",
    form: "requires",
    facts: null,
  },
  StoresCommands: {
    section: "",
    sentence: "A witness stores no commands, so it must not lead or send a snapshot.",
    form: "requires",
    facts: null,
  },
  CommandIsStored: {
    section: "",
    sentence: "A committed entry must be on a server that is not a witness.",
    form: "requires",
    facts: null,
  },
  UsesMajorities: {
    section: "6",
    sentence:
      "A Raft that changes its voters must use majorities. The proof covers no other quorums there.",
    form: "requires",
    facts: null,
    safeDesign: OTHER_CHANGES,
  },
  LeaderVotedForItself: {
    section: "5.2",
    sentence: "A candidate or leader must have its own name in votedFor.",
    form: "requires",
    facts: null,
    safeDesign: [
      "counts its own vote without recording it",
      "a candidate can never grant its vote to another server in that term, also after a restart",
    ],
  },
  FollowersIssueNoRequests: {
    section: "5.1",
    sentence: "A follower must not send requests.",
    form: "requires",
    facts: null,
    safeDesign: [
      "lets followers pass entries on",
      "a follower sends only what the leader of that term has in its log",
    ],
  },
};

/** The rules of SafeClients that a trace can break. */
export const CLIENT_RULES: Readonly<Record<string, DescribedRule>> = {
  AnswerIsCommitted: {
    section: "8",
    sentence: "A server must answer a client only from entries that it knows to be committed.",
    form: "requires",
    facts: null,
    safeDesign: [
      "answers a client from a server that only passed the request on",
      "the server that made the answer knew the index to be committed",
    ],
    hints: [
      "If a server only passes on the leader's answer, log the answer in the call of the leader.",
    ],
  },
  AnswerHoldsCommand: {
    section: "8",
    sentence: "A server must acknowledge a command only if that command is committed at its index.",
    form: "requires",
    facts: null,
    hints: [
      'Log the command in "asked" exactly as it stands in the entry. If an entry has the commands of several clients, log them as a list.',
    ],
  },
  RefusedCannotCommit: {
    section: "8",
    sentence: "A server must not reject a command whose entry may still be committed.",
    form: "requires",
    facts: null,
    hints: [
      'If the client only learns that the outcome is unknown, do not log "refused". A request may stay unanswered.',
    ],
  },
  RefusedStaysOut: {
    section: "8",
    sentence: "A leader must not append a command that was rejected.",
    form: "requires",
    facts: null,
  },
  ReadHasLeader: {
    section: "8",
    sentence: "A server must get the index of a read from a leader, after the read has begun.",
    form: "requires",
    facts: null,
    safeDesign: [
      "serves reads without asking the leader",
      "the server finds out in another way what was committed before the read began. Leave reads that may be stale out of the trace",
    ],
    hints: [LOG_ALL, "If this read may be stale by design, do not log it.", LEASE],
  },
  LeaderIsConfirmed: {
    section: "8",
    sentence: "After a read began, a quorum must show that it is in no later term than the leader.",
    form: "requires",
    facts: null,
    safeDesign: [
      "serves reads without asking a quorum",
      'no other leader can be elected in the meantime. If that rests on clocks, write "reads":"lease" in the header instead',
    ],
    hints: [LOG_ALL, LEASE],
  },
  ReadSeesCommitIndex: {
    section: "8",
    sentence: "A read must see all that the leader had committed when it heard of the read.",
    form: "requires",
    facts: null,
    safeDesign: [
      "reads on the leader without waiting until its commit index is applied",
      "only the leader answers clients, only from what it has applied, and it has applied an entry of its own term",
    ],
    hints: [
      'The "index" of a read is how much the state machine had applied when it served the read.',
    ],
  },
  ReadSeesEarlierTerms: {
    section: "8",
    sentence:
      "A read must see all entries that the leader has from earlier terms, because they may be committed.",
    form: "requires",
    facts: null,
  },
};
