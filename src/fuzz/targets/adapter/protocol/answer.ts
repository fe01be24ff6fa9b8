/** Reads the parts of an adapter's answer that the simulator needs. The checker reads the rest. */
import { parseJson } from "../../../../../trace-check/index.ts";
import { suggestion } from "../../../../support/suggest.ts";
import { excerpt } from "../../../../support/text.ts";
import { isObject } from "../../../../support/unknown.ts";
import { FormatError } from "../../../../trace/error.ts";
import { AdapterError, type ClientAnswer } from "./protocol.ts";

const MAX_REMEMBERED_NAMES = 1000;

export { isObject };

export type Fields = Readonly<Record<string, unknown>>;

/**
 * The parts of a server's state that the simulator uses.
 *
 * It is enough to choose moves and to see progress. For example, a log with five entries becomes
 * `lastIndex: 5`, and the role "StateLeader" becomes "Leader". The checker gets the whole state.
 */
export interface Summary {
  /** A pre-candidate counts as a candidate. */
  readonly role: string;
  readonly isPreCandidate: boolean;
  readonly term: number;
  /** Null if the server has not voted. Undefined if the adapter does not show its vote. */
  readonly vote: string | null | undefined;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** Null if the adapter does not show it. */
  readonly lastApplied: number | null;
  readonly snapshotIndex: number;
}

export const NEW_SERVER: Summary = {
  role: "Follower",
  isPreCandidate: false,
  term: 0,
  vote: null,
  lastIndex: 0,
  commitIndex: 0,
  lastApplied: null,
  snapshotIndex: 0,
};

const ANSWER_FIELDS = [
  "state",
  "sent",
  "applied",
  "answered",
  "disk",
  "pendingWrites",
  "pendingApplies",
  "coverage",
  "machine",
  "service",
  "timerReset",
  "sentBeforeSave",
  "error",
  "stopped",
  "offers",
  "settings",
  "note",
];
const ANSWER_NAMES = spellingsOf(["server", ...ANSWER_FIELDS]);
const STATE_NAMES = spellingsOf([
  "currentTerm",
  "term",
  "votedFor",
  "vote",
  "role",
  "state",
  "log",
  "entries",
  "lastLogIndex",
  "commitIndex",
  "lastApplied",
  "snapshotIndex",
  "snapshotTerm",
]);
const SENDER_FIELDS = ["from", "sender", "source", "src"];
const MAX_MESSAGES = 1000;
const normalizedNames = new Map<string, string>();

/** A name in lower case and without punctuation. */
export function normalizeName(name: string): string {
  const known = normalizedNames.get(name);
  if (known !== undefined) return known;
  const normalized = name.toLowerCase().replace(/[^a-z0-9]/g, "");
  if (normalizedNames.size < MAX_REMEMBERED_NAMES) normalizedNames.set(name, normalized);
  return normalized;
}

/** The same fields, with their names in lower case and without punctuation. */
export function withNormalizedNames(value: Fields): Fields {
  const fields: Record<string, unknown> = {};
  for (const name in value) fields[normalizeName(name)] = value[name];
  return fields;
}

/** Maps each name, and its normalized form, to the name. */
function spellingsOf(names: readonly string[]): ReadonlyMap<string, string> {
  return new Map(names.flatMap((name) => [name, name.toLowerCase()].map((each) => [each, name])));
}

/**
 * The known fields, spelled as in `names`. Unknown fields are dropped. If all fields are known and
 * spelled so, it returns `value` itself, and `readAnswer` relies on that.
 */
function respelled(value: Fields, names: ReadonlyMap<string, string>): Fields {
  let isExact = true;
  for (const name in value) isExact &&= names.get(name) === name;
  if (isExact) return value;
  const fields: Record<string, unknown> = {};
  for (const name in value) {
    const known = names.get(normalizeName(name));
    if (known !== undefined) fields[known] = value[name];
  }
  return fields;
}

/** The fields of an answer, spelled as the manual does. */
export function readAnswer(line: string): Fields {
  let value: unknown = null;
  try {
    value = parseJson(line);
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    throw new AdapterError(
      `The answer cannot be read: ${excerpt(error.message)}. ${error.remedy}.`,
    );
  }
  if (!isObject(value)) {
    throw new AdapterError(
      `The answer is not a JSON object on one line: ${excerpt(line)}\nPrint all other text to standard error.`,
    );
  }
  const answer = respelled(value, ANSWER_NAMES);
  // The same object means that all fields are known. Otherwise `respelled` may have dropped one.
  if (answer === value) return answer;
  for (const name in value) {
    if (ANSWER_NAMES.has(normalizeName(name))) continue;
    throw new AdapterError(
      `An answer has no field "${excerpt(name)}"${suggestion(name, ANSWER_FIELDS)}. Its fields are ${ANSWER_FIELDS.join(", ")}.`,
    );
  }
  return answer;
}

