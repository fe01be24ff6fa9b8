// A chaos test: it runs your Raft under faults, and checks its messages, its answers and its progress.
//
//   await chaosTest({ ordered: false, virtual: true }, async (run) => {
//     for (const { kind, server, command } of run.steps()) {
//       if (kind === "start") await cluster.start(server); // from its old storage
//       if (kind === "stop") await cluster.stop(server);
//       if (kind === "propose") cluster.propose(server, command);
//       if (kind === "wait") await sleep(electionTimeout / 10);
//     }
//   });
//
// Log to run.trace, and pass each message through run.arrivals or run.call. Lockstep's docs/chaos.md
// has the rest. The plan and the verdict are in lockstep.mjs, which this file starts: see
// loggers/chaos-protocol.md.
//
// Copy this file beside the logger; it needs nothing else but Node.js.
import { AsyncResource, asyncWrapProviders, createHook } from "node:async_hooks";
import crypto from "node:crypto";
import { once } from "node:events";
import { existsSync, readSync, writeFileSync, writeSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import { dirname, join as joinPath } from "node:path";
import timers from "node:timers";
import promisedTimers from "node:timers/promises";
import { getCallSites, inspect, promisify } from "node:util";
import { runInThisContext } from "node:vm";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { WireTrace } from "./raft-trace.mjs";

/** @typedef {string | number} Name */
/** @typedef {Name | { server: Name, restarts: number }} Who */
/** @typedef {"compact" | "read" | "inspect" | "transfer" | "unplug"} Offered */
/** @typedef {"start" | "stop" | "propose" | "wait" | "add" | "remove" | Offered} Kind */
/** @typedef {{ ordered: boolean, virtual?: boolean | "own", runs?: number, together?: number, offers?: readonly (Offered | "members" | "alone" | "retry")[], names?: readonly Name[], header?: object, check?: readonly string[] }} Options */
/** @typedef {(...given: any[]) => any} AnyCall */
/** @typedef {{ mayFail?: boolean, wait?: () => unknown }} WriteOptions */

/** The three numbers of a server in the plan's state. */
const [ASKS, REACHABLE, WRITE] = [0, 1, 2];
const LONGEST_CALL = 120;
const NEWLINE = 10;
/** A test may replace the timers later. */
const [REAL_IMMEDIATE, REAL_TIMEOUT] = [setImmediate, setTimeout];
// Jest gives a test only a copy of `process`.
const /** @type {NodeJS.Process} */ REAL_PROCESS = runInThisContext("process");

/** The error of `beforeWrite`. If nothing handles it, its server has crashed. */
export class WriteFailed extends Error {
  server;
  _crash;

  constructor(/** @type {Who} */ server, crash = () => {}) {
    super(`The chaos test has failed a write of ${nameOf(server)}.`);
    this.server = server;
    this._crash = crash;
  }
}

/**
 * Awaits `play(run)` for each seed. It rejects if the test is red.
 *
 * - `ordered`: whether each link keeps its order and repeats nothing, as one TCP connection does.
 * - `virtual`: true gives each run a simulated clock and seeded chance, so a seed repeats exactly.
 *   "own" says that the test simulates the time itself.
 * - `runs`: the seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_FOR=10m replaces them.
 * - `together`: how many runs play at the same time. With `virtual: true`, only one does.
 * - `offers`: the further steps that the test can take, such as `["read", "inspect"]`.
 * - `names`: of five servers. A run uses the first ones, as texts.
 * - `header`: more fields for the header of each trace, such as `{ firstIndex: 0 }`.
 * - `check`: more arguments for `lockstep check`, such as `["--mapping", "raft.mapping"]`.
 */
export async function chaosTest(
  /** @type {Options} */ options,
  /** @type {(run: ChaosRun) => unknown} */ play,
) {
  const names = [...(options.names ?? ["n1", "n2", "n3", "n4", "n5"])].map(String);
  const { signal, secondsLeft } = findTimeLimit();
  const firstLine = JSON.stringify({ ...options, names, secondsLeft });
  const program = findLockstep();
  const plan = new Plan({ program });
  const restore = takeUncaught((error) => plan.report(0, error));
  // Otherwise a Raft that calls process.exit(0) would pass.
  const failAtExit = () => {
    writeSync(2, "The chaos test failed.\nThe process has ended before the last run.\n");
    REAL_PROCESS.exitCode ||= 1;
  };
  REAL_PROCESS.on("exit", failAtExit);
  const clock = options.virtual === true ? new VirtualClock() : undefined;
  const undo = new DisposableStack();
  undo.defer(() => {
    clock?.end();
    REAL_PROCESS.off("exit", failAtExit);
    restore();
    plan.close();
  });
  // After its timeout, the runner begins the next test at once.
  signal?.addEventListener("abort", () => undo.dispose());
  try {
    plan.tell([firstLine]);
    for (let fields = plan.ask(["runs"]); fields.length > 0; fields = plan.ask(["runs"])) {
      const runs = [];
      for (let at = 0; at < fields.length; at += 2) {
        const servers = names.slice(0, Number(fields[at + 1]));
        runs.push(new ChaosRun(plan, Number(fields[at]), servers, options.ordered));
      }
      await Promise.race([Promise.all(runs.map((run) => run._play(play, clock))), plan.exit]);
    }
  } finally {
    undo.dispose();
  }
  const { status, report } = await plan.exit;
  if (report === "")
    throw new Error(`${program} gave no report. It must be the lockstep.mjs of this release.`);
  if (status !== 0) throw new Error(report.trimEnd());
  console.log(report.trimEnd());
}

/** The limit of the present test of Vitest. Other runners do not show theirs. */
function findTimeLimit() {
  const test = Reflect.get(globalThis, "__vitest_worker__")?.current;
  const left = test?.result?.startTime + test?.timeout - Date.now();
  const /** @type {AbortSignal | undefined} */ signal = test?.context?.signal;
  return { signal, secondsLeft: test?.timeout > 0 && left > 0 ? left / 1000 : undefined };
}

/** The run, for a server in a process of its own. `address` is from `run.address(server)`. */
export function join(/** @type {string} */ address) {
  const [port, key = ""] = address.split(":");
  const plan = new Plan({ port: Number(port) });
  const [seed, place, ordered, ...servers] = plan.ask(["join", key]);
  if (seed === undefined)
    throw new Error("The chaos test does not know this address. Ask for a new one at each start.");
  const run = new ChaosRun(plan, Number(seed), servers, ordered === "1");
  run.voters = servers.slice(0, Number(plan.ask(["begin", seed])[0]));
  run._ask("state");
  takeUncaught((error) => run.report(error, servers[Number(place)]));
  return run;
}

/** One cluster under the faults of one seed. `chaosTest` makes it. */
export class ChaosRun {
  seed;
  servers;
  /** The first voters. Only with the offer "alone" are they fewer than `servers`. */
  voters;
  trace = new ChaosTrace(this);
  /** Only for this file. */
  _steps = 0;
  #plan;
  #isOrdered;
  #isOver = false;
  #time = 0;
  // Empty before the first step, and after the run.
  /** @type {readonly string[]} */
  #state = [];
  /** By queue: each message that is on its way, and the time at which it is due. */
  #held = new Map();
  /** How to end each call that waits for its handler, and the place of its receiver. */
  #openCalls = new Map();
  #started = new Set();
  #used = new Set();
  /** @type {Record<"writes" | "turns" | "receipts", number[]>} */
  #counts = { writes: [], turns: [], receipts: [] };

  constructor(
    /** @type {Plan} */ plan,
    /** @type {number} */ seed,
    /** @type {string[]} */ servers,
    /** @type {boolean} */ isOrdered,
  ) {
    this.#plan = plan;
    this.seed = seed;
    this.servers = servers;
    this.voters = servers;
    this.#isOrdered = isOrdered;
  }

  /** The steps, in order. Finish each before you ask for the next. It logs the restarts. */
  *steps() {
    const nameAt = (place = "") => (place && this.servers[Number(place)]) ?? "";
    for (;;) {
      const [word = "end", place, command = "", member] = this._ask("next", [], 4);
      if (word === "end") return;
      [this.#counts.receipts, this.#counts.turns] = [[], []];
      this._steps++;
      if (word === "start") this.#start(Number(place));
      yield { kind: toKind(word), server: nameAt(place), command, member: nameAt(member) };
      if (word === "stop" || word === "unplug") this.#failCalls(Number(place));
    }
  }

  /** Reports the success of a step "propose". For "read" and "inspect", add the list of the applied commands. */
  answered(
    /** @type {string} */ command,
    /** @type {readonly string[] | undefined} */ state = undefined,
  ) {
    this._tell("answered", JSON.stringify({ id: command, state }));
  }

  /** Reports that a request has ended with an error, such as a timeout. A command may still run. */
  unknown(/** @type {string} */ command) {
    this._tell("answered", JSON.stringify({ id: command, unknown: true }));
  }

  /** Writes a remark about a server into the trace, such as a line of its own log. */
  note(/** @type {Who} */ server, /** @type {string} */ text) {
    this._tell("log", JSON.stringify({ server: nameOf(server), note: String(text) }));
  }

  /** Reports that the command of a step "propose", "add" or "remove" will never run. */
  refused(/** @type {string} */ command) {
    this._tell("answered", JSON.stringify({ id: command, refused: true }));
  }

  /**
   * What the receiver gets now: nothing, this message, or older ones too, also of other senders.
   * A message may be any value. It may arrive later or twice, so do not change it.
   * @template Message
   */
  arrivals(/** @type {Who} */ sender, /** @type {Who} */ receiver, /** @type {Message} */ message) {
    const /** @type {Message[]} */ due = this.#arrive("messages", sender, receiver, message);
    return due;
  }

  /**
   * Makes a call that waits for its reply. It gives the reply, or undefined if the call has failed.
   * `deliver` gives the request to the receiver, and gives the reply or undefined. It may run twice,
   * or after this call has failed. `wait` takes as long as the step "wait".
   * A promise of the reply holds up no other call. This one fails if the receiver stops first.
   * @template Reply
   */
  async call(
    /** @type {Who} */ sender,
    /** @type {Who} */ receiver,
    /** @type {() => Reply | Promise<Reply>} */ deliver,
    /** @type {() => unknown} */ wait,
  ) {
    let /** @type {Promise<Reply | undefined> | undefined} */ answer;
    const attempt = async () => deliver();
    const own = () => {
      answer = new Promise((end) => {
        this.#openCalls.set(end, this.#find(receiver));
        attempt()
          .then(end, (error) => end(void this.report(error, receiver)))
          .finally(() => this.#openCalls.delete(end));
      });
    };
    for (const each of this.#arrive("calls", sender, receiver, own)) each();
    const reply = await answer;
    const [due] = reply === undefined ? [] : this.#takeFate("calls", receiver, sender);
    if (due === undefined) return void (await wait());

    const isLate = () => this.#read(0) < due && this.#readServer(sender, REACHABLE) === 1;
    for (let left = Math.min(due - this.#read(0), LONGEST_CALL); left > 0 && isLate(); left--)
      await wait();
    return reply;
  }

  /**
   * Call it before each write to the storage. It may throw WriteFailed, and stop the server there.
   * With `mayFail`, it may also fail only this write. Use that if your Raft handles such an error.
   * With `wait`, some writes are slow: await the result. `wait` takes as long as the step "wait".
   */
  beforeWrite(/** @type {Who} */ server, /** @type {WriteOptions} */ options = {}) {
    const { mayFail = false, wait } = options;
    const [place, aim] = [this.#find(server), this.#readServer(server, WRITE)];
    this.#use("storage");
    const isDue = this.#count("writes", place, 1) >= aim && aim > 0;
    const flags = [Number(mayFail), Number(wait !== undefined)];
    const waits = Number((isDue && this._ask("write", [place, ...flags])[0]) || 0);
    if (waits < 0) throw new WriteFailed(server, () => void this._ask("crash", [place]));
    return wait && waits > 0 ? repeat(wait, waits) : undefined;
  }

  /** Fails the run with an error that you have caught. A WriteFailed only stops its server. */
  report(/** @type {unknown} */ error, /** @type {Who | undefined} */ server = undefined) {
    this.#tellTime();
    const place = server === undefined ? -1 : this.servers.indexOf(nameOf(server));
    this.#plan.report(this.#isOver ? 0 : this.seed, error, place < 0 ? "" : place);
  }

  /** In the step "start": the text that the server's new process gives to `join`. */
  address(/** @type {Who} */ server) {
    return this._ask("address", [this.#find(server)])[0] ?? "";
  }

  /** Only for this file. */
  async _play(
    /** @type {(run: ChaosRun) => unknown} */ play,
    /** @type {VirtualClock | undefined} */ clock,
  ) {
    const [voters, chance, say] = this.#plan.ask(["begin", this.seed]);
    this.voters = this.servers.slice(0, Number(voters));
    if (say) writeSync(2, `${say}\n`);
    try {
      await (clock ? clock.play(this, play, Number(chance)) : play(this));
    } catch (error) {
      this.report(error);
    }
    // Node.js reports a rejection only after the turn in which it has happened.
    await new Promise((done) => REAL_IMMEDIATE(done));
    [this.#state, this.#isOver] = [[], true];
  }

  /** Only for this file. */
  _log(/** @type {Name} */ server, /** @type {string} */ event, /** @type {string} */ line) {
    const [place, isSent] = [this.#find(server), event === "sent"];
    const isReply = isSent && this.#count("receipts", place, 0) > 0;
    this.#count("receipts", place, Number(event === "received") - Number(isReply));
    if (isSent) this.#counts.writes[place] = 0;
    const mustAsk =
      this.#plan.isJoined || (isSent && this.#readServer(server, ASKS) > Number(isReply));
    if (mustAsk) this.#tellTime();
    return mustAsk ? this._ask("send", [line])[0] === "1" : this._tell("log", line);
  }

  /** Only for this file. */
  _ask(/** @type {string} */ word, /** @type {readonly Name[]} */ fields = [], results = 1) {
    const reply = this.#isOver ? [] : this.#plan.ask([word, this.seed, ...fields]);
    this.#state = reply.slice(results);
    return reply.slice(0, results);
  }

  /** Only for this file. */
  _tell(/** @type {string} */ word, /** @type {string} */ field) {
    this.#tellTime();
    if (!this.#isOver) this.#plan.tell([word, this.seed, field]);
    return !this.#isOver;
  }

  #tellTime() {
    const now = Date.now();
    if (now !== this.#time && !this.#isOver) this.#plan.tell(["at", this.seed, now]);
    this.#time = now;
  }

  #failCalls(/** @type {number} */ place) {
    for (const [end, receiver] of this.#openCalls)
      if (receiver === place && this.#openCalls.delete(end)) end(undefined);
  }

  #start(/** @type {number} */ place) {
    if (this.#started.has(place)) this.trace.restarted(this.servers[place] ?? "");
    this.#started.add(place);
    this.#counts.writes[place] = 0;
    // A restart breaks the connections.
    for (const key of this.#held.keys())
      if (this.#isOrdered && key.endsWith(` ${place}`)) this.#held.delete(key);
  }

  #arrive(
    /** @type {string} */ kind,
    /** @type {Who} */ sender,
    /** @type {Who} */ receiver,
    /** @type {unknown} */ message,
  ) {
    const key = `${kind} ${this.#isOrdered ? this.#find(sender) : "all"} ${this.#find(receiver)}`;
    const /** @type {{ due: number, message: any }[]} */ held = this.#held.get(key) ?? [];
    const least = this.#isOrdered ? (held.at(-1)?.due ?? 0) : 0;
    for (const due of this.#takeFate(kind, sender, receiver))
      held.push({ due: Math.max(due, least), message });
    const now = this.#readServer(receiver, REACHABLE) ? this.#read(0) : -1;
    const later = held.filter(({ due }) => due > now);
    this.#held.set(key, later);
    return held.filter(({ due }) => due <= now).map((each) => each.message);
  }

  /** When each copy of the link's next message is due. */
  #takeFate(/** @type {string} */ kind, /** @type {Who} */ sender, /** @type {Who} */ receiver) {
    const size = this.servers.length;
    const link = this.#find(sender) * size + this.#find(receiver);
    this.#use("network");
    const first = 1 + 3 * size + 6 * link + 2 * ((this.#count("turns", link, 1) - 1) % 3);
    const delays = this.#state.slice(first, first + 2).filter((delay) => delay !== "-1");
    const isNeverLate = this.#isOrdered && kind === "calls";
    return delays.map((delay) => this.#read(0) + (isNeverLate ? 0 : Number(delay)));
  }

  #read(/** @type {number} */ position) {
    return Number(this.#state[position] ?? 0);
  }

  #readServer(/** @type {Who} */ server, /** @type {number} */ field) {
    return this.#read(1 + 3 * this.#find(server) + field);
  }

  #find(/** @type {Who} */ server) {
    const place = this.servers.indexOf(nameOf(server));
    if (place >= 0) return place;
    const text = `${nameOf(server)} is not among the servers of this run, ${this.servers.join(", ")}.`;
    throw new RangeError(`${text} See the option \`names\`.`);
  }

  #count(
    /** @type {"writes" | "turns" | "receipts"} */ name,
    /** @type {number} */ key,
    /** @type {number} */ more,
  ) {
    const counts = this.#counts[name];
    counts[key] = (counts[key] ?? 0) + more;
    return counts[key];
  }

  #use(/** @type {string} */ part) {
    if (!this.#used.has(part)) this._tell("used", part);
    this.#used.add(part);
  }
}

/** The calls of a WireTrace. Each returns false if its line is left out: drop the message then. */
class ChaosTrace {
  #run;
  /** @type {Map<string, number>} */
  #restarts = new Map();

  constructor(/** @type {ChaosRun} */ run) {
    this.#run = run;
  }

  /** Logs a message. Call it before the message leaves. */
  sent(/** @type {Who} */ server, /** @type {object} */ message) {
    return this.#log(server, "sent", message);
  }

  /** Logs a message. Call it before the Raft gets the message. */
  received(/** @type {Who} */ server, /** @type {object} */ message) {
    return this.#log(server, "received", message);
  }

  /** Logs that the state machine gets the command of the entry at this index. */
  applied(
    /** @type {Who} */ server,
    /** @type {number | bigint} */ index,
    /** @type {unknown} */ command,
  ) {
    return this.#log(server, "applied", { index, command: command ?? null });
  }

  /** Logs a digest of the state machine after this index. Equal states need equal digests. */
  digest(
    /** @type {Who} */ server,
    /** @type {number | bigint} */ index,
    /** @type {unknown} */ stateDigest,
  ) {
    return this.#log(server, "applied", { index, stateDigest });
  }

  /** Logs what has become durable. Call it after the flush, before the write returns to the Raft. */
  stored(/** @type {Who} */ server, /** @type {object} */ change) {
    return this.#log(server, "stored", change);
  }

  /** The current incarnation of a server: the time between two restarts. */
  life(/** @type {Name} */ server) {
    return { server, restarts: this.#restarts.get(String(server)) ?? 0 };
  }

  /** Ends the incarnation of a server, and returns its next one. */
  restarted(/** @type {Who} */ who) {
    const server = nameOf(who);
    this.#restarts.set(server, this.life(server).restarts + 1);
    this.#run._log(server, "restarted", JSON.stringify({ server, restarted: true }));
    return this.life(server);
  }

  #log(/** @type {Who} */ who, /** @type {string} */ event, /** @type {object} */ value) {
    const { server, restarts } = typeof who === "object" ? who : this.life(who);
    if (restarts !== this.life(server).restarts) return false;
    try {
      return this.#run._log(server, event, WireTrace._writeLine(server, event, value));
    } catch (error) {
      // The Raft may catch it.
      this.#run.report(error, server);
      throw error;
    }
  }
}

/** What `Date.now()` gives at the start of each run in virtual time. */
const FIRST_DATE = Date.UTC(2030, 0);
/** A step is blocked when it has outlasted both so many timers and so many virtual milliseconds. */
const [BLOCKED_TIMERS, BLOCKED_MILLISECONDS] = [10_000, 60_000];
/** In milliseconds: the longest that an immediate takes. A loop of them must let the time pass. */
const LONGEST_IMMEDIATE = 0.1;

/** Kinds of Node's async resources. The clock waits for the first, and cannot wait for the others. */
const FILE_REQUEST = /^(FSREQ|FILEHANDLECLOSEREQ)/;
const /** @type {Record<string, string>} */ REAL_WORK = {
    TCPWRAP: "a socket",
    TCPSERVERWRAP: "a socket",
    PIPESERVERWRAP: "a socket",
    PIPECONNECTWRAP: "a socket",
    UDPWRAP: "a socket",
    PROCESSWRAP: "another process",
    WORKER: "a worker thread",
  };
/** These have a form that returns at once, which is fine. Only a callback shows the other form. */
const POOL_WORK = /^ZLIB$|REQUEST$/;
const OF_JAVASCRIPT = ["Immediate", "VirtualTimer", "TickObject", "Microtask"];

/** A timer of the virtual clock, with the methods of Node's own. */
class VirtualTimer {
  due = 0;
  id;
  delay;
  repeats;
  #clock;
  #action;
  // It keeps the stores of AsyncLocalStorage, as a real timer does.
  #context = new AsyncResource("VirtualTimer", { requireManualDestroy: true });

  constructor(
    /** @type {VirtualClock} */ clock,
    /** @type {{ id: number, delay: number, repeats: boolean, fire: () => void }} */ fields,
  ) {
    this.id = fields.id;
    this.delay = fields.delay;
    this.repeats = fields.repeats;
    this.#clock = clock;
    this.#action = fields.fire;
  }

  fire() {
    this.#context.runInAsyncScope(this.#action);
  }

  refresh() {
    return this.#clock.schedule(this);
  }

  close() {
    this.#clock.clear(this);
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }

  hasRef() {
    return true;
  }

  [Symbol.toPrimitive]() {
    return this.id;
  }

  // As a method, it would make each user's compiler need the types of `using`.
  static {
    Object.assign(VirtualTimer.prototype, { [Symbol.dispose]: VirtualTimer.prototype.close });
  }
}

/**
 * The timers, the clocks and the chance of this process, for one run after the other. Whenever nothing
 * else can run, the time jumps to the next timer. Node's own mock timers cannot jump so.
 */
class VirtualClock {
  /** @type {ChaosRun | undefined} */
  #run;
  #now = 0;
  #bits = 0;
  #lastId = 0;
  // The next one is the last.
  /** @type {VirtualTimer[]} */
  #timers = [];
  // The real requests that the clock waits for, by their ids.
  /** @type {Map<number, string>} */
  #requests = new Map();
  #poolWork = new Map();
  #isOwnWait = false;
  #isRejected = false;
  #hasDoubt = false;
  #undo = new DisposableStack();

  constructor() {
    const hook = createHook({
      init: (id, type, _, resource) => this.#watch(id, type, resource),
      before: (id) => this.#poolWork.has(id) && this.#reject(this.#poolWork.get(id), ""),
      after: (id) => this.#requests.delete(id),
      destroy: (id) => this.#requests.delete(id),
      trackPromises: false,
    }).enable();
    this.#undo.defer(() => hook.disable());
    this.#undo.defer(syncBuiltinESMExports);
    this.#replaceTimers();
    this.#replaceClocks();
    this.#replaceChance();
    this.#watchOlder(Worker.prototype, "postMessage", () => true);
    // The console may be a socket too, but has no port.
    this.#watchOlder(Socket.prototype, "write", (socket) => socket.remotePort !== undefined);
    syncBuiltinESMExports();
  }

  /** Gives the process its real clock back. */
  end() {
    this.#run = undefined;
    this.#undo.dispose();
  }

  async play(
    /** @type {ChaosRun} */ run,
    /** @type {(run: ChaosRun) => unknown} */ play,
    /** @type {number} */ chance,
  ) {
    [this.#run, this.#now, this.#bits, this.#lastId, this.#timers] = [run, 0, chance, 0, []];
    this.#poolWork.clear();
    this.#hasDoubt = false;
    let isOver = false;
    const playing = (async () => play(run))().finally(() => (isOver = true));
    playing.catch(() => {});
    let step = { number: 0, began: 0, timers: 0 };
    while (await this.#settle(() => isOver)) {
      if (step.number !== run._steps) step = { number: run._steps, began: this.#now, timers: 0 };
      if (++step.timers > BLOCKED_TIMERS && this.#now - step.began > BLOCKED_MILLISECONDS)
        return void run._tell("blocked", "");
      this.#fireNext();
    }
    if (isOver) await playing;
  }

  /** Puts a timer behind all that are due no later. */
  schedule(/** @type {VirtualTimer} */ timer) {
    this.clear(timer);
    timer.due = this.#now + timer.delay;
    const earlier = this.#timers.findIndex(({ due }) => due <= timer.due);
    this.#timers.splice(earlier < 0 ? this.#timers.length : earlier, 0, timer);
    return timer;
  }

  clear(/** @type {unknown} */ timer) {
    const id = timer instanceof VirtualTimer ? timer.id : Number(timer);
    const at = this.#timers.findIndex((it) => it.id === id);
    if (at >= 0) this.#timers.splice(at, 1);
  }

  /** Waits until only a timer can go on. It gives false if the run has ended. */
  async #settle(/** @type {() => boolean} */ isOver) {
    await new Promise((done) => REAL_IMMEDIATE(done));
    for (let turns = 0; !isOver() && this.#run !== undefined; turns++) {
      if (this.#requests.size === 0 && this.#timers.length > 0) return true;
      // After a rejection the test only stops its servers, and may never manage that.
      if (this.#isRejected && turns > 2000) return false;
      if (turns === 30_000 && this.#requests.size > 0)
        this.#reject(`${[...this.#requests.values()][0]}, which has not ended`, "");
      if (turns > 30_000 && this.#isRejected) return false;
      this.#isOwnWait = true;
      // Most requests end within microseconds.
      const waiting = new Promise((done) =>
        turns < 100 ? REAL_IMMEDIATE(done) : REAL_TIMEOUT(done, 1),
      );
      this.#isOwnWait = false;
      await waiting;
    }
    return false;
  }

  #fireNext() {
    const timer = this.#timers.pop();
    if (timer === undefined) return;
    this.#now = timer.due;
    if (timer.repeats) this.schedule(timer);
    try {
      timer.fire();
    } catch (error) {
      this.#run?.report(error);
    }
  }

  #watch(/** @type {number} */ id, /** @type {string} */ type, /** @type {object} */ resource) {
    if (this.#run === undefined || OF_JAVASCRIPT.includes(type)) return;
    const isOfAddon = !(
      type in asyncWrapProviders ||
      type === "Timeout" ||
      resource instanceof AsyncResource
    );
    if (FILE_REQUEST.test(type) || isOfAddon) this.#requests.set(id, type);
    else if (POOL_WORK.test(type))
      this.#poolWork.set(id, "an async function of node:crypto or node:zlib");
    else if (type === "Timeout" && !this.#isOwnWait) this.#doubt("timer");
    else if (REAL_WORK[type]) this.#reject(REAL_WORK[type], locateCall());
  }

  /** The hook does not see a worker or a socket that is older than the test. */
  #watchOlder(
    /** @type {any} */ prototype,
    /** @type {string} */ name,
    /** @type {(it: any) => boolean} */ isReal,
  ) {
    const real = prototype[name];
    const note = (/** @type {unknown} */ it) => isReal(it) && this.#doubt("older");
    this.#set(prototype, name, function (/** @type {unknown[]} */ ...given) {
      note(this);
      return Reflect.apply(real, this, given);
    });
  }

  /** The plan names it if the run makes no progress. */
  #doubt(/** @type {string} */ what) {
    if (!this.#hasDoubt) this.#run?._tell("real", `${what}\t${locateCall()}`);
    this.#hasDoubt = true;
  }

  #reject(/** @type {string} */ what, /** @type {string} */ where) {
    this.#isRejected = true;
    this.#run?._tell("real", `${what}\t${where}`);
  }

  /** A copy of a replacement may outlive the test. It then calls the original. */
  #replace(/** @type {any} */ owner, /** @type {string} */ name, /** @type {AnyCall} */ virtual) {
    const real = owner[name];
    const /** @type {AnyCall} */ choose = (...given) =>
        Reflect.apply(this.#run === undefined ? real : virtual, owner, given);
    this.#set(owner, name, choose);
    return choose;
  }

  /** Sets a property until the test ends. */
  #set(
    /** @type {any} */ owner,
    /** @type {string} */ name,
    /** @type {(this: unknown, ...given: any[]) => unknown} */ value,
  ) {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, { value, configurable: true, writable: true });
    this.#undo.defer(() =>
      before ? Object.defineProperty(owner, name, before) : delete owner[name],
    );
  }

  #replaceTimers() {
    const add = (
      /** @type {number} */ delay,
      /** @type {boolean} */ repeats,
      /** @type {() => void} */ fire,
    ) => this.schedule(new VirtualTimer(this, { id: ++this.#lastId, delay, repeats, fire }));
    const round = (/** @type {any} */ delay) =>
      delay >= 1 && delay < 2 ** 31 ? Math.trunc(delay) : 1;
    const sleep = (
      /** @type {number} */ delay,
      /** @type {unknown} */ value,
      /** @type {{ signal?: AbortSignal } | undefined} */ options,
    ) =>
      new Promise((resolve, reject) => {
        const signal = options?.signal;
        const abort = () => {
          timer.close();
          const error = new Error("The operation was aborted", { cause: signal?.reason });
          reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
        };
        const timer = add(delay, false, () => {
          signal?.removeEventListener("abort", abort);
          resolve(value);
        });
        if (signal?.aborted) abort();
        else signal?.addEventListener("abort", abort);
      });
    const /** @type {Record<string, AnyCall>} */ promised = {
        setTimeout: (delay, ...rest) => sleep(round(delay), rest[0], rest[1]),
        setImmediate: (value, options) => sleep(LONGEST_IMMEDIATE * this.#draw(), value, options),
        async *setInterval(delay, value, options) {
          for (;;) yield await sleep(round(delay), value, options);
        },
      };
    const /** @type {Record<string, AnyCall>} */ plain = {
        setTimeout: (fire, delay, ...given) => add(round(delay), false, () => fire(...given)),
        setInterval: (fire, delay, ...given) => add(round(delay), true, () => fire(...given)),
        setImmediate: (fire, ...given) =>
          add(LONGEST_IMMEDIATE * this.#draw(), false, () => fire(...given)),
      };
    for (const [name, virtual] of Object.entries(plain)) {
      const ofPromise = this.#replace(promisedTimers, name, promised[name] ?? virtual);
      const clear = name.replace("set", "clear");
      const realClear = Reflect.get(timers, clear);
      for (const owner of [globalThis, timers]) {
        Object.assign(this.#replace(owner, name, virtual), { [promisify.custom]: ofPromise });
        this.#replace(owner, clear, (/** @type {any} */ timer) =>
          timer instanceof VirtualTimer || typeof timer !== "object"
            ? this.clear(timer)
            : realClear(timer),
        );
      }
    }
    this.#replace(
      promisedTimers.scheduler,
      "wait",
      (/** @type {number} */ delay, /** @type {any} */ options) =>
        sleep(round(delay), undefined, options),
    );
    this.#replace(promisedTimers.scheduler, "yield", () => promised.setImmediate?.());
    this.#replace(AbortSignal, "timeout", (/** @type {number} */ delay) => {
      const controller = new AbortController();
      const reason = "The operation was aborted due to timeout";
      add(round(delay), false, () => controller.abort(new DOMException(reason, "TimeoutError")));
      return controller.signal;
    });
  }

  #replaceClocks() {
    const readDate = this.#replace(Date, "now", () => FIRST_DATE + Math.floor(this.#now));
    const RealDate = Date;
    const VirtualDate = new Proxy(RealDate, {
      apply: () => String(new RealDate(readDate())),
      construct: (_, given, target) =>
        Reflect.construct(RealDate, given.length > 0 ? given : [readDate()], target),
    });
    this.#set(globalThis, "Date", VirtualDate);
    this.#set(RealDate.prototype, "constructor", VirtualDate);
    // Node.js can be built without it.
    if ("Temporal" in globalThis) this.#replaceTemporal(readDate);
    this.#replace(performance, "now", () => this.#now);
    this.#replace(process, "uptime", () => this.#now / 1000);
    const readNanoseconds = () => Math.floor(this.#now * 1e6);
    const bigint = this.#replace(process.hrtime, "bigint", () => BigInt(readNanoseconds()));
    const hrtime = this.#replace(process, "hrtime", ([seconds = 0, rest = 0] = []) => {
      const passed = readNanoseconds() - seconds * 1e9 - rest;
      return [Math.floor(passed / 1e9), passed % 1e9];
    });
    Object.assign(hrtime, { bigint });
  }

  #replaceTemporal(/** @type {() => number} */ readDate) {
    const { Now, Instant } = Reflect.get(globalThis, "Temporal");
    const readInstant = () => Instant.fromEpochMilliseconds(readDate());
    const readZoned = (zone = Now.timeZoneId()) => readInstant().toZonedDateTimeISO(zone);
    this.#replace(Now, "instant", readInstant);
    this.#replace(Now, "zonedDateTimeISO", readZoned);
    for (const part of ["DateTime", "Date", "Time"])
      this.#replace(Now, `plain${part}ISO`, (zone) => readZoned(zone)[`toPlain${part}`]());
  }

  #replaceChance() {
    const fill = (/** @type {ArrayBufferView} */ view) => {
      const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
      bytes.set(bytes.map(() => 256 * this.#draw()));
      return view;
    };
    /** A last argument may be a callback. */
    const give = (/** @type {unknown} */ value, /** @type {unknown} */ done) =>
      typeof done === "function" ? process.nextTick(done, null, value) : value;
    const drawUuid = () =>
      "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", () =>
        Math.floor(16 * this.#draw()).toString(16),
      );
    this.#replace(Math, "random", () => this.#draw());
    this.#replace(
      crypto,
      "randomBytes",
      (/** @type {number} */ size, /** @type {unknown} */ done) =>
        give(fill(Buffer.alloc(size)), done),
    );
    this.#replace(crypto, "randomInt", (...given) => {
      const [least, end] = typeof given[1] === "number" ? given : [0, given[0]];
      return give(least + Math.floor((end - least) * this.#draw()), given.at(-1));
    });
    this.#replace(crypto, "randomUUID", drawUuid);
    this.#replace(crypto.webcrypto, "randomUUID", drawUuid);
    this.#replace(crypto.webcrypto, "getRandomValues", fill);
  }

  /** SplitMix32. */
  #draw() {
    this.#bits = (this.#bits + 0x9e3779b9) | 0;
    const mixed = Math.imul(this.#bits ^ (this.#bits >>> 16), 0x85ebca6b);
    const again = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
    return ((again ^ (again >>> 16)) >>> 0) / 2 ** 32;
  }
}

/** The frames of the present call outside Node.js and this file, as one JSON string. */
function locateCall() {
  const frames = getCallSites(30).filter(
    ({ scriptName }) => !scriptName.startsWith("node:") && !scriptName.endsWith("raft-chaos.mjs"),
  );
  const lines = frames.slice(0, 3).map((it) => `    at ${it.scriptName}:${it.lineNumber}`);
  return JSON.stringify(lines.join("\n"));
}

/**
 * `run.steps()` and `run.trace.sent` return at once, so the test's thread must block for a reply.
 * This thread starts the plan, and watches its exit. It hands the pipes over, which halves the cost
 * of a question. A socket, and a pipe of Windows, cannot be handed over, so it relays their lines.
 */
const RELAY = `
const { spawn } = require("node:child_process");
const { once } = require("node:events");
const { parentPort, workerData } = require("node:worker_threads");
const { program, env, port, lines, signal } = workerData;
const child = program && spawn(process.execPath, [program, "chaos-plan"], { env });
const socket = port && require("node:net").connect({ port, host: "127.0.0.1", noDelay: true });
const [input, output] = child ? [child.stdout, child.stdin] : [socket, socket];
let [report, hasEnded] = ["", false];
function reply(line) {
  lines.postMessage(line);
  Atomics.add(signal, 0, 1);
  Atomics.notify(signal, 0);
}
// Nothing else can end a step that loops for ever.
function killIfStuck() {
  if (hasEnded) return;
  require("node:fs").writeSync(2, report);
  process.kill(process.pid, "SIGKILL");
}
// A stream without its handle neither reads the pipe nor closes it.
function takeHandle(stream) {
  const handle = stream._handle;
  stream._handle = null;
  handle.readStop();
  handle.setBlocking(true);
  return handle;
}
const handles = child?.pid && process.platform !== "win32" ? [input, output].map(takeHandle) : null;
reply(handles?.map(({ fd }) => fd) ?? []);
// Only a newline ends a line. Node's readline also splits at U+2028.
let rest = "";
if (handles === null)
  input.setEncoding("utf8").on("error", () => {}).on("close", () => reply(null)).on("data", (text) => {
    const whole = (rest + text).split("\\n");
    rest = whole.pop();
    for (const line of whole) reply(line);
  });
output.on("error", () => {});
lines.on("message", (text) => {
  hasEnded = text === null;
  if (!hasEnded) output.write(text);
  else if (handles === null) output.end();
  else handles[1].close();
});
if (child) {
  child.stderr.setEncoding("utf8").on("data", (text) => (report += text));
  const exit = once(child, "exit").catch((error) => [(report += error) && null]);
  Promise.all([exit, once(child.stderr, "close")]).then(([[status]]) => {
    parentPort.postMessage({ status, report });
    setTimeout(killIfStuck, 10000);
  });
}`;

/** The lines to the plan. After its exit, each reply is empty. */
class Plan {
  isJoined;
  /** @type {Promise<{ status: number | null, report: string }>} */
  exit;
  #lines;
  #signal = new Int32Array(new SharedArrayBuffer(4));
  #replies = 0;
  #hasExited = false;
  #buffer = "";
  // The pipes from the plan and to it. Empty if the relay has them.
  /** @type {readonly number[]} */
  #pipes;
  #bytes = Buffer.alloc(16 * 1024);

  constructor(/** @type {{ program?: string, port?: number }} */ target) {
    const { port1, port2: lines } = new MessageChannel();
    const workerData = { ...target, env: { ...process.env }, lines, signal: this.#signal };
    const relay = new Worker(RELAY, {
      eval: true,
      execArgv: [],
      workerData,
      transferList: [lines],
    });
    this.#lines = port1;
    this.isJoined = target.port !== undefined;
    this.exit = once(relay, "message").then(async ([result]) => {
      // The end of the relay closes the pipes.
      this.#hasExited = true;
      await relay.terminate();
      return result;
    });
    this.#pipes = this.#takeRelayed();
    if (this.isJoined) relay.unref();
  }

  tell(/** @type {readonly Name[]} */ fields) {
    this.#buffer += `${fields.join("\t")}\n`;
    // The process may be killed at any time, so it waits until the plan has the line.
    if (this.isJoined && fields.length > 2 && fields[0] !== "at")
      this.ask(["state", fields[1] ?? 0]);
  }

  ask(/** @type {readonly Name[]} */ fields) {
    if (this.#hasExited) return [];
    this.#buffer += `${fields.join("\t")}\n`;
    this.#flush();
    const /** @type {string | null} */ reply =
        this.#pipes.length > 0 ? this.#readLine() : this.#takeRelayed();
    this.#hasExited = reply === null;
    return reply ? reply.split("\t") : [];
  }

  report(/** @type {number} */ seed, /** @type {unknown} */ error, /** @type {Name} */ place = "") {
    for (const each of splitError(error))
      if (each instanceof WriteFailed) each._crash();
      else this.tell(["error", seed, JSON.stringify(describeError(each)), place]);
    // The error may block the step, and then no question follows.
    if (!this.#hasExited) this.#flush();
  }

  close() {
    if (!this.#hasExited) this.#flush();
    this.#hasExited = true;
    this.#lines.postMessage(null);
  }

  #flush() {
    const [text, [, output]] = [this.#buffer, this.#pipes];
    this.#buffer = "";
    if (output === undefined) return this.#lines.postMessage(text);
    try {
      writeFileSync(output, text);
    } catch {
      // The plan has exited. The next reply shows that.
    }
  }

  /** Null after the plan's exit. */
  #readLine() {
    for (let length = 0; ;) {
      let count = 0;
      try {
        count = readSync(
          this.#pipes[0] ?? 0,
          this.#bytes,
          length,
          this.#bytes.length - length,
          null,
        );
      } catch (/** @type {any} */ error) {
        if (error.code === "EINTR") continue;
      }
      if (count === 0) return null;
      length += count;
      if (this.#bytes[length - 1] === NEWLINE) return this.#bytes.toString("utf8", 0, length - 1);
    }
  }

  #takeRelayed() {
    Atomics.wait(this.#signal, 0, this.#replies++);
    return receiveMessageOnPort(this.#lines)?.message;
  }
}

/**
 * The errors in this one. A WriteFailed stands for each error that only wraps it. It goes by names,
 * because under Jest an error of Node.js itself is no instance of the test's Error.
 */
function splitError(/** @type {any} */ error, /** @type {readonly unknown[]} */ outer = []) {
  const /** @type {unknown[]} */ whole = [error];
  if (error instanceof WriteFailed || outer.includes(error)) return whole;
  const /** @type {(inner: unknown) => unknown[]} */ split = (inner) =>
      splitError(inner, [...outer, error]);
  const /** @type {unknown[]} */ members = listMembers(error).flatMap(split);
  const causes = error?.cause === undefined ? [] : split(error.cause);
  const wrapsWrite = causes.some((it) => it instanceof WriteFailed);
  if (members.length > 0) return [...members, ...causes];
  return wrapsWrite ? causes : whole;
}

function listMembers(/** @type {any} */ error) {
  if (error?.name === "SuppressedError") return [error.suppressed, error.error];
  return Array.isArray(error?.errors) && error.errors.some(isError) ? error.errors : [];
}

function isError(/** @type {any} */ value) {
  return typeof value?.stack === "string";
}

/** The plan names the cause by the first line, and a stack may begin with something else. */
function describeError(/** @type {any} */ error) {
  const text = inspect(error);
  const title = isError(error) ? `${error.name}: ${error.message}`.split("\n")[0] : "";
  return text.startsWith(title ?? "") ? text : `${title}\n${text}`;
}

/** A test runner's own listener would fail the test for a WriteFailed. Returns how to undo this. */
function takeUncaught(/** @type {(error: unknown) => void} */ listener) {
  const /** @type {import("node:events").EventEmitter} */ real = REAL_PROCESS;
  const restores = ["uncaughtException", "unhandledRejection"].map((event) => {
    const others = real.rawListeners(event);
    real.removeAllListeners(event).on(event, listener);
    return () => {
      real.off(event, listener);
      for (const other of others) Reflect.apply(real.on, real, [event, other]);
    };
  });
  return () => {
    for (const restore of restores) restore();
  };
}

async function repeat(/** @type {() => unknown} */ wait, /** @type {number} */ count) {
  for (let left = count; left > 0; left--) await wait();
}

function toKind(/** @type {any} */ word) {
  const /** @type {Kind} */ kind = word;
  return kind;
}

function nameOf(/** @type {Who} */ server) {
  return String(typeof server === "object" ? server.server : server);
}

function findLockstep() {
  if (process.env.LOCKSTEP) return process.env.LOCKSTEP;
  const places = [".", ".github/lockstep", "node_modules/lockstep-raft/dist"];
  for (let folder = process.cwd(), last = ""; folder !== last; folder = dirname(folder)) {
    const found = places.map((place) => joinPath(folder, place, "lockstep.mjs")).find(existsSync);
    if (found !== undefined) return found;
    last = folder;
  }
  throw new Error(
    "lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.",
  );
}
