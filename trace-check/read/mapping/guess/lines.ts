/** Guesses where a line has its parts: its server, its messages, and the mark of a restart. */
import { isObject, nameOf } from "../../../kernel/read/json.ts";
import { REST } from "../../../kernel/read/notation.ts";
import { normalizeName } from "../../lenient/spelling.ts";
import { type Census, listSightings, type Sighting } from "../census.ts";
import { writeType } from "../spellings.ts";
import { STATE_DIGEST, splitName } from "../words.ts";
import { findName, guessByOwnName, openEnvelopes } from "./envelope.ts";
import { type Guess, makeGuess } from "./guess.ts";

/** By the field of a line: its usual names, which are also those of such a kind of line. */
const PARTS = Object.entries({
  sent: /^(sent|sends?|sending|out|outbox|outgoing|outbound|outputs?|tx|emit(ted)?|msgs|messages|replies)( msgs| messages| out)?$/,
  received: /^(receiv(ed?|ing)|recvd?|rcvd?|in|incoming|inbound|input|rx|got|deliver(ed)?)$/,
  applied:
    /^(appl(y|ied|ies)|exec(uted?)?|commit|fsm|sm|state machine)( appl\w+| entries| entry| commands?| cmds?)?$/,
  restarted: /^(restart|(re)?boot|recover|reopen|crash)(ed|y)?$/,
});
const SERVER = /^(node|server|replica|self|me|host|member|peer|process)?( ?(id|name))?$/;
const PEERS = [
  { part: "sent", end: "to", names: /^(peer|remote|to|dst|dest)/i },
  { part: "received", end: "from", names: /^(peer|remote|from|src)/i },
];

/** A field with more values than this is not the kind of a line. */
const MAX_MARKS = 8;
const MAX_WORD_LENGTH = 20;

/** An unknown field of lines. */
interface Field {
  readonly path: string;
  /** Its value in each line that has it. */
  readonly logged: readonly unknown[];
  /** The same without nulls, and with the items of each list. */
  readonly values: readonly unknown[];
  readonly namesServers: boolean;
}

type Lines = readonly Sighting[];

/** The server comes alone, because a field with names of servers may otherwise be a peer. */
export function guessLines(census: Census): readonly Guess[] {
  const sightings = listSightings(census, "line");
  const opened = openEnvelopes(sightings, isPartOfLine);
  const lines = opened ?? sightings;
  const fields = listUnknownFields(lines, census);

  const named = (opened ? fields : [])
    .flatMap(({ path, logged }) => guessByOwnName(path, logged[0]) ?? [])
    .filter(({ field }) => lack(lines, field));
  if (named.length > 0) return named;

  const server = fields.find((it) => it.namesServers && it.logged.length === lines.length);
  if (server && census.header.server === undefined && lack(lines, "server")) {
    const evidence = SERVER.test(splitName(findName(server.path))) ? "name" : "values";
    return [makeGuess(`line.server=${server.path}`, server.values[0], evidence)];
  }

  const guesses = fields.flatMap((field) => [
    ...guessPart(field, lines),
    ...guessRestartMarks(field, lines, census),
    ...guessDigestBesideApplied(field, lines),
    ...guessKindOfLine(field, lines, census),
    ...guessPeer(field, lines),
  ]);
  const byKind = [...Map.groupBy(lines, ({ name }) => name).values()];
  return [...guesses, ...byKind.flatMap(guessPartByKind)];
}

/** Whether a field has a line's messages, or its whole state. */
function isPartOfLine(name: string, value: unknown): boolean {
  if (![value].flat().some(isObject)) return false;
  return normalizeName(name) === "state" || /^(sent|received)$/.test(findPartNamed(name) ?? "");
}

function listUnknownFields(lines: Lines, { servers }: Census): readonly Field[] {
  const all = lines.flatMap(({ unknown }) => [...unknown]);

  return [...Map.groupBy(all, ([path]) => path)].map(([path, own]) => {
    const logged = own.map(([, value]) => value);
    const values = logged.flatMap((value) => value ?? []);
    const namesServers = values.length > 0 && values.every((it) => servers.includes(nameOf(it)));
    return { path, logged, values, namesServers };
  });
}

function lack(lines: Lines, part: string): boolean {
  return lines.every(({ read }) => read[part] === undefined);
}

function findPartNamed(name: string): string | undefined {
  return PARTS.find(([, names]) => names.test(splitName(name)))?.[0];
}

