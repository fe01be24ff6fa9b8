/** Correct executions of the core, with clients, logged in many ways. The seed chooses the way. */
import { byHandler } from "../handlers/by-handler.ts";
import { record } from "../record.ts";

// biome-ignore lint/suspicious/noExplicitAny: a damaged line may have any shape
export type Line = Record<string, any>;

/** Gives a number below a bound. */
export type Random = (bound: number) => number;

export function randomFrom(seed: number): Random {
  let state = Math.imul(seed, 2654435761) >>> 0;
  return (bound) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

/** A run with every field: whole logs, lists of applied entries, and clients. */
export function fullRun(seed: number): readonly Line[] {
  const random = randomFrom(seed);
  const servers = random(7) === 0 ? 5 : 3;
  const compactions = random(3) === 0 ? 60 : 0;
  // A run in which little is committed has little to damage.
  for (let attempt = 0; ; attempt++) {
    const trace = record({
      seed: 100 * seed + attempt,
      events: 100,
      servers,
      timeouts: 25,
      crashes: 15,
      compactions,
    });
    const [header = {}, ...calls] = parsed(byHandler(trace, true).text);
    if (!calls.some(({ state }) => state.lastApplied > 2)) continue;
    const log = committedLog(calls);
    addApplied(calls, log);
    const reads = random(2) === 0 ? "lease" : "quorum";
    addClients(calls, reads, random);
    const lines = [{ ...header, reads }, ...calls];
    return random(3) === 0 ? behindInitialStates(lines, random) : lines;
  }
}

/** The same run as some program would log it. */
export function correctRun(seed: number): readonly Line[] {
  const random = randomFrom(-seed);
  let lines = fullRun(seed);
  const each = (change: (call: Line) => Line) => {
    lines = lines.map((line, position) => (position === 0 || line.initial ? line : change(line)));
  };
  const rewrite = (pattern: RegExp, text: string) => {
    lines = JSON.parse(JSON.stringify(lines).replaceAll(pattern, text));
  };
  if (random(2) === 0) rewrite(/,"matchIndex":\d+/g, "");
  if (random(2) === 0) rewrite(/,"(matchIndex|nextIndex)":\{.*?\}/g, "");
  if (random(2) === 0) {
    const commandsOf = ({ applied }: Line) => applied.flatMap(({ command }: Line) => command ?? []);
    each((call) => ({ ...call, applied: commandsOf(call) }));
  }
  if (random(3) === 0)
    each((call) => ({ ...call, state: { ...call.state, lastApplied: undefined } }));
  const way = random(6);
  if (way === 0) rewrite(/("term":\d+,)"command"/g, '$1"payload"');
  if (way === 1) {
    each(withoutLog);
    rewrite(/("term":\d+),"command":("[^"]*"|null)\}/g, "$1}");
  }
  return JSON.parse(JSON.stringify(lines));
}

/** A line with the end of its log instead of the log. */
export function withoutLog(call: Line): Line {
  const { log, snapshotIndex = 0 } = call.state;
  const end = { lastLogIndex: snapshotIndex + log.length, lastLogTerm: log.at(-1)?.term };
  return { ...call, state: { ...call.state, log: undefined, ...end } };
}

function parsed(text: string): Line[] {
  return JSON.parse(`[${text.trimEnd().replaceAll("\n", ",")}]`);
}

function entryAt({ state }: Line, index: number): Line | undefined {
  return state.log[index - state.snapshotIndex - 1];
}

/** By index. */
export function committedLog(calls: readonly Line[]): Line[] {
  const log: Line[] = [];
  for (const call of calls) {
    for (let index = call.state.snapshotIndex + 1; index <= call.state.commitIndex; index++)
      log[index] = entryAt(call, index) as Line;
  }
  return log;
}

export function addApplied(calls: readonly Line[], log: readonly Line[]): void {
  const reached = new Map<string, number>();
  for (const call of calls) {
    const { server, state, restarted, received } = call;
    let from = restarted ? state.lastApplied : (reached.get(server) ?? 0);
    if (received?.lastIncludedIndex === state.snapshotIndex)
      from = Math.max(from, state.snapshotIndex);
    call.applied = [];
    for (let index = from + 1; index <= state.lastApplied; index++)
      call.applied.push({ ...log[index], index });
    if (state.snapshotIndex > 0) state.snapshotTerm = log[state.snapshotIndex]?.term;
    reached.set(server, state.lastApplied);
  }
}

/**
 * Leaders take commands and answer them, and followers reject others. Reads go through the log or a
 * lease.
 */
function addClients(calls: readonly Line[], reads: string, random: Random): void {
  const asked = new Set<string>();
  let waiting: Line[] = [];
  let answeredUpTo = 0;
  calls.forEach((call, position) => {
    const { server, state } = call;
    const add = (field: string, value: Line) => {
      call[field] = [...(call[field] ?? []), value];
    };
    const isOwn = (request: Line) => request.server === server;
    if (call.restarted) waiting = waiting.filter((request) => !isOwn(request));
    const last = state.log.at(-1);
    const index = state.snapshotIndex + state.log.length;
    const isLeader = state.role === "Leader";
    if (isLeader && last?.command && !asked.has(last.command)) {
      asked.add(last.command);
      add("asked", { id: `c${position}`, command: last.command });
      waiting.push({ server, id: `c${position}`, index, term: last.term, isRead: false });
    } else if (!isLeader && random(12) === 0) {
      add("asked", { id: `c${position}`, command: `rejected ${position}` });
      add("answered", { id: `c${position}`, refused: true });
    } else if (random(4) === 0 && (isLeader || reads === "lease")) {
      add("asked", { id: `r${position}`, read: true });
      // Without a lease, a read waits for the next entry of its leader.
      const until =
        reads === "lease" ? { index: answeredUpTo } : { index: index + 1, term: state.currentTerm };
      waiting.push({ server, id: `r${position}`, isRead: true, ...until });
    }
    const isReady = ({ index: at, term }: Line) =>
      at <= state.lastApplied && (term === undefined || entryAt(call, at)?.term === term);
    for (const request of waiting.filter((each) => isOwn(each) && isReady(each))) {
      const at = request.isRead ? state.lastApplied : request.index;
      add("answered", { id: request.id, index: at });
      answeredUpTo = Math.max(answeredUpTo, at);
      waiting = waiting.filter((other) => other !== request);
    }
  });
}

/** The entries that the servers had committed before the trace began. */
const PAST = ["old 1", "old 2"].map((command) => ({ term: 1, command }));

const INDEXES = /^(lastLogIndex|prevLogIndex|leaderCommit|lastIncludedIndex|index)$/;
const TERMS = /^(term|currentTerm|(lastLog|prevLog|lastIncluded|snapshot)Term)$/;

/** The run after PAST, which some servers have in a snapshot and the others in their logs. */
function behindInitialStates([header = {}, ...calls]: readonly Line[], random: Random): Line[] {
  const count = PAST.length;
  const hasSnapshot = new Set<string>(header.servers.filter(() => random(2) === 0));
  const snapshot = { snapshotIndex: count, snapshotTerm: 1 };
  const initial = header.servers.map((server: string) => ({
    server,
    initial: true,
    state: {
      currentTerm: 1,
      commitIndex: count,
      ...(hasSnapshot.has(server)
        ? { log: [], lastApplied: count, ...snapshot }
        : { log: PAST, lastApplied: 0 }),
    },
  }));
  const shift = (name: string, value: unknown) => {
    if (typeof value !== "number") return value;
    if (TERMS.test(name)) return value + 1;
    return INDEXES.test(name) || name === "matchIndex" ? value + count : value;
  };
  const moved = calls.map((old) => {
    const call: Line = JSON.parse(JSON.stringify(old), shift);
    const { state, server } = call;
    const isCompacted = state.snapshotIndex > 0 || hasSnapshot.has(server);
    const behind = (index: number) => (index > 0 || isCompacted ? index + count : 0);
    for (const name of ["commitIndex", "lastApplied", "snapshotIndex"])
      state[name] = behind(state[name]);
    for (const peer in state.nextIndex) state.nextIndex[peer] += count;
    for (const peer in state.matchIndex) state.matchIndex[peer] &&= state.matchIndex[peer] + count;
    if (!isCompacted) state.log = [...PAST, ...state.log];
    if (state.snapshotIndex === count) Object.assign(state, snapshot);
    const isFirst = !hasSnapshot.has(server) && call.applied[0]?.index === count + 1;
    if (isFirst)
      call.applied.unshift(...PAST.map((entry, position) => ({ ...entry, index: position + 1 })));
    // A state machine that has not applied PAST serves no read.
    if (state.lastApplied === 0)
      call.answered = call.answered?.filter(({ refused }: Line) => refused);
    return call;
  });
  return [header, ...initial, ...moved];
}
