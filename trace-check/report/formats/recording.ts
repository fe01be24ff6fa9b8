/** A checked handler trace as plain data, for the explorer and the HTML report. */

import type { TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import { MESSAGE } from "../../../src/trace/protocol/index.ts";
import { messageData } from "../../diagnosis/call-json.ts";
import type { LoadedTrace } from "../../read/files/traces.ts";
import type { Call, LoggedEntry } from "../../read/handlers/call.ts";
import type { CallChecker } from "../../search/calls/checker.ts";
import { ServerView } from "../../search/safe-raft/state.ts";
import type { ServerState } from "../../search/steps/plain-values.ts";
import { INITIAL_VALUES } from "../explain/calls/as-events.ts";
import type { Explanation } from "../explain/explain.ts";
import { logsHtml, type ShownEntry, UNKNOWN_COMMAND, UNKNOWN_TERM } from "./html-tables.ts";

/** How a line changes its server. The log keeps `kept` entries, and then gets `added`. */
export interface ServerChange {
  readonly server: string;
  readonly variables: Partial<Pick<ServerState, keyof typeof INITIAL_VALUES>>;
  /** ALL_ENTRIES if the log stays as it is. Apply a change with `changeLog`, which knows that. */
  readonly kept: number;
  readonly added: readonly ShownEntry[];
  /** As FILE:LINE. */
  readonly where: string;
}

/** One call of a recording, and what it changed. */
export interface RecordedCall extends ServerChange {
  readonly event: TraceEvent;
  readonly text: string;
  /** Only from the fuzzer: the move's result, what the program printed, and whether it crashed. */
  readonly result?: string;
  readonly output?: string;
  readonly isDown?: boolean;
}

/** The calls of an execution, for a drawing. */
export interface Recording {
  readonly name: string;
  readonly servers: readonly string[];
  readonly initial: readonly ServerChange[];
  readonly calls: readonly RecordedCall[];
  /** Why the last call fails; null if none does. */
  readonly explanation: Explanation | null;
  /** The verdict of a check in which no call fails, as a sentence. */
  readonly verdict?: string;
  /** Whether that verdict is PASSED. */
  readonly hasPassed?: boolean;
  /** From the fuzzer, in place of `explanation`: what is wrong after the last call. */
  readonly failure?: { readonly title: string; readonly lines: readonly string[] };
}

/** One call as it was logged, with the messages that can be drawn. They need ids of their own. */
export function shownCall(call: Call): ServerChange & { readonly sent: readonly TraceMessage[] } {
  const messages = [...call.sent.map(messageData), ...(call.otherSent ?? [])] as TraceMessage[];
  return { ...asLogged(call), sent: messages.filter(({ type }) => type in MESSAGE).map(completed) };
}

/** The calls that the checker kept. */
export function recordingOf(
  { trace }: LoadedTrace,
  checker: CallChecker,
  explanation: Explanation | null,
): Recording {
  // By server, the length of the log that the changes so far have built. A server's first change
  // finds 0 here, and so brings its whole log.
  const lengths = new Map<string, number>();
  const changes = checker.history.map(({ call, after, kept: unchanged }): ServerChange => {
    // A line may show only a part of the log. The spec has all of it.
    const view = new ServerView({ state: after }, checker.cluster.server(call.server).id);
    const kept = Math.min(unchanged, lengths.get(call.server) ?? 0);
    lengths.set(call.server, view.lastIndex);
    return { ...asLogged(call), kept, added: entriesOf(checker, view, kept) };
  });
  if (checker.failure !== null) changes.push(asLogged(checker.failure.call));
  const calls = changes.map((change, position) => {
    const event = trace.events[position] as TraceEvent;
    const sent = (event.sent ?? []).filter(({ type }) => type in MESSAGE).map(completed);
    return { ...change, event: { ...event, sent }, text: trace.summaries?.[position] ?? "" };
  });
  const initial = checker.initial.map((call) => asLogged(checker.indexing.fromOne(call)));
  return { name: trace.name, servers: trace.header.servers, initial, calls, explanation };
}

/** The events of a wire trace, up to the one that fails. They show no log. */
export function recordingOfMessages(
  { trace, locationOf }: LoadedTrace,
  failing: number | undefined,
  explanation: Explanation | null,
): Recording {
  const events = failing === undefined ? trace.events : trace.events.slice(0, failing + 1);
  const calls = events.map((event, position) => {
    const { file, line } = locationOf(position);
    const { currentTerm, role } = event.changed ?? {};
    return {
      server: event.server,
      where: `${file}:${line}`,
      variables: { ...(currentTerm !== undefined && { currentTerm }), ...(role && { role }) },
      kept: ALL_ENTRIES,
      added: [],
      event: { ...event, sent: (event.sent ?? []).map(completed) },
      text: trace.summaries?.[position] ?? "",
    };
  });
  return { name: trace.name, servers: trace.header.servers, initial: [], calls, explanation };
}

/**
 * The HTML that shows the logs at a failure. It is a table of all logs if they conflict, or else of
 * the failing server's log before and after a line that has shortened it. Otherwise it is empty.
 */
export function lastLogsHtml(checker: CallChecker): string {
  if (checker.failure === null) return "";
  const { server: failed, before, call } = checker.failure;
  // Two copies, because `changeLog` changes one in place.
  const [old, now] = [entriesOf(checker, before), entriesOf(checker, before)];
  changeLog(now, asLogged(call));
  const all = checker.cluster.servers.map(
    (server) => [server.name, server === failed ? now : entriesOf(checker, server)] as const,
  );
  const ofServers = logsHtml(all, { mayLag: true });
  const hasLostEntries = now.length < old.length;
  if (ofServers !== null || !hasLostEntries) return ofServers ?? "";
  const both = Object.entries({ [`${failed.name} before`]: old, [`${failed.name} after`]: now });
  return logsHtml(both, { mayLag: false }) ?? "";
}

/** Changes a log in place. Entries that only a snapshot has are unknown. */
export function changeLog(log: ShownEntry[], { kept, added }: ServerChange): void {
  if (kept === ALL_ENTRIES) return;
  while (log.length < kept) log.push({ term: UNKNOWN_TERM, command: UNKNOWN_COMMAND });
  log.length = kept;
  for (const entry of added) log.push(entry);
}

/** For `kept`: the line does not show the log, or its entries begin after MAX_UNKNOWN. */
const ALL_ENTRIES = -1;

/** A wrong line may claim any index. No diagram needs more unknown entries than this. */
const MAX_UNKNOWN = 1_000_000;

/** The change that a line shows, without what the spec knows in addition. */
function asLogged({ server, state, file, line }: Call): ServerChange {
  const { log } = state;
  const all = Object.keys(INITIAL_VALUES).map((name) => [name, Reflect.get(state, name)]);
  return {
    server,
    where: `${file}:${line}`,
    variables: Object.fromEntries(all.filter(([, value]) => value !== undefined)),
    kept: log === undefined || log.from > MAX_UNKNOWN ? ALL_ENTRIES : Math.max(0, log.from - 1),
    added: log?.entries.map(shown) ?? [],
  };
}

/** The entries of a server's log in the spec. @param after how many to leave out at the start */
function entriesOf({ cluster }: CallChecker, view: ServerView, after = 0): ShownEntry[] {
  const entries: ShownEntry[] = [];
  for (let index = after + 1; index <= view.lastIndex; index++) {
    const entry = view.entryAt(index);
    // An initial snapshot is a long run of one entry. It gets one object, which `logsHtml` skips.
    const repeated = index > 1 && entry === view.entryAt(index - 1) ? entries.at(-1) : undefined;
    entries.push(repeated ?? shown(cluster.commands.logged(entry)));
  }
  return entries;
}

/**
 * An entry for a reader. `logsHtml` compares the resulting texts. So if two commands get the same
 * text here, the table of logs does not mark them as different.
 */
function shown({ term = UNKNOWN_TERM, command: commandJson, fields }: LoggedEntry): ShownEntry {
  // A program may spread its command over fields of its own.
  const others = [...(fields ?? [])].filter(([name]) => name !== "index").sort();
  const text = commandJson ?? (others.map(([, json]) => json).join(" ") || UNKNOWN_COMMAND);
  // The text is still JSON here. So this finds the value null, and not the string "null".
  return { term, command: text === "null" ? null : withoutQuotes(text) };
}

/** A JSON string whose content looks like a JSON value of another type. */
const OTHER_VALUE = /^"(-?\d[\d.e+-]*"$|true"$|false"$|null"$|[[{])/;

/**
 * A JSON string loses its quotes, unless it has more of them inside, or would then read as another
 * value: `"1"` is not `1`. Any other text stays.
 */
function withoutQuotes(json: string): string {
  if (OTHER_VALUE.test(json)) return json;
  return json.replace(/^"([^"]*)"$/, "$1");
}

/** Fills in "?" for the fields that a message's label needs and the program left out. */
function completed(message: TraceMessage): TraceMessage {
  const names =
    "matchIndex prevLogIndex lastLogIndex lastLogTerm prevLogTerm leaderCommit lastIncludedTerm round";
  const unknown = Object.fromEntries(names.split(" ").map((name) => [name, "?"]));
  return Object.assign(unknown, { entries: [] }, message);
}
