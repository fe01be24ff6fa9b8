/**
 * AppliedInOrder allows two more ways to list entries: a batch command by command, and without the
 * retry that a table of sessions drops. This turns such a list into one value for each entry.
 */

import { canonicalJson, parseJson } from "../../read/files/json.ts";
import type { AppliedValue, LoggedEntry } from "../../read/handlers/call.ts";
import {
  carries,
  entryJson,
  flatNameOf,
  hasNoContent,
  isInBatch,
  maySkip,
} from "../../read/handlers/entries.ts";
import { commandAsValue } from "../../read/handlers/read-entry.ts";
import { findSerial } from "../../read/handlers/retries.ts";
import { type KnownLog, LOOKAHEAD, nextCommand } from "./applied-list.ts";

/**
 * Rewrites a list so that it has one value for each entry after `start`. Returns null if that
 * changes nothing.
 *
 * @param reached the index that the list must reach, if a line logs it
 */
export function asEntries(
  log: KnownLog,
  start: number,
  values: readonly AppliedValue[],
  reached: number | undefined,
): readonly AppliedValue[] | null {
  const entries: AppliedValue[] = [];
  const last = Math.min(reached ?? Number.POSITIVE_INFINITY, log.lastCommand);
  // How many of the values are used up.
  let count = 0;
  let isChanged = false;
  for (let index = start + 1; index <= last; index++) {
    const entry = log.at(index);
    const value = values[count];
    // After the last value, only `reached` can show that the state machine has passed more retries.
    if (value === undefined && reached === undefined) break;
    // An entry without content fits any value, but may be an empty one that the list leaves out.
    if (hasNoContent(entry) && beginsNextCommand(log, index, value)) continue;
    if (value !== undefined && carries(entry, value)) {
      entries.push(value);
      count++;
    } else if (!maySkip(entry)) {
      // The values lack this entry as a whole. A batch uses up one value for each part, and a retry
      // none. Anything else ends the rewriting, and the caller's match then reports it.
      const parts = partsAt(values, count, log, index);
      if (parts === null && !isRetry(log, index)) break;
      entries.push(commandAsValue(entry.command ?? entryJson(entry)));
      count += parts ?? 0;
      isChanged = true;
    }
  }
  return isChanged ? [...entries, ...values.slice(count)] : null;
}

function beginsNextCommand(log: KnownLog, after: number, value: AppliedValue | undefined): boolean {
  const next = log.splitsBatches ? nextCommand(log, after, after + LOOKAHEAD) : null;
  if (next === null || value === undefined) return false;
  return carries(log.at(next), value) || isInBatch(log.at(next), value.json);
}

/** Like `nextCommand`, but it passes the retries that a state machine need not get. */
export function nextNewCommand(log: KnownLog, after: number, last: number): number | null {
  let index = nextCommand(log, after, last);
  while (index !== null && isRetry(log, index)) index = nextCommand(log, index, last);
  return index;
}

/**
 * How many values from `offset` on are the commands of the batch at an index, which may lack its
 * retries. Null if the entry is not a batch, or if the values are others.
 */
function partsAt(values: readonly AppliedValue[], offset: number, log: KnownLog, index: number) {
  const { command } = log.at(index);
  if (!command?.startsWith("[")) return null;
  let count = 0;
  for (const part of parseJson(command) as unknown[]) {
    if (values[offset + count]?.json === canonicalJson(part)) count++;
    else if (!isRepeated(log, index, part)) return null;
  }
  return count;
}

/** Whether an entry has nothing but retries. Its fields may stand beside its term. */
function isRetry(log: KnownLog, index: number): boolean {
  const entry = log.at(index);
  const isBatchOfRetries = partsAt([], 0, log, index) === 0;
  if (isBatchOfRetries) return true;
  if (isRepeated(log, index, parseJson(entry.command ?? "null"))) return true;
  if (entry.fields === undefined || findSerial(parseJson(entryJson(entry))) === undefined)
    return false;
  const name = flatNameOf(entry);
  return hasEarlier(log, index, (earlier) => flatNameOf(earlier) === name);
}

/** Whether a command has a serial number, and one of the last entries before an index has it. */
function isRepeated(log: KnownLog, index: number, command: unknown): boolean {
  if (findSerial(command) === undefined) return false;
  const json = canonicalJson(command);
  return hasEarlier(log, index, (entry) => entry.command === json || isInBatch(entry, json));
}

/** Whether one of the last LOOKAHEAD entries before an index fits. */
function hasEarlier(log: KnownLog, index: number, fits: (entry: LoggedEntry) => boolean): boolean {
  for (let earlier = index - 1; earlier >= Math.max(1, index - LOOKAHEAD); earlier--)
    if (fits(log.at(earlier))) return true;
  return false;
}
