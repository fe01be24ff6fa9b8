/** Reads the lines of a trace by handler, however a program spells what is in them. */

import { withArticle } from "../../src/trace/counted.ts";
import { MAX_INTEGER } from "../../src/trace/format.ts";
import { asArray, asObject, told } from "../../src/trace/shape.ts";
import { plain, Spelling } from "../as-saved/spelling.ts";
import {
  boolean,
  commandText,
  fieldsOfMessage,
  integer,
  isPreCandidate,
  isPreVote,
  MESSAGE_TYPES,
  type MessageType,
  member,
  messageType,
  optional,
  roleNamed,
  within,
} from "../as-saved/values.ts";
import {
  type Call,
  type HandlerHeader,
  type LoggedEntry,
  type LoggedLog,
  type LoggedMessage,
  type LoggedState,
  MESSAGE_INTEGERS,
} from "./call.ts";
import { Counting } from "./counting.ts";

const CALL = new Spelling("a call", [
  "server",
  "initial",
  "restarted",
  "received",
  "sent",
  "state",
  "applied",
]);

/** Reads the lines of one file. */
export class CallReader {
  readonly #header: HandlerHeader;
  readonly #servers: ReadonlySet<string>;
  /** Fields that mean nothing here, each once. */
  readonly ignored = new Set<string>();
  readonly counting = new Counting();

  constructor(header: HandlerHeader) {
    this.#header = header;
    this.#servers = new Set(header.servers);
  }

