/** What a chaos test demands of the service, in words. spec/checker/ServiceHistory.tla has the rules for clients. */
import type { ObligationName, StallName } from "../../read/wire/observed.ts";
import { OF_MESSAGES as reads } from "./obligation-rules.ts";
import type { WireRule } from "./rule.ts";

const STATE =
  "A state must be the list of the applied commands of the steps, as texts. Leave out empty entries, and entries of your own.";

/** Clients have seen these, so they read no value of a message. */
export const CLIENT_HARMS = {
  OneHistory: {
    reads: [],
    section: "5.4.3",
    sentence: "Each state must be a beginning of one list of proposed commands.",
    instead:
      "It should apply each committed command once, and load the whole state from a snapshot.",
    hint: STATE,
  },
  KeepsAnswer: {
    reads: [],
    section: "8",
    sentence: "An acknowledged command must run before each command that is proposed later.",
    instead:
      "It should answer a command only after the entry with its index and its term is committed.",
    hint: "Report a command as answered only if the Raft has reported its success.",
  },
  RefusedNeverRuns: {
    reads: [],
    section: "8",
    sentence: "A rejected command must never run.",
    instead: "It should reject only a command that it has not appended.",
    hint: "After a timeout or a lost leadership, a command may still run. Report it with run.unknown.",
  },
  ReadIsFresh: {
    reads: [],
    section: "8",
    sentence: "A read must show each command that a client had seen before it began.",
    instead:
      "A leader should commit an entry of its term, hear from a majority, and apply its commit index, before it serves a read.",
    hint: 'Offer "read" only for linearizable reads. Any other state is for "inspect".',
  },
} as const satisfies Record<string, WireRule>;

const WAIT = "A step wait must last a tenth of an election timeout.";
const PROPOSE = "The test must give the command of each step propose to its server.";
const APPLIED = "Each server must log each command that it applies.";

export const STALL_RULES = {
  MajorityElects: {
    reads,
    section: "5.2",
    sentence: "A majority whose servers reach each other must elect a leader.",
    instead:
      "A server without a leader should campaign after a random timeout, and lead with the votes of a majority.",
    hint: WAIT,
  },
  MajorityCommits: {
    reads,
    section: "5.3",
    sentence: "A leader that reaches a majority must commit new commands.",
    instead: "It should commit an entry of its term as soon as a majority has stored it.",
    hint: `${PROPOSE} ${APPLIED}`,
  },
  FollowerGetsEntries: {
    reads,
    section: "5.3",
    sentence: "A leader must send each member the entries that it lacks.",
    instead: "The leader should retry for ever, with entries or with a snapshot.",
  },
  FollowerAnswers: {
    reads,
    section: "5.1",
    sentence: "A running member must answer the requests of its leader.",
    instead:
      "It should reply to each request. Look for a deadlock, or for a thread that has ended.",
  },
  FollowerAcceptsEntries: {
    reads,
    section: "5.3",
    sentence: "A leader must find the last entry in which a member's log matches its own.",
    instead:
      "After a rejection, the leader should try an earlier index, or send a snapshot. If it follows a hint of the rejection, check that hint.",
  },
  SnapshotIsInstalled: {
    reads,
    section: "7",
    sentence: "After a snapshot, a member must get the entries that follow it.",
    instead:
      "The member should install the snapshot, and the leader should go on after its last index.",
  },
  FollowerApplies: {
    reads,
    section: "5.3",
    sentence: "A member must apply the committed entries that it has.",
    instead: "It should follow the leader's commit index, and apply each entry up to there.",
    hint: APPLIED,
  },
  StateShowsCommands: {
    reads,
    section: "5.3",
    sentence: "The state of a server must show the commands that it applies.",
    instead: "Its state machine should execute each applied command.",
    hint: `${PROPOSE} ${STATE}`,
  },
  LeaderLasts: {
    reads,
    section: "5.6",
    sentence: "Without faults, a leader must last long enough to commit.",
    instead: "A follower should campaign only if it has heard no leader for an election timeout.",
    hint: WAIT,
  },
} as const satisfies Record<StallName, WireRule>;

/** An error may be the cause of all else that the plan finds. */
export const ERROR_RULES = {
  NoError: {
    reads: [],
    section: "",
    sentence: "A Raft must have no uncaught error, whatever the faults are.",
    instead: "Correct its cause. If a library has this bug, expect that error by its name.",
  },
} as const satisfies Record<string, WireRule>;

/** The plan has compared the answers with the applied commands. */
export const ANSWER_RULES = {
  AnswerIsApplied: {
    reads,
    section: "8",
    sentence: "An acknowledged command must be applied.",
    instead: CLIENT_HARMS.KeepsAnswer.instead,
    hint: `${CLIENT_HARMS.KeepsAnswer.hint} ${APPLIED}`,
  },
} as const satisfies Record<string, WireRule>;

export type ServiceRuleName = keyof typeof CLIENT_HARMS | ObligationName;
