/** Short executions by handler, written by hand. */

import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import type { CheckReport, CheckTracesOptions } from "../../../src/check.ts";
import { breaksNoRule, checkTraces } from "../assuming.ts";

export const HEADER = { format: "lockstep-raft-handlers", version: 1, servers: ["n1", "n2", "n3"] };

export function reportOn(
  calls: readonly object[],
  header: object = {},
  options: CheckTracesOptions = {},
): Promise<CheckReport> {
  return checkTraces({ name: "calls", lines: [{ ...HEADER, ...header }, ...calls] }, options);
}

/** "passes", the rule that fails, or the message of a malformed trace. */
export function verdictOf(report: CheckReport): string {
  const { divergences, malformed } = report;
  return breaksNoRule(report)
    ? "passes"
    : (malformed[0]?.message ?? divergences[0]?.property ?? "");
}

/**
 * The rule that fails, "certified" or "uncertified". If the trace leaves anything undecided, the
 * counts follow as requests+entries.
 */
export function standingOf(report: CheckReport): string {
  if (!breaksNoRule(report)) return verdictOf(report);
  const { undecided = 0, undecidedEntries = 0 } = report.basis;
  const counts = undecided + undecidedEntries > 0 ? ` ${undecided}+${undecidedEntries}` : "";
  return `${report.certified ? "certified" : "uncertified"}${counts}`;
}

/** The lines of a file, which may be compressed. */
export function linesOf(path: string): object[] {
  const bytes = readFileSync(path);
  const text = String(path.endsWith(".gz") ? gunzipSync(bytes) : bytes);
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

export const LOG = [1, 2, 3].map((number) => ({ term: 1, command: `set x ${number}` }));
export const ask = (to: string) => ({
  type: "RequestVoteRequest",
  from: "n1",
  to,
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
});
export const vote = (from: string) => ({
  type: "RequestVoteResponse",
  from,
  to: "n1",
  term: 1,
  voteGranted: true,
});
export const append = (
  to: string,
  prevLogIndex: number,
  entries: readonly object[],
  leaderCommit = 0,
) => ({
  type: "AppendEntriesRequest",
  from: "n1",
  to,
  term: 1,
  prevLogIndex,
  prevLogTerm: prevLogIndex === 0 ? 0 : 1,
  entries,
  leaderCommit,
});
export const acknowledge = (from: string, matchIndex?: number) => ({
  type: "AppendEntriesResponse",
  from,
  to: "n1",
  term: 1,
  success: true,
  matchIndex,
});

/** The search accuses only a server that has logged these. */
export const FOLLOWS = { currentTerm: 1, role: "Follower", log: [] };

export const election = (servers: readonly string[]) => [
  {
    server: "n1",
    sent: servers.map(ask),
    state: { currentTerm: 1, votedFor: "n1", role: "Candidate", log: [] },
  },
  {
    server: "n2",
    received: ask("n2"),
    sent: [vote("n2")],
    state: { currentTerm: 1, votedFor: "n1", role: "Follower", log: [] },
  },
];

/** n1 leads term 1, and n2 has acknowledged LOG. */
export const leading = [
  ...election(["n2", "n3"]),
  {
    server: "n1",
    received: vote("n2"),
    sent: [append("n2", 0, LOG)],
    state: { role: "Leader", log: LOG },
  },
  {
    server: "n2",
    received: append("n2", 0, LOG),
    sent: [acknowledge("n2", 3)],
    state: { log: LOG },
  },
];

/** And n1 has committed it. */
export const committed = [
  ...leading,
  { server: "n1", received: acknowledge("n2", 3), state: { role: "Leader", commitIndex: 3 } },
];

/** The lines of one file as a file for each server. */
export function filesOf([header, ...calls]: readonly object[], execution = "run") {
  const serverOf = (call: object) => JSON.stringify(Reflect.get(call, "server"));
  return [...new Set(calls.map(serverOf))].map((server) => ({
    name: `${execution} ${server}`,
    lines: [{ ...header, execution }, ...calls.filter((call) => serverOf(call) === server)],
  }));
}

/** The same for a file for each server. An unsent message may be in the lost end of such a file. */
export function verdictOfFiles(report: Parameters<typeof verdictOf>[0]): string {
  const isCut = / ends, and no call of /.test(report.malformed[0]?.message ?? "");
  return isCut ? "received" : verdictOf(report);
}
