/** Leaving out an optional field never turns a correct run into a failure. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { listSeeds, sampled } from "../../sample.ts";
import { checkTraces } from "../assuming.ts";
import { filesOf, linesOf, verdictOf } from "../handlers/lines.ts";
import { fullRun, type Line, randomFrom } from "./correct-runs.ts";
import { extentsOf, leftOut, OMISSIONS } from "./left-out.ts";

const RUNS = listSeeds({ daily: 2, long: 6, soak: 100 }).map((seed) => ({
  seed,
  run: fullRun(seed),
}));

/**
 * Whether a server asks for votes with a last entry that no request has had. The manual says that
 * the end of the log is then needed: without it, a false claim would look the same.
 */
function asksWithUnsentEntry(run: readonly Line[]): boolean {
  const known = new Set<string>();
  for (const { initial, state, sent = [] } of run) {
    if (initial) known.add(`${(state.snapshotIndex ?? 0) + state.log.length} ${state.currentTerm}`);
    for (const { type, prevLogIndex, entries = [], lastLogIndex, lastLogTerm } of sent) {
      for (const [position, { term }] of entries.entries())
        known.add(`${prevLogIndex + position + 1} ${term}`);
      const claimsEntry = type === "RequestVoteRequest" && lastLogIndex > 0;
      if (claimsEntry && !known.has(`${lastLogIndex} ${lastLogTerm}`)) return true;
    }
  }
  return false;
}

/**
 * Whether a call sends a snapshot that it has made itself. The manual says that its index is
 * needed.
 */
function sendsNewSnapshot(run: readonly Line[]): boolean {
  const snapshots = new Map<string, number>();
  for (const { server, state, sent = [] } of run) {
    const before = snapshots.get(server) ?? 0;
    if (sent.some(({ lastIncludedIndex = before }) => lastIncludedIndex !== before)) return true;
    if (state !== undefined) snapshots.set(server, state.snapshotIndex ?? 0);
  }
  return false;
}

/** If no list is ever empty, a list that is missing at random looks like a skipped command. */
function asksAboutList(verdict: string, field: string, extent: string): boolean {
  return field === "applied" && extent === "at random" && verdict.includes("this list is missing");
}

/** A pass, or else the error that the manual describes for this run. */
function rightVerdict(run: readonly Line[], field: string): RegExp {
  if (field === "state.log" && asksWithUnsentEntry(run))
    return /^passes$|no line shows which entries \w+ appended/;
  if (field === "message.lastIncludedIndex" && sendsNewSnapshot(run))
    return /^passes$|its snapshot was sent without this field/;
  return /^passes$/;
}

test.each([...OMISSIONS.keys()])(
  "correct runs pass without %s",
  { timeout: 3_600_000 },
  async (field) => {
    for (const { seed, run } of RUNS) {
      for (const extent of extentsOf(field)) {
        const random = randomFrom(seed);
        const lines = leftOut(run, field, extent, random);
        const report = await checkTraces(seed % 2 === 1 ? { lines } : filesOf(lines));
        if (asksAboutList(verdictOf(report), field, extent)) continue;
        const right = rightVerdict(run, field);
        expect.soft(verdictOf(report), `seed ${seed}, ${extent}`).toMatch(right);
      }
    }
  },
);

/** Without these, some calls of the samples cannot be checked. The error then names the field. */
const NEEDED_AT_TIMES = /state\.log|lastIncludedIndex/;

/**
 * Both libraries reply to a stale request with success and the index 0. Without the index, that is
 * a fault.
 */
const NEEDED = "message.matchIndex";

sampled(["etcd-raft-1", "etcd-raft-2", "raft-rs"], (name) => name !== "etcd-raft-2")(
  "no run of %s is accused because a field is left out",
  async (name) => {
    const run = linesOf(join(import.meta.dirname, "samples", `${name}.ndjson.gz`));
    for (const field of [...OMISSIONS.keys()].filter((each) => each !== NEEDED)) {
      for (const extent of extentsOf(field)) {
        const lines = leftOut(run, field, extent, randomFrom(1));
        const report = await checkTraces({ lines });
        if (asksAboutList(verdictOf(report), field, extent)) continue;
        const right = NEEDED_AT_TIMES.test(field)
          ? /^passes|cannot be checked|did not show/
          : /^passes/;
        expect.soft(verdictOf(report), `${field}, ${extent}`).toMatch(right);
      }
    }
  },
);
