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
    sentence: "A server grants only the vote that it has recorded.",
    form: "requires",
    facts: null,
  },
  IsCandidate: {
    section: "5.2",
    sentence: "Only a candidate asks for votes and becomes leader, once in a term.",
    form: "requires",
    facts: null,
  },
  ClaimsOwnLog: {
    section: "5.4.1",
    sentence: "A candidate claims no newer log than it has.",
    form: "requires",
    facts: null,
  },
  KeepsPromise: {
    section: "5.3",
    sentence:
      "A server keeps the entries that it has acknowledged, until a leader shows a conflict.",
    form: "requires",
    facts: null,
  },
  IsCommitted: {
    section: "5.3",
    sentence:
      "A server calls an entry committed only if it has that entry, and knows that a leader has counted a majority for it.",
    form: "requires",
    facts: null,
    safeDesign: COMMITS_ITSELF,
  },
  ContinuesStart: {
    section: "5.4",
    sentence: "A leader has all committed entries, and is the only one of its term.",
    form: "requires",
    facts: null,
    safeDesign: [
      "was traced from a moment at which it was not idle",
      "its first leader has all entries that were committed before the trace began",
    ],
  },
  HasWholeLog: {
    section: "5.3",
    sentence: "A leader continues its term after a restart only with the log that it had.",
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
      "If a leader goes back from a joint phase, no other goes on before it has committed in its term.",
    form: "requires",
    facts: null,
  },
  MayGoBack: {
    section: "6",
    sentence:
      "A joint phase goes back only if each leader that leaves it has committed in its own term.",
    form: "requires",
    facts: null,
  },
  StoresCommands: {
    section: "",
    sentence: "A witness has no commands, so it neither leads nor sends a snapshot.",
    form: "requires",
    facts: null,
  },
  CommandIsStored: {
    section: "",
    sentence: "A committed entry is on a server that is not a witness.",
    form: "requires",
    facts: null,
  },
  UsesMajorities: {
    section: "6",
    sentence: "Changes of the voters are proved safe for majorities only.",
    form: "requires",
    facts: null,
    safeDesign: OTHER_CHANGES,
  },
  LeaderVotedForItself: {
    section: "5.2",
    sentence: "A candidate and a leader have voted for themselves.",
    form: "requires",
    facts: null,
    safeDesign: [
      "counts its own vote without recording it",
      "a candidate can never grant its vote to another server in that term, also after a restart",
    ],
  },
  FollowersIssueNoRequests: {
    section: "5.1",
    sentence: "Followers issue no requests.",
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
    sentence: "A server answers a client only from entries that it knows to be committed.",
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
    sentence: "An acknowledged command is the one that is committed at its index.",
    form: "requires",
    facts: null,
    hints: [
      'Log the command in "asked" exactly as it stands in the entry. If an entry has the commands of several clients, log them as a list.',
    ],
  },
  RefusedCannotCommit: {
    section: "8",
    sentence: "A command is rejected only if no entry that holds it can be committed.",
    form: "requires",
    facts: null,
    hints: [
      'If the client only learns that the outcome is unknown, do not log "refused". A request may stay unanswered.',
    ],
  },
  RefusedStaysOut: {
    section: "8",
    sentence: "No leader appends a command that was rejected.",
    form: "requires",
    facts: null,
  },
  ReadHasLeader: {
    section: "8",
    sentence: "A read rests on what a leader knew after the read began.",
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
    sentence: "A read sees all that the leader had committed when it heard of the read.",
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
      "A read sees all entries that the leader has from earlier terms, because they may be committed.",
    form: "requires",
    facts: null,
  },
};
