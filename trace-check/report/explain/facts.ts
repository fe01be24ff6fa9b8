/**
 * Describes the values that rules and guards read. The record of each rule names its function here.
 */
import { counted, withArticle } from "../../../src/support/counted.ts";
import { joined } from "../../../src/support/text.ts";
import { list, plainRows, type ServerState } from "../../search/steps/plain-values.ts";
import { ifDefined, type StepContext } from "./context.ts";
import type { DescribeFacts } from "./rules/rule.ts";

const entries = (count: number) => counted(count, "entry", "entries");

function lengthOf({ event, state }: StepContext): string {
  return `${event.server}'s log had ${entries(state.logTerms.length)}`;
}

function inTerm({ state }: StepContext): string {
  return `${state.role === "Leader" ? "leads" : "is in"} term ${state.currentTerm}`;
}

function hadApplied({ state }: StepContext): string {
  return `had applied up to index ${state.lastApplied}`;
}

export const vote: DescribeFacts = ({ event, state }) =>
  `${event.server} had ${phrasesOf(state).voted} in term ${state.currentTerm}.`;

export const role: DescribeFacts = ({ event, state }) => `${event.server} ${phrasesOf(state).was}.`;

export const logLength: DescribeFacts = (context) => `${lengthOf(context)}.`;

export const lastTerm: DescribeFacts = ({ event, state }) =>
  `The last entry of ${event.server}'s log was of term ${state.logTerms.at(-1) ?? 0} already.`;

export const indexes: DescribeFacts = (context) =>
  `${lengthOf(context)}, its commit index was ${context.state.commitIndex}, and it ${hadApplied(context)}.`;

export const entryTerm: DescribeFacts = (context) => {
  const { server, index = 0 } = context.event;
  const term = context.state.logTerms[index - 1] ?? 0;
  return `Entry ${index} is of term ${term}, ${server} ${inTerm(context)}.`;
};

export const applied: DescribeFacts = ({ event, state }) =>
  `${event.server}'s commit index was ${state.commitIndex}, and it applied up to index ${event.index ?? 0}.`;

export const unapplied: DescribeFacts = (context) =>
  `${context.event.server} ${hadApplied(context)} of ${context.state.logTerms.length}.`;

export const compacted: DescribeFacts = (context) =>
  `${context.event.server} ${hadApplied(context)}, and compacted up to index ${context.event.index ?? 0}.`;

export const readIndex: DescribeFacts = (context) =>
  `${context.event.server} ${hadApplied(context)}, and the read is of index ${context.event.index ?? 0}.`;

export const lastCommitted: DescribeFacts = (context) => {
  const { commitIndex, logTerms } = context.state;
  const last = `up to index ${commitIndex}, an entry of term ${logTerms[commitIndex - 1] ?? 0}`;
  const committed = commitIndex === 0 ? "nothing" : last;
  return `${context.event.server} had committed ${committed}, and ${inTerm(context)}.`;
};

export const beforeCrash: DescribeFacts = ({ event, state }) => {
  const { voted, ends } = phrasesOf(state);
  return `Before the crash ${event.server} was in term ${state.currentTerm}, had ${voted}, and its log ${ends}.`;
};

export const terms: DescribeFacts = ({ event, state, received }) =>
  received &&
  `The message is of term ${received.term}, ${event.server} was in term ${state.currentTerm}.`;

export const receiver: DescribeFacts = ({ received }) =>
  received && `The message went to ${received.to}.`;

export const messageType: DescribeFacts = ({ received }) =>
  received && `The message is ${withArticle(received.type)}.`;

export const logEnds: DescribeFacts = ({ event, state, received }) => {
  if (received?.type !== "RequestVoteRequest") return undefined;
  const candidate = `${received.from}'s log ${endText(received.lastLogIndex, received.lastLogTerm)}`;
  return `${candidate}, ${event.server}'s own ${phrasesOf(state).ends}.`;
};

export const voteReply: DescribeFacts = ({ received }) => {
  if (received?.type !== "RequestVoteResponse") return undefined;
  return `${received.from} ${received.voteGranted ? "granted" : "did not grant"} its vote.`;
};

