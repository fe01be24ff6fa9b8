/** Counts the hard situations that a wire trace shows. Most bugs of a Raft need one of them. */
import type { MessageEvent } from "../../read/wire/format.ts";
import type { Facts, WireServer } from "./facts.ts";

/** By its name in the JSON report: each situation in words. */
export const SITUATIONS = {
  rivalCandidates: "two candidates ask for votes in one term",
  askedAfterRestart: "a server votes, restarts, and is asked by a rival",
  candidateLacksCommitted: "a candidate lacks a committed entry",
  staleRequest: "a request of an earlier term arrives",
  staleReply: "a reply of an earlier term arrives",
  overtakenRequest: "a request arrives after later entries were acknowledged",
  replacedEntries: "a leader replaces entries",
  oldEntryAcknowledged: "an uncommitted entry of an earlier term is acknowledged (Figure 8)",
  snapshotReceived: "a snapshot arrives",
  votersChanged: "the voters change",
} as const;

type Situation = keyof typeof SITUATIONS;

/** It only reads the facts, and no verdict depends on it. */
export class Situations {
  readonly #counts = Object.fromEntries(Object.keys(SITUATIONS).map((name) => [name, 0]));

  /** Call it for each message, before the facts have it. */
  take(server: WireServer, { kind, message }: MessageEvent): void {
    if (kind !== "received") return;
    const { type, term = 0, from, lastLogIndex = 0, prevLogIndex = 0, entries = [] } = message;
    const { vote, promise } = server.tenures.get(term) ?? {};
    if (term < (server.shown?.term ?? 0)) {
      this.#add(type.endsWith("Request") ? "staleRequest" : "staleReply");
    } else if (type === "RequestVoteRequest") {
      if (vote && vote.to !== from && vote.at < (server.restarts.at(-1) ?? 0))
        this.#add("askedAfterRestart");
      if (lastLogIndex < server.announcedCommit) this.#add("candidateLacksCommitted");
    } else if (type === "AppendEntriesRequest") {
      if (promise && prevLogIndex + entries.length < promise.index) this.#add("overtakenRequest");
    } else if (type === "InstallSnapshotRequest") this.#add("snapshotReceived");
  }

  /** Adds what only the whole trace shows. Call it once. */
  end(facts: Facts, changesOfVoters: number): Record<string, number> {
    this.#add("votersChanged", changesOfVoters);
    this.#add("rivalCandidates", countContestedTerms(facts));
    let [highestSent, committed] = [0, 0];
    for (const [term, { server }] of [...facts.leaders].sort(([one], [other]) => one - other)) {
      const { credits, commits } = server.tenure(term);
      const own = facts.logs.stretches.get(term);
      const first = own?.low ?? Number.POSITIVE_INFINITY;
      if (first <= highestSent) this.#add("replacedEntries");
      if (credits.some(({ index }) => index > committed && index < first && index <= highestSent))
        this.#add("oldEntryAcknowledged");
      committed = Math.max(committed, commits.at(-1)?.index ?? 0);
      if (own === undefined) continue;
      highestSent = own.low;
      for (const index of own.entries.keys()) highestSent = Math.max(highestSent, index);
    }
    return this.#counts;
  }

  #add(name: Situation, count = 1): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + count;
  }
}

function countContestedTerms({ servers }: Facts): number {
  const [terms, contested] = [new Set<number>(), new Set<number>()];
  for (const { name, tenures } of servers.values())
    for (const [term, { ballots }] of tenures)
      if (ballots.some(({ candidate }) => candidate === name))
        (terms.has(term) ? contested : terms).add(term);
  return contested.size;
}
