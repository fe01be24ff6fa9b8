/** Guesses what the fields of entries and the values of roles mean. */

import { listFields, ROLES } from "../../kernel/canonical.ts";
import { nameOf } from "../../kernel/json.ts";
import { parseSource } from "../../kernel/notation.ts";
import { fieldsOf } from "../files/fields.ts";
import { type Guess, isMissing, isNumber, makeGuess, splitName } from "./guess.ts";
import { writeType } from "./spellings.ts";
import { groupBy, type Sighting, type Survey } from "./survey.ts";

/** What a server may note in its own copy of an entry. */
const LOCAL_NOTE =
  /^(commit|applied|persisted|synced|flushed|durable|stable|replicated|acks?|responses|(received|appended|stored) at)$/;

/** Fields that a log adds to any entry. */
const BOOKKEEPING = /\b(index|type|kind|id|time|timestamp|at|checksum|crc( 32)?)$/;
const USUAL_TYPE = /no.?op|nop|blank|empty|barrier|normal|init|term|leader|app|command|data|conf/i;

/** Guesses the payload of entries, and the notes in them that may differ between servers. */
export function guessContent({ groups, mapping }: Survey): readonly Guess[] {
  const entries = groups.find(({ place }) => place === "entry")?.sightings ?? [];
  const others = new Map(
    entries
      .flatMap(({ read }) => Object.entries(read))
      .filter(([key]) => !listFields("entry").includes(key)),
  );
  const notes = [...others].filter(([key]) => LOCAL_NOTE.test(splitName(key)));
  const guesses = notes.map(([key, value]) => makeGuess(`entry.ignore=${key}`, value, "none"));
  const isCount = (key: string) =>
    /^\d$/.test(key) && others.size > 1 && entries.every(({ read }) => isNumber(read[key]));
  const content = [...others.keys()].filter(
    (key) => !BOOKKEEPING.test(splitName(key)) && !LOCAL_NOTE.test(splitName(key)) && !isCount(key),
  );
  const hasCommand = entries.some(({ read }) => "command" in read);
  const [payload, second] = hasCommand
    ? [entries[0]?.plan.rules.findLast((it) => it.field === "command")?.right, ...content]
    : content;
  if (payload === undefined || second !== undefined || others.size === 0) return guesses;
  if (!hasCommand && !mapping.payloads.includes(payload)) {
    const field = others.size === 1 && /^\d$/.test(payload) ? "command" : "payload";
    guesses.push(makeGuess(`entry.${field}=${payload}`, others.get(payload)));
  }
  // The requests of clients are compared with the command.
  if (!hasCommand && others.size === 1 && groups.some(({ place }) => place === "asked"))
    guesses.push(makeGuess(`entry.command=${payload}`, others.get(payload), "none"));
  // A type such as "increment" makes a command that needs no data.
  const isOperation = ([key, it]: [string, unknown]) =>
    /(type|kind)$/i.test(key) && typeof it === "string" && !USUAL_TYPE.test(it);
  const bare = entries.filter(({ logged }) => parseSource(`!${payload}`).read(logged) !== false);
  const isEmpty = ({ read }: Sighting) =>
    !Object.entries(read).some(isOperation) &&
    read[hasCommand ? "command" : payload] !== 0 &&
    read[hasCommand ? "command" : payload] !== false;
  if (bare.length > 0 && bare.every(isEmpty) && mapping.emptyRules.length === 0)
    guesses.push(makeGuess(`entry.empty=!${payload}`, bare[0]?.logged, "none"));
  return guesses;
}

/** A role with an unknown word or a number shows in what its server sends. */
export function guessRoles({ groups, mapping }: Survey): readonly Guess[] {
  const kinds = new Map<unknown, unknown>(
    groups.flatMap(({ sightings }) =>
      sightings.map(
        ({ logged, read, plan }) =>
          [logged, plan.kind ? read.preVote !== true && plan.kind : read.role] as const,
      ),
    ),
  );
  const lines = groups.find(({ place }) => place === "line")?.sightings ?? [];
  const withRole = lines.filter(({ read }) => !isMissing(kinds.get(read.state)));
  return [...groupBy(withRole, ({ read }) => nameOf(kinds.get(read.state)))].flatMap(
    ([word, all]) => {
      if (mapping.findRole(word) !== undefined) return [];
      const sent = all.flatMap(({ read }) => read.sent ?? []).map((it) => kinds.get(it));
      const role = sent.includes("AppendEntriesRequest")
        ? 2
        : Number(sent.includes("RequestVoteRequest"));
      return makeGuess(`${writeType(word)}=${ROLES[role]}`, fieldsOf(all[0]?.read.state), "values");
    },
  );
}
