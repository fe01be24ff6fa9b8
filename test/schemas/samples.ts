/** Lines with every field of their format, and the checker's reader for them. */

import { FormatError, TraceFormatError } from "../../src/trace/error.ts";
import { isHandlerHeader } from "../../trace-check/read/handlers/call.ts";
import { Indexing } from "../../trace-check/read/handlers/indexing.ts";
import { CallReader } from "../../trace-check/read/handlers/read-call.ts";
import {
  CanonicalLines,
  openMapping,
  readHeaderEntries,
} from "../../trace-check/read/mapping/canonical.ts";
import type { Reading } from "./edits.ts";

/** It has every server that an edit can name: a schema of one line cannot know the cluster. */
export const SERVERS = ["a", "b", "0", "1", "1001", "0.5", "2147483648", "Leader", "lease", "term"];

export const HEADER = { format: "lockstep-raft-handlers", version: 1, servers: SERVERS };

const ENTRY = { term: 1, command: "x" };

export const STATE = {
  currentTerm: 1,
  votedFor: "a",
  role: "Leader",
  log: [ENTRY],
  lastLogIndex: 1,
  lastLogTerm: 1,
  commitIndex: 1,
  lastApplied: 1,
  snapshotIndex: 1,
  snapshotTerm: 1,
  votesGranted: ["a"],
  nextIndex: { b: 2 },
  matchIndex: { b: 1 },
};

const ENDS = { from: "a", to: "b", term: 1, id: 7 };
const COMMIT = { commit: 1, commitTerm: 1 };

export const MESSAGES = [
  { type: "RequestVoteRequest", ...ENDS, ...COMMIT, lastLogIndex: 1, lastLogTerm: 1 },
  { type: "RequestVoteResponse", ...ENDS, ...COMMIT, voteGranted: true },
  {
    type: "AppendEntriesRequest",
    ...ENDS,
    prevLogIndex: 1,
    prevLogTerm: 1,
    leaderCommit: 1,
    entries: [{ ...ENTRY, configuration: { voters: ["a"], newVoters: ["b"], learners: ["1"] } }],
  },
  {
    type: "AppendEntriesResponse",
    ...ENDS,
    ...COMMIT,
    success: null,
    matchIndex: 1,
    prevLogIndex: 1,
    lastLogIndex: 1,
  },
  {
    type: "InstallSnapshotRequest",
    ...ENDS,
    lastIncludedIndex: 1,
    lastIncludedTerm: 1,
    done: true,
  },
  { type: "TimeoutNow", ...ENDS },
  { type: "PreVote", ...ENDS, lastLogTerm: 1 },
];

/** What the checker does with a header, and then with a call. */
export function checkerReading(header: unknown, call?: unknown): Reading {
  if (!isHandlerHeader(header)) return "rejects";
  try {
    const section = { file: "trace", header: { value: header, line: 1 } };
    const mapping = openMapping(header, readHeaderEntries([section]));
    const lines = new CanonicalLines(section, mapping);
    const reader = new CallReader("trace", new Indexing());
    if (call !== undefined) reader.read(lines.read({ value: call, line: 2 }).value, 2);
    // The schema has the format's own names, and no other spelling.
    const isRespelled = [...mapping.known.values()].some(
      ({ field, right }) =>
        /^(candidate|leader|time)$/.test(right) || (field === "kind" && right === "Other"),
    );
    return isRespelled || lines.notices.size + reader.notices.size > 0 ? "is lenient" : "reads";
  } catch (error) {
    if (error instanceof FormatError || error instanceof TraceFormatError) return "rejects";
    throw error;
  }
}
