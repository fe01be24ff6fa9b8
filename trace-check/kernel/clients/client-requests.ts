/** What the kernel keeps of the requests of clients, and of the entries that hold their commands. */

import type { Origin } from "../assumptions/excuses.ts";
import { type Context, commandOf } from "../entries.ts";
import type { Entry } from "../read/read-entry.ts";
import type { Spec, Value } from "../spec.ts";
import { need } from "../verdict.ts";

/** One copy of a command in an entry. It can be acknowledged to only one request. */
export interface Copy {
  readonly entry: Value;
  readonly index: number;
  /** All items, if the entry is a list that no client has requested as a whole. */
  readonly batch: readonly unknown[] | undefined;
  owner: Request | undefined;
}

/** A client's request, with all attempts that have its id. */
export interface Request {
  /** Undefined for a read. */
  readonly command: unknown;
  /** Its name in the spec. A request that is retried after its rejection gets a new one. */
  number: number;
  attempts: number;
  answers: number;
  rejections: number;
  /** In separate files: the server of each attempt. */
  servers: readonly number[];
  /** How many entries existed when it first came. */
  readonly entriesBefore: number;
  /** The entries that were appended in a line with one of its attempts, and by whom. */
  own: readonly (readonly [server: number, Copy])[];
  /** For a read, by server: how many statuses that server had taken when the read first came. */
  readonly askedAt: Map<number, number> | undefined;
  /** For a command: the entries that may hold it, and their records in the spec. */
  copies: readonly Copy[];
  carriers: readonly Value[];
  /** Where its last attempt waits for an entry: see `Clients`. Undefined once it has had its turn. */
  queue: string | undefined;
}

/** The requests that have the same command. */
export interface EqualRequests {
  /** Undefined if there is none, because a long trace has too many commands for a set each. */
  unanswered: Set<Request> | undefined;
  /** The one that was answered last. The network may duplicate a forwarded request. */
  last: Request;
  lastRejected?: Request;
  /** The one that was asked last. */
  newest: Request;
  /** Where there were first more entries than attempts. Then one may belong to a rejected request. */
  surplusAt?: Origin;
  /** The attempts of all these requests, and the entries with their command. */
  attempts: number;
  copies: Copy[];
  /** Whether a server that did not lead took one. The network may repeat what it forwards. */
  mayBeForwarded?: boolean;
}

/** An entry is tied to each unanswered request with its command, unless its line has one. */
const MAX_EQUAL_REQUESTS = 100;

export const isOpen = ({ attempts, answers }: Request) => answers < attempts;

/** Whether every attempt was rejected. Then the command must never run. */
export const isRejected = ({ attempts, rejections }: Request) => rejections >= attempts;

/** The requests for which a new entry may have been appended. */
export function candidatesFor(
  { unanswered = new Set(), last, lastRejected }: EqualRequests,
  ofLine: readonly Request[],
): readonly Request[] {
  const own = ofLine.filter((request) => unanswered.has(request));
  if (own.length > 0) return own;
  need(
    unanswered.size <= MAX_EQUAL_REQUESTS,
    "too many unanswered requests have the same command",
    { cause: "exceedsLimit" },
  );
  return unanswered.size > 0 ? [...unanswered] : [lastRejected ?? last];
}

/**
 * Whether equal requests have more attempts than entries. They share their entries, so each counts
 * once. An entry that was acknowledged to another request is that request's.
 */
export function lacksEntry(requests: readonly Request[]): boolean {
  const isTheirs = ({ owner }: Copy) => owner === undefined || requests.includes(owner);
  const entries = new Set(requests.flatMap(({ copies }) => copies.filter(isTheirs)));
  return entries.size < requests.reduce((sum, { attempts }) => sum + attempts, 0);
}

/** What a client may have requested: an entry's command, or its fields besides the term. */
export function listForms({
  command,
  commandName = "command",
  others,
  raw,
}: Entry): readonly unknown[] {
  const { term, index, ...flat } = raw;
  return others === undefined && commandName === "command" ? [command] : [flat, command];
}

type PlacedEntry = Pick<Copy, "entry" | "index">;

/** Whether a server has this entry in its log. */
export function holds(spec: Spec, server: number, { entry, index }: PlacedEntry): boolean {
  return (
    index <= spec.lastIndex(server) && commandOf(spec.entry(server, index)) === commandOf(entry)
  );
}

/** Whether any server knows this entry as committed. */
export function isCommitted({ spec, reader }: Context, placed: PlacedEntry): boolean {
  return [...reader.servers.values()].some(
    (server) => placed.index <= spec.of("commitIndex", server) && holds(spec, server, placed),
  );
}
