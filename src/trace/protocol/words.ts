/**
 * Hand-written descriptions and short codes of the spec's actions and messages. A missing one is a
 * compile error.
 */
import { ACTIONS, type ActionName, MESSAGES, type MessageName } from "./generated.ts";
import type { MessageContent } from "./messages.ts";

export interface ActionWords {
  /** The section of the paper, and another one that says more. */
  readonly section: string;
  readonly alsoIn?: string;
  /** What happens, in a few words. */
  readonly sentence: string;
  /** What the paper says of it, in our words. */
  readonly explanation: string;
  /** One or two letters for the URL of a picture. They are never reused for another action. */
  readonly mark: string;
}

const WRITTEN_WORDS: Readonly<Record<ActionName, ActionWords>> = {
  Timeout: {
    section: "5.2",
    sentence: "An election timeout elapses: a new term, a candidate.",
    explanation:
      "A server that hears of no leader for a while begins a new term, votes for itself and asks the others for their votes.",
    mark: "T",
  },
  HandleRequestVoteRequest: {
    section: "5.2",
    alsoIn: "5.4.1",
    sentence: "A server is asked for its vote.",
    explanation:
      "It gives its one vote of the term to whoever asks first, but only to a candidate whose log is at least as up-to-date as its own.",
    mark: "RV",
  },
  HandleRequestVoteResponse: {
    section: "5.2",
    sentence: "A candidate is answered.",
    explanation: "The candidate counts the votes that it was given in this term, and no others.",
    mark: "RW",
  },
  BecomeLeader: {
    section: "5.2",
    sentence: "A candidate with a majority leads.",
    explanation: "With the votes of a majority of the full cluster a candidate leads its term.",
    mark: "B",
  },
  ClientRequest: {
    section: "5.3",
    sentence: "A leader appends a client's command.",
    explanation:
      "The leader appends a client’s command to its own log, with the term of its leadership.",
    mark: "C",
  },
  AppendNoOp: {
    section: "8",
    sentence: "A leader appends the empty entry of its term.",
    explanation:
      "A new leader may begin its term with an empty entry, to learn what is committed without waiting for a client.",
    mark: "N",
  },
  SendAppendEntries: {
    section: "5.3",
    sentence: "A leader sends a slice of its log.",
    explanation:
      "The leader sends entries, together with index and term of the entry before them; without entries it is a heartbeat.",
    mark: "S",
  },
  HandleAppendEntriesRequest: {
    section: "5.3",
    sentence: "A follower takes entries in.",
    explanation:
      "A follower takes entries in only where its log has the entry before them; where its own entries conflict, they go.",
    mark: "RE",
  },
  HandleAppendEntriesResponse: {
    section: "5.3",
    sentence: "A leader hears of a follower's log.",
    explanation:
      "The leader learns how far a follower’s log matches, or that it must go further back.",
    mark: "RF",
  },
  AdvanceCommitIndex: {
    section: "5.4.2",
    alsoIn: "5.3",
    sentence: "A leader commits what a majority holds.",
    explanation:
      "An entry of the leader’s own term that is on a majority is committed, and with it all before it. Older entries are never committed by counting.",
    mark: "A",
  },
  Apply: {
    section: "5.3",
    sentence: "A server executes what is committed.",
    explanation: "What is committed is given to the state machine, in the order of the log.",
    mark: "P",
  },
  Restart: {
    section: "5 (Figure 2)",
    sentence: "A server comes back from stable storage.",
    explanation:
      "A server that crashed comes back with its term, its vote and its log, and has forgotten all else.",
    mark: "X",
  },
  CompactLog: {
    section: "7",
    sentence: "A snapshot takes the place of applied entries.",
    explanation: "A server puts a snapshot of what it has applied in the place of those entries.",
    mark: "K",
  },
  SendInstallSnapshot: {
    section: "7",
    sentence: "A leader sends its snapshot.",
    explanation: "A follower that needs entries which were compacted is sent the snapshot.",
    mark: "Z",
  },
  HandleInstallSnapshotRequest: {
    section: "7",
    sentence: "A follower takes a snapshot in.",
    explanation: "A follower that lacks what the snapshot holds takes it in place of its log.",
    mark: "RI",
  },
  ReadRequest: {
    section: "8",
    sentence: "A leader is asked to read.",
    explanation: "A leader that has committed in its term notes up to where a read must see.",
    mark: "Q",
  },
  ConfirmLeadership: {
    section: "8",
    sentence: "A leader asks whether it still leads.",
    explanation: "Before it answers reads the leader asks a majority whether it still leads.",
    mark: "O",
  },
  HandleConfirmLeadershipRequest: {
    section: "8",
    sentence: "A server confirms its leader.",
    explanation: "A server that knows of no later leader says so.",
    mark: "RL",
  },
  HandleConfirmLeadershipResponse: {
    section: "8",
    sentence: "A leader is confirmed.",
    explanation: "The leader counts who confirmed it, round by round.",
    mark: "RM",
  },
  AnswerRead: {
    section: "8",
    sentence: "A leader answers a read.",
    explanation:
      "Confirmed, and having applied that far, the leader answers from its state machine.",
    mark: "Y",
  },
  SendTimeoutNow: {
    section: "5.2",
    sentence: "A leader hands over.",
    explanation:
      "The leader asks a server that has its whole log to begin an election at once (Ongaro’s dissertation, 3.10).",
    mark: "H",
  },
  HandleTimeoutNow: {
    section: "5.2",
    sentence: "A server is to lead: a new term, a candidate.",
    explanation:
      "Asked by its leader, the server begins an election without waiting for an election timeout.",
    mark: "RT",
  },
  ChangeConfiguration: {
    section: "6",
    sentence: "A leader changes the members.",
    explanation:
      "The leader appends who the members are to be. Every server goes by the latest such entry in its log, committed or not.",
    mark: "G",
  },
  StepDown: {
    section: "6",
    sentence: "A leader steps down.",
    explanation:
      "A leader that hears no majority any more becomes a follower, and so does one that was removed, once that is committed.",
    mark: "D",
  },
};