  /** Throws a FormFault. */
  read(value: unknown): Call {
    const fields = this.#fieldsOf(value, CALL, "");
    const server = within("server", () =>
      member(fields.server ?? this.#header.server, this.#servers),
    );
    const { received = null, sent, state, restarted, initial } = fields;
    return {
      server,
      isRestart: restarted === true,
      isInitial: initial === true,
      received:
        received === null
          ? null
          : within("received", () => this.#message(received, { to: server })),
      sent: asArray(sent ?? [], "the messages sent").flatMap(
        (message, place) =>
          within(`sent[${place}]`, () => this.#message(message, { from: server })) ?? [],
      ),
      state: within("state", () => this.#state(state ?? {})),
      ...optional(fields, "applied", (all) => asArray(all, "what was applied").map(appliedEntry)),
    };
  }

  #fieldsOf(value: unknown, spelling: Spelling, where: string): Readonly<Record<string, unknown>> {
    const { fields, unknown } = spelling.read(value);
    for (const field of unknown) this.ignored.add(`${where}${field}`);
    return fields;
  }

  /** Null for a message that is none of Raft's: it changes nothing that the spec knows. */
  #message(
    value: unknown,
    ends: { readonly from?: string; readonly to?: string },
  ): LoggedMessage | null {
    const given = asObject(value, "a message");
    const type = messageType(given);
    if (type === null) {
      this.ignored.add(isPreVote(given) ? "pre-votes" : `messages of the type ${told(given.type)}`);
      return null;
    }
    const fields = this.#fieldsOf(value, MESSAGES[type], `${type}.`);
    const message: LoggedMessage = {
      type,
      from: within("from", () => member(fields.from ?? ends.from, this.#servers)),
      to: within("to", () => member(fields.to ?? ends.to, this.#servers)),
      term: within("term", () => integer(fields.term, 0)),
      ...(fields.id === undefined ? {} : { id: String(fields.id) }),
      ...this.#integers(fields, integersOf(fields.success)),
      ...optional(fields, "voteGranted", boolean),
      ...optional(fields, "success", boolean),
      ...(fields.entries === undefined
        ? {}
        : { entries: within("entries", () => entries(fields.entries)) }),
    };
    this.counting.sawMessage(message);
    return message;
  }

  /** The terms and indexes that are there. Before the first entry both may be -1. */
  #integers<Name extends string>(
    fields: Readonly<Record<string, unknown>>,
    names: readonly Name[],
  ): Partial<Record<Name, number>> {
    const found: Partial<Record<Name, number>> = {};
    for (const name of names) {
      const value = fields[name];
      if (value === undefined || value === null) continue;
      if (value !== -1 || name === "currentTerm") {
        found[name] = within(name, () => integer(value, 0));
      } else if (name.endsWith("Term")) found[name] = 0;
      else {
        found[name] = -1;
        this.counting.sawNone(name);
      }
    }
    return found;
  }

  #state(value: unknown): LoggedState {
    const fields = this.#fieldsOf(value, STATE, "state.");
    const { votedFor, role, log: its } = fields;
    const log = its === undefined ? undefined : within("log", () => wholeOrChange(its, fields));
    if (log !== undefined) this.counting.sawLog(log);
    return {
      ...this.#integers(fields, STATE_INTEGERS),
      ...(votedFor === undefined
        ? {}
        : { votedFor: within("votedFor", () => this.#vote(votedFor)) }),
      ...(isPreCandidate(role) ? null : optional(fields, "role", roleNamed)),
      ...(log === undefined ? {} : { log }),
      ...optional(fields, "votesGranted", (votes) => this.#votes(votes)),
      ...optional(fields, "nextIndex", (indexes) => this.#byPeer(indexes)),
      ...optional(fields, "matchIndex", (indexes) => this.#byPeer(indexes)),
    };
  }

  #vote(value: unknown): string | null {
    return value === null || value === "" || value === -1 ? null : member(value, this.#servers);
  }

  #votes(value: unknown): readonly string[] {
    const votes = Array.isArray(value)
      ? value
      : Object.entries(asObject(value, "votesGranted")).flatMap(([name, isGranted]) =>
          isGranted === true ? [name] : [],
        );
    return [...new Set(votes.map((name) => member(name, this.#servers)))];
  }

  #indexOf(value: unknown): number {
    if (value !== -1) return integer(value, 0);
    this.counting.sawNone("matchIndex");
    return -1;
  }

  #byPeer(value: unknown): Readonly<Record<string, number>> {
    return Object.fromEntries(
      Object.entries(asObject(value, "the indexes by peer")).map(([peer, index]) => [
        member(peer, this.#servers),
        within(peer, () => this.#indexOf(index)),
      ]),
    );
  }
}

const STATE_INTEGERS = [
  "currentTerm",
  "lastLogIndex",
  "lastLogTerm",
  "commitIndex",
  "lastApplied",
  "snapshotIndex",
  "snapshotTerm",
] as const;
const STATE = new Spelling(
  "the state",
  [...STATE_INTEGERS, ...["votedFor", "role", "log", "votesGranted", "nextIndex", "matchIndex"]],
  { term: "currentTerm", vote: "votedFor", state: "role", entries: "log", votes: "votesGranted" },
);

/** A response has those of its outcome; structures in Go have the others too, with a 0. */
function integersOf(success: unknown): readonly (typeof MESSAGE_INTEGERS)[number][] {
  if (success === true) return INTEGERS_OF_SUCCESS;
  return success === false ? INTEGERS_OF_REFUSAL : MESSAGE_INTEGERS;
}

const INTEGERS_OF_SUCCESS = MESSAGE_INTEGERS.filter((name) => !/^(prev|last)LogIndex$/.test(name));
const INTEGERS_OF_REFUSAL = MESSAGE_INTEGERS.filter((name) => name !== "matchIndex");

const ALIASES = {
  ...{ candidateId: "from", leaderId: "from", candidate: "from", leader: "from" },
  ...{ sender: "from", source: "from", src: "from" },
  ...{ receiver: "to", destination: "to", dest: "to", dst: "to", target: "to" },
  ...{ granted: "voteGranted", commitIndex: "leaderCommit" },
};

const MESSAGES = Object.fromEntries(
  MESSAGE_TYPES.map((type) => [
    type,
    new Spelling(withArticle(type), fieldsOfMessage(type), ALIASES),
  ]),
) as Readonly<Record<MessageType, Spelling>>;

/** The whole log, or `[from, entries]`: it was cut before that index, and the entries follow. */
function wholeOrChange(value: unknown, state: Readonly<Record<string, unknown>>): LoggedLog {
  const list = asArray(value ?? [], "the log");
  if (list.length === 2 && typeof list[0] === "number") {
    return { from: integer(list[0], 0), entries: within("[1]", () => entries(list[1])) };
  }
  const { snapshotIndex = 0 } = state;
  return { from: snapshotIndex === -1 ? 0 : integer(snapshotIndex, 0) + 1, entries: entries(list) };
}

/** Whether an entry is written as it is read. */
function isPlainEntry(value: unknown): value is LoggedEntry {
  if (typeof value !== "object" || value === null) return false;
  const { term, command } = value as Readonly<Record<string, unknown>>;
  const isCommand = typeof command === "string" || command === null;
  return isCommand && Number.isInteger(term) && Number(term) >= 0 && Number(term) <= MAX_INTEGER;
}

const ENTRY = new Spelling("an entry", ["term", "command"], {
  data: "command",
  value: "command",
  op: "command",
  cmd: "command",
});

/** An entry of the log, or its command alone. */
function appliedEntry(value: unknown): LoggedEntry {
  const names = new Set(Object.keys(Object(value)).map(plain));
  const { command } =
    names.has("command") || names.has("term") ? ENTRY.read(value).fields : { command: undefined };
  return { term: 0, command: commandText(command === undefined ? value : command) };
}

function entries(value: unknown): readonly LoggedEntry[] {
  // An empty slice of Go may be null.
  const list = asArray(value ?? [], "the entries");
  // Logs are written again with every call: most of a trace is this.
  if (list.every(isPlainEntry)) return list;
  return list.map((entry, place) =>
    within(`[${place}]`, () => {
      const { term, command } = ENTRY.read(entry).fields;
      const its = { term: within("term", () => integer(term, 0)) };
      return command === undefined ? its : { ...its, command: commandText(command) };
    }),
  );
}
