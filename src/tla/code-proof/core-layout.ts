/** What a server of the core, its messages and the arguments of its functions look like in memory. */
import * as V from "../prover/values.ts";
import { elementsOf } from "./arrays.ts";
import { HOST_DATA, HOST_FIELDS } from "./commands.ts";
import { newArray } from "./heap.ts";
import {
  array,
  boolean,
  callback,
  command,
  commandOrNull,
  exactly,
  type Layout,
  list,
  map,
  maybe,
  number,
  object,
  optional,
  outbox,
  server,
  serverOrNull,
  set,
  text,
} from "./layout.ts";
import { call, FALSE, int, string, type Term, TRUE } from "./logic.ts";
import { merge, refuse, run, termOf, unknown } from "./machine.ts";
import { NULL, UNDEFINED, type Value } from "./values.ts";

const literal = (value: Value) => exactly(() => value);

export const entry = object({ term: number, command: commandOrNull });

const configuration = object({
  voters: list,
  newVoters: list,
  learners: list,
  ...Object.fromEntries(HOST_FIELDS.map((name) => [name, optional(literal(HOST_DATA))])),
});

export { configuration as CONFIGURATION };

const inSnapshot = {
  lastIncludedIndex: number,
  lastIncludedTerm: number,
  data: text,
  configuration: optional(configuration),
};
const snapshot = object(inSnapshot);

const read = object({ round: number, index: number });

/**
 * The reads that wait in one state of a server differ in round or index: see ReadsAreDistinct. A
 * read of another state may have the same round and index, and yet be another object.
 */
export function generationOf(serverName: string): Term {
  return call(`${serverName}.reads.generation`, "Int");
}

/** The layout of a read in `server.reads`. Its key decides `===`: see `generationOf`. */
function waiting(generation: (name: string) => Term): Layout {
  return {
    view: read.view,
    make(memory, name, args) {
      const value = memory.make(read, name, args);
      if (value.kind !== "object") return value;
      const parts = [...value.fields.values()].map((each) => termOf("Int", each));
      return { ...value, key: [generation(name), ...parts] };
    },
  };
}

/** One set of voters, or two. In TLA+ it is `[count, first, last]`. */
const voterSets: Layout = {
  make(memory, name) {
    const sets = ["first", "last"].map((each) => memory.make(list, `${name}.${each}`));
    const arrayOf = (some: Value[]) => ({ ...newArray(elementsOf(some)), isFrozen: true });
    return merge(call(`${name}.areTwo`, "Bool"), arrayOf(sets), arrayOf(sets.slice(0, 1)));
  },
  view(memory, value, path, guard) {
    const count = value.kind === "array" ? value.length.literal : undefined;
    if (value.kind !== "array" || (count !== 1 && count !== 2)) return undefined;
    const at = (index: number) =>
      memory.view(list, value.at(int(index)), `${path}.${index}`, guard);
    return V.record([
      ["count", value.length],
      ["first", at(0)],
      ["last", at(count - 1)],
    ]);
  },
};

const ENTRY_ARRAY = ["entries.ts", "EntryArray"] as const;

/**
 * The entries are named by their index in the log. This must give the very unknown that `object`
 * makes for `#snapshotIndex` below. Another one would only make the proof harder for z3.
 */
const snapshotIndexOf = (name: string) =>
  call(name.replace(/\.entries\.entries$/, ".snapshotIndex"), "Int");

const log = object(
  {
    "#snapshotIndex": number,
    "#snapshotTerm": number,
    "#configurations": array(object({ index: number, configuration }), { mayChange: true }),
    "#entries": object(
      { "#entries": array(entry, { mayChange: true, base: snapshotIndexOf }) },
      { mayChange: true, of: ENTRY_ARRAY },
    ),
  },
  { mayChange: true, of: ["log.ts", "Log"] },
);

const output = object(
  {
    voteChanged: boolean,
    snapshot: maybe(snapshot),
    snapshotInstalled: boolean,
    logChangedFrom: number,
    messages: outbox,
    appliedFrom: number,
    answeredReads: array(read),
    droppedReads: array(read),
    electionTimerReset: boolean,
  },
  { mayChange: true },
);

const observer = callback((_, args) => {
  run.hooks.observe?.(args);
  return UNDEFINED;
});