/**
 * Reads the number of pending writes or pending applies.
 *
 * @param offer the offer that a number above 0 needs; null if the adapter has made that offer
 */
export function readPending(value: unknown, name: string, offer: string | null): number {
  if (value === undefined || value === null || value === 0) return 0;
  if (!Number.isSafeInteger(value) || Number(value) < 0)
    throw new AdapterError(`"${name}" is ${excerpt(JSON.stringify(value))}. Give a count.`);
  if (offer !== null)
    throw new AdapterError(`"${name}" needs the offer "${offer}":true in the answer to "start".`);
  return Number(value);
}

/**
 * Reads whether the server has stopped.
 *
 * @param mayStop whether it got `failStorage` since its last start
 */
export function readStopped(value: unknown, mayStop: boolean): boolean {
  if (value === undefined || value === null || value === false) return false;
  if (value !== true)
    throw new AdapterError(`"stopped" is ${excerpt(JSON.stringify(value))}. Give true or false.`);
  if (mayStop) return true;
  throw new AdapterError(
    'The answer has "stopped", but this server got no "failStorage" since its last start. Give "error" if it stops for another reason.',
  );
}

/** Reads what the seed has chosen. Null if the answer does not say. */
export function readSettings(value: unknown): Fields | null {
  if (value === undefined || value === null) return null;
  if (isObject(value)) return value;
  throw new AdapterError(
    `"settings" is ${excerpt(JSON.stringify(value))}. Give an object, such as {"preVote":true}.`,
  );
}

/** Reads the call in the library's own words. Null if the answer has none. */
export function readNote(value: unknown): string | null {
  if (value === undefined || value === null || value === "") return null;
  if (typeof value === "string") return value;
  throw new AdapterError(`"note" is ${excerpt(JSON.stringify(value))}. Give a string.`);
}

/**
 * Whether an answer says that nothing has happened, so that it needs no state. It may have the
 * fields that an adapter writes in every answer, if they are empty. If one is not, this throws.
 */
export function showsNothing(answer: Fields): boolean {
  if (answer.state !== undefined && answer.state !== null) return false;
  for (const name of ["sent", "applied", "answered", "disk", "machine", "service"]) {
    const value = answer[name];
    if (value === undefined || value === null) continue;
    // A disk may have any form, so an empty list is a disk too.
    if (name !== "disk" && Array.isArray(value) && value.length === 0) continue;
    throw new AdapterError(
      `The answer has "${name}", but no object "state". Give the state too, since the server has done something.`,
    );
  }
  return true;
}

/** The adapter's own names for what a call reached. */
export function readCoverage(value: unknown): readonly (number | string)[] {
  const isName = (each: unknown) => typeof each === "number" || typeof each === "string";
  if (Array.isArray(value) && value.every(isName)) return value;
  throw new AdapterError('"coverage" must be a list of numbers or strings.');
}

/** Reads the answers that a call gave to clients. */
export function readAnswered(value: unknown): readonly ClientAnswer[] {
  if (!Array.isArray(value)) throw new AdapterError('"answered" must be a list.');
  return value.map((each: unknown) => {
    const { id, index, refused } = isObject(each) ? withNormalizedNames(each) : ({} as Fields);
    if (typeof id === "string" && refused === true) return { id, refused };
    if (typeof id === "string" && Number.isSafeInteger(index)) return { id, index: Number(index) };
    throw new AdapterError(
      `"answered" has ${excerpt(JSON.stringify(each))}. Give {"id":"c1","index":5} or {"id":"c1","refused":true}.`,
    );
  });
}

