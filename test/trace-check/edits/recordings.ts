/** The beginnings of correct recordings, and one reading of their messages. */
import { join } from "node:path";
import type { Line } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";

export interface Recording {
  readonly header: Line;
  readonly lines: readonly Line[];
  readonly isWire: boolean;
}

/** By file: how many of its lines are edited. */
const LENGTHS = {
  "peers/recorded/hashicorp-wire": 600,
  "peers/recorded/ratis-corrected": 500,
  "trace-check/late/samples/safe-kraft-snapshots": 720,
  "trace-check/late/samples/safe-nats-2.15.3": 780,
  "trace-check/late/samples/safe-etcd-members": 500,
  "peers/recorded/hashicorp": 220,
  "peers/recorded/openraft": 240,
  "peers/recorded/raft-rs": 150,
  "trace-check/clients/samples/etcd-raft": 420,
};

export const toList = (value: Line | undefined): Line[] => [value ?? []].flat();

export function loadRecordings(): Recording[] {
  return Object.entries(LENGTHS).map(([path, length]) => {
    const [header = {}, ...all]: Line[] = linesOf(
      join(import.meta.dirname, `../../${path}.ndjson.gz`),
    );
    const lines = all
      .slice(0, length)
      .filter(({ group }) => group === all[0]?.group)
      .map(({ seq, group, ...line }) => line);
    for (const line of lines)
      for (const end of ["sent", "received"])
        if (line[end]?.logTerm !== undefined) line[end] = renameEtcd(line[end]);
    return { header, lines, isWire: header.format.endsWith("wire") };
  });
}

function renameEtcd({ type, from, to, term, index, logTerm, commit, reject, entries }: Line): Line {
  const ask = { type: "RequestVoteRequest", lastLogIndex: index, lastLogTerm: logTerm };
  const vote = { type: "RequestVoteResponse", voteGranted: !reject };
  const append = {
    type: "AppendEntriesRequest",
    prevLogIndex: index,
    prevLogTerm: logTerm,
    entries: entries.map((it: Line) => ({ term: it.Term, command: it.Data ?? null })),
    leaderCommit: commit,
  };
  const reply = { type: "AppendEntriesResponse", success: !reject, matchIndex: index };
  const fields: Line = {
    MsgVote: ask,
    MsgVoteResp: vote,
    MsgPreVote: { ...ask, preVote: true },
    MsgPreVoteResp: { ...vote, preVote: true },
    MsgApp: append,
    MsgHeartbeat: append,
    MsgAppResp: reply,
    MsgHeartbeatResp: reply,
  };
  return { type, from, to, term, ...fields[type] };
}

export function findKind(message: Line) {
  if (message.preVote || /PreVote/.test(message.type)) return "pre-vote";
  if ("voteGranted" in message) return message.voteGranted ? "vote" : "refusal";
  if ("success" in message) return message.success ? "ack" : "rejection";
  if ("lastLogTerm" in message) return "ask";
  if ("lastIncludedIndex" in message) return "snapshot";
  if ("leaderCommit" in message) return message.entries?.length ? "append" : "heartbeat";
  return "other";
}
