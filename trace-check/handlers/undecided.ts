/** The requests of clients that pass only because the trace does not show enough to decide. */

/** Each reason, as a report lists it under `not compared`. */
export const REASONS = {
  alikeMessages:
    "which message confirmed a read, where messages have no id or their senders do not log them (give each an id)",
  oldMessage: "which message confirmed a read, where a message came after thousands of later ones",
  evidenceOrder:
    "the evidence for some reads (the lines are not in the order of time, and messages lack ids)",
  staleLease: "whether a read under a lease is stale (for that, let all servers write one file)",
  retryOrder:
    "whether a refusal, a retry or an entry came first (log the messages that forward commands, or write one file)",
  appendOrder:
    "whether a command was asked before its entry was appended (log the messages that forward commands, or write one file)",
  orderBehindAllowedRule:
    "the order in time of answers that no message connects, behind an allowed rule (for that, let all servers write one file)",
  orderBeforeDisorder:
    "the order in time of the answers before the first line that is out of order",
  answerBeforeRequest: "whether an answer came before its request, which no message leads to",
  forgottenRetry: "whether a command at an old index is the retry of a request that is forgotten",
  entryBeforeRequest:
    "whether a command ran, where its entry is older than its request (log a retry with its first id, or give each command a client and a serial number)",
  mayBeNoBatch:
    "whether a list that has an acknowledged command is a batch (log a request for each command of a batch, and write other commands as objects)",
  entryHasMore:
    "whether an entry is an acknowledged command, where it has other fields too, or other names (log the command exactly as it stands in the entry)",
  rewordedCommand:
    "whether a refused command ran as an entry that no request has (log a request for each entry, with its command exactly as it stands there)",
  mayHaveRunTwice:
    "whether a request ran twice, where more entries have its command than it has attempts (log each attempt, or give each command a client and a serial number)",
  equalCommands:
    "whether a refused command ran, where its entry may be another request's (give each command a client and a serial number)",
  readLacksEmptyEntry:
    "whether a read had to see an entry that looks empty or changes the members (answer a read with the index of the last applied entry of any kind)",
  readLacksUnloggedEntry:
    "whether a read had to see an entry whose command no line shows (log the command of each entry, and null for an empty one)",
  idAskedAgain:
    "whether an id that is asked again is a retry or a new request (give each request an id of its own, and each command a client and a serial number)",
  readMayBeUnapplied:
    "whether the server of a read had applied its index (log lastApplied in the line that answers)",
  readWithCommand:
    'whether a request with both "read":true and a command changes the state (log only one of the two)',
  lastWriteMayBeLost:
    "whether any server still has the last acknowledged entry (log the log in each line, above all after a restart)",
  forgottenRequests:
    "whether a request that the check has forgotten runs again, or runs after its refusal (it remembers at least the last 1,000 that were answered)",
  receiptBeforeSend:
    "the order in time of all answers, since a message is received before it is sent (write the lines in the order of time, or one file for each server)",
} as const;

/** Both judges may list this under `not compared`. A retry is decided by its first attempt. */
export const REPEATED_READ = "whether a read that is asked again is fresher than its first attempt";

export type UndecidedReason = keyof typeof REASONS;

/** A request is counted once, unless this many others are counted between its two reasons. */
const RECENT_IDS = 10_000;

/** Counts those requests, and collects the reasons. REASONS has the text of each reason. */
export class Undecided {
  count = 0;
  readonly #reasons = new Set<UndecidedReason>();
  #ids = new Set<string>();
  #olderIds = new Set<string>();

  get reasons(): readonly string[] {
    return [...this.#reasons].map((reason) => REASONS[reason]);
  }

  /**
   * Counts a request once, whatever its reasons. The ids are in two generations, to bound the
   * memory.
   */
  add(id: string, reason: UndecidedReason): void {
    this.#reasons.add(reason);
    if (this.#ids.has(id) || this.#olderIds.has(id)) return;
    this.count++;
    if (this.#ids.add(id).size < RECENT_IDS) return;
    this.#olderIds = this.#ids;
    this.#ids = new Set();
  }

  /** Names a reason, and counts no request. */
  note(reason: UndecidedReason): void {
    this.#reasons.add(reason);
  }

  /** Counts requests whose ids were not kept. */
  addMore(count: number, reason: UndecidedReason): void {
    if (count === 0) return;
    this.#reasons.add(reason);
    this.count += count;
  }

  /**
   * Says that this reason holds for all of `count` requests. They may include those that are
   * counted already, so the counts are not added.
   */
  addAll(count: number, reason: UndecidedReason): void {
    if (count === 0) return;
    this.#reasons.add(reason);
    this.count = Math.max(this.count, count);
  }
}