/** The state after a call. Only `start` must show all of it; `before` is null there. */
export function readSummary(value: unknown, before: Summary | null): Summary {
  if (!isObject(value)) throw new AdapterError('The answer has no object "state".');
  const state = respelled(value, STATE_NAMES);
  const role = String(required("role", state.role ?? state.state ?? before?.role));
  const snapshotIndex = Number(state.snapshotIndex ?? before?.snapshotIndex ?? 0);
  // Null is an empty log, as Go writes it. A missing log is one that the answer does not show.
  const log = state.log === null ? [] : (state.log ?? state.entries);
  // A vote of null is a value, so `??` would be wrong here.
  const vote = state.votedFor === undefined ? state.vote : state.votedFor;
  const lastApplied = state.lastApplied ?? before?.lastApplied ?? null;
  const showsRole = (state.role ?? state.state) !== undefined;
  const lastIndex = lastIndexOf(log, snapshotIndex) ?? state.lastLogIndex ?? before?.lastIndex;
  const standard = standardRole(role);
  // A role that is taken from `before` is standard already, and no longer shows a pre-candidate. So
  // without `showsRole` the old flag is kept.
  const isPreCandidate = standard !== role && /pre.?cand/i.test(role);
  return {
    role: standard,
    isPreCandidate: showsRole ? isPreCandidate : before?.isPreCandidate === true,
    term: Number(required("currentTerm", state.currentTerm ?? state.term ?? before?.term)),
    vote: vote === undefined ? before?.vote : standardVote(vote),
    lastIndex: Number(required("log", lastIndex)),
    commitIndex: Number(required("commitIndex", state.commitIndex ?? before?.commitIndex)),
    lastApplied: lastApplied === null ? null : Number(lastApplied),
    snapshotIndex,
  };
}

function required(name: string, found: unknown): unknown {
  if (found !== undefined) return found;
  throw new AdapterError(
    `The state has no ${name}. Give currentTerm, votedFor, role, log and commitIndex.`,
  );
}

function standardRole(role: string): string {
  if (role === "Follower" || role === "Leader") return role;
  if (/leader/i.test(role)) return "Leader";
  return /candidate/i.test(role) ? "Candidate" : "Follower";
}

/** Anything but a name, such as "" or -1, means that the server has not voted. */
function standardVote(vote: unknown): Summary["vote"] {
  return typeof vote === "string" && vote !== "" ? vote : null;
}

/** A log is a list of all entries after the snapshot, or a change: `[firstIndex, entries]`. */
function lastIndexOf(log: unknown, snapshotIndex: number): number | undefined {
  if (!Array.isArray(log)) return undefined;
  if (typeof log[0] === "number") return log[0] - 1 + (log[1]?.length ?? 0);
  return snapshotIndex + log.length;
}

/** One message of an answer. */
export interface Outgoing {
  /** One word, for schedules. */
  readonly type: string;
  readonly to: string;
  readonly content: Fields;
}

/**
 * Reads the sent messages. They are sorted by receiver, so that a Raft that loops over a hash map
 * is deterministic too.
 */
export function readMessages(value: unknown, servers: readonly string[]): readonly Outgoing[] {
  const sent = value ?? [];
  if (!Array.isArray(sent) || !sent.every(isObject) || sent.length > MAX_MESSAGES) {
    throw new AdapterError(`"sent" must be a list of at most ${MAX_MESSAGES} objects.`);
  }
  const messages = sent.map((content) => {
    const fields =
      // Most messages have the usual names, and need no copy.
      content.to !== undefined && content.type !== undefined
        ? content
        : withNormalizedNames(content);
    const to =
      fields.to ??
      fields.receiver ??
      fields.destination ??
      fields.dest ??
      fields.dst ??
      fields.target;
    if (typeof to !== "string" || !servers.includes(to)) {
      throw new AdapterError(
        `A message needs "to", one of ${servers.join(", ")}: ${excerpt(JSON.stringify(content))}`,
      );
    }
    // The type must be one word, because `parseMove` splits a line of a schedule at spaces.
    return { type: String(fields.type ?? "").replace(/\W/g, "") || "Message", to, content };
  });
  const isSorted = messages.every(({ to }, index) => to >= (messages[index - 1]?.to ?? ""));
  return isSorted ? messages : messages.sort((one, other) => one.to.localeCompare(other.to));
}

/** A copy of a message with `from`; or the message itself, if it names its sender. */
export function withSender(content: Fields, from: string): Fields {
  if (content.from === null || content.from === "") return { ...content, from };
  for (const name in content) if (SENDER_FIELDS.includes(normalizeName(name))) return content;
  return { ...content, from };
}

/** A message for the trace. It gets an id, so that the checker can distinguish equal replies. */
export function withId(content: Fields, from: string, id: number): Fields {
  const logged: Record<string, unknown> = {};
  for (const name in content) {
    const normalized = normalizeName(name);
    if (normalized !== "id" && normalized !== "from" && normalized !== "wire")
      logged[name] = content[name];
  }
  logged.from = from;
  logged.id = id;
  return logged;
}
