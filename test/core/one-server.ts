/** One server, s1, that gets hand-written messages, including those that a cluster rarely sends. */
import {
  electionTimeout,
  type Message,
  type PersistentState,
  receive,
  restart,
  type Server,
  type ServerOptions,
  takeOutput,
} from "../../src/core/index.ts";

type Header = "id" | "from" | "to" | "term";
type BodyOf<Each> = Each extends Message ? Omit<Each, Header> & Partial<Pick<Each, Header>> : never;

/** A message without its header. By default it is from s2, and of the receiver's term. */
export type Body = BodyOf<Message>;

export const HEARTBEAT = {
  type: "AppendEntriesRequest",
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
} as const;

export const VOTE_REQUEST = {
  type: "RequestVoteRequest",
  lastLogIndex: 0,
  lastLogTerm: 0,
} as const;

export function snapshotUpTo(lastIncludedIndex: number) {
  return { lastIncludedIndex, lastIncludedTerm: 1, data: "state" };
}

/** `length` entries of term 1. */
export function entries(length: number) {
  return Array.from({ length }, () => ({ term: 1, command: "old" }));
}

/** A follower of term 1, of three servers. */
export function follower(
  options: Partial<ServerOptions> = {},
  stored: Partial<PersistentState> = {},
): Server {
  return restart(
    { id: "s1", servers: ["s1", "s2", "s3"], ...options },
    { currentTerm: 1, votedFor: null, log: [], ...stored },
  );
}

/** The same server, just elected for term 2. Its first requests are in flight. */
export function leader(...settings: Parameters<typeof follower>): Server {
  const server = follower(...settings);
  electionTimeout(server);
  for (const from of server.peers) {
    if (server.role === "Leader") break;
    give(server, { type: "RequestVoteResponse", voteGranted: true, from });
  }
  takeOutput(server);
  return server;
}

/** Returns whether the server handled the message. */
export function give(server: Server, body: Body): boolean {
  return receive(server, { id: "", from: "s2", to: "s1", term: server.currentTerm, ...body });
}

export function acknowledge(server: Server, matchIndex: number, from = "s2"): boolean {
  return give(server, { type: "AppendEntriesResponse", success: true, matchIndex, from });
}

export function rejectEntries(server: Server, prevLogIndex: number, lastLogIndex: number): void {
  give(server, { type: "AppendEntriesResponse", success: false, prevLogIndex, lastLogIndex });
}

/**
 * Takes the output, and describes the messages to a peer: `3+2` for two entries after index 3,
 * otherwise the type.
 */
export function sentTo(server: Server, peer = "s2"): readonly string[] {
  return takeOutput(server)
    .messages.filter(({ to }) => to === peer)
    .map((message) =>
      message.type === "AppendEntriesRequest"
        ? `${message.prevLogIndex}+${message.entries.length}`
        : message.type,
    );
}
