/** The identity of a cluster's data. `src/server/README.md` says why the servers agree on it. */
import type { ServerId, Term } from "../../core/index.ts";
import { isObject } from "../settings/settings.ts";
import type { LogEnd } from "../transport/transport.ts";

/**
 * What a server stores about the history that its log belongs to. A history is the identity of a
 * cluster's data. Raft takes two entries with the same index and term for equal, which holds only
 * within one history.
 *
 * For example, an operator founds a new cluster with the names of an old one, and an old s3 starts
 * again. Both logs have an entry 5 of term 2, with different commands. But the two histories have
 * different ids, so the servers exchange no entries and no votes.
 *
 * In `src/fuzz/history`, the word has another meaning: the operations that clients saw.
 */
export interface History {
  /** A random name that a leader has proposed; null before that. */
  readonly id: string | null;
  /** The term of the last leader that proposed `id`. */
  readonly term: Term;
  /** A majority has stored `id`. Only `recover` changes it from now on. */
  readonly isSettled: boolean;
  /** A digest of the first servers and of their backup; null while a server that joins lacks it. */
  readonly origin: string | null;
  /** The history began with `restore`, so no folder of an earlier release belongs to it. */
  readonly isRestored: boolean;
  /** Voters that have stored the settled id. If one of them lacks it, its folder was emptied. */
  readonly voters: readonly ServerId[];
  readonly recovery: HistoryRecovery | null;
}

/** How `recover` began a history. The log's end is that of the best folder that was recovered. */
export interface HistoryRecovery extends LogEnd {
  /** The ids of the histories that this one continues. */
  readonly ancestors: readonly string[];
  /** The only servers that may join from those histories. */
  readonly members: readonly ServerId[];
}

/** What a server sends to a peer before its first message, after each change, and once a second. */
export interface Introduction extends History {
  readonly server: ServerId;
  readonly currentTerm: Term;
  readonly logEnd: LogEnd;
  /** Whether it has commands without a settled id, which only an earlier release leaves behind. */
  readonly isMigrating: boolean;
  /** It has learned that its folder was emptied. */
  readonly isEmptied: boolean;
  /** From a leader: the members that lack entries which they had acknowledged. */
  readonly lostData: readonly ServerId[];
}

/** The history of a new folder, or of one that an earlier release wrote. */
export const NO_HISTORY: History = {
  id: null,
  term: 0,
  isSettled: false,
  origin: null,
  isRestored: false,
  voters: [],
  recovery: null,
};

/**
 * `recover` appends an entry whose term is this much above the last one. The distance is the same
 * for all survivors, so their logs keep their order. It is large, so none has an entry of that term.
 */
export const RECOVERY_TERMS = 1_000_000;

/** Above 0 if the first log is more up to date: by last term, then by last index (§5.4.1). */
export function compareLogs(one: LogEnd, other: LogEnd): number {
  return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
}

/** Whether a value from a file has the form of a history. */
export function isHistory(value: unknown): value is History {
  if (!isObject(value)) return false;
  const { id, term, isSettled, origin, isRestored, voters, recovery } = value;
  return (
    [id, origin].every((text) => text === null || typeof text === "string") &&
    [isSettled, isRestored].every((flag) => typeof flag === "boolean") &&
    Number.isSafeInteger(term) &&
    areTexts(voters) &&
    (recovery === null ||
      (isObject(recovery) &&
        isLogEnd(recovery) &&
        areTexts(recovery.ancestors) &&
        areTexts(recovery.members)))
  );
}

/** Whether a value from a peer has the form of an introduction. */
export function isIntroduction(value: unknown): value is Introduction {
  return (
    isObject(value) &&
    typeof value.server === "string" &&
    Number.isSafeInteger(value.currentTerm) &&
    isLogEnd(value.logEnd) &&
    areTexts(value.lostData) &&
    isHistory(value)
  );
}

function isLogEnd(value: unknown): boolean {
  return isObject(value) && [value.lastIndex, value.lastTerm].every(Number.isSafeInteger);
}

function areTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((text) => typeof text === "string");
}
