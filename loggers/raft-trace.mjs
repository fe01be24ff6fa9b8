// Writes what a Raft server does, for `lockstep check`: one line for each call of a handler.
//
//   const trace = new RaftTrace("n1.ndjson", { servers: ["n1", "n2", "n3"], execution: "run 1" });
//
//   onMessage(message) {
//     const replies = this.handle(message);
//     trace.call("n1", this, { received: message, sent: replies });
//     this.send(replies);
//   }
//
// Call it at the end of each handler, in the same turn, and before the messages leave. The state may
// be any object with these fields, however they are spelled: currentTerm, votedFor, role, log,
// commitIndex, lastApplied; and, if there are any, votesGranted, nextIndex, matchIndex, stateDigest,
// snapshotIndex, snapshotTerm, lastLogIndex, lastLogTerm. A message has type, from, to and the fields
// of the paper's Figure 2. A log is an array of entries with term and command.
//
// If the servers do not begin with an empty log, call trace.initial("n1", this) before the first call.
//
// A value that cannot be written whole throws a TypeError with the name of its field. To leave out a
// field that differs between servers, give its object a toJSON. Types that JSON lacks are logged too:
// see entryOfLog.
//
// A protobuf message is logged with all fields of its schema. If a message does not name its other end,
// wrap it: { received: cameFrom("n2", request), sent: [sentTo("n2", reply)] }.
//
// A call does not compare the whole log: see LoggedLog. Call close() before you check the trace.
//
// If you cannot log the state after each handler, log only the messages: see WireTrace.
//
// In a test, RaftTrace.record(voters) and WireTrace.record(voters) open a file with the test's name.
//
// Copy this file; it needs nothing but Node.js.
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  truncateSync,
  writeSync,
} from "node:fs";
import { basename, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";

const END_OF_LOG = ["lastLogIndex", "lastLogTerm"];
const STATE = new Map(
  ["currentTerm", "votedFor", "role", "log", "commitIndex", "lastApplied", "stateDigest"]
    .concat(["votesGranted", "nextIndex", "matchIndex", "snapshotIndex", "snapshotTerm"])
    .concat(END_OF_LOG)
    .map((name) => [plainName(name), name]),
);
/** What many programs call them. */
const OTHERS = new Map([
  ["term", "currentTerm"],
  ["vote", "votedFor"],
  ["state", "role"],
]);

/** How many old entries a call compares by identity, and how many by value. */
const [BY_IDENTITY, BY_VALUE] = [200, 8];
/** How deeply a value may be nested. */
const DEEPEST = 500;

/** @typedef {(string | number)[]} Path */
/** @typedef {Map<string, unknown> | null} Kinds */
/** @typedef {{ servers: readonly unknown[], execution?: string | undefined, firstIndex?: 0 | 1, [more: string]: unknown }} Options */
/** @typedef {{ test?: object, firstIndex?: 0 | 1, [more: string]: unknown }} RecordOptions */
/** @typedef {{ readonly server: string | number, readonly restarts: number }} Life */

/**
 * What a write has made durable. A field that is left out keeps its value.
 *
 * @typedef {object} Change
 * @property {number | bigint} [term]
 * @property {string | number | null} [vote] null or "" is no vote
 * @property {number | bigint} [voteTerm] only if the store keeps the term of the vote apart
 * @property {number | bigint} [deleteFrom] deleted entries, with both ends; either may be left out
 * @property {number | bigint} [deleteTo]
 * @property {number | bigint} [first] the index of the first appended entry
 * @property {readonly (number | bigint)[]} [terms] the term of each appended entry
 * @property {number | bigint} [snapshot] the last index of a finished snapshot
 * @property {number | bigint} [snapshotTerm]
 * @property {object} [configuration] of the last appended entry or of the snapshot, such as `{ voters: ["n1"] }`
 */

/** A received message that does not name its sender. A reply has the `id` of its request. */
export function cameFrom(
  /** @type {string | number} */ peer,
  /** @type {object} */ message,
  /** @type {unknown} */ id = undefined,
) {
  return { ...withId(message, id), from: peer };
}

/** A sent message that does not name its receiver. A reply has the `id` of its request. */
export function sentTo(
  /** @type {string | number} */ peer,
  /** @type {object} */ message,
  /** @type {unknown} */ id = undefined,
) {
  return { ...withId(message, id), to: peer };
}

function withId(/** @type {object} */ message, /** @type {unknown} */ id) {
  const /** @type {any} */ fields = plain(typed(message), [], null);
  for (const name of Object.keys(fields ?? {}))
    if (fields[name] === undefined || (id !== undefined && /^_*id$/i.test(name)))
      delete fields[name];
  return id === undefined ? fields : { ...fields, id };
}

/** What each trace that is still open does when the process ends. */
const atExit = new Map();
process.once("exit", () => {
  for (const finish of atExit.values()) finish();
});

export class RaftTrace {
  #file;
  #servers;
  /** @type {Map<string, LoggedLog>} */
  #logs = new Map();
  #restarted;

  /**
   * Opens a file. In one that is there a new run begins, or the same execution continues.
   * `execution` names the run. It joins the files of all servers, where each writes its own, and a
   * process that comes back after a crash continues it. Give each run another one. Other options,
   * such as `firstIndex`, go into the header. `servers` needs only the first voters.
   */
  constructor(/** @type {string} */ path, /** @type {Options} */ options) {
    this.#file = new TraceFile(path, "lockstep-raft-handlers", options);
    this.#restarted = this.#file.restarted;
    this.#servers = options.servers.map(String);
    atExit.set(this, () => this.#logLateChanges());
  }

  /** Opens a new file for one cluster of the current test, as WireTrace.record does. */
  static record(
    /** @type {Iterable<unknown>} */ voters,
    /** @type {RecordOptions} */ options = {},
  ) {
    const { test, ...more } = options;
    const current = findTest(test);
    return new RaftTrace(createFile(partsOfTest(current)), {
      ...more,
      servers: [...voters],
    }).#endWith(current);
  }

  /** The same in a file with this name, as WireTrace.recordAs does. */
  static recordAs(
    /** @type {string} */ name,
    /** @type {Iterable<unknown>} */ voters,
    /** @type {RecordOptions} */ options = {},
  ) {
    const { test, ...more } = options;
    const current = findTest(test);
    return new RaftTrace(createFile(partsOfName(name)), { ...more, servers: [...voters] }).#endWith(
      current,
    );
  }

  #endWith(/** @type {Test} */ test) {
    test.atEnd(() => {
      if (atExit.delete(this)) this.#logLateChanges();
      this.#file.release();
    });
    return this;
  }

  /** Says that the test's set-up is over, as in a WireTrace. */
  endSetUp(/** @type {Iterable<unknown> | undefined} */ voters = undefined) {
    if (!this.#file.isInSetUp) this.#logLateChanges();
    this.#file.endSetUp(voters);
    this.#logs.clear();
  }

  /** Logs a server's first state. After a restart of the process it logs nothing. */
  initial(/** @type {string | number} */ server, /** @type {object} */ state) {
    if (this.#restarted.has(String(server))) return;
    this.#refusing(server, () =>
      this.#write({ server, initial: true, state: this.#stateOf(String(server), state, {}) }),
    );
  }

  /**
   * Logs one call of a handler: what came in, the state afterwards, and what it sends. `applied` are
   * the entries, or their commands, that the call gave to the state machine, in order. `clients` has
   * the requests that the call took and the answers that it gave, such as
   * `{ asked: [{ id: "c7", command }, { id: "r3", read: true }], answered: [{ id: "c5", index: 4 }] }`.
   * The index of a read is how much the state machine had applied. A rejection has `refused: true`.
   */
  call(
    /** @type {string | number} */ server,
    /** @type {object} */ state,
    /** @type {{ received?: object | null | undefined, sent?: readonly object[], applied?: readonly unknown[], clients?: Partial<Record<"asked" | "answered", readonly object[]>> }} */ events = {},
  ) {
    const { received, sent = [], applied, clients } = events;
    const restarted = this.#restarted.delete(String(server)) || undefined;
    const messages = {
      received: received ? typed(received) : undefined,
      sent: sent.length > 0 ? sent.map(typed) : undefined,
    };
    this.#refusing(server, () => {
      const its = this.#stateOf(String(server), state, messages.received ?? {});
      this.#write({ server, restarted, ...messages, applied, ...clients, state: its });
    });
  }

  /** Compares the whole log. Call it before you remove entries from the array in place. */
  beforeCompaction(/** @type {string | number} */ server) {
    this.#logLateChange(String(server));
  }

  /** Says that a server restarts from its storage within the same process, as in a test. */
  restarted(/** @type {string | number} */ server) {
    this.#logLateChange(String(server));
    this.#restarted.add(String(server));
    this.#logs.delete(String(server));
  }

  /** No more calls come. The end of the process does the same. */
  close() {
    this.#logLateChanges();
    atExit.delete(this);
    this.#file.close();
  }

  #logLateChanges() {
    for (const server of this.#logs.keys()) this.#logLateChange(server);
  }

  #logLateChange(/** @type {string} */ server) {
    this.#refusing(server, () => {
      const log = this.#logs.get(server)?.lateChange();
      if (log) this.#write({ server, state: { log } });
    });
  }

  /** Writes a line that the check rejects, so that a caught error cannot end in a pass. */
  #refusing(/** @type {string | number} */ server, /** @type {() => void} */ write) {
    try {
      write();
    } catch (error) {
      if (error instanceof NotWhole) {
        this.#logs.delete(String(server));
        this.#write({ server, state: error.message });
      }
      throw error;
    }
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  #stateOf(
    /** @type {string} */ server,
    /** @type {object} */ state,
    /** @type {object} */ received,
  ) {
    const found = new Map();
    const keys = [...Object.keys(state), ...gettersOf(state)];
    for (const key of keys) {
      const name = STATE.get(plainName(key));
      if (name !== undefined && !END_OF_LOG.includes(name))
        found.set(name, Reflect.get(state, key));
    }
    // Beside its log, an instance of a server may keep old values under these names.
    if ((found.get("log") ?? null) === null || prototypesOf(state).length === 0)
      for (const [name, value] of endOfLog(state, keys)) found.set(name, value);
    for (const key of keys) {
      const name = OTHERS.get(plainName(key));
      if (name === undefined || found.has(name)) continue;
      const value = Reflect.get(state, key);
      if (isPrimitive(value)) found.set(name, value);
    }
    if (found.size === 0)
      throw new TypeError("The state shows no field of Raft. Add getters for private fields.");
    if (found.has("votedFor")) found.set("votedFor", found.get("votedFor") ?? null);
    for (const name of ["nextIndex", "matchIndex"]) {
      const indexes = found.get(name);
      if (!Array.isArray(indexes) || ![0, this.#servers.length].includes(indexes.length)) continue;
      found.set(name, new Map(Array.from(indexes, (index, at) => [this.#servers[at], index])));
    }
    if ((found.get("log") ?? null) !== null) {
      const first = Number(found.get("snapshotIndex") ?? 0) + 1;
      const entries = Array.isArray(found.get("log")) ? found.get("log") : [...found.get("log")];
      const before = this.#logs.get(server);
      const log = before?.changeBeforeCompaction(first, entries);
      if (log) this.#write({ server, state: { log } });
      const logged = before?.first === first ? before : new LoggedLog(first);
      this.#logs.set(server, logged);
      logged.note(found);
      found.set("log", logged.change(entries, received));
    }
    return found;
  }

  #write(/** @type {object} */ line) {
    this.#file.append(jsonOf(line));
  }
}

/**
 * The messages of a Raft, without its state. Each call writes its line before it returns.
 *
 *   trace.sent("n1", sentTo("n2", request, 7));       // before the request leaves
 *   trace.received("n2", cameFrom("n1", request, 7)); // before the Raft gets it
 *   trace.sent("n2", sentTo("n1", reply, 7));
 *
 * A request's id must be unique for its sender and receiver, also across restarts. If callbacks of a
 * stopped server may still run, give its `life` as the server. A call for an incarnation that has
 * ended logs nothing and returns false: drop the message then.
 *
 * Worker threads share no objects. Let the thread of each server open its own file, with the same execution.
 */
export class WireTrace {
  /** The size of the file before a forced step, or 0. */
  #pausedAt = 0;
  #file;
  #restarted;
  /** @type {Map<string, number>} */
  #lines = new Map();
  /** @type {Map<string, number>} */
  #restarts = new Map();

  /** Opens a file, as RaftTrace does. */
  constructor(/** @type {string} */ path, /** @type {Options} */ options) {
    this.#file = new TraceFile(path, "lockstep-raft-wire", options);
    this.#restarted = this.#file.restarted;
  }

  /**
   * Opens a new file for one cluster of the current test, and closes it when the test ends. It has the
   * test's name, and is in the folder that LOCKSTEP_TRACES names, or else in "traces".
   *
   * With node:test, and in a concurrent test of Vitest, give the test's context: `{ test: t }`.
   * Other options go into the header.
   */
  static record(
    /** @type {Iterable<unknown>} */ voters,
    /** @type {RecordOptions} */ options = {},
  ) {
    const { test, ...more } = options;
    const current = findTest(test);
    const trace = new WireTrace(createFile(partsOfTest(current)), {
      ...more,
      servers: [...voters],
    });
    current.atEnd(() => trace.#file.release());
    return trace;
  }

  /**
   * The same in a file with this name: "log/election" gives "traces/log/election.ndjson". Use it where
   * `record` finds no test, as in Jest, Mocha and tap. There, call `close` when the servers have stopped.
   */
  static recordAs(
    /** @type {string} */ name,
    /** @type {Iterable<unknown>} */ voters,
    /** @type {RecordOptions} */ options = {},
  ) {
    const { test, ...more } = options;
    const current = findTest(test);
    const trace = new WireTrace(createFile(partsOfName(name)), { ...more, servers: [...voters] });
    current.atEnd(() => trace.#file.release());
    return trace;
  }

  /**
   * Says that the test's set-up is over, which may have seeded logs or appointed a leader. It removes the
   * lines so far, and the trace gets a late start. Name the voters if the set-up has changed them.
   * A second call removes nothing: it begins a further trace.
   */
  endSetUp(/** @type {Iterable<unknown> | undefined} */ voters = undefined) {
    if (this.#pausedAt > 0) throw new Error("A forced step has begun. Call endForced first.");
    this.#file.endSetUp(voters);
    this.#lines.clear();
  }

  /** Logs a message. Call it before the message leaves. */
  sent(/** @type {string | number | Life} */ server, /** @type {object} */ message) {
    return this.#log(server, "sent", typed(message));
  }

  /** Logs a message. Call it before the Raft gets the message. */
  received(/** @type {string | number | Life} */ server, /** @type {object} */ message) {
    return this.#log(server, "received", typed(message));
  }

  /** Logs that the state machine gets the command of the entry at this index. */
  applied(
    /** @type {string | number | Life} */ server,
    /** @type {number | bigint} */ index,
    /** @type {unknown} */ command,
  ) {
    return this.#log(server, "applied", { index, command: command ?? null });
  }

  /** Logs a digest of the state machine after this index. Equal states need equal digests. */
  digest(
    /** @type {string | number | Life} */ server,
    /** @type {number | bigint} */ index,
    /** @type {unknown} */ stateDigest,
  ) {
    return this.#log(server, "applied", { index, stateDigest });
  }

  /**
   * Logs one atomic write. Call it after the flush, and before the Raft hears that the write is done.
   * The header must name the kinds that you log: `stores: ["term", "vote", "entries", "snapshots"]`.
   */
  stored(
    /** @type {string | number | Life} */ server,
    /** @type {Change | readonly Change[]} */ change,
  ) {
    return this.#log(server, "stored", change);
  }

  /** The current incarnation of a server: the time between two restarts. */
  life(/** @type {string | number} */ server) {
    return { server, restarts: this.#restarts.get(String(server)) ?? 0 };
  }

  /**
   * Ends the incarnation of a server, and returns its next one. Call it before the new server reads
   * the storage, and before you copy the storage for it.
   */
  restarted(/** @type {string | number | Life} */ server) {
    const name = typeof server === "object" ? server.server : server;
    this.#restarts.set(String(name), this.life(name).restarts + 1);
    this.#restarted.delete(String(name));
    this.#write(name, "restarted", true);
    return this.life(name);
  }

  /** Ends the trace before a step outside the protocol, such as a forced restore. Lines are left out from now on. */
  beginForced() {
    this.#pausedAt ||= this.#file.size;
    // The check rejects this line, so that a step without its end cannot hide the rest of a test.
    this.#file.append('{"server":"a forced step has begun, and has no end"}');
  }

  /** Begins a trace with a late start after that step, in the same file. Name the voters that it has. */
  endForced(/** @type {readonly (string | number)[]} */ voters) {
    if (this.#pausedAt > 0) this.#file.cut(this.#pausedAt);
    this.#file.beginFurther(voters);
    this.#lines.clear();
    this.#pausedAt = 0;
  }

  /** No more calls come. */
  close() {
    this.#file.close();
  }

  /** Only for the chaos test, which gives each line to its plan. */
  static _writeLine(
    /** @type {string | number} */ server,
    /** @type {string} */ event,
    /** @type {object} */ value,
  ) {
    const logged = event === "sent" || event === "received" ? typed(value) : value;
    return JSON.stringify({ server, [event]: plain(logged, [event], null) });
  }

  #log(
    /** @type {string | number | Life} */ who,
    /** @type {string} */ event,
    /** @type {object} */ value,
  ) {
    const { server, restarts } = typeof who === "object" ? who : this.life(who);
    if (restarts !== this.life(server).restarts) return false;
    if (this.#restarted.delete(String(server))) this.#write(server, "restarted", true);
    try {
      this.#write(server, event, plain(value, [event], null));
    } catch (error) {
      // The check rejects this line, so that a caught error cannot end in a pass.
      if (error instanceof NotWhole) this.#write(server, event, error.message);
      throw error;
    }
    return true;
  }

  #write(
    /** @type {string | number} */ server,
    /** @type {string} */ event,
    /** @type {unknown} */ value,
  ) {
    if (this.#pausedAt > 0) return;
    const seq = (this.#lines.get(String(server)) ?? 0) + 1;
    this.#lines.set(String(server), seq);
    this.#file.append(JSON.stringify({ server, seq, [event]: value }));
  }
}

/** The file of a trace, and its latest header. */
class TraceFile {
  /** The servers with lines of this execution that an earlier process has written. */
  restarted = new Set();
  /** Whether the lines since the header may still turn out to be a set-up. */
  isInSetUp;
  /** @type {Options} */
  #header;
  #path;
  /** @type {number | undefined} */
  #descriptor;
  #isClosed = false;
  /** Where the latest header begins and ends. */
  #start = 0;
  #end = 0;

  constructor(
    /** @type {string} */ path,
    /** @type {string} */ format,
    /** @type {Options} */ options,
  ) {
    const { servers, execution, ...more } = options;
    this.#header = { format, version: 1, servers: [...servers], execution, ...more };
    const lines = wholeLines(path);
    const start = execution === undefined ? -1 : lines.indexOf(`${jsonOf(this.#header)}\n`);
    this.#descriptor = openSync(path, "a");
    this.#path = realpathSync(path);
    this.isInSetUp = start < 0;
    if (start < 0) this.#writeHeader();
    for (let at = start; at >= 0; at = lines.indexOf('\n{"server":', at + 1)) {
      const line = lines.toString("utf8", at + 1, lines.indexOf("\n", at + 1));
      const name = /^\{"server":("(?:[^"\\]|\\.)*"|-?\d+),/.exec(line)?.[1];
      if (name !== undefined) this.restarted.add(String(JSON.parse(name)));
    }
  }

  get size() {
    return this.#use((descriptor) => fstatSync(descriptor).size);
  }

  append(/** @type {string} */ line) {
    if (this.#descriptor !== undefined) writeSync(this.#descriptor, `${line}\n`);
    else this.#use((descriptor) => writeSync(descriptor, `${line}\n`));
  }

  cut(/** @type {number} */ size) {
    // The size is asked for, because that throws for a closed trace.
    if (size < this.size) truncateSync(this.#path, size);
  }

  endSetUp(/** @type {Iterable<unknown> | undefined} */ voters) {
    if (!this.isInSetUp && this.size > this.#end) return this.beginFurther(voters);
    this.cut(this.#start);
    this.#beginLate(voters);
  }

  /** Begins another trace behind the lines so far. */
  beginFurther(/** @type {Iterable<unknown> | undefined} */ voters) {
    if (this.#header.execution !== undefined) this.#header.execution += "+";
    this.#beginLate(voters);
  }

  /** Frees the descriptor. A cluster may outlive its test, so a later line opens the file again. */
  release() {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  close() {
    this.release();
    this.#isClosed = true;
  }

  #beginLate(/** @type {Iterable<unknown> | undefined} */ voters) {
    const header = this.#header;
    if (voters !== undefined) {
      const names = [...voters];
      const listed = header.servers.map(String);
      header.servers = [...header.servers, ...names.filter((it) => !listed.includes(String(it)))];
      header.voters = names;
    }
    header.lateStart = true;
    this.isInSetUp = false;
    this.#writeHeader();
  }

  #writeHeader() {
    this.#start = this.size;
    this.append(jsonOf(this.#header));
    this.#end = this.size;
  }

  #use(/** @type {(descriptor: number) => number} */ action) {
    if (this.#descriptor !== undefined) return action(this.#descriptor);
    if (this.#isClosed)
      throw new Error("The trace is closed. Stop the servers before you close it.");
    const descriptor = openSync(this.#path, "a");
    try {
      return action(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }
}

/** @typedef {{ file: string, name: string, atEnd: (action: () => void) => void }} Test */

/** The test of a context, or else the one that Vitest runs. Outside a test, the file gives the name. */
function findTest(/** @type {any} */ context) {
  const vitest = Reflect.get(globalThis, "__vitest_worker__");
  const file = context?.filePath ?? vitest?.filepath ?? process.argv[1] ?? "test";
  if (typeof context?.after === "function") {
    // It comes last, so that the test's own hooks can stop the servers first.
    const atEnd = (/** @type {() => void} */ action) =>
      context.signal.addEventListener("abort", action, { once: true });
    return { file, name: context.fullName ?? context.name, atEnd };
  }
  // The context of a suite of node:test has no hooks. The end of the process closes the file.
  if (context?.task === undefined && context?.signal && typeof context.name === "string")
    return { file, name: context.fullName ?? context.name, atEnd: () => {} };
  if (context !== undefined && context?.task === undefined)
    throw new TypeError("The option `test` needs the context of a test of Vitest or node:test.");
  // Among concurrent tests, the current one is only the one that has begun last.
  const task = context?.task ?? (vitest?.current?.concurrent ? undefined : vitest?.current);
  const names = [];
  for (let each = task; each && each.filepath === undefined; each = each.suite)
    names.unshift(each.name);
  const atEnd = (/** @type {() => void} */ action) => task?.context?.onTestFinished?.(action);
  return { file, name: names.join(" ") || "cluster", atEnd };
}

/** By the path without its ending: the number of the last file. */
const lastNumbers = new Map();
/** A test may change the directory, and nobody would check a trace there. */
const FIRST_DIRECTORY = (() => {
  try {
    return process.cwd();
  } catch {
    return "";
  }
})();

/** The folder and the name of a test's trace. */
function partsOfTest(/** @type {Test} */ test) {
  const { file, name } = test;
  return [basename(file).replace(/(\.(test|spec))?\.\w+$/, ""), name];
}

function partsOfName(/** @type {unknown} */ name) {
  const parts = typeof name === "string" ? name.split("/").filter(Boolean) : [];
  if (parts.length > 0) return parts;
  throw new TypeError('recordAs needs a name first, such as "log/election".');
}

/** Creates an empty file. It replaces none, because that may have a fault, or belong to a parallel test. */
function createFile(/** @type {string[]} */ parts) {
  const folder = process.env.LOCKSTEP_TRACES || "traces";
  const stem = resolve(FIRST_DIRECTORY, folder, ...parts.map(toFileName));
  mkdirSync(resolve(stem, ".."), { recursive: true });
  for (let number = (lastNumbers.get(stem) ?? 0) + 1; ; number++) {
    const path = `${stem}${number > 1 ? `-${number}` : ""}.ndjson`;
    try {
      closeSync(openSync(path, "wx"));
      lastNumbers.set(stem, number);
      return path;
    } catch (error) {
      if (!existsSync(path)) throw error;
    }
  }
}

function toFileName(/** @type {string} */ name) {
  const letters = [...name.replace(/[^\p{L}\p{N}_]+/gu, "_").replace(/^_+|_+$/g, "")];
  while (Buffer.byteLength(letters.join("")) > 200)
    letters.length = Math.min(letters.length - 1, 200);
  return letters.join("") || "test";
}

/**
 * A server's log as the trace has it. A call compares the end of the log, the entries that the received
 * message names, and some older ones in turn. So its time does not grow with the log, and a change of
 * an old entry of a long log may be logged some calls late. A compaction, a restart and closing
 * compare all. With LOCKSTEP_WHOLE_LOG=1, each call compares all.
 */
class LoggedLog {
  first;
  /** @type {readonly unknown[]} */
  #log = [];
  /** @type {unknown[]} */
  #objects = [];
  /** @type {string[]} */
  #entries = [];
  #identityTurn = 0;
  #valueTurn = 0;
  #byValue = process.env.LOCKSTEP_WHOLE_LOG === "1" ? Infinity : BY_VALUE;
  #types = process.env.LOCKSTEP_TYPES ?? "";
  #commitIndex = 0;
  /** @type {unknown} */
  #leadsIn;
  #stillLeads = false;

  constructor(/** @type {number} */ first) {
    this.first = first;
    if (!["", "exact", "ignore"].includes(this.#types))
      throw new Error(
        `LOCKSTEP_TYPES is "${this.#types}". Set it to exact or ignore, or leave it out.`,
      );
  }

  /** Remembers what says which changes of the log a correct server can make. */
  note(/** @type {Map<string, unknown>} */ state) {
    const leadsIn = /leader"$/i.test(jsonOf(state.get("role") ?? null))
      ? state.get("currentTerm")
      : undefined;
    this.#stillLeads = leadsIn !== undefined && leadsIn === this.#leadsIn;
    this.#leadsIn = leadsIn;
    this.#commitIndex = Number(state.get("commitIndex") ?? this.#commitIndex);
  }

  /** The index of the first changed entry, and the entries from there on. */
  change(/** @type {readonly unknown[]} */ log, /** @type {object} */ received) {
    this.#log = log;
    let same = Math.min(this.#log.length, this.#entries.length);
    while (same > 0 && this.#differs(same - 1)) same--;
    for (const position of this.#suspects(same, received))
      if (position < same && this.#differs(position)) same = position;
    return this.#replace(same, this.#log.length);
  }

  /** A change before an unchanged last entry, or null. Any other may belong to a call that has not ended. */
  lateChange() {
    const known = this.#entries.length;
    if (known === 0 || known > this.#log.length || this.#differs(known - 1)) return null;
    const changed = this.#entries.findIndex((_, position) => this.#differs(position));
    return changed < 0 ? null : this.#replace(changed, known);
  }

  /** A change of an entry that the snapshot has replaced, or null. `log` begins at the index `first`. */
  changeBeforeCompaction(/** @type {number} */ first, /** @type {readonly unknown[]} */ log) {
    const removed = first - this.first;
    // Many programs make a placeholder of the snapshot's last entry.
    for (let position = 0; position < Math.min(removed - 1, this.#entries.length); position++) {
      const known = this.#entries[position] ?? "";
      for (const source of [this.#objects, this.#log]) {
        const text = this.#textAt(source, position);
        // A compaction in place moves the later entries forward, and may clear the others.
        if (text === known || text === this.#textAt(log, position)) continue;
        const [entry, before] = [JSON.parse(text), JSON.parse(known)];
        if (text === this.#entries[position + removed] || isCleared(entry, before)) continue;
        // The same call may have rightly replaced an uncommitted entry by one of another term.
        if (this.first + position > this.#commitIndex && termOf(entry) !== termOf(before)) continue;
        this.#refuseOtherType(position, text);
        const later = this.#entries.slice(position + 1).map((each) => JSON.parse(each));
        return [this.first + position, [entry, ...later]];
      }
    }
    return null;
  }

  #suspects(/** @type {number} */ count, /** @type {object} */ received) {
    const suspects = [];
    const keys = [...Object.keys(received), ...gettersOf(received)];
    const [previous, entries] = ["prevlogindex", "entries"].map((name) =>
      Reflect.get(received, keys.find((key) => plainName(key) === name) ?? name),
    );
    // With room for indexes that count from 0.
    const start = Number(previous) - this.first;
    for (let at = Math.max(start, 0); at < Math.min(start + entries?.length + 3, count); at++)
      suspects.push(at);
    const goesOn = count > BY_IDENTITY && this.#identityTurn > 0 && this.#identityTurn <= count;
    const end = goesOn ? this.#identityTurn : count;
    this.#identityTurn = Math.max(end - BY_IDENTITY, 0);
    for (let at = this.#identityTurn; at < end; at++)
      if (this.#log[at] !== this.#objects[at]) suspects.push(at);
    for (let left = Math.min(this.#byValue, count); left > 0; left--) {
      const hasTurn = this.#valueTurn > 0 && this.#valueTurn <= count;
      this.#valueTurn = (hasTurn ? this.#valueTurn : count) - 1;
      suspects.push(this.#valueTurn);
    }
    return suspects;
  }

  #differs(/** @type {number} */ position) {
    this.#objects[position] = this.#log[position];
    const text = this.#textAt(this.#log, position);
    if (text !== this.#entries[position]) this.#refuseOtherType(position, text);
    return text !== this.#entries[position];
  }

  #textAt(/** @type {readonly unknown[]} */ log, /** @type {number} */ position) {
    return JSON.stringify(entryOfLog(log[position], this.first + position, this.#types) ?? null);
  }

  /** The check takes an array for the Set that came over the wire. But a leader receives no entries. */
  #refuseOtherType(/** @type {number} */ position, /** @type {string} */ text) {
    if (!this.#stillLeads) return;
    const { $types: now = {}, ...entry } = JSON.parse(text) ?? {};
    const { $types: old = {}, ...before } = JSON.parse(this.#entries[position] ?? "null") ?? {};
    const others = Object.keys({ ...now, ...old }).filter(
      (at) => !isDeepStrictEqual(now[at], old[at]),
    );
    const isSeen = others.some((at) => at in now && at in old) || !isDeepStrictEqual(entry, before);
    if (others[0] === undefined || isSeen) return;
    throw new NotWhole(
      ["log", this.first + position, others[0]],
      "Its type changed in a leader's log. If that is right, set LOCKSTEP_TYPES=ignore.",
    );
  }

  #replace(/** @type {number} */ start, /** @type {number} */ end) {
    const objects = this.#log.slice(start, end);
    const entries = Array.from(objects, (_, at) => this.#textAt(this.#log, start + at));
    this.#objects.length = start;
    this.#entries.length = start;
    for (const each of objects) this.#objects.push(each);
    for (const each of entries) this.#entries.push(each);
    return [this.first + start, entries.map((each) => JSON.parse(each))];
  }
}

function termOf(/** @type {unknown} */ entry) {
  return Object.entries(entry ?? {}).find(([name]) => plainName(name) === "term")?.[1];
}

/** Whether an entry has only lost its content, as when a compaction frees its memory. */
function isCleared(/** @type {unknown} */ entry, /** @type {unknown} */ before) {
  const fieldsIn = (/** @type {unknown} */ it) =>
    Object.entries(it ?? {}).filter(([name]) => !/^(term|index|\$types)$/i.test(name));
  const [content, old] = [new Map(fieldsIn(entry)), new Map(fieldsIn(before))];
  const isEmpty = (/** @type {unknown} */ each) =>
    !each || /^(\{\}|\[\]|\{"type":"Buffer","data":\[\]\})$/.test(JSON.stringify(each));
  const isLeft = [...content].every(
    ([name, each]) => isEmpty(each) || isDeepStrictEqual(each, old.get(name)),
  );
  return entry === null || (isLeft && !isDeepStrictEqual(content, old));
}

/** The fields lastLogIndex and lastLogTerm of a state, where they are numbers. */
function endOfLog(/** @type {object} */ state, /** @type {string[]} */ keys) {
  const found = new Map();
  for (const key of keys) {
    const name = STATE.get(plainName(key)) ?? "";
    try {
      const value = END_OF_LOG.includes(name) ? Reflect.get(state, key) : null;
      if (Number.isInteger(value) || typeof value === "bigint") found.set(name, value);
    } catch {
      // Such a getter often fails on an empty log.
    }
  }
  return found;
}

/** The fields of a message of protobuf.js, zeros too. Null for any other value. */
function protobufFields(/** @type {any} */ value) {
  const kind = value?.constructor;
  if (typeof kind?.toObject !== "function" || typeof kind.encode !== "function") return null;
  const fields = kind.toObject(value, { defaults: true, longs: String, enums: String });
  // A field that is not set is not a sign of a message's type.
  return Object.fromEntries(Object.entries(fields).filter(([, each]) => each !== null));
}

/** A message; one of protobuf without a type has its name as that. */
function typed(/** @type {object} */ message) {
  const fields = protobufFields(message);
  if (fields !== null)
    return { type: Reflect.get(message, "$type")?.name ?? message.constructor.name, ...fields };
  // Of Protobuf-ES.
  if (!("$typeName" in message)) return message;
  const { $typeName, ...others } = message;
  return { type: String($typeName).split(".").at(-1), ...others };
}

function isPrimitive(/** @type {unknown} */ value) {
  return value === null || (typeof value !== "object" && typeof value !== "function");
}

function plainName(/** @type {string} */ name) {
  return name.replace(/[^A-Za-z]/g, "").toLowerCase();
}

/** The prototypes of a value's class and of its base classes, without that of Object. */
function prototypesOf(/** @type {object} */ value) {
  const all = [];
  for (let each = Object.getPrototypeOf(value); each; each = Object.getPrototypeOf(each))
    all.push(each);
  return all.slice(0, -1);
}

function gettersOf(/** @type {object} */ value) {
  return prototypesOf(value)
    .flatMap((prototype) => Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    .flatMap(([name, { get }]) => (get === undefined ? [] : [name]));
}

function jsonOf(/** @type {unknown} */ value) {
  return JSON.stringify(plain(value, [], null));
}

/**
 * An entry with the types that JSON does not show, such as `"$types": { "command.tags": "class Set" }`. The
 * check compares a type where both entries have one. So a Put differs from a Delete, but equals the plain
 * object that a wire format has made of it. With LOCKSTEP_TYPES=exact, it differs from that object too.
 */
function entryOfLog(
  /** @type {any} */ entry,
  /** @type {number} */ index,
  /** @type {string} */ types,
) {
  const kinds = new Map();
  const logged = plain(entry, ["log", index], types === "ignore" ? null : kinds);
  if (isPrimitive(logged) || Array.isArray(logged)) return logged;
  if (kinds.size === 0 && types !== "exact") return logged;
  const isOfRaft = (/** @type {string} */ name) =>
    /^(term|index)$/i.test(name) ||
    (/^configuration$/i.test(name) &&
      (logged[name]?.voterSets ?? logged[name]?.voters) !== undefined);
  const content = Object.keys(logged).filter(
    (name) => !isOfRaft(name) && logged[name] !== undefined,
  );
  // The class of an entry may say what it does, as in PutEntry(term, key) and DeleteEntry(term, key).
  const hasCommand = content.some((name) => /^(command|cmd|data|payload)$/i.test(name));
  if (hasCommand && prototypesOf(entry).length < 2) kinds.delete("");
  const own = Object.fromEntries(
    [...kinds].filter(([path]) => !isOfRaft(path.split(/[. ]/)[0] ?? "")),
  );
  if (content.length === 0) return logged;
  if (types === "exact") return { ...logged, $types: { "(all)": own } };
  return Object.keys(own).length === 0 ? logged : { ...logged, $types: own };
}

/**
 * The whole value as JSON has it. `path` leads to it, and after an error to the part that has failed.
 * `kinds` gets the types that JSON does not show.
 */
function plain(/** @type {any} */ value, /** @type {Path} */ path, /** @type {Kinds} */ kinds) {
  if (typeof value !== "object" || value === null) return primitive(value, path, kinds);
  if (path.length > DEEPEST)
    throw new NotWhole(
      path,
      "It contains itself, or is nested too deeply. Give the logger text or bytes.",
    );
  const content = contentOf(value, path, kinds);
  if (typeof content !== "object" || content === null) return primitive(content, path, null);
  if (Array.isArray(content)) {
    const /** @type {unknown[]} */ items = [];
    for (let at = 0; at < content.length; at++) items.push(plainPart(content[at], at, path, kinds));
    return items;
  }
  // V8 copies a whole object, and writes that copy, much faster than one that is built field by field.
  const fields = { ...content };
  for (const key in fields)
    if (!isSimple(fields[key]) && Object.hasOwn(fields, key))
      fields[key] = plainPart(fields[key], key, path, kinds);
  return fields;
}

function plainPart(
  /** @type {unknown} */ part,
  /** @type {string | number} */ key,
  /** @type {Path} */ path,
  /** @type {Kinds} */ kinds,
) {
  if (isSimple(part)) return part;
  path.push(key);
  const /** @type {unknown} */ logged = plain(part, path, kinds);
  path.pop();
  return logged;
}

/** Whether JSON has a value as it is. */
function isSimple(/** @type {unknown} */ value) {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === "string" || typeof value === "boolean";
}

function primitive(
  /** @type {unknown} */ value,
  /** @type {Path} */ path,
  /** @type {Kinds} */ kinds,
) {
  if (typeof value === "function" || typeof value === "symbol") throw notWhole(path, typeof value);
  if (typeof value === "bigint") {
    note(kinds, path, "bigint");
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }
  if (value === undefined && path.length > 3) note(kinds, path, "undefined");
  if (Object.is(value, -0)) note(kinds, path, "-0");
  if (typeof value !== "number" || Number.isFinite(value)) return value;
  note(kinds, path, "number");
  return String(value);
}

/** What an object holds: an array, a plain object or a text. Its parts are not yet converted. */
function contentOf(/** @type {any} */ value, /** @type {Path} */ path, /** @type {Kinds} */ kinds) {
  // Most values are plain, and have no type to note.
  const prototype = Object.getPrototypeOf(value);
  const isUsual = prototype === Object.prototype || prototype === Array.prototype;
  if (kinds === null && value.toJSON === undefined && (isUsual || showsAll(value, prototype)))
    return value;
  const name = value.constructor?.name;
  if (value instanceof ArrayBuffer || ArrayBuffer.isView(value)) {
    note(
      kinds,
      path,
      /^(Buffer|Uint8Array|ArrayBuffer|DataView)$/.test(name) ? "bytes" : `class ${name}`,
    );
    return bytesOf(value);
  }
  const depth = prototypesOf(value).length;
  const isPlain = depth === (Array.isArray(value) ? 1 : 0);
  if (typeof value.toJSON === "function") {
    const fields = protobufFields(value);
    if (!isPlain) note(kinds, path, `class ${name}`, fields === null ? "" : "schema");
    // The toJSON of protobuf.js tells a zero from a field that was not set.
    if (fields !== null)
      return "term" in fields || "voters" in fields ? fields : { class: name, ...fields };
    const json = value.toJSON(String(path.at(-1) ?? ""));
    return isPrimitive(json) ? json : withoutToJson(json, path, kinds);
  }
  if (!isPlain) note(kinds, path, `class ${name}`);
  return withoutToJson(value, path, kinds);
}

/** Whether the own fields of an instance are all of it. */
function showsAll(/** @type {object} */ value, /** @type {object | null} */ prototype) {
  if (prototype === null) return true;
  const { isNative, hidden } = classOf(value, prototype);
  return !isNative && hidden.length === 0 && Object.keys(value).length > 0;
}

function withoutToJson(
  /** @type {any} */ value,
  /** @type {Path} */ path,
  /** @type {Kinds} */ kinds,
) {
  if (value instanceof ArrayBuffer || ArrayBuffer.isView(value)) return bytesOf(value);
  const isContainer =
    [Set, Map, RegExp].some((kind) => value instanceof kind) || Array.isArray(value);
  if (kinds !== null && path.length > 2) noteUnlisted(value, isContainer, path, kinds);
  if (value instanceof Set) return [...value];
  if (value instanceof RegExp) return String(value);
  if (value instanceof Map) {
    const keys = [...value.keys()];
    const hasNames = keys.every((key) => isPrimitive(key) && typeof key !== "symbol");
    if (!hasNames || new Set(keys.map(String)).size < keys.length) return [...value];
    for (const key of keys)
      if (typeof key !== "string") note(kinds, [...path, String(key)], typeof key, "key");
    return Object.fromEntries(value);
  }
  return isContainer || prototypesOf(value).length === 0 ? value : fieldsOf(value, path);
}

function bytesOf(/** @type {ArrayBuffer | ArrayBufferView} */ value) {
  const view = ArrayBuffer.isView(value) ? value : new Uint8Array(value);
  return Buffer.from(view.buffer, view.byteOffset, view.byteLength).toJSON();
}

/** Notes the fields that JSON leaves out: symbols, those that are not enumerable, and those of a container. */
function noteUnlisted(
  /** @type {any} */ value,
  /** @type {boolean} */ isContainer,
  /** @type {Path} */ path,
  /** @type {Kinds} */ kinds,
) {
  for (const key of Reflect.ownKeys(value)) {
    const isListed = Object.prototype.propertyIsEnumerable.call(value, key);
    if (
      typeof key === "string" &&
      isListed &&
      (!isContainer || (Array.isArray(value) && /^\d+$/.test(key)))
    )
      continue;
    // Libraries keep their own data in hidden symbols, and in names such as __ob__.
    const isOfLibrary = typeof key === "symbol" || key.startsWith("__") || isContainer;
    if (!isListed && (isOfLibrary || typeof value[key] === "function")) continue;
    const to = [...path, String(key)];
    if (canBeLogged(value[key], to)) note(kinds, to, [plain(value[key], to, kinds)], "field");
  }
}

/** The fields that were reported as not logged. */
const reported = new Set();

/** A program hides a callback or a promise from JSON because only this server has it. */
function canBeLogged(/** @type {unknown} */ hidden, /** @type {Path} */ path) {
  try {
    plain(hidden, [...path], null);
    return true;
  } catch (error) {
    if (!(error instanceof NotWhole)) throw error;
    const name = path.at(-1);
    if (!reported.has(name))
      console.error(
        `raft-trace: ${name} is not logged. If it is part of the command, add a toJSON.`,
      );
    reported.add(name);
    return false;
  }
}

/** Notes a type. `what` names another fact about the same part. */
function note(
  /** @type {Kinds} */ kinds,
  /** @type {Path} */ path,
  /** @type {unknown} */ type,
  what = "",
) {
  if (kinds === null) return;
  // The path begins with "log" and the index.
  const names = path
    .slice(2)
    .map((name) => (/^\w+$/.test(`${name}`) ? name : JSON.stringify(name)));
  kinds.set(names.join(".") + (what && ` (${what})`), type);
}

/** @typedef {{ isNative: boolean, hidden: string[], getters: string[] }} Class */
const /** @type {WeakMap<object, Class>} */ classes = new WeakMap();

/** What the source of an instance's class says. It is read once. */
function classOf(/** @type {object} */ value, /** @type {object} */ prototype) {
  const known = classes.get(prototype);
  if (known !== undefined) return known;
  const source = prototypesOf(value)
    .map((each) => String(each.constructor))
    .join();
  // The second form is what TypeScript makes of a private field for an older target.
  const hidden =
    source.match(/(?<=this\.#)\w+\b(?!\()|(?<=__classPrivateFieldSet\(this, _[^\W_]+_)\w+/g) ?? [];
  const read = { isNative: source.includes("[native code]"), hidden, getters: gettersOf(value) };
  classes.set(prototype, read);
  return read;
}

/** The fields of an instance of a class. Each private field needs a getter of its name. */
function fieldsOf(/** @type {object} */ value, /** @type {Path} */ path) {
  const { name } = value.constructor;
  const { isNative, hidden, getters } = classOf(value, Object.getPrototypeOf(value));
  if (isNative) throw notWhole(path, name);
  const unseen = hidden.find((key) => !getters.includes(key));
  if (unseen !== undefined) throw notWhole([...path, `#${unseen}`], name);
  const own = Object.keys(value);
  const keys = own.length === 0 ? getters : [...own, ...hidden];
  return keys.length === 0
    ? name
    : Object.fromEntries(keys.map((key) => [key, Reflect.get(value, key)]));
}

/** A value that cannot be logged whole. */
class NotWhole extends TypeError {
  constructor(/** @type {Path} */ path, /** @type {string} */ reason) {
    super(path.length === 0 ? reason : `${path.slice(0, 8).join(".")}: ${reason}`);
  }
}

function notWhole(/** @type {Path} */ path, /** @type {string} */ kind) {
  const advice = "Give the logger text, bytes or an object with toJSON.";
  return new NotWhole(path, `A ${kind} cannot be logged whole. ${advice}`);
}

/** What is in a file, without a last line that a killed process did not finish: that is removed. */
function wholeLines(/** @type {string} */ path) {
  const content = existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
  const end = content.lastIndexOf("\n") + 1;
  if (end < content.length) truncateSync(path, end);
  return content.subarray(0, end);
}