/** As in `"outbox":[…]`. */
function guessPart(field: Field, lines: Lines): readonly Guess[] {
  const part = findPart(field, lines);
  if (part === undefined || !lack(lines, part)) return [];

  const [value] = field.values;
  const hasCommands =
    part === "applied" && field.logged.some((it) => Array.isArray(it) && it.length > 0);
  const fits = part === "restarted" ? typeof value === "boolean" : isObject(value) || hasCommands;
  return fits ? [makeGuess(`line.${part}=${field.path}`, value)] : [];
}

function findPart(field: Field, lines: Lines): string | undefined {
  const { values } = field;
  const path = findName(field.path);
  if (values.length > 0 && values.every(isOfClient)) {
    if (/^(client.?)?(requests?|proposals?|proposed|submitted)$/i.test(path)) return "asked";
    if (/^(client.?)?(repl(y|ies)|responses?|answers?)$/i.test(path)) return "answered";
  }

  // A name such as `msg` has no words. Beside `sent`, it is the other message.
  if (splitName(path) === "" && !lack(lines, "sent")) return "received";
  if (/^deliver/i.test(path) && !lack(lines, "received")) return "applied";
  return findPartNamed(path);
}

/** The requests of clients and the answers to them have an id, but no term and no peer. */
function isOfClient(value: unknown): boolean {
  const keys = isObject(value) ? Object.keys(value) : [];
  const hasId = keys.some((key) => /id$/i.test(key));
  return hasId && keys.length <= 3 && !/"(to|term|type|kind)":/i.test(JSON.stringify(value));
}

/** Any flag, and any rare word or number, may mark a restart. A trial decides. */
function guessRestartMarks(field: Field, lines: Lines, { mapping }: Census): readonly Guess[] {
  const isDenied = [...mapping.stated].some(
    (it) => it.field === "restarted" && it.right === it.field,
  );
  if (isDenied || !lack(lines, "restarted") || field.namesServers || findPart(field, lines))
    return [];

  const isMark = (word: string) =>
    /^\w+$/.test(word) && word.length <= MAX_WORD_LENGTH && word !== "false";
  const marks = [...Map.groupBy(field.values, nameOf)].filter(([word]) => isMark(word));
  if (marks.length > MAX_MARKS) return [];

  return marks.flatMap(([word, all]) => {
    if (all[0] === true) return makeGuess(`line.restarted=${field.path}`, true, "none");
    const isRare = all.length * MAX_MARKS < lines.length;
    return isRare ? makeGuess(`line.restarted=${field.path}=${word}`, all[0], "none") : [];
  });
}

function guessDigestBesideApplied({ path, values }: Field, lines: Lines): readonly Guess[] {
  if (!STATE_DIGEST.test(splitName(path))) return [];

  const isBeside = lines.every(({ unknown, read }) => !unknown.has(path) || isObject(read.applied));
  return isBeside ? [makeGuess(`line.applied.stateDigest=${path}`, values[0])] : [];
}

/** As in `"event":"send"`, or `"event":"boot"`. */
function guessKindOfLine(
  { path, values }: Field,
  lines: Lines,
  { mapping }: Census,
): readonly Guess[] {
  const findWordFor = (part: string) =>
    values.find(
      (it) => typeof it === "string" && it.length < MAX_WORD_LENGTH && findPartNamed(it) === part,
    );

  if (lack(lines, "sent") && findWordFor("sent"))
    return mapping.typeRules.line.length === 0 ? [makeGuess(`line.type=${path}`, values[0])] : [];

  const restart = lack(lines, "restarted") && findWordFor("restarted");
  return restart ? [makeGuess(`line.restarted=${path}=${restart}`, restart, "none")] : [];
}

/** As in `"peer":"n2"` beside a message without `to`. */
function guessPeer({ path, values, namesServers }: Field, lines: Lines): readonly Guess[] {
  return PEERS.flatMap(({ part, end, names }) => {
    if (!namesServers || !names.test(findName(path))) return [];

    const messages = lines.flatMap(({ read }) => read[part] ?? []);
    const isLacking = messages.some((it) => isObject(it) && !(end in it));
    return isLacking ? makeGuess(`line.${part}.${end}=${path}`, values[0]) : [];
  });
}

/** A line of the kind "send" has its message in a field, or is the message itself. */
function guessPartByKind([first]: Lines): readonly Guess[] {
  if (first === undefined) throw new RangeError("a kind has no line");
  const { name, unknown, read, logged } = first;
  const part = findPartNamed(name);
  if (part === undefined || read[part] !== undefined) return [];

  const isFlat = unknown.keys().some((key) => /^(type|term|index)$/i.test(key));
  const holder = isFlat ? undefined : [...unknown].find(([, value]) => isObject(value))?.[0];
  const source = part === "restarted" ? "true" : (holder ?? REST);
  return [makeGuess(`${writeType(name)}:line.${part}=${source}`, logged)];
}
