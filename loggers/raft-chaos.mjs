// A chaos test: it runs your Raft under faults, and checks its messages, its answers and its progress.
//
//   await chaosTest({ ordered: false }, async (run) => {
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
import { once } from "node:events";
import { existsSync, writeSync } from "node:fs";
import { dirname, join as joinPath } from "node:path";
import { inspect } from "node:util";
import { runInThisContext } from "node:vm";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { WireTrace } from "./raft-trace.mjs";

/** @typedef {string | number} Name */
/** @typedef {Name | { server: Name, restarts: number }} Who */
/** @typedef {"compact" | "read" | "inspect" | "transfer" | "unplug"} Offered */
/** @typedef {"start" | "stop" | "propose" | "wait" | "add" | "remove" | Offered} Kind */
/** @typedef {{ ordered: boolean, runs?: number, together?: number, offers?: readonly (Offered | "members")[], names?: readonly Name[], header?: object, check?: readonly string[] }} Options */
/** @typedef {{ mayFail?: boolean, wait?: () => unknown }} WriteOptions */

/** The three numbers of a server in the plan's state. */
const [ASKS, REACHABLE, WRITE] = [0, 1, 2];
const LONGEST_CALL = 120;
/** A test may replace the timers later. */
const REAL_IMMEDIATE = setImmediate;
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
 * Awaits `play(run)` for each seed. It rejects at the first red run.
 *
 * - `ordered`: whether each link keeps its order and repeats nothing, as one TCP connection does.
 * - `runs`: the seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_FOR=10m replaces them.
 * - `together`: how many runs play at the same time.
 * - `offers`: the further steps that the test can take, such as `["read", "inspect"]`.
 * - `names`: of five servers. A run uses the first three, four or five, as texts.
 * - `header`: more fields for the header of each trace, such as `{ firstIndex: 0 }`.
 * - `check`: more arguments for `lockstep check`, such as `["--mapping", "raft.mapping"]`.
 */
export async function chaosTest(
  /** @type {Options} */ options,
  /** @type {(run: ChaosRun) => unknown} */ play,
) {
  const names = [...(options.names ?? ["n1", "n2", "n3", "n4", "n5"])].map(String);
  const firstLine = JSON.stringify({ ...options, names });
  const program = findLockstep();
  const plan = new Plan({ program });
  const restore = takeUncaught((error) => plan.report(0, error));
  // Otherwise a Raft that calls process.exit(0) would pass.
  const failAtExit = () => {
    writeSync(2, "The chaos test failed.\nThe process has ended before the last run.\n");
    REAL_PROCESS.exitCode ||= 1;
  };
  REAL_PROCESS.on("exit", failAtExit);
  try {
    plan.tell([firstLine]);
    for (let fields = plan.ask(["runs"]); fields.length > 0; fields = plan.ask(["runs"])) {
      const runs = [];
      for (let at = 0; at < fields.length; at += 2) {
        const servers = names.slice(0, Number(fields[at + 1]));
        runs.push(new ChaosRun(plan, Number(fields[at]), servers, options.ordered));
      }
      await Promise.race([Promise.all(runs.map((run) => run._play(play))), plan.exit]);
    }
  } finally {
    REAL_PROCESS.off("exit", failAtExit);
    restore();
    plan.close();
  }
  const { status, report } = await plan.exit;
  if (report === "")
    throw new Error(`${program} gave no report. It must be the lockstep.mjs of this release.`);
  if (status !== 0) throw new Error(report.trimEnd());
  console.log(report.trimEnd());
}

/** The run, for a server in a process of its own. `address` is from `run.address(server)`. */
export function join(/** @type {string} */ address) {
  const [port, key = ""] = address.split(":");
  const plan = new Plan({ port: Number(port) });
  const [seed, , ordered, ...servers] = plan.ask(["join", key]);
  if (seed === undefined)
    throw new Error("The chaos test does not know this address. Ask for a new one at each start.");
  const run = new ChaosRun(plan, Number(seed), servers, ordered === "1");
  run._ask("state");
  takeUncaught((error) => run.report(error));
  return run;
}

