/** What a call gave to the state machine must be the next committed entries of its log. */
import type { AppliedValue, Call } from "../handlers/call.ts";
import type { Server } from "./cluster.ts";
import { entryJson } from "./commands.ts";
import { commitUpTo } from "./commits.ts";
import { mismatch } from "./faults.ts";

/** How far a list of applied commands follows the log. */
interface Reading {
  /** The index of the last entry that fits. */
  readonly end: number;
  /** What was applied for each entry up to there; null for one that was left out. */
  readonly given: readonly (string | null)[];
  /** What the line has in the place of the next entry: null for nothing, undefined if all fits. */
  readonly wrong?: string | null;
}

/** Comes before the log changes, since Drop lowers lastApplied too. @throws LineFails */
export function unapply(s: Server, { state, isRestart }: Call): void {
  const { lastApplied = s.lastApplied } = state;
  if (isRestart) {
    s.appliedOnDisk = Math.max(s.lastApplied, s.delivered ?? s.appliedOnDisk);
    s.delivered = null;
    s.unlisted = 0;
    s.take("Apply", 0);
  } else if (lastApplied < s.lastApplied) {
    if (lastApplied === s.unloaded?.index) s.use("LoadSnapshot", s.unloaded);
    else s.take("ApplyMore", lastApplied);
    s.cluster.notes.add("SnapshotIsNews");
    s.delivered = lastApplied;
    s.unloaded = null;
  }
}

/** @throws LineFails */
export function apply(s: Server, call: Call): void {
  const { applied } = call;
  const { lastApplied } = call.state;
  const until = lastApplied !== undefined && lastApplied > s.lastApplied ? lastApplied : null;
  if (until !== null) applyUpTo(s, until);
  if (applied === undefined || applied.length === 0) {
    if (until !== null && (applied === undefined || until === s.snapshotReceived))
      s.unlisted = until;
    if (call.isRestart && lastApplied !== undefined) s.appliedOnDisk = lastApplied;
    return;
  }
  const end = readList(s, call, until);
  s.delivered = end;
  if ((lastApplied ?? s.shown.lastApplied) === undefined || end > s.commitIndex) applyUpTo(s, end);
}

/** Whether lastApplied has passed commands that no list of this server has. */
export function hasUnlisted(s: Server, end = s.lastApplied): boolean {
  const listed = s.delivered ?? Math.max(s.appliedOnDisk, s.shown.snapshotIndex ?? 0);
  const start = Math.max(listed, s.snapshotReceived, s.snapshotInstalled);
  for (let index = start + 1; index <= end; index++)
    if (!s.cluster.commands.maySkip(s.entryAt(index))) return true;
  return false;
}

function applyUpTo(s: Server, index: number): void {
  if (index === s.lastApplied) return;
  if (index > s.commitIndex) commitUpTo(s, s.termAt(index) === s.term ? index : s.lastIndex);
  s.take("ApplyMore", index);
}

/** The index of the last entry of the list. */
function readList(s: Server, { state, applied = [] }: Call, until: number | null): number {
  const { delivered } = s;
  const snapshots = [state.snapshotIndex ?? 0, s.shown.snapshotIndex ?? 0];
  // After a restart, the state machine begins at its snapshot, or where it was if it is on disk.
  const starts = delivered === null ? [...snapshots, s.appliedOnDisk] : [delivered];
  if (delivered === null && until !== null)
    starts.push(Math.min(s.appliedOnDisk, Math.max(0, until - applied.length)));
  // It may also have loaded a snapshot, or applied commands in calls that do not list them.
  for (const index of [s.snapshotReceived, s.snapshotInstalled, s.unlisted]) {
    if (index <= (delivered ?? s.shown.snapshotIndex ?? 0) || index > s.lastIndex) continue;
    if (until !== null || index === s.snapshotInstalled) starts.unshift(index);
    else starts.push(index);
  }
  let first: Reading | undefined;
  for (const start of starts) {
    const reading = readFrom(s, start, applied, until);
    if (reading.wrong === undefined) {
      compareWithOthers(s, start, reading.given);
      s.cluster.hasUnlisted ||= hasUnlisted(s, start);
      return reading.end;
    }
    if (first === undefined || reading.end > first.end) first = reading;
  }
  const { end, wrong = null } = first as Reading;
  const isThere = end < (until ?? s.lastIndex);
  const expected = isThere ? entryJson(s.cluster.commands.logged(s.entryAt(end + 1))) : null;
  return mismatch({ name: "applied", part: `entry ${end + 1}`, expected, actual: wrong });
}

/** @param until the index that the list must reach; null if the line does not say */
function readFrom(
  s: Server,
  start: number,
  applied: readonly AppliedValue[],
  until: number | null,
): Reading {
  const { commands } = s.cluster;
  const last = until ?? s.lastIndex;
  let end = start;
  let next = 0;
  const given: (string | null)[] = [];
  for (; end < last && (next < applied.length || until !== null); end++) {
    const entry = s.entryAt(end + 1);
    const value = applied[next];
    // An entry without a command among entries with commands is an empty one.
    const following = end + 1 < last && commands.isUnknown(entry) && s.entryAt(end + 2);
    const isEmpty =
      value && following && !commands.isUnknown(following) && commands.isApplied(following, value);
    const fits =
      !!value && !isEmpty && commands.isApplied(entry, value) && hasIndex(s, value, end + 1);
    if (!fits && !commands.maySkip(entry)) return { end, given, wrong: value?.json ?? null };
    given.push(fits ? value.json : null);
    next += Number(fits);
  }
  const left = applied[next];
  return left === undefined ? { end, given } : { end, given, wrong: left.json };
}

/** What the log leaves open must still be the same on all servers. */
function compareWithOthers(s: Server, start: number, given: readonly (string | null)[]): void {
  const { commands, applied } = s.cluster;
  // If entries are unknown and some were left out, nothing shows which.
  const isComplete = !given.includes(null);
  given.forEach((json, place) => {
    const index = start + 1 + place;
    const entry = s.entryAt(index);
    const isUnknown = commands.isUnknown(entry);
    const maySkip = () => commands.maySkip(entry) && commands.logged(entry).command !== "null";
    if (isUnknown ? !isComplete : !maySkip()) return;
    if (!applied.has(index)) applied.set(index, json);
    const expected = applied.get(index) ?? null;
    if (isUnknown ? expected === json : (expected === null) === (json === null)) return;
    const part = `entry ${index}, like the other servers`;
    mismatch({ name: "applied", part, expected, actual: json });
  });
}

/** An applied entry may name its index. A field of that name inside the command is not one. */
function hasIndex(s: Server, value: AppliedValue, index: number): boolean {
  const { commands, counting } = s.cluster;
  const named = value.entry?.fields?.get("index");
  if (named === undefined || commands.isUnknown(s.entryAt(index))) return true;
  const { command, fields } = commands.logged(s.entryAt(index));
  if (fields?.has("index") || [command, ...(fields?.values() ?? [])].includes(value.json))
    return true;
  return Number(named.replaceAll('"', "")) + counting.shift === index;
}
