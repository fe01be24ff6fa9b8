/** Guesses where a line has its state, and what the values of its role mean. */
import { listFields } from "../../../kernel/read/canonical.ts";
import { isObject, nameOf } from "../../../kernel/read/json.ts";
import { normalizeName } from "../../lenient/spelling.ts";
import { type Census, listSightings, type Sighting } from "../census.ts";
import { writeType } from "../spellings.ts";
import { isMissing, listValuesIn } from "../values.ts";
import { STATE_DIGEST, splitName } from "../words.ts";
import { type Guess, makeGuess } from "./guess.ts";

/** A state may have another name, or its fields may stand beside `server`. */
export function guessState(census: Census): readonly Guess[] {
  if (census.isWire) return [];
  const lines = listSightings(census, "line");
  const unknown = [...new Map(lines.flatMap((it) => [...it.unknown]))];

  const states = listSightings(census, "state");
  if (states.length > 0)
    return unknown.flatMap(([key, value]) => guessStrayField(key, value, states));

  const holders = unknown.filter(([, it]) => isObject(it) && looksLikeState(listValuesIn(it)));
  const isFlat = holders.length > 1 || looksLikeState(unknown);
  if (!isFlat) return holders.map(([key, value]) => makeGuess(`line.state=${key}`, value));

  // In such a line, `state` may be the role.
  const rest = makeGuess("line.state=.", Object.fromEntries(unknown));
  const role = lines.find(({ logged }) => typeof logged.state === "string")?.logged.state;
  return role ? [rest, makeGuess("line.state.role=state", role)] : [rest];
}

function looksLikeState(fields: readonly (readonly [string, unknown])[]): boolean {
  return (
    fields.filter(([path]) => /\b(term|role|voted|commit|log)\b/.test(splitName(path))).length > 1
  );
}

/** A field of the state that stands beside it. */
function guessStrayField(
  key: string,
  value: unknown,
  states: readonly Sighting[],
): readonly Guess[] {
  const field = STATE_DIGEST.test(splitName(key))
    ? "stateDigest"
    : listFields("state").find((it) => normalizeName(it) === normalizeName(key));
  if (field === undefined || states.some(({ read }) => read[field] !== undefined)) return [];

  const isLogMessage = field === "log" && typeof value === "string";
  return isLogMessage ? [] : [makeGuess(`line.state.${field}=${key}`, value)];
}

/** A role with an unknown word or a number shows in what its server sends. */
export function guessRoles(census: Census): readonly Guess[] {
  const words = new Map<unknown, string>();
  for (const { logged, read } of listSightings(census, "state"))
    if (!isMissing(read.role) && census.mapping.findRole(nameOf(read.role)) === undefined)
      words.set(logged, nameOf(read.role));

  const kinds = new Map<unknown, unknown>();
  for (const { logged, read, plan } of listSightings(census, "message"))
    if (read.preVote !== true) kinds.set(logged, plan.kind);

  const lines = listSightings(census, "line").filter(({ read }) => words.has(read.state));
  return [...Map.groupBy(lines, ({ read }) => `${words.get(read.state)}`)].map(([word, all]) => {
    const sent = all.flatMap(({ read }) => read.sent ?? []).map((it) => kinds.get(it));
    return makeGuess(`${writeType(word)}=${findSenderOf(sent)}`, all[0]?.read.state, "values");
  });
}

function findSenderOf(kinds: readonly unknown[]): string {
  if (kinds.includes("AppendEntriesRequest")) return "Leader";
  return kinds.includes("RequestVoteRequest") ? "Candidate" : "Follower";
}
