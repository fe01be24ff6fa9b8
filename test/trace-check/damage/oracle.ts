/**
 * Whether the values of a trace show harm. It shares no code with the checker, and works in another
 * way: it has the whole trace at once, and finds a command by its text, which is unique in a
 * correct run. Where the lines leave a doubt, it finds nothing.
 */
import type { Line } from "./correct-runs.ts";

export const HARMS = [
  "two leaders",
  "two entries",
  "applied",
  "acknowledged",
  "rejected",
  "stale read",
] as const;
export type Harm = (typeof HARMS)[number];

/** By index. Null is an empty entry. */
type Commands = Map<number, unknown>;

const listOf = (value: unknown): Line[] => (Array.isArray(value) ? value : []);
const numberOf = (value: unknown) => (Number.isInteger(value) ? (value as number) : undefined);
const isObject = (value: unknown) => typeof value === "object" && value !== null;
const isCommand = (value: unknown) => typeof value === "string" && value !== "";

/** A message whose type is damaged is still known by its fields. */
function isSnapshot(message: Line | undefined): boolean {
  return message?.type === "InstallSnapshotRequest" || message?.lastIncludedIndex !== undefined;
}

function commandOf(entry: Line): unknown {
  if (!isObject(entry)) return entry;
  return "payload" in entry ? entry.payload : entry.command;
}

/** The format allows -1 for no snapshot. These runs count from 1, so their log then begins at 1. */
function stateOf({ state }: Line): Line {
  if (state?.snapshotIndex === -1) return { ...state, snapshotIndex: 0 };
  return isObject(state) ? state : {};
}

/** All kinds of harm in a trace. */
export function harmsIn([, ...lines]: readonly Line[]): readonly Harm[] {
  const calls = lines.map((line) => ({ ...line, state: stateOf(line) }));
  const { commands, differ } = committedIn(calls);
  const found: Record<Harm, boolean> = {
    "two leaders": hasTwoLeaders(calls),
    "two entries": differ,
    applied: appliesWrongly(calls, commands),
    ...harmsToClients(calls, commands),
  };
  return HARMS.filter((harm) => found[harm]);
}

function hasTwoLeaders(calls: readonly Line[]): boolean {
  const leaders = new Map<number, string>();
  const terms = new Map<string, number>();
  return calls.some(({ server, state, restarted, received, sent }) => {
    // A line without its term is in that of the line before it, unless a message has another one.
    const before = terms.get(server);
    const isSame =
      !restarted && [received ?? [], listOf(sent)].flat().every((it) => it?.term === before);
    const currentTerm = state.currentTerm ?? (isSame ? before : undefined);
    terms.set(server, currentTerm);
    if (state.role !== "Leader" || numberOf(currentTerm) === undefined) return false;
    if (!leaders.has(currentTerm)) leaders.set(currentTerm, server);
    return leaders.get(currentTerm) !== server;
  });
}

function committedIn(calls: readonly Line[]) {
  const commands: Commands = new Map();
  const terms = new Map<number, unknown>();
  const withoutCommandInLog = new Set<number>();
  const commandInLog = new Set<number>();
  let differ = false;
  const see = (seen: Map<number, unknown>, index: number, value: unknown) => {
    if (value === undefined || isObject(value)) return;
    if (!seen.has(index)) seen.set(index, value);
    differ ||= seen.get(index) !== value;
  };
  const show = (index: number, entry: Line) => {
    see(terms, index, numberOf(entry?.term));
    if (isObject(entry)) see(commands, index, commandOf(entry));
  };
  for (const { state, sent } of calls) {
    const first = (numberOf(state.snapshotIndex) ?? 0) + 1;
    const last = Math.max(numberOf(state.commitIndex) ?? 0, numberOf(state.lastApplied) ?? 0);
    const log = listOf(state.log).every(isObject) ? listOf(state.log) : [];
    log.slice(0, Math.max(0, last + 1 - first)).forEach((entry, position) => {
      show(first + position, entry);
      if (commandOf(entry) === undefined) withoutCommandInLog.add(first + position);
      if (isCommand(commandOf(entry))) commandInLog.add(first + position);
    });
    if (first > 1 && state.snapshotTerm > 0) see(terms, first - 1, numberOf(state.snapshotTerm));
    for (const message of listOf(sent)) {
      const { type, prevLogIndex, entries, leaderCommit } = message ?? {};
      if (type !== "AppendEntriesRequest" || numberOf(prevLogIndex) === undefined) continue;
      listOf(entries).forEach((entry, position) => {
        if (prevLogIndex + position < (numberOf(leaderCommit) ?? 0))
          show(prevLogIndex + position + 1, entry);
      });
    }
  }
  return {
    commands,
    differ: differ || [...withoutCommandInLog].some((index) => commandInLog.has(index)),
  };
}

/** The commands that a line gave to its state machine. */
function listed({ applied, initial }: Line): unknown[] {
  return initial ? [] : listOf(applied).map(commandOf).filter(isCommand);
}

