/** Lines and messages that no server has logged. */
import type { Move } from "../../kernel/certificate.ts";
import { NONE } from "../../kernel/read/json.ts";
import type { Entry } from "../../kernel/read/read-entry.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import type { Log, LogTree } from "./tree.ts";

/** The two ends of a message, and its term. */
export interface Envelope {
  readonly from: number;
  readonly to: number;
  readonly term: number;
  readonly id?: unknown;
}

export function makeLine(server: number, parts: Partial<Line>): Line {
  const empty = { received: NONE, sent: NONE, state: {}, asked: NONE, answered: NONE };
  return { server, isInitial: false, isRestart: false, ...empty, ...parts };
}

export function makeVoteRequest(envelope: Envelope, { index, term }: Log): Message {
  return { kind: "Ask", ...envelope, index, indexTerm: term };
}

/** A request with the entries of a log that follow an index. */
export function makeRequest(
  tree: LogTree,
  envelope: Envelope,
  log: Log,
  after: number,
  leaderCommit = 0,
): Message {
  const { index, term: indexTerm } = tree.cut(log, after);
  const entries = makeEntries(tree, log, index);
  return {
    kind: "Entries",
    ...envelope,
    index,
    indexTerm,
    leaderCommit,
    count: entries.length,
    entries,
  };
}

/** The positive reply to a request. */
export function makeReply(request: Message): Message {
  const envelope = { from: request.to, to: request.from, term: request.term, isPositive: true };
  if (request.kind === "Ask") return { kind: "Vote", ...envelope };
  return { kind: "Ack", ...envelope, index: findLastIndex(request) };
}

/** The entries of a log that follow an index. They have only their terms and their voters. */
export function makeEntries(tree: LogTree, log: Log, after: number): readonly Entry[] {
  const unknown = {
    index: undefined,
    command: undefined,
    commandName: undefined,
    others: undefined,
  };
  return Array.from({ length: log.index - after }, (_, offset) => {
    const { index, term } = tree.cut(log, after + offset + 1);
    const configuration = tree.get(term).changes.get(index);
    return { ...unknown, term, configuration, raw: { term, isMadeUp: true } };
  });
}

/** The move that begins a made-up line. */
export function writeAssumption({ server, received, sent }: Line): Move {
  const strip = ({ entries, configuration, values, raw, ...others }: Message) => others;
  return ["assume", server, received.map(strip), sent.map(strip)];
}

/** The last index that a request reaches. */
export function findLastIndex({ index = 0, count = 0 }: Message): number {
  return index + count;
}

export function isOfLeader({ kind }: Message): boolean {
  return kind === "Entries" || kind === "Commit";
}

/** Whether a message can exist only if its term has a leader. */
export function showsLeader({ kind, index }: Message): boolean {
  return kind === "Entries" || (kind === "Ack" && index !== 0);
}

/** The entry that a request names: a candidate's last, the one before its entries, or a snapshot's. */
export function findNamed({ index = 0, indexTerm = 0 }: Message): Log {
  return { index, term: indexTerm };
}

/** The highest index that a request calls committed. */
export function findToldCommit({ kind, index = 0, leaderCommit = 0 }: Message): number {
  return kind === "Commit" ? index : leaderCommit;
}