export const request: DescribeFacts = ({ event: { server }, state: { logTerms }, received }) => {
  if (received?.type !== "AppendEntriesRequest") return undefined;
  const own = logTerms[received.prevLogIndex - 1];
  const there = own === undefined ? "log has no entry" : `is of term ${own}`;
  const after = `continues after entry ${received.prevLogIndex} of term ${received.prevLogTerm}; ${server}'s ${there} there`;
  const begins = received.prevLogIndex === 0 ? "begins at the first entry" : after;
  return `The request ${begins}. It brings ${entries(received.entries.length)}, and ${server} had ${logTerms.length}.`;
};

export const commitIndexes: DescribeFacts = ({ event, state, received }) => {
  if (received?.type !== "AppendEntriesRequest") return undefined;
  const covered = received.prevLogIndex + received.entries.length;
  return `The leader's commit index is ${received.leaderCommit}, the request covers the log up to index ${covered}, ${event.server}'s commit index was ${state.commitIndex}.`;
};

export const snapshot: DescribeFacts = ({ event, state, received }) => {
  if (received?.type !== "InstallSnapshotRequest") return undefined;
  const own = state.logTerms[received.lastIncludedIndex - 1];
  const there = own === undefined ? "no entry" : `one of term ${own}`;
  return `The snapshot ends with entry ${received.lastIncludedIndex} of term ${received.lastIncludedTerm}; ${event.server} had committed up to index ${state.commitIndex}, and its log has ${there} there.`;
};

/** The guards of TraceRaft.tla that report the servers which the spec has counted. */
const MAJORITY_GUARDS: readonly unknown[] = ["IsMajority", "ConfirmersOf", "VoterSets"];

/** Lists the servers that hold an entry, have confirmed a read's round, or have voted. */
export function majority(context: StepContext): string | undefined {
  const { event, trace, walk, before } = context;
  const record = context.recordOf(event);
  const guards = ifDefined(() => plainRows(walk.on(record).Guards(before, record, context.server)));
  const [, holds, , found] = guards?.find(([name]) => MAJORITY_GUARDS.includes(name)) ?? [];
  if (found === undefined) return undefined;

  const { servers } = trace.header;
  const { action, server: who, index = 0, round = 0 } = event;
  const agreeing = servers.filter((each) => list(found).includes(context.names.server(each)));
  let what = "voted for it";
  if (action === "AnswerRead") what = `confirmed round ${round}, or a later one`;
  if (action === "AdvanceCommitIndex")
    what = `${agreeing.length < 2 ? "holds" : "hold"} entry ${index}, as far as ${who} knows`;
  // The current voters are not known here. The guard VoterSets reports their count.
  const { voters = servers } = trace.header;
  const hasChanges = trace.events.some((each) => each.action === "ChangeConfiguration");
  const needed = Math.floor(servers.length / 2) + 1;
  // An edited spec may need another number.
  const isPlainMajority = holds === agreeing.length >= needed;
  if (voters.length < servers.length || hasChanges || !isPlainMajority)
    return `${joined(agreeing) || "None"} ${what}.`;
  const names =
    agreeing.length === 0
      ? "None"
      : `${agreeing.length < needed ? "Only " : ""}${joined(agreeing)}`;
  return `${names} ${what}: ${agreeing.length} of ${counted(servers.length, "server")}, and it takes ${needed}.`;
}

function endText(index: number, term: number): string {
  return index === 0 ? "is empty" : `ends with entry ${index} of term ${term}`;
}

/** Parts of sentences about a server: its role, its vote, and the end of its log. */
export function phrasesOf({ role, currentTerm, votedFor, logTerms }: ServerState) {
  return {
    was: `was ${role === "Leader" ? "the" : "a"} ${role.toLowerCase()} of term ${currentTerm}`,
    voted: votedFor === null ? "not voted" : `voted for ${votedFor}`,
    ends: endText(logTerms.length, logTerms.at(-1) ?? 0),
  };
}

/** A server in one line. */
export function describeState(who: string, state: ServerState): string {
  const { was, voted, ends } = phrasesOf(state);
  return `${who} ${was}, had ${voted}, its log ${ends}, commitIndex ${state.commitIndex}, lastApplied ${state.lastApplied}`;
}
