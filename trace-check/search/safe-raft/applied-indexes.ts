/** Finds the index of each applied value, for a certificate. */
import { canonicalJson, parseJson } from "../../read/files/json.ts";
import type { AppliedValue, Call, LoggedEntry } from "../../read/handlers/call.ts";
import { carries, maySkip } from "../../read/handlers/entries.ts";
import { findSerial } from "../../read/handlers/retries.ts";
import type { Server } from "./cluster.ts";

/** A later list can move at most this many earlier ones. */
const MAX_MOVABLE_LISTS = 16;

export function recordAppliedIndexes(server: Server, { applied, state, isRestart }: Call): void {
  const recorded = server.cluster.spec.call;
  const { lastApplied } = state;
  if (isRestart || lastApplied !== undefined) server.movableLists.length = 0;
  if (recorded === null || !applied?.length) return;

  // A list may be ahead of lastApplied. If that has not grown, the list may also be behind it.
  const hasGrown = isRestart || lastApplied !== server.lastLogged.lastApplied;
  // A snapshot that the call loads after its list may have the same commands again.
  const isLoaded = lastApplied === server.snapshotReceived && server.listedUpTo > 0;
  const end = Math.min(
    Math.max(server.listedUpTo, (hasGrown && !isLoaded && lastApplied) || 0),
    server.lastIndex,
  );
  recorded.applied = findIndexes(server, applied, server.listedFrom, end);
  if (lastApplied !== undefined) return;

  moveEarlierLists(server, recorded.applied[0] ?? 0);
  if (server.movableLists.unshift({ recorded, applied }) > MAX_MOVABLE_LISTS)
    server.movableLists.pop();
}

/**
 * After a restart or a snapshot, a list of equal commands fits at several indexes, and it got the
 * lowest. A later list may show that it was higher.
 */
function moveEarlierLists(server: Server, first: number): void {
  let next = first;
  for (const { recorded, applied } of server.movableLists) {
    const last = recorded.applied.at(-1) ?? 0;
    const mayHaveLoaded =
      server.snapshotReceivedAt > recorded.line && server.snapshotReceived > last;
    // A list of empty entries fits anywhere, even among commands with serial numbers.
    const isEmpty = applied.every(({ json }) => json === "null");
    if (mayHaveLoaded || !hasCommandBetween(server, last, next, { mayDropRetries: !isEmpty }))
      return;

    const indexes = findIndexes(server, applied, next - 1, next - 1);
    if (indexes.length < applied.length) return;
    recorded.applied = indexes;
    next = indexes[0] as number;
  }
}

function hasCommandBetween(
  server: Server,
  after: number,
  before: number,
  { mayDropRetries }: { mayDropRetries: boolean },
): boolean {
  for (let index = after + 1; index < before; index++) {
    const entry = server.cluster.commands.logged(server.entryAt(index));
    const mayBeDropped =
      mayDropRetries && listParts(entry).every((json) => findSerial(parseJson(json)));
    if (!maySkip(entry) && !mayBeDropped) return true;
  }
  return false;
}

/** The indexes of a list that begins after `start`. They are found from `end` back. */
function findIndexes(
  server: Server,
  applied: readonly AppliedValue[],
  start: number,
  end: number,
): readonly number[] {
  const { commands } = server.cluster;
  let index = end;
  const indexes: number[] = [];
  const next = () => applied[applied.length - 1 - indexes.length];
  // By command: how many more copies the entries have than the list. A table of sessions drops
  // the later ones.
  const surplus = new Map<string, number>();
  const count = (json: string, change: number) =>
    surplus.set(json, (surplus.get(json) ?? 0) + change);
  if (applied.some(({ entry }) => entry !== undefined)) {
    for (const { json } of applied) count(json, -1);
    for (let at = start + 1; at <= index; at++)
      for (const json of listParts(commands.logged(server.entryAt(at)))) count(json, 1);
  }
  const take = (json: string) => {
    if ((surplus.get(json) ?? 0) > 0 && findSerial(parseJson(json))) count(json, -1);
    else if (json === next()?.json) indexes.push(index);
  };
  for (; index > 0 && indexes.length < applied.length; index--) {
    const entry = commands.logged(server.entryAt(index));
    const value = next() as AppliedValue;
    if (carries(entry, value)) take(value.json);
    else for (const json of listParts(entry).toReversed()) take(json);
  }
  return indexes.reverse();
}

/** The commands of a batch, or else the one command of an entry. */
function listParts({ command = "null" }: LoggedEntry): readonly string[] {
  return command.startsWith("[")
    ? (parseJson(command) as unknown[]).map((it) => canonicalJson(it))
    : [command];
}
