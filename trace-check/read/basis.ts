/** What a verdict rests on. A check says nothing about what the traces do not have. */
import type { TraceHeader } from "../../src/trace/format.ts";

/** What the traces showed, and what they did not. */
export interface Basis {
  /** The servers that logged something. */
  servers: string[];
  highestTerm: number;
  /** How many times a server became leader. */
  leaders: number;
  /** How many entries were committed, added over all traces. */
  committed: number;
  restarts: number;
  /** The core variables that some trace does not log. A report adds the kinds of unread values. */
  notCompared: string[];
  /** How many requests of clients their traces cannot decide, if any.  A pass assumes them safe. */
  undecided?: number;
  /** How many traces were checked by their messages alone, if any were. */
  byMessages?: number;
  /** By each rule for messages: how many of these traces have a line that it applies to. */
  tested?: Record<string, number>;
  /** By each hard situation: how often these traces show it. */
  situations?: Record<string, number>;
  /** How many entries a state machine may have skipped, if the traces leave that open for any. */
  undecidedEntries?: number;
}

/** The variables that every Raft has. A wrong step shows in them. */
export const CORE_VARIABLES = ["currentTerm", "votedFor", "role", "log", "commitIndex"] as const;

/** The basis before the first event. */
export function emptyBasis(header?: TraceHeader): Basis {
  const notCompared = CORE_VARIABLES.filter((name) => header?.variables.includes(name) === false);
  return { servers: [], highestTerm: 0, leaders: 0, committed: 0, restarts: 0, notCompared };
}

/** The basis of two sets of traces together. */
export function joinBases(one: Basis, other: Basis): Basis {
  const undecided = (one.undecided ?? 0) + (other.undecided ?? 0);
  const byMessages = (one.byMessages ?? 0) + (other.byMessages ?? 0);
  const undecidedEntries = (one.undecidedEntries ?? 0) + (other.undecidedEntries ?? 0);
  const tested = addCounts(one.tested, other.tested);
  const situations = addCounts(one.situations, other.situations);
  return {
    servers: [...new Set([...one.servers, ...other.servers])].sort(),
    highestTerm: Math.max(one.highestTerm, other.highestTerm),
    leaders: one.leaders + other.leaders,
    committed: one.committed + other.committed,
    restarts: one.restarts + other.restarts,
    notCompared: [...new Set([...one.notCompared, ...other.notCompared])],
    ...(undecided > 0 && { undecided }),
    ...(byMessages > 0 && { byMessages, tested, situations }),
    ...(undecidedEntries > 0 && { undecidedEntries }),
  };
}

function addCounts(one: Record<string, number> = {}, other: Record<string, number> = {}) {
  const sums = { ...one };
  for (const [name, count] of Object.entries(other)) sums[name] = (sums[name] ?? 0) + count;
  return sums;
}
