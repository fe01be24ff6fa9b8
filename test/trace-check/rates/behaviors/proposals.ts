/**
 * The actions of SafeRaft, with random arguments. A uniform choice would hardly elect a leader. So
 * the arguments that make progress are likelier, and the actions that disturb it are rare.
 */
import type { Random } from "../../../../src/support/random.ts";
import { setOf, type Value } from "../../../../trace-check/kernel/spec.ts";
import type { SpecMessage } from "../../../../trace-check/kernel/spec-message.ts";
import type { ServerView } from "../../../../trace-check/search/safe-raft/state.ts";

interface Situation {
  readonly random: Random;
  readonly server: ServerView;
  readonly size: number;
  /** A command that no entry has. */
  readonly command: number;
  /** Only for a proposal that uses or reads one. */
  readonly message: SpecMessage;
}

export interface Proposal {
  readonly action: string;
  readonly weight: number;
  /** The type of the message that is its first argument. */
  readonly uses?: SpecMessage["type"];
  /** The type of a message that only suggests its arguments. */
  readonly reads?: SpecMessage["type"];
  /** Whether no known Raft takes such a step. */
  readonly isUnusual?: true;
  /** Null if it proposes no step here. */
  readonly choose?: (situation: Situation) => Value[] | null;
}

const anyServer = ({ random, size }: Situation) => random.between(1, size);
const anyPeer = ({ random, server, size }: Situation) =>
  ((server.id + random.below(size - 1)) % size) + 1;
const anyIndex = ({ random, server }: Situation) => random.between(0, server.lastIndex);

const hasLeader = (server: ServerView) =>
  server.agreed > 0 || server.termAt(server.lastIndex) === server.term;

/** Mostly the limit itself. */
const upTo = ({ random }: Situation, limit: number) =>
  random.happens(900) ? limit : random.between(0, limit);

function anyVoters({ random, size }: Situation): Value {
  const all = Array.from({ length: size }, (_, position) => position + 1);
  const voters = all.filter(() => random.happens(750));
  return setOf(voters.length > 1 ? voters : all);
}

function chooseEntries(it: Situation): Value[] {
  const { server, random } = it;
  const peer = anyPeer(it);
  const last = upTo(it, server.lastIndex);
  const previous = random.happens(700)
    ? Math.min(last, server.matchOf(peer))
    : random.between(0, last);
  return [peer, previous, last, upTo(it, server.commitIndex)];
}

// biome-ignore format: one proposal a line
export const PROPOSALS: readonly Proposal[] = [
  { action: "RaiseTerm", weight: 0.15, choose: ({ server }) => [server.term + 1] },
  { action: "RaiseTerm", weight: 20, reads: "Ask", choose: ({ message }) => [message.term] },
  { action: "RaiseTerm", weight: 10, reads: "Entries", choose: ({ message }) => [message.term] },
  { action: "RecordVote", weight: 30, reads: "Ask", choose: ({ server, message }) => (message.term === server.term ? [message.from] : null) },
  { action: "RecordVote", weight: 20, choose: ({ server }) => (server.role === "Candidate" ? [server.id] : null) },
  { action: "RecordVote", weight: 0.5, choose: (it) => (it.server.term > 0 ? [anyServer(it)] : null) },
  { action: "Campaign", weight: 4, choose: ({ server, random }) => (!hasLeader(server) && (server.vote === 0 || random.happens(100)) ? [] : null) },
  { action: "Campaign", weight: 1, isUnusual: true },
  { action: "AskForVote", weight: 40, choose: (it) => [anyPeer(it)] },
  { action: "AskForVoteWith", weight: 0.2, isUnusual: true, choose: (it) => [anyPeer(it), anyIndex(it), it.server.termAt(anyIndex(it)) ?? 0] },
  { action: "GrantVote", weight: 40, uses: "Ask" },
  { action: "CountVote", weight: 40, uses: "Vote" },
  { action: "Lead", weight: 20 },
  { action: "StepDown", weight: 0.5 },
  { action: "Resume", weight: 3 },

  { action: "Propose", weight: 8, choose: ({ command }) => [command] },
  { action: "ChangeVoterSets", weight: 1, choose: (it) => [it.command, anyVoters(it), it.random.happens(300) ? anyVoters(it) : setOf([]), setOf([])] },
  { action: "SendEntries", weight: 30, choose: chooseEntries },
  { action: "Acknowledge", weight: 10, choose: (it) => (it.server.role === "Leader" ? [it.server.id, upTo(it, it.server.lastIndex)] : null) },
  { action: "CountAck", weight: 50, uses: "Ack" },
  { action: "Commit", weight: 30, choose: (it) => [upTo(it, it.server.matchOf(anyServer(it)))] },
  { action: "CommitOnAll", weight: 20, choose: (it) => [upTo(it, Math.min(...it.server.matches))] },

  { action: "Agree", weight: 10, uses: "Entries", choose: (it) => [upTo(it, it.server.lastIndex)] },
  { action: "Release", weight: 20, uses: "Entries", choose: (it) => [anyIndex(it)] },
  { action: "Take", weight: 40, uses: "Entries" },
  { action: "StepDown", weight: 10, reads: "Entries", choose: ({ server, message }) => (message.term === server.term ? [] : null) },
  // A state machine goes back only in a restart: see LastAppliedGrows.
  { action: "Drop", weight: 3, choose: ({ random, server }) => [random.between(Math.max(server.promised, server.lastApplied), server.lastIndex)] },
  { action: "Acknowledge", weight: 15, reads: "Entries", choose: (it) => (it.message.term === it.server.term ? [it.message.from, upTo(it, it.server.confirmed)] : null) },
  { action: "Acknowledge", weight: 0.3, isUnusual: true, choose: (it) => [anyPeer(it), anyIndex(it)] },
  { action: "LearnCommit", weight: 10, uses: "Entries", choose: (it) => [upTo(it, Math.min(it.message.leaderCommit, it.server.agreed))] },
  { action: "Apply", weight: 8, choose: ({ random, server }) => [random.between(server.lastApplied, server.commitIndex)] },

  { action: "SendSnapshot", weight: 1, choose: (it) => [anyPeer(it), upTo(it, it.server.lastApplied), it.random.happens(800)] },
  { action: "MatchCommit", weight: 5, uses: "Commit" },
  { action: "ReleaseBySnapshot", weight: 10, uses: "Commit", choose: (it) => [anyIndex(it)] },
  { action: "InstallSnapshot", weight: 10, uses: "Commit" },
  { action: "StoreLog", weight: 0.5 },
];