/** One cluster under the faults of one seed. `chaosTest` makes it. */
export class ChaosRun {
  seed;
  servers;
  trace = new ChaosTrace(this);
  #plan;
  #isOrdered;
  #isOver = false;
  // Empty before the first step, and after the run.
  /** @type {readonly string[]} */
  #state = [];
  /** By queue: each message that is on its way, and the time at which it is due. */
  #held = new Map();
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
    this.#isOrdered = isOrdered;
  }

  /** The steps, in order. Finish each before you ask for the next. It logs the restarts. */
  *steps() {
    const nameAt = (place = "") => (place && this.servers[Number(place)]) ?? "";
    for (;;) {
      const [word = "end", place, command = "", member] = this._ask("next", [], 4);
      if (word === "end") return;
      this.#counts.receipts = [];
      if (word === "start") this.#start(Number(place));
      yield { kind: toKind(word), server: nameAt(place), command, member: nameAt(member) };
    }
  }

  /** Reports the success of a step "propose". For "read" and "inspect", add the list of the applied commands. */
  answered(
    /** @type {string} */ command,
    /** @type {readonly string[] | undefined} */ state = undefined,
  ) {
    this.#tell("answered", JSON.stringify({ id: command, state }));
  }

  /** Reports that the command of a step "propose" will never run. */
  refused(/** @type {string} */ command) {
    this.#tell("answered", JSON.stringify({ id: command, refused: true }));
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
      answer = attempt().catch((error) => void this.report(error));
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

  /** Fails the test with an error that you have caught. A WriteFailed only stops its server. */
  report(/** @type {unknown} */ error) {
    this.#plan.report(this.#isOver ? 0 : this.seed, error);
  }

  /** In the step "start": the text that the server's new process gives to `join`. */
  address(/** @type {Who} */ server) {
    return this._ask("address", [this.#find(server)])[0] ?? "";
  }

  /** Only for this file. */
  async _play(/** @type {(run: ChaosRun) => unknown} */ play) {
    try {
      await play(this);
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
    return mustAsk ? this._ask("send", [line])[0] === "1" : this.#tell("log", line);
  }

  /** Only for this file. */
  _ask(/** @type {string} */ word, /** @type {readonly Name[]} */ fields = [], results = 1) {
    const reply = this.#isOver ? [] : this.#plan.ask([word, this.seed, ...fields]);
    this.#state = reply.slice(results);
    return reply.slice(0, results);
  }

  #tell(/** @type {string} */ word, /** @type {string} */ field) {
    if (!this.#isOver) this.#plan.tell([word, this.seed, field]);
    return !this.#isOver;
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
    const first = 1 + 3 * size + 6 * link + 2 * (this.#count("turns", link, 1) % 3);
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
    if (!this.#used.has(part)) this.#tell("used", part);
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
      this.#run.report(error);
      throw error;
    }
  }
}

/**
 * `run.steps()` and `run.trace.sent` return at once, so the test's thread must block for a reply.
 * This thread has the pipes or the socket meanwhile.
 */
const RELAY = `
const { spawn } = require("node:child_process");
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
// Only a newline ends a line. Node's readline also splits at U+2028.
let rest = "";
input.setEncoding("utf8").on("error", () => {}).on("data", (text) => {
  const whole = (rest + text).split("\\n");
  rest = whole.pop();
  for (const line of whole) reply(line);
});
input.on("close", () => reply(null));
output.on("error", () => {});
lines.on("message", (text) => {
  hasEnded = text === null;
  if (hasEnded) output.end();
  else output.write(text);
});
child?.stderr.setEncoding("utf8").on("data", (text) => (report += text));
child?.on("error", (error) => (report += error));
child?.on("close", (status) => {
  parentPort.postMessage({ status, report });
  setTimeout(killIfStuck, 10000);
});`;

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
    this.exit = once(relay, "message").then(([result]) => relay.terminate().then(() => result));
    if (this.isJoined) relay.unref();
  }

  tell(/** @type {readonly Name[]} */ fields) {
    this.#buffer += `${fields.join("\t")}\n`;
    // The process may be killed at any time, so it waits until the plan has the line.
    if (this.isJoined && fields.length > 2) this.ask(["state", fields[1] ?? 0]);
  }

  ask(/** @type {readonly Name[]} */ fields) {
    if (this.#hasExited) return [];
    this.#lines.postMessage(`${this.#buffer}${fields.join("\t")}\n`);
    this.#buffer = "";
    Atomics.wait(this.#signal, 0, this.#replies++);
    const /** @type {string | null} */ reply = receiveMessageOnPort(this.#lines)?.message;
    this.#hasExited = reply === null;
    return reply ? reply.split("\t") : [];
  }

  report(/** @type {number} */ seed, /** @type {unknown} */ error) {
    const causes = new Set([error]);
    // Under Jest, an error of Node.js itself is no instance of the test's Error.
    for (const cause of causes) {
      if (cause instanceof WriteFailed) return cause._crash();
      if (typeof cause === "object" && cause !== null && "cause" in cause) causes.add(cause.cause);
    }
    this.tell(["error", seed, JSON.stringify(inspect(error))]);
  }

  close() {
    this.#lines.postMessage(this.#buffer);
    this.#lines.postMessage(null);
  }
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