function appliesWrongly(calls: readonly Line[], commands: Commands): boolean {
  const servers = [...new Set(calls.map(({ server }) => server))];
  const incarnations = servers.map((server) => calls.filter((call) => call.server === server));
  const walks = incarnations.map((own) => walk(own, commands));
  // A list may come after lastApplied, so a trace that shows this may end between the two.
  const isLate =
    walks.some((each) => each.listsLate) || !calls.some((call) => listed(call).length > 0);
  if (walks.some(({ isWrong, owes }) => isWrong || (owes && !isLate))) return true;
  // Without any log: the lists from the first start on must be the same on all servers.
  const streams = incarnations.map((own) => {
    const end = own.findIndex(
      (call) =>
        call.restarted || call.initial || isSnapshot(call.received) || !Array.isArray(call.applied),
    );
    return own.slice(0, end < 0 ? undefined : end).flatMap(listed);
  });
  return streams.some((a) =>
    streams.some((b) => a.some((value, at) => at < b.length && b[at] !== value)),
  );
}

/** Follows one server's lists through the committed commands. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function walk(calls: readonly Line[], commands: Commands) {
  const result = { isWrong: false, owes: false, listsLate: false };
  /** The index of the next command; undefined if an entry on the way is not known. */
  const next = (after: number): number | undefined => {
    if (!commands.has(after + 1)) return undefined;
    return isCommand(commands.get(after + 1)) ? after + 1 : next(after + 1);
  };
  /** Every index after which the next list may begin. */
  let starts = [0];
  let lastApplied = 0;
  for (const call of calls) {
    const { state, received, restarted, initial } = call;
    const logged = numberOf(state.lastApplied);
    if (isSnapshot(received)) starts.push(numberOf(received.lastIncludedIndex) ?? Number.NaN);
    if (restarted || initial) {
      const limit = Math.max(
        ...starts,
        lastApplied,
        logged ?? (initial ? state.commitIndex : 0),
        numberOf(state.snapshotIndex) ?? Number.NaN,
      );
      starts = limit < 100 ? Array.from({ length: limit + 1 }, (_, index) => index) : [Number.NaN];
      lastApplied = 0;
      result.owes = false;
    }
    if (logged !== undefined && (logged < lastApplied || !Array.isArray(call.applied)))
      starts.push(logged);
    const values = listed(call);
    result.listsLate ||= result.owes && listOf(call.applied).length > 0;
    if (listOf(call.applied).length > 0) result.owes = false;
    for (const value of values) {
      const ends = starts.map((start) => next(start) ?? Number.NaN);
      const fits = ends.filter((end) => Number.isNaN(end) || commands.get(end) === value);
      if (fits.length === 0) return { ...result, isWrong: true };
      // A snapshot that is further on may still be loaded later.
      starts = [...new Set([...fits, ...starts.filter((start) => start > Math.min(...fits))])];
    }
    if (logged !== undefined && logged > lastApplied) {
      const isBehind = (start: number) => (next(start) ?? Number.POSITIVE_INFINITY) <= logged;
      if (values.length > 0 && starts.every((start) => start > logged || isBehind(start)))
        return { ...result, isWrong: true };
      result.owes ||= Array.isArray(call.applied) && starts.every(isBehind);
    }
    result.owes &&= starts.every(
      (start) => (next(start) ?? Number.POSITIVE_INFINITY) <= (logged ?? lastApplied),
    );
    lastApplied = logged ?? lastApplied;
  }
  return result;
}

function harmsToClients(calls: readonly Line[], commands: Commands) {
  const all = (field: string) =>
    calls.flatMap((call, line) => listOf(call[field]).map((each): Line => ({ ...each, line })));
  const asks = all("asked");
  const answers = all("answered").flatMap((answer): Line[] => {
    const own = asks.filter(({ id }) => id === answer.id);
    const [request] = own;
    const isClear = own.length === 1 && request !== undefined && request.line <= answer.line;
    return isClear ? [{ ...answer, request }] : [];
  });
  const served = answers.filter(
    ({ refused, index }) => refused !== true && numberOf(index) !== undefined,
  );
  const acknowledged = served.filter(
    ({ request }) => request.read !== true && isCommand(request.command),
  );
  const isAlone = ({ command }: Line) =>
    asks.filter((request) => request.command === command).length === 1;
  const hasCommand = (after: number, last: number) =>
    [...commands].some(
      ([index, command]) => index > after && index <= last && isCommand(command),
    ) || acknowledged.some(({ index }) => index > after && index <= last);
  return {
    acknowledged: acknowledged.some(
      ({ request, index, id }) =>
        (commands.has(index) && commands.get(index) !== request.command) ||
        acknowledged.some((other) => other.index === index && other.id !== id),
    ),
    rejected: answers.some(({ refused, request }) => {
      if (
        refused !== true ||
        request.read === true ||
        !isCommand(request.command) ||
        !isAlone(request)
      )
        return false;
      const before = committedIn(calls.slice(0, request.line)).commands;
      const count = (some: Commands) =>
        [...some.values()].filter((it) => it === request.command).length;
      return (
        (count(commands) === 1 && count(before) === 0) ||
        acknowledged.some(({ id }) => id === request.id)
      );
    }),
    "stale read": served.some(
      ({ request, index }) =>
        request.read === true &&
        served.some((other) => other.line < request.line && hasCommand(index, other.index)),
    ),
  };
}