/** The build checks no types, so a new action can be tried before it has its words. */
export const ACTION_WORDS = Object.fromEntries(
  ACTIONS.map((action) => [action, WRITTEN_WORDS[action] ?? describeNewAction(action)]),
) as typeof WRITTEN_WORDS;

function describeNewAction(action: string): ActionWords {
  const sentence = `A server takes the new action ${action}.`;
  return { section: "5", sentence, explanation: sentence, mark: action };
}

export interface MessageWords<Message> {
  /** After the name of its sender or receiver: "s1's vote in term 2". */
  noun(message: Message): string;
  /** A few letters, as a label in a picture. */
  label(message: Message): string;
  /** What it says. */
  sentence(message: Message): string;
  /** The number of its type on a connection. It is never reused for another type. */
  readonly tag: number;
}

const WRITTEN_MESSAGES: {
  readonly [Type in MessageName]: MessageWords<MessageContent<Type>>;
} = {
  RequestVoteRequest: {
    tag: 1,
    noun: ({ term }) => `RequestVote in term ${term}`,
    label: () => "vote?",
    sentence: ({ from, to, term, lastLogIndex, lastLogTerm }) =>
      `${from} asks ${to} for its vote in term ${term}; its log ends at ${lastLogIndex}, of term ${lastLogTerm}`,
  },
  RequestVoteResponse: {
    tag: 2,
    noun: ({ term, voteGranted }) =>
      voteGranted ? `vote in term ${term}` : `vote rejection in term ${term}`,
    label: ({ voteGranted }) => (voteGranted ? "vote ✓" : "vote ✗"),
    sentence: ({ from, to, term, voteGranted }) =>
      `${from} ${voteGranted ? "gives" : "does not give"} ${to} its vote in term ${term}`,
  },
  AppendEntriesRequest: {
    tag: 3,
    noun: ({ term, entries, prevLogIndex }) => {
      if (entries.length === 0) return `heartbeat of term ${term} after index ${prevLogIndex}`;
      const last = prevLogIndex + entries.length;
      const which =
        entries.length === 1 ? `entry ${last}` : `entries ${prevLogIndex + 1} to ${last}`;
      const own = entries.at(-1)?.term;
      return own === term ? `${which} of term ${own}` : `${which} of term ${own}, in term ${term}`;
    },
    label: ({ entries }) => (entries.length === 0 ? "beat" : `+${entries.length}`),
    sentence: ({ from, to, term, entries, prevLogIndex, leaderCommit }) =>
      entries.length === 0
        ? `${from} tells ${to} that it leads term ${term}; previous entry ${prevLogIndex}, committed ${leaderCommit}`
        : `${from} sends ${to} ${entries.length} ${entries.length === 1 ? "entry" : "entries"} after index ${prevLogIndex}, in term ${term}; committed ${leaderCommit}`,
  },
  AppendEntriesResponse: {
    tag: 4,
    noun: (message) =>
      message.success
        ? `acknowledgement of index ${message.matchIndex} in term ${message.term}`
        : `rejection of entries after index ${message.prevLogIndex} in term ${message.term}`,
    label: (message) => (message.success ? `✓ ${message.matchIndex}` : "✗"),
    sentence: (message) => {
      const { from, to, term } = message;
      return message.success
        ? `${from} tells ${to} that its log matches up to ${message.matchIndex}, in term ${term}`
        : `${from} rejects the request of ${to}: its log does not match at ${message.prevLogIndex}; it ends at ${message.lastLogIndex}; term ${term}`;
    },
  },
  InstallSnapshotRequest: {
    tag: 5,
    noun: ({ term, lastIncludedIndex }) =>
      `snapshot up to index ${lastIncludedIndex} in term ${term}`,
    label: () => "snap",
    sentence: ({ from, to, term, lastIncludedIndex, lastIncludedTerm }) =>
      `${from} sends ${to} its snapshot, which ends at ${lastIncludedIndex}, of term ${lastIncludedTerm}; term ${term}`,
  },
  ConfirmLeadershipRequest: {
    tag: 6,
    noun: ({ term, round }) => `question whether it leads term ${term}, round ${round}`,
    label: ({ round }) => `lead? ${round}`,
    sentence: ({ from, to, term, round }) =>
      `${from} asks ${to} whether it still leads term ${term}: round ${round}`,
  },
  ConfirmLeadershipResponse: {
    tag: 7,
    noun: ({ term, round }) => `confirmation that it leads term ${term}, round ${round}`,
    label: ({ round }) => (round === 0 ? "lead ✗" : `lead ✓ ${round}`),
    sentence: ({ from, to, term, round }) =>
      round === 0
        ? `${from} tells ${to} of term ${term}, and confirms nothing`
        : `${from} tells ${to} that it knows no later leader than of term ${term}: round ${round}`,
  },
  TimeoutNow: {
    tag: 8,
    noun: ({ term }) => `request to take over from term ${term}`,
    label: () => "lead!",
    sentence: ({ from, to, term }) =>
      `${from}, which leads term ${term}, asks ${to} to begin an election at once`,
  },
};

/** So can a new type of message. */
export const MESSAGE_WORDS = Object.fromEntries(
  MESSAGES.map((type, at) => [type, WRITTEN_MESSAGES[type] ?? describeNewMessage(type, at)]),
) as typeof WRITTEN_MESSAGES;

/** Above the written tags. Such a tag changes with the order of the spec, so it is only for a trial. */
function describeNewMessage(type: string, position: number): MessageWords<MessageContent> {
  return {
    tag: 32 + position,
    noun: ({ term }) => `${type} in term ${term}`,
    label: () => type,
    sentence: ({ from, to, term }) => `${from} sends ${to} the new message ${type} in term ${term}`,
  };
}

/** A message as "vote in term 2", after the name of its sender or receiver. */
export function messageNoun(message: MessageContent): string {
  return wordsOf(message).noun(message);
}

/** What a message is in a picture, in a few letters. */
export function messageLabel(message: MessageContent): string {
  return wordsOf(message).label(message);
}

/** What a message says, in a sentence. */
export function messageSentence(message: MessageContent): string {
  return wordsOf(message).sentence(message);
}

function wordsOf(message: MessageContent): MessageWords<MessageContent> {
  return MESSAGE_WORDS[message.type] as MessageWords<MessageContent>;
}
