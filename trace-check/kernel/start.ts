/** The constant Start of SafeRaft, from a certificate, and the initial states of a trace. */

import { compareDigest } from "./applied.ts";
import type { Runs, Start } from "./certificate.ts";
import type { Context } from "./entries.ts";
import type { Host } from "./host.ts";
import type { Header } from "./read/header.ts";
import { canonical, list, natural } from "./read/json.ts";
import type { Line } from "./read/read-line.ts";
import { record, setOf, tuple, type Value } from "./spec.ts";
import { compareState } from "./state.ts";
import { need } from "./verdict.ts";

/**
 * The most entries in a log at the start of a certified trace, with those of its snapshot. In a
 * wire trace, and with `--late-start`, those that no line names do not count.
 * @limit traces
 */
export const MAX_CERTIFIED_START = 100_000;

/**
 * Builds the start. The initial lines of a handler trace are compared with it later. A wire trace
 * has no such lines: its servers are new, and each has all of the first entries or none. An
 * assumed start must satisfy `isReachable`.
 *
 * @param newCommand gives the command of an entry that the start has
 */
export function startOf(start: Start, header: Header, newCommand: () => number): Value {
  const configuration = record({
    index: 0,
    voters: setOf(header.voters),
    newVoters: setOf([]),
    middleSets: setOf([]),
  });
  // An index and a term identify one entry, in every log that has it.
  const entries = new Map<string, Value>();
  const logOf = (runs: Runs): Value => {
    const log: Value[] = [];
    for (const [term, count] of runs) {
      const end = log.length + natural(count, "a count of entries");
      need(
        end <= MAX_CERTIFIED_START,
        `a log begins with more than ${MAX_CERTIFIED_START} entries`,
        { cause: "exceedsLimit" },
      );
      while (log.length < end) {
        const key = `${log.length} ${natural(term, "a term")}`;
        if (!entries.has(key))
          entries.set(key, record({ term, command: newCommand(), configuration }));
        log.push(entries.get(key) as Value);
      }
    }
    return tuple(log);
  };
  const server = (value: unknown) => {
    need(natural(value, "a server") <= header.size, "the start names an unknown server");
    return value as number;
  };
  const each = <Item>(items: readonly Item[], read: (item: Item) => Value) => {
    need(list(items, "the start").length === header.size, "the start lacks a server");
    return tuple(items.map(read));
  };
  const value = record({
    currentTerm: each(start.currentTerm, (term) => natural(term, "a term")),
    votedFor: each(start.votedFor, server),
    log: each(start.log, logOf),
    commitIndex: each(start.commitIndex, (index) => natural(index, "an index")),
    committed: logOf(start.committed),
    firstTerm: natural(start.firstTerm, "a term"),
    leader: server(start.leader),
  });
  if (header.format === "wire" && start.voters === undefined) requireNewCluster(start, header);
  return value;
}

/** The header with the voters of the start. Only the user can allow an assumed start. */
export function readFirstVoters({ voters }: Start, header: Header): Header {
  if (voters === undefined) return header;
  need(header.lateStart, "the certificate assumes a past, and that needs --late-start");
  return { ...header, voters: list(voters, "the voters").map((it) => natural(it, "a server")) };
}

/** How many entries these runs have. */
export function entriesIn(runs: Runs): number {
  return runs.reduce((sum, [, count]) => sum + count, 0);
}

function requireNewCluster(start: Start, { startIndex }: Header): void {
  const isBlank = [...start.currentTerm, ...start.votedFor, start.leader].every((it) => it === 0);
  const hasAllOrNone = (log: Runs) =>
    log.length === 0 || canonical(log) === canonical(start.committed);
  need(isBlank && start.log.every(hasAllOrNone), "a wire trace must begin with new servers");
  const length = entriesIn(start.committed);
  need((startIndex ?? length) === length, "the start is not as long as startIndex says");
}

/** Compares an initial state with the spec's. Returns the index that it logs as committed. */
export function compareInitial(line: Line, host: Host, context: Context): number {
  const { isInitial, state, received, sent, applied = [], asked, answered } = line;
  const isOnlyState = [received, sent, applied, asked, answered].every((it) => it.length === 0);
  const isWhole =
    state.currentTerm !== undefined && (state.log ?? state.lastLogIndex) !== undefined;
  need(isInitial && isOnlyState && isWhole, "the line is not an initial state");
  compareState(state, host, context);
  const { commitIndex = 0, lastApplied = 0, snapshotIndex = 0 } = state;
  host.machine.beginWith(
    Math.max(state.lastApplied ?? commitIndex, snapshotIndex),
    state.lastApplied,
  );
  context.spec.claim("ClaimCommit", host.server, lastApplied);
  compareDigest(state.stateDigest, lastApplied || undefined, host, context);
  return Math.max(commitIndex, lastApplied, snapshotIndex);
}

/** The initial states log this many entries as committed. A server without one must be new. */
export function finishStart(committed: number, hosts: readonly Host[], context: Context): void {
  need(context.spec.committed() <= committed, "the start commits more than the initial states do");
  context.entries.committedAtStart = committed;
  for (const host of hosts) {
    host.appended.length = 0;
    if (host.lastLine < 0)
      compareState({ currentTerm: 0, votedFor: 0, log: { from: 1, entries: [] } }, host, context);
  }
}
