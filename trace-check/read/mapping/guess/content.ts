/** Guesses what the fields of a log's entries mean. */

import { listFields } from "../../../kernel/read/canonical.ts";
import { parseSource } from "../../../kernel/read/notation.ts";
import { type Census, listSightings, type Sighting } from "../census.ts";
import { isNumber } from "../values.ts";
import { splitName } from "../words.ts";
import { type Guess, makeGuess } from "./guess.ts";

/** What a server may note in its own copy of an entry. */
const LOCAL_NOTE =
  /^(commit|applied|persisted|synced|flushed|durable|stable|replicated|acks?|responses|(received|appended|stored) at)$/;

/** Fields that a log adds to any entry. Our loggers add `class`. */
const BOOKKEEPING = /\b(index|type|kind|class|id|time|timestamp|at|checksum|crc( 32)?)$/;
const USUAL_TYPE = /no.?op|nop|blank|empty|barrier|normal|init|term|leader|app|command|data|conf/i;

/** Whether the name of a field suggests that each server has its own value. */
export function isLocalNote(key: string): boolean {
  return LOCAL_NOTE.test(splitName(key));
}

/** Guesses the payload of entries, and the notes in them that may differ between servers. */
export function guessContent(census: Census): readonly Guess[] {
  const entries = listSightings(census, "entry");
  const others = new Map(entries.flatMap(({ read }) => Object.entries(read)));
  for (const field of listFields("entry")) others.delete(field);
  if (others.size === 0) return [];

  const notes = [...others]
    .filter(([key]) => isLocalNote(key))
    .map(([key, value]) => makeGuess(`entry.ignore=${key}`, value, "none"));
  return [...notes, ...guessPayload(census, entries, others)];
}

/** @param others the fields that the format does not have, each with a value */
function guessPayload(
  census: Census,
  entries: readonly Sighting[],
  others: ReadonlyMap<string, unknown>,
): readonly Guess[] {
  const isAlone = others.size === 1;
  const isCount = (key: string) =>
    isPlaceInTuple(key) && !isAlone && entries.every(({ read }) => isNumber(read[key]));
  const [payload, second] = [...others.keys()].filter(
    (key) => key !== "" && !BOOKKEEPING.test(splitName(key)) && !isLocalNote(key) && !isCount(key),
  );

  if (entries.some(({ read }) => "command" in read)) {
    // A program may log its entries in two forms, such as one for messages and one for the log.
    const isOtherForm = ({ logged }: Sighting) =>
      Object.hasOwn(logged, `${payload}`)
        ? !("term" in logged || "command" in logged)
        : "command" in logged;
    const hasOurForm = entries.some(({ logged }) => "command" in logged);
    if (payload !== undefined && isAlone && hasOurForm && entries.every(isOtherForm))
      return [makeGuess(`entry.command=${payload}`, others.get(payload), "values")];

    const path = entries[0]?.plan.rules.findLast(({ field }) => field === "command")?.right;
    return path !== undefined && payload === undefined ? guessEmpty(census, path, "command") : [];
  }
  if (payload === undefined || second !== undefined) return [];

  const guesses: Guess[] = [];
  if (!census.mapping.payloads.includes(payload)) {
    const field = isAlone && isPlaceInTuple(payload) ? "command" : "payload";
    guesses.push(makeGuess(`entry.${field}=${payload}`, others.get(payload)));
  }
  // The requests of clients are compared with the command.
  if (isAlone && listSightings(census, "asked").length > 0)
    guesses.push(makeGuess(`entry.command=${payload}`, others.get(payload), "none"));

  return [...guesses, ...guessEmpty(census, payload, payload)];
}

function isPlaceInTuple(key: string): boolean {
  return /^\d$/.test(key);
}

/** An entry without data may be a no-op. The data is logged at `path`, and read as `field`. */
export function guessEmpty(census: Census, path: string, field: string): readonly Guess[] {
  if (census.mapping.emptyRules.length > 0) return [];

  const lacksData = parseSource(`!${path}`);
  const bare = listSightings(census, "entry").filter(
    ({ logged }) => lacksData.read(logged) !== false,
  );
  const isCommand = ({ read }: Sighting) =>
    read[field] === 0 || read[field] === false || Object.entries(read).some(isOperation);

  if (bare.length === 0 || bare.some(isCommand)) return [];
  return [makeGuess(`entry.empty=!${path}`, bare[0]?.logged, "none")];
}

/** A type such as "increment" makes a command that needs no data. */
function isOperation([key, value]: [string, unknown]): boolean {
  return /(type|kind)$/i.test(key) && typeof value === "string" && !USUAL_TYPE.test(value);
}
