/**
 * Harm is visible if two logged values contradict each other. This reads only the lines, and knows
 * no rule of Raft.
 */
import type { Line } from "../damage/correct-runs.ts";
import type { Harm } from "./oracle.ts";
import type { Switches } from "./switches.ts";

const text = JSON.stringify;

/** What the lines say about numbered things, such as the leader of each term. */
class Claims<Value> extends Map<number, Value> {
  /** Keeps the first value. Returns whether this one differs from it. */
  contradicts(key: number, value: Value): boolean {
    if (!this.has(key)) this.set(key, value);
    return text(this.get(key)) !== text(value);
  }
}

export function* findVisibleHarm(lines: readonly Line[], on: Switches): Generator<Harm> {
  const committed = new Claims<Line>();
  yield* compareLeaders(lines);
  yield* compareEntries(lines, on, committed);
  yield* compareDigests(lines);
  if (!on.noApplied) yield* compareApplied(lines, on, committed);
  yield* compareAnswers(lines, on, committed);
}

const listRequests = ({ sent = [] }: Line): Line[] => [sent].flat().filter((it) => it.entries);

function* compareLeaders(lines: readonly Line[]): Generator<Harm> {
  const leaders = new Claims<string>();
  for (const line of lines) {
    const terms = listRequests(line).map(({ term }) => term);
    if (line.state?.role === "Leader") terms.push(line.state.currentTerm);
    if (terms.some((term) => leaders.contradicts(term, line.server))) yield "two leaders";
  }
}

/** Fills `committed`. No other entry is committed there, or sent by a later leader. */
function* compareEntries(
  lines: readonly Line[],
  on: Switches,
  committed: Claims<Line>,
): Generator<Harm> {
  const all = [...listEntries(lines, on)];
  const committedIn = new Map<number, number>();
  for (const { index, entry, term } of all.filter((it) => it.isCommitted)) {
    if (committed.contradicts(index, entry)) yield "lost entry";
    committedIn.set(index, Math.min(term, committedIn.get(index) ?? term));
  }
  for (const { index, entry, term } of all)
    if (term > (committedIn.get(index) ?? term) && committed.contradicts(index, entry))
      yield "lost entry";
}

/** The entries of requests, and the committed entries of states, each with its server's term. */
function* listEntries(lines: readonly Line[], on: Switches) {
  const logs = new Map<string, Line[]>();
  for (const line of lines) {
    for (const { entries, prevLogIndex, leaderCommit, term } of listRequests(line))
      for (const [position, entry] of entries.entries()) {
        const index = prevLogIndex + position + 1;
        yield { index, entry, term, isCommitted: index <= leaderCommit };
      }

    const { log: logged, snapshotIndex = 0, commitIndex, currentTerm: term } = line.state ?? {};
    if (logged === undefined) continue;
    const [from, tail] = on.logChanges ? logged : [snapshotIndex + 1, logged];
    const log = logs.get(line.server) ?? [];
    log.length = from;
    log.push(...tail);
    logs.set(line.server, log);
    for (let index = snapshotIndex + 1; index <= commitIndex; index++)
      if (log[index]) yield { index, entry: log[index], term, isCommitted: true };
  }
}

function* compareDigests(lines: readonly Line[]): Generator<Harm> {
  const digests = new Claims<string>();
  for (const { state, applied } of lines) {
    const { lastApplied, index = lastApplied, stateDigest } = state ?? applied ?? {};
    if (stateDigest && digests.contradicts(index, stateDigest)) yield "wrong state";
  }
}

/** Between two positions of a state machine, it must get the commands of the entries. */
function* compareApplied(
  lines: readonly Line[],
  on: Switches,
  committed: Claims<Line>,
): Generator<Harm> {
  const positions = new Map<string, number>();
  const applied = new Claims<unknown>();
  for (const line of lines) {
    const { server } = line;
    if (line.restarted || line.received?.lastIncludedIndex) positions.delete(server);
    const before = positions.get(server);
    const after = line.applied?.index ?? line.state?.lastApplied;
    if (after === undefined) continue;
    positions.set(server, after);

    const isWire = line.state === undefined;
    const commands = (isWire ? [line.applied.command] : (line.applied ?? [])).filter(Boolean);
    if (isWire && commands[0] && applied.contradicts(after, commands[0])) yield "wrong state";
    if (before === undefined || on.appliedDecoded) continue;

    const entries = Array.from({ length: after - before }, (_, position) =>
      committed.get(before + position + 1),
    );
    const expected = entries.map((it) => it?.command).filter(Boolean);
    if (entries.every(Boolean) && text(expected) !== text(commands)) yield "wrong state";
  }
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function* compareAnswers(
  lines: readonly Line[],
  on: Switches,
  committed: Claims<Line>,
): Generator<Harm> {
  // A read begins with its first attempt, which may be in another file, or cut off.
  const hidesAttempts = on.retries && (on.rotated || on.fileEach);
  const requests = new Map<string, { command: unknown; mustSee: number }>();
  const acknowledged = new Map<string, number>();

  for (const { server, asked = [], answered = [] } of lines) {
    const file = on.fileEach ? server : "";
    const mustSee = hidesAttempts ? 0 : (acknowledged.get(file) ?? 0);
    for (const { id, command } of asked)
      if (!requests.has(id)) requests.set(id, { command, mustSee });

    for (const { id, index } of answered) {
      const request = requests.get(id);
      if (request === undefined || index === undefined) continue;
      if (request.command === undefined) {
        if (index < request.mustSee) yield "stale read";
      } else {
        if (committed.has(index) && !text(committed.get(index)).includes(text(request.command)))
          yield "lost write";
        acknowledged.set(file, Math.max(index, acknowledged.get(file) ?? 0));
      }
    }
  }
}