export const SERVER = object(
  {
    id: server,
    servers: list,
    peers: list,
    rules: exactly((program) => program.find("rules.ts", "raftRules")),
    currentTerm: number,
    votedFor: serverOrNull,
    log,
    role: text,
    commitIndex: number,
    lastApplied: number,
    votesGranted: set,
    nextIndex: map,
    matchIndex: map,
    snapshotIndex: number,
    snapshotData: maybe(text),
    round: number,
    confirmedRound: map,
    reads: array(
      waiting((name) => generationOf(name.replace(/\.reads$/, ""))),
      { mayChange: true },
    ),
    firstConfiguration: configuration,
    configuration,
    voterSets: maybe(voterSets),
    maxEntriesPerRequest: number,
    maxCharactersPerRequest: number,
    maxRequestsInFlight: number,
    maxEntriesPerApply: number,
    appendsNoOp: boolean,
    nextIndexAtElection: number,
    knownLeader: serverOrNull,
    successor: serverOrNull,
    requestsInFlight: map,
    probing: set,
    wentBack: set,
    heard: set,
    observer: maybe(observer),
    getsSnapshot: callback(() => unknown("Bool")),
    sentBefore: number,
    logChangedFrom: number,
    output,
  },
  { mayChange: true },
);

/** The layout of a message: the fields of all messages, and those of its type. */
function message(type: string, more: Readonly<Record<string, Layout>>): Layout {
  const header = { id: text, type: literal(string(type)), from: server, to: server, term: number };
  return object({ ...header, ...more });
}

const accepted = message("AppendEntriesResponse", { success: literal(TRUE), matchIndex: number });
const refused = message("AppendEntriesResponse", {
  success: literal(FALSE),
  prevLogIndex: number,
  lastLogIndex: number,
});

/** By their types. */
export const MESSAGES: Readonly<Record<string, Layout>> = {
  RequestVoteRequest: message("RequestVoteRequest", { lastLogIndex: number, lastLogTerm: number }),
  RequestVoteResponse: message("RequestVoteResponse", { voteGranted: boolean }),
  AppendEntriesRequest: message("AppendEntriesRequest", {
    prevLogIndex: number,
    prevLogTerm: number,
    entries: array(entry),
    leaderCommit: number,
  }),
  AppendEntriesResponse: {
    make: (memory, name) =>
      merge(
        call(`${name}.success`, "Bool"),
        memory.make(accepted, name),
        memory.make(refused, name),
      ),
    view(memory, value, path, guard) {
      const isAccepted = value.kind === "object" && value.fields.has("matchIndex");
      return (isAccepted ? accepted : refused).view(memory, value, path, guard);
    },
  },
  InstallSnapshotRequest: message("InstallSnapshotRequest", inSnapshot),
  ConfirmLeadershipRequest: message("ConfirmLeadershipRequest", { round: number }),
  ConfirmLeadershipResponse: message("ConfirmLeadershipResponse", { round: number }),
  TimeoutNow: message("TimeoutNow", {}),
};

/** The host's container stands as an EntryArray. `Entries` says how it must agree with one. */
const makeEntries = callback((program) => {
  const of = program.find(...ENTRY_ARRAY);
  return of.kind === "class" ? of.construct([]) : refuse("this EntryArray");
});

/** By the type of a parameter or of a result, as it is written in the source. */
export const LAYOUTS: Readonly<Record<string, Layout>> = {
  ...MESSAGES,
  Server: SERVER,
  Output: output,
  void: literal(UNDEFINED),
  boolean,
  number,
  Index: number,
  "Index | null": maybe(number),
  ServerId: server,
  Command: command,
  SnapshotData: text,
  Read: waiting((name) => call(`${name}.generation`, "Int")),
  "Read | null": maybe(read),
  Configuration: configuration,
  "readonly Command[]": array(command),
  "readonly Entry[]": array(entry),
  Entry: entry,
  Members: object({
    voters: list,
    learners: optional(list),
    ...Object.fromEntries(HOST_FIELDS.map((name) => [name, optional(literal(HOST_DATA))])),
  }),
  ServerOptions: object({
    id: server,
    servers: list,
    joins: optional(boolean),
    observer: maybe(observer, [NULL, UNDEFINED]),
    appendsNoOp: optional(boolean),
    maxEntriesPerRequest: optional(number),
    maxCharactersPerRequest: optional(number),
    maxRequestsInFlight: optional(number),
    maxEntriesPerApply: optional(number),
    makeEntries: optional(makeEntries),
  }),
  PersistentState: object({
    currentTerm: number,
    votedFor: serverOrNull,
    snapshot: maybe(snapshot, [NULL, UNDEFINED]),
    log: array(entry),
  }),
};
