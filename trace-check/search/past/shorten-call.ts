/** Takes the omitted indexes out of a call, so that the search counts as the kernel does. */

import { type OmittedRuns, shorten } from "../../kernel/missing/omitted.ts";
import { isPartOfLog } from "../../kernel/read/decode.ts";
import { type Fields, isObject } from "../../kernel/read/json.ts";

const INDEX =
  /^(index|commit|leaderCommit|lastApplied|(lastLog|prevLog|lastIncluded|match|next|commit|snapshot)Index)$/;
const PARTS = ["received", "sent", "state", "answered"];

/** @param call a canonical line */
export function shortenCall(call: Fields, omitted: OmittedRuns): Fields {
  if (omitted.length === 0) return call;

  const mapFields = (fields: Fields, change: (value: unknown, name: string) => unknown) =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, change(value, name)]));
  const shortenIndex = (value: unknown): unknown => {
    if (isObject(value)) return mapFields(value, shortenIndex);
    return typeof value === "number" ? shorten(value, omitted) : value;
  };
  // All else in an entry is its content.
  const shortenEntry = (entry: unknown) =>
    isObject(entry) && "term" in entry && "index" in entry
      ? { ...entry, index: shortenIndex(entry.index) }
      : entry;

  const shortenField = (value: unknown, name: string): unknown => {
    if (INDEX.test(name)) return shortenIndex(value);
    if (name === "log" && isPartOfLog(value))
      return [shortenIndex(value[0]), value[1].map(shortenEntry)];
    if (Array.isArray(value))
      return value.map((it) => (PARTS.includes(name) ? shortenField(it, name) : shortenEntry(it)));
    return PARTS.includes(name) && isObject(value) ? mapFields(value, shortenField) : value;
  };
  return mapFields(call, shortenField);
}
