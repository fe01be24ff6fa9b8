/**
 * The search fills in each missing value in one way, and another way may be safe. So it accuses only
 * a server that has logged its term, its role and its log. Any other stop is a question.
 */
import { joined } from "../../../src/support/text.ts";
import type { Call, LoggedMessage } from "../../read/handlers/call.ts";
import { Guessed } from "../../verdict/question.ts";
import type { Server } from "./cluster.ts";
import type { Fault } from "./faults.ts";
import { loggedLastIndex } from "./logs.ts";
import type { ServerView } from "./state.ts";

/** By field: whether the steps of a call have changed it. */
const CHANGES = {
  currentTerm: (before, after) => before.term !== after.term,
  role: (before, after) => before.role !== after.role,
  log: (before, after) =>
    before.lastIndex !== after.lastIndex ||
    (after.lastIndex > 0 && before.termAt(before.lastIndex) !== after.termAt(after.lastIndex)),
} satisfies Record<string, (before: ServerView, after: ServerView) => boolean>;

const FIELDS = Object.keys(CHANGES) as readonly (keyof typeof CHANGES)[];

/** Records which fields a call has logged, and which the search has changed unseen. It may have failed. */
export function noteFields(server: Server, call: Call, before: ServerView): void {
  const { state, sent, isRestart } = call;
  // A restart makes a follower, and an acknowledgement shows that its entries are stored.
  const implied = { currentTerm: false, role: isRestart, log: sent.some((it) => it.success) };
  // A logger may leave out what has not changed.
  for (const field of FIELDS) {
    if (state[field] !== undefined) server.guesses.logged.add(field);
    else if (!implied[field] && CHANGES[field](before, server)) server.guesses.filledIn.add(field);
  }
}

/** After a call has passed, records what it leaves open about the log. */
export function noteGuesses(server: Server, { state, received, sent, isRestart }: Call): void {
  const { guesses } = server;
  const omitsLog = loggedLastIndex(state) === undefined;
  // A crash may lose entries that were not acknowledged, or undo a truncation.
  const crashMayChangeLog = () =>
    server.promised < server.lastIndex ||
    server.cluster.spec.beforeTruncations(server.id).length > 0;
  // Without a reply, nothing shows whether the server has stored the entries.
  const mayHaveTaken = (received?.entries?.length ?? 0) > 0 && sent.length === 0;
  guesses.mayHaveOtherLog ||= mayHaveTaken || (isRestart && crashMayChangeLog());
  guesses.mayHaveOtherLog &&= omitsLog;
  guesses.mayHaveAppended = omitsLog && (guesses.mayHaveAppended || server.role === "Leader");
  guesses.hasOmittedSnapshotIndex ||= sent.some(omitsSnapshotIndex);
}

/** The question for a call that has failed. Null if that rests on no guess. */
export function askAboutGuesses(server: Server, call: Call, { kind }: Fault): Guessed | null {
  const { cluster, name } = server;
  const { received, sent } = call;
  const sender = received && cluster.server(received.from);
  const ask = (field: string, lack: string, remedy = "Log it in each such request") => {
    const problem = `${lack}, so the check has had to guess, and this call does not fit its guess`;
    const cause = field === "state" ? "missingState" : "missingField";
    return new Guessed(call, { cause, field, problem, remedy });
  };

  // Harm compares logged values. So does a receipt without its send, unless that was filled in.
  if (kind === "violated") return null;
  const isOfSnapshot = kind === "notSent" && received?.type === "InstallSnapshotRequest";
  const lacksIndex = isOfSnapshot && sender?.guesses.hasOmittedSnapshotIndex;
  if (lacksIndex || [received, ...sent].some(omitsSnapshotIndex))
    return ask("lastIncludedIndex", "a snapshot was sent without this field");
  if (kind === "notSent") return null;

  const missing = listMissing(server, call);
  const names = joined(missing.map((field) => `\`${field}\``));
  const how = missing.some((field) => server.guesses.logged.has(field)) ? "always log" : "log";
  if (missing.length > 0)
    return ask("state", `${name} does not ${how} ${names}`, `Log ${names} in each state`);

  const leader = received?.type === "AppendEntriesRequest" ? sender : server;
  const mayHaveEntries = received?.type.startsWith("AppendEntries") && leader?.lastIndex !== 0;
  return mayHaveEntries && !cluster.showsEntries
    ? ask("entries", "no request has this field")
    : null;
}

function listMissing({ guesses, lastIndex }: Server, { sent }: Call): readonly string[] {
  const claimsMore = sent.some(
    (it) => (it.lastLogIndex ?? (it.prevLogIndex ?? 0) + (it.entries?.length ?? 0)) > lastIndex,
  );
  const isLogOpen = guesses.mayHaveOtherLog || (guesses.mayHaveAppended && claimsMore);
  return FIELDS.filter(
    (it) => !guesses.logged.has(it) || guesses.filledIn.has(it) || (it === "log" && isLogOpen),
  );
}

function omitsSnapshotIndex(message: LoggedMessage | null): boolean {
  return message?.type === "InstallSnapshotRequest" && message.lastIncludedIndex === undefined;
}
