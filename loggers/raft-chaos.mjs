// A chaos test: it runs your Raft under faults, and gives the traces to `lockstep check`.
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
// has the rest. This file has no clock.
//
// Copy this file beside the logger; it needs nothing else but Node.js.
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { text as readText } from "node:stream/consumers";
import { inspect } from "node:util";
import { WireTrace } from "./raft-trace.mjs";

/** @typedef {string | number} Name */
/** @typedef {Name | { server: Name, restarts: number }} Who */
/** @typedef {"start" | "stop" | "propose" | "wait" | "compact" | "read" | "add" | "remove"} Kind */
/** @typedef {{ kind: Kind, server?: number, command?: string, member?: number }} Planned */
/** @typedef {readonly ("compact" | "read" | "members")[]} Offers */
/** @typedef {{ ordered: boolean, runs?: number, offers?: Offers, names?: readonly Name[], header?: object, check?: readonly string[] }} Options */

const THREADS = "A seed fixes the plan, but not the timers, so a failure may need several tries.";

/** The error of `beforeWrite`. If nothing handles it, its server has crashed. */
export class WriteFailed extends Error {
  server;

  constructor(/** @type {Who} */ server) {
    super(`The chaos test has failed a write of ${nameOf(server)}.`);
    this.server = server;
  }
}

/**
 * Awaits `play(run)` for each seed, and checks the traces. It rejects unless all is well.
 *
 * - `ordered`: whether each link keeps its order and repeats nothing, as one TCP connection does.
 * - `runs`: the seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_SEEDS=1-500 replaces them.
 * - `offers`: the further steps that the test can take.
 * - `names`: of five servers. A run uses the first three, four or five, as texts.
 * - `header`: more fields for the header of each trace, such as `{ firstIndex: 0 }`.
 * - `check`: more arguments for `lockstep check`, such as `["--mapping", "raft.mapping"]`.
 */
export async function chaosTest(
  /** @type {Options} */ options,
  /** @type {(run: ChaosRun) => unknown} */ play,
) {
  const settings = readOptions(options);
  const seeds = chooseSeeds(settings.runs);
  const command = [findLockstep(), "check", ...settings.check];
  const traces = process.env.LOCKSTEP_TRACES || "traces";
  mkdirSync(traces, { recursive: true });
  const folder = mkdtempSync(resolve(traces, "chaos-"));

  const count = seeds.last - seeds.first + 1;
  const seen = { commits: 0, leader: false, network: false, storage: false };
  let [problem, redSeed] = ["", 0];
  for (let seed = seeds.first; seed <= seeds.last && problem === ""; seed++) {
    const { errors, plan } = await ChaosRun._play(new ChaosRun(folder, seed, settings), play);
    seen.commits += Number(plan.hasCommitted);
    seen.leader ||= plan.leaderTerm >= 0;
    seen.network ||= plan.hasNetwork;
    seen.storage ||= plan.hasStorage;
    if (errors.length === 0) continue;
    problem = `The run with seed ${seed} had an error:\n${inspect(errors[0])}\n`;
    redSeed = seed;
  }
  problem ||= describeIdleness(seen.commits, count, seen.network);

  const { holds, report, firstRedSeed } = await checkFolder(command, folder);
  if (!holds || problem !== "") {
    const seed = redSeed || firstRedSeed || seeds.first;
    const again = `To run this seed again: LOCKSTEP_SEEDS=${seed} ${commandOfTest()}`;
    const kept = `The traces and their steps are in ${folder}\n${THREADS}`;
    throw new Error(`The chaos test failed.\n${problem}${report}\n${kept}\n${again}`);
  }
  const notes = [
    `${seen.commits} of ${count} runs committed after the healing`,
    settings.ordered && "no message was repeated or overtaken, because the links are ordered",
    !seen.storage && "no write could fail, because nothing calls beforeWrite",
    !seen.leader &&
      "no fault was aimed at a leader, because no sent message has the fields term and entries",
  ];
  console.log(report + notes.flatMap((note) => (note ? `chaos: ${note}` : [])).join("\n"));
  if (!process.env.LOCKSTEP_TRACES) rmSync(folder, { recursive: true });
}

/** The text of the check, and from its JSON the seed of the trace that this text explains first. */
async function checkFolder(/** @type {string[]} */ command, /** @type {string} */ folder) {
  const file = `${folder}.json`;
  writeFileSync(file, "");
  const result = await runNode([...command, `--report=json=${file}`, folder]);
  // It stays empty if the check cannot start.
  const { firstRed = "" } = JSON.parse(readFileSync(file, "utf8") || "{}");
  rmSync(file);
  return { ...result, firstRedSeed: /\/seed-(\d+)[^/]*$/.exec(firstRed)?.[1] };
}

/** Why a pass would say too little. Empty if it would not. */
function describeIdleness(
  /** @type {number} */ commits,
  /** @type {number} */ count,
  /** @type {boolean} */ hasNetwork,
) {
  if (commits === 0)
    return "No run committed after the healing. Log run.trace.applied, and let a wait be long enough.\n";
  if (4 * commits < count)
    return `Only ${commits} of ${count} runs committed after the healing. Your Raft may get stuck, or a wait is too short for this machine.\n`;
  if (!hasNetwork)
    return "No message has met the network's faults. Pass each one through run.arrivals or run.call.\n";
  return "";
}

/** One cluster under the faults of one seed. `chaosTest` makes it. */
export class ChaosRun {
  seed;
  servers;
  /** @type {WireTrace} */
  trace;
  #plan;
  /** By queue: each message that is on its way, and the time at which it arrives. */
  #held = new Map();
  /** @type {unknown[]} */
  #errors = [];
  #hasTakenAll = false;

  constructor(
    /** @type {string} */ folder,
    /** @type {number} */ seed,
    /** @type {Required<Options>} */ settings,
  ) {
    const { names, ordered, offers, header } = settings;
    const [path, steps] = [join(folder, `seed-${seed}.ndjson`), join(folder, `seed-${seed}.steps`)];
    appendFileSync(steps, "lockstep chaos steps\n");
    // The size of the trace lets `lockstep check` put the step between the right lines.
    const log = (/** @type {string} */ text) =>
      appendFileSync(steps, `${statSync(path).size} ${text}\n`);
    this.#plan = new _Plan(seed, names.map(String), ordered, offers, log);
    this.seed = seed;
    this.servers = [...this.#plan.names];
    const members = offers.includes("members") ? { votersChange: true } : {};
    this.trace = new WatchedTrace(path, { ...members, ...header }, this.#plan);
  }

  /** The steps, in order. Finish each before you ask for the next. It logs the restarts. */
  *steps() {
    const [plan, started] = [this.#plan, new Set()];
    for (let planned = plan.next(); planned !== undefined; planned = plan.next()) {
      const { kind, server = -1, command = "", member = -1 } = planned;
      const step = {
        kind,
        server: plan.names[server] ?? "",
        command,
        member: plan.names[member] ?? "",
      };
      if (kind === "start" && started.has(server)) this.trace.restarted(step.server);
      if (kind === "start") started.add(server);
      // A restart breaks the connections.
      if (kind === "start" && plan.isOrdered)
        for (const key of this.#held.keys()) if (key.endsWith(` ${server}`)) this.#held.delete(key);
      yield step;
    }
    this.#hasTakenAll = true;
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
    const plan = this.#plan;
    let /** @type {Promise<Reply | undefined> | undefined} */ answer;
    const attempt = async () => {
      try {
        return await deliver();
      } catch (error) {
        this.report(error);
        return undefined;
      }
    };
    const own = () => {
      answer = attempt();
    };
    for (const each of this.#arrive("calls", sender, receiver, own)) each();
    const reply = await answer;
    const [delay] =
      reply === undefined ? [] : plan.chooseDelays(plan.indexOf(receiver), plan.indexOf(sender));
    for (let left = delay === undefined ? 1 : plan.isOrdered ? 0 : delay; left > 0; left--)
      await wait();
    return delay === undefined ? undefined : reply;
  }

  /**
   * Call it before each write to the storage. It may throw WriteFailed, and stop the server there.
   * With `mayFail`, it may also fail only this write. Use that if your Raft handles such an error.
   */
  beforeWrite(/** @type {Who} */ server, { mayFail = false } = {}) {
    if (!this.#plan.allowsWrite(this.#plan.indexOf(server), mayFail)) throw new WriteFailed(server);
  }

  /** Fails the test with an error that you have caught. A WriteFailed only stops its server. */
  report(/** @type {unknown} */ error) {
    let cause = error;
    while (cause instanceof Error && !(cause instanceof WriteFailed)) cause = cause.cause;
    if (cause instanceof WriteFailed) this.#plan.crash(this.#plan.indexOf(cause.server));
    else if (this.#errors.length === 0) this.#errors.push(error);
  }

  /** Only for `chaosTest`. */
  static async _play(/** @type {ChaosRun} */ run, /** @type {(run: ChaosRun) => unknown} */ play) {
    const restores = ["uncaughtException", "unhandledRejection"].map((event) =>
      replaceListeners(event, (error) => run.report(error)),
    );
    try {
      await play(run);
    } catch (error) {
      run.report(error);
    }
    // Node.js reports a rejection only after the turn in which it has happened.
    await new Promise((done) => REAL_IMMEDIATE(done));
    for (const restore of restores) restore();
    run.#plan.close();
    run.trace.close();
    const advice = "If a step can throw WriteFailed, catch that, and give it to run.report.";
    if (!run.#hasTakenAll) run.report(new Error(`The test has not taken all steps. ${advice}`));
    return { errors: run.#errors, plan: run.#plan };
  }

  #arrive(
    /** @type {string} */ kind,
    /** @type {Who} */ sender,
    /** @type {Who} */ receiver,
    /** @type {unknown} */ message,
  ) {
    const plan = this.#plan;
    const [from, to] = [plan.indexOf(sender), plan.indexOf(receiver)];
    if (!plan.isReachable(to)) return [];
    // Another sender could overtake this one, so an ordered link has its own queue.
    const key = `${kind} ${plan.isOrdered ? from : "all"} ${to}`;
    const copies = plan.chooseDelays(from, to).map((delay) => ({ at: plan.now + delay, message }));
    const held = [...(this.#held.get(key) ?? []), ...copies];
    const later = held.filter(({ at }) => at > plan.now);
    this.#held.set(key, later);
    return held.filter(({ at }) => at <= plan.now).map((each) => each.message);
  }
}

/** Tells the plan who leads, and what is applied. A server that has stopped in a write sends nothing. */
class WatchedTrace extends WireTrace {
  #plan;

  constructor(/** @type {string} */ path, /** @type {object} */ header, /** @type {_Plan} */ plan) {
    super(path, { ...header, servers: plan.names });
    this.#plan = plan;
  }

  /** @override */
  sent(/** @type {Who} */ server, /** @type {object} */ message) {
    const [plan, index] = [this.#plan, this.#plan.indexOf(server)];
    const plain = (/** @type {string} */ name) => name.replaceAll("_", "").toLowerCase();
    const fields = new Map(Object.entries(message).map(([name, each]) => [plain(name), each]));
    const isLost = fields.get("success") === false && !plan.allowsRejection(index);
    if (isLost || plan.isClosed || plan.hasCrashed[index] || !super.sent(server, message))
      return false;
    const term = String(fields.get("term") ?? fields.get("currentterm"));
    const type = plain(String(fields.get("type") ?? message.constructor?.name));
    // A pre-vote has a term that nobody is in.
    if (/^\d+$/.test(term) && !fields.get("prevote") && !type.includes("prevote"))
      plan.noteSent(index, Number(term), fields.has("entries") || fields.has("prevlogindex"));
    return true;
  }

  /** @override */
  received(/** @type {Who} */ server, /** @type {object} */ message) {
    return !this.#plan.isClosed && super.received(server, message);
  }

  /** @override */
  applied(
    /** @type {Who} */ server,
    /** @type {number | bigint} */ index,
    /** @type {unknown} */ command,
  ) {
    const isLogged = !this.#plan.isClosed && super.applied(server, index, command);
    if (isLogged) this.#plan.noteApplied(Number(index));
    return isLogged;
  }

  /** @override */
  digest(
    /** @type {Who} */ server,
    /** @type {number | bigint} */ index,
    /** @type {unknown} */ stateDigest,
  ) {
    return !this.#plan.isClosed && super.digest(server, index, stateDigest);
  }
}

// Time is counted in waits. Ten of them are one election timeout.
const [HEALING, LAST_PROPOSALS, GIVING_UP] = [400, 440, 700];
const DELAYS = [1, 1, 2, 4, 8, 15, 25, 40];
const FAULTS = ["none", "none", "isolate", "isolate", "deafen", "split", "stop", "restartAll"];

/**
 * Chooses all faults, as a pure function of the seed and the calls. It is the same in each language.
 * Servers are numbers from 0, and rates are percentages. Only Lockstep's own tests import it.
 */
export class _Plan {
  names;
  isOrdered;
  now = 0;
  leaderTerm = -1;
  hasCommitted = false;
  hasNetwork = false;
  hasStorage = false;
  isClosed = false;
  hasCrashed = [false];
  #all;
  #offers;
  #log;
  #steps;
  #network;
  #disk;
  #sparesLeader;
  #rates;
  #phaseEnd = 20;
  /** @type {Planned[]} */
  #queue = [];
  #isOver = false;
  /** The servers that run after the queued steps. */
  #willRun = new Set();
  /** The servers that the test runs now. */
  #runs = new Set();
  #starting = -1;
  #hasWritten = new Set();
  #hasFailedWrite = new Set();
  #silentUntil = [0, 0, 0, 0, 0];
  #isRemoved = new Set();
  #hasNewTerm = new Set();
  #terms = [0, 0, 0, 0, 0];
  #leader = 0;
  #burst = 0;
  #commands = 0;
  #cut = new Set();
  /** @type {Map<string, number>} */
  #lastDue = new Map();
  #applied = -1;
  #appliedBefore = Number.POSITIVE_INFINITY;

  constructor(
    /** @type {number} */ seed,
    /** @type {readonly string[]} */ names,
    /** @type {boolean} */ isOrdered,
    /** @type {readonly string[]} */ offers,
    /** @type {(text: string) => void} */ log,
  ) {
    this.names = names.slice(0, 3 + ((seed - 1) % 3));
    this.#all = [...this.names.keys()];
    this.isOrdered = isOrdered;
    this.#offers = offers;
    this.#log = log;
    // Timers decide the order of messages and writes. With one generator, that would change all steps.
    this.#steps = new Random(3 * seed);
    this.#network = new Random(3 * seed + 1);
    this.#disk = new Random(3 * seed + 2);
    const random = this.#steps;
    // Some runs spare the leader, because only a long term has late messages of the same term.
    this.#sparesLeader = random.happens(25);
    this.#rates = {
      propose: random.pick([5, 15, 40]),
      bounce: random.pick([0, 10, 40]),
      ambush: random.pick([0, 30, 60]),
      contest: random.pick([0, 20, 50]),
      loss: random.pick([0, 0, 3, 10]),
      copy: random.pick([3, 10, 20]),
      late: random.pick(isOrdered ? [0, 1, 3] : [0, 3, 10, 20]),
      write: random.pick([0, 1, 1, 4]),
      offer: random.pick([2, 5, 15]),
    };
  }

  /** The next step. Undefined after the last. */
  next() {
    this.#starting = -1;
    if (this.#queue.length === 0 && !this.#isOver) this.#planUntilWait();
    const step = this.#queue.shift();
    if (step?.kind === "wait") this.now++;
    if (step?.server === undefined) return step;
    const { kind, server, command, member } = step;
    if (kind === "start") {
      this.#runs.add(server);
      this.hasCrashed[server] = false;
      this.#starting = server;
    }
    if (kind === "stop") this.#runs.delete(server);
    const what = member === undefined ? command : this.names[member];
    this.#log(`${kind} ${what === undefined ? "" : `${what} at `}${this.names[server]}`);
    return step;
  }

  /** Timers of the Raft may outlive the run. They get no more faults, and reach nobody. */
  close() {
    this.isClosed = true;
    this.#runs.clear();
    this.hasCrashed = [];
  }

  indexOf(/** @type {Who} */ server) {
    const index = this.names.indexOf(nameOf(server));
    if (index >= 0) return index;
    const text = `${nameOf(server)} is not among the servers of this run, ${this.names.join(", ")}.`;
    throw new RangeError(`${text} See the option \`names\`.`);
  }

  isReachable(/** @type {number} */ server) {
    return this.#runs.has(server) && !this.hasCrashed[server] && server !== this.#starting;
  }

  /** A new leader is often cut off at once. So is a new candidate, so that a rival gets the same term. */
  noteSent(
    /** @type {number} */ server,
    /** @type {number} */ term,
    /** @type {boolean} */ isLeader,
  ) {
    const isNewCandidate = term > Math.max(...this.#terms);
    const isNewLeader = isLeader && term > this.leaderTerm;
    this.#hasWritten.delete(server);
    if (term > (this.#terms[server] ?? 0)) {
      this.#terms[server] = term;
      this.#hasNewTerm.add(server);
    }
    if (isNewLeader) [this.#leader, this.leaderTerm] = [server, term];
    if (this.now >= HEALING || this.#sparesLeader || !(isNewLeader || isNewCandidate)) return;
    const random = this.#network;
    if (!random.happens(isNewLeader ? this.#rates.ambush : this.#rates.contest)) return;
    const other = this.#chooseOther(server, random);
    const shape = isNewLeader ? random.below(3) : 0;
    this.#split(shape === 1 && this.names.length > 3 ? [server, other] : [server]);
    if (shape === 0) {
      this.#cut.delete(`${server} ${other}`);
      this.#log(`let ${this.names[server]} reach ${this.names[other]}`);
    }
    this.#phaseEnd = this.now + 15 + random.below(20);
    this.#burst = isNewLeader ? random.below(5) : 0;
  }

  noteApplied(/** @type {number} */ index) {
    this.#applied = Math.max(this.#applied, index);
    this.hasCommitted = this.#applied > this.#appliedBefore;
  }

  /** For each copy of a message that arrives: after how many waits. */
  chooseDelays(/** @type {number} */ sender, /** @type {number} */ receiver) {
    this.hasNetwork = true;
    const [random, link, isFaulty] = [this.#network, `${sender} ${receiver}`, this.now < HEALING];
    if (!this.#runs.has(sender) || this.hasCrashed[sender] || !this.isReachable(receiver))
      return [];
    if (sender === receiver) return [0];
    if (isFaulty && (this.#cut.has(link) || random.happens(this.#rates.loss))) return [];
    const delay = isFaulty && random.happens(this.#rates.late) ? random.pick(DELAYS) : 0;
    if (!this.isOrdered)
      return isFaulty && random.happens(this.#rates.copy) ? [delay, random.pick(DELAYS)] : [delay];
    const due = Math.max(this.#lastDue.get(link) ?? 0, this.now + delay);
    this.#lastDue.set(link, due);
    return [due - this.now];
  }

  /** A write fails more often if it follows another one, with no message between them. */
  allowsWrite(/** @type {number} */ server, /** @type {boolean} */ mayFail) {
    this.hasStorage = true;
    if (!this.isReachable(server) || this.now >= HEALING) return !this.hasCrashed[server];
    const rate = this.#rates.write * (this.#hasWritten.has(server) ? 5 : 1);
    this.#hasWritten.add(server);
    if (!this.#disk.happens(rate)) return true;
    this.#log(`fail a write of ${this.names[server]}`);
    if (!mayFail || this.#disk.happens(30)) {
      this.crash(server);
      return false;
    }
    this.#hasFailedWrite.add(server);
    this.#silentUntil[server] = this.now + 10;
    // The leader's next request would repair what the failure has left.
    if (server !== this.#leader && !this.#sparesLeader && this.#disk.happens(70)) {
      this.#split([this.#leader]);
      this.#phaseEnd = this.now + 35;
    }
    return false;
  }

  /**
   * A rejection after a failed write would look like lost entries. So the first one is lost, and all
   * within an election timeout. A server that has really lost entries rejects later requests too.
   */
  allowsRejection(/** @type {number} */ server) {
    return !this.#hasFailedWrite.delete(server) && this.now >= (this.#silentUntil[server] ?? 0);
  }

  crash(/** @type {number} */ server) {
    if (!this.isReachable(server)) return;
    this.hasCrashed[server] = true;
    this.#log(`crash ${this.names[server]}`);
  }

  #planUntilWait() {
    const { now } = this;
    this.#restart(this.#all.filter((server) => this.hasCrashed[server]));
    if (now === HEALING) this.#split([]);
    if (now === 0 || now === HEALING) this.#setRunning(this.#all, true);
    else if (now < HEALING) this.#planFaults();
    else if ((this.hasCommitted && now % 20 === 0) || now === GIVING_UP) {
      this.#setRunning(this.#all, false);
      this.#isOver = true;
      return;
    } else if (now >= LAST_PROPOSALS && now % 20 === 0) {
      if (now === LAST_PROPOSALS) this.#appliedBefore = this.#applied;
      for (const server of this.#all) this.#propose(server);
    }
    this.#queue.push({ kind: "wait" });
  }

  #planFaults() {
    const [random, rates, offers] = [this.#steps, this.#rates, this.#offers];
    if (this.now >= this.#phaseEnd) this.#beginPhase();
    // A server that has just shown a new term may just have voted.
    for (const server of this.#all)
      if (this.#hasNewTerm.has(server) && this.#willRun.has(server) && random.happens(rates.bounce))
        this.#restart([server]);
    this.#hasNewTerm.clear();
    if (this.#burst > 0) {
      this.#burst--;
      this.#propose(this.#leader);
    }
    if (random.happens(rates.propose)) this.#propose(this.#chooseServer());
    if (offers.includes("compact") && random.happens(rates.offer))
      this.#ask({ kind: "compact", server: this.#chooseServer() });
    if (offers.includes("read") && random.happens(rates.offer))
      this.#ask({ kind: "read", server: this.#chooseServer() });
    if (offers.includes("members") && random.happens(3)) {
      // The first two servers stay, because a single voter sends no messages that could be checked.
      const member = 2 + random.below(this.names.length - 2);
      const wasRemoved = this.#isRemoved.delete(member);
      if (!wasRemoved) this.#isRemoved.add(member);
      this.#ask({ kind: wasRemoved ? "add" : "remove", server: this.#leader, member });
    }
  }

  #beginPhase() {
    const random = this.#steps;
    const some = (/** @type {number} */ percent) => this.#all.filter(() => random.happens(percent));
    this.#phaseEnd = this.now + 5 + random.below(30);
    this.#setRunning(some(80), true);
    this.#split([]);
    const faults = this.#sparesLeader ? ["none", "stopFollower"] : FAULTS;
    const fault = faults[random.below(faults.length)];
    if (fault === "isolate" || fault === "deafen") {
      this.#split([this.#chooseServer()], fault === "deafen");
      this.#burst = random.below(5);
    }
    if (fault === "split") this.#split(some(50));
    if (fault === "stop") this.#setRunning([this.#chooseServer()], false);
    if (fault === "stopFollower")
      this.#setRunning([this.#chooseOther(this.#leader, random)], false);
    if (fault === "restartAll") this.#restart(this.#all);
  }

  /** Cuts the links between this side and the others, or only those that lead to it. All others heal. */
  #split(/** @type {number[]} */ side, isOneWay = false) {
    const wasCut = this.#cut.size > 0;
    this.#cut.clear();
    for (const outer of this.#all.filter((server) => !side.includes(server)))
      for (const inner of side) {
        this.#cut.add(`${outer} ${inner}`);
        if (!isOneWay) this.#cut.add(`${inner} ${outer}`);
      }
    const names = side.map((server) => this.names[server]).join(" ");
    if (this.#cut.size > 0) this.#log(isOneWay ? `let nothing reach ${names}` : `cut off ${names}`);
    else if (wasCut) this.#log("heal the network");
  }

  #chooseServer() {
    return this.#steps.happens(50) ? this.#leader : this.#steps.below(this.names.length);
  }

  #chooseOther(/** @type {number} */ server, /** @type {Random} */ random) {
    return (server + 1 + random.below(this.names.length - 1)) % this.names.length;
  }

  #restart(/** @type {number[]} */ servers) {
    this.#setRunning(servers, false);
    this.#setRunning(servers, true);
  }

  #setRunning(/** @type {number[]} */ servers, /** @type {boolean} */ runs) {
    for (const server of servers.filter((each) => this.#willRun.has(each) !== runs)) {
      if (runs) this.#willRun.add(server);
      else this.#willRun.delete(server);
      this.#queue.push({ kind: runs ? "start" : "stop", server });
    }
  }

  #propose(/** @type {number} */ server) {
    this.#ask({ kind: "propose", server, command: `c${++this.#commands}` });
  }

  #ask(/** @type {Planned} */ step) {
    if (this.#willRun.has(step.server)) this.#queue.push(step);
  }
}

/** SplitMix with 32 bits, which each language can compute exactly. */
class Random {
  #state;

  constructor(/** @type {number} */ seed) {
    this.#state = seed;
  }

  below(/** @type {number} */ count) {
    this.#state = (this.#state + 0x9e3779b9) >>> 0;
    let bits = Math.imul(this.#state ^ (this.#state >>> 16), 0x21f0aaad);
    bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
    return ((bits ^ (bits >>> 15)) >>> 0) % count;
  }

  happens(/** @type {number} */ percent) {
    return this.below(100) < percent;
  }

  pick(/** @type {readonly number[]} */ choices) {
    return Number(choices[this.below(choices.length)]);
  }
}

/** A test may replace the timers later. */
const REAL_IMMEDIATE = setImmediate;

function nameOf(/** @type {Who} */ server) {
  return String(typeof server === "object" ? server.server : server);
}

function readOptions(/** @type {Options} */ options) {
  const { ordered, runs = 12, offers = [], header = {}, check = [] } = options;
  const { names = ["n1", "n2", "n3", "n4", "n5"] } = options;
  if (typeof ordered !== "boolean")
    throw new TypeError(
      "ordered must be true or false: does each link keep its order, as one TCP connection does?",
    );
  if ([...offers].some((offer) => !["compact", "read", "members"].includes(offer)))
    throw new TypeError(
      `offers is ${inspect(offers)}. Give a list with some of "compact", "read" and "members".`,
    );
  if (!Array.isArray(check))
    throw new TypeError(`check is ${inspect(check)}. Give a list of arguments.`);
  if (names.length !== 5 || new Set(names.map(String)).size !== 5)
    throw new TypeError(`names is ${inspect(names)}. Give five different names.`);
  return { ordered, runs, offers, names, header, check };
}

function chooseSeeds(/** @type {number} */ runs) {
  const text = process.env.LOCKSTEP_SEEDS || `1-${runs}`;
  const [, first, last = first] = /^([1-9]\d{0,8})(?:-([1-9]\d{0,8}))?$/.exec(text) ?? [];
  if (Number(first) <= Number(last)) return { first: Number(first), last: Number(last) };
  throw new RangeError(
    `The seeds are ${text}. Ask for at least one run, or set LOCKSTEP_SEEDS to 7 or 1-500.`,
  );
}

/** A test runner's own listener would fail the test for a WriteFailed. Returns how to undo this. */
function replaceListeners(
  /** @type {string} */ event,
  /** @type {(error: unknown) => void} */ listener,
) {
  const others = process.rawListeners(event);
  process.removeAllListeners(event).on(event, listener);
  return () => {
    process.off(event, listener);
    for (const other of others) Reflect.apply(process.on, process, [event, other]);
  };
}

function findLockstep() {
  if (process.env.LOCKSTEP) return process.env.LOCKSTEP;
  const places = [".", ".github/lockstep", "node_modules/lockstep-raft/dist"];
  for (let folder = process.cwd(), last = ""; folder !== last; folder = dirname(folder)) {
    const found = places.map((place) => join(folder, place, "lockstep.mjs")).find(existsSync);
    if (found !== undefined) return found;
    last = folder;
  }
  throw new Error(
    "lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.",
  );
}

async function runNode(/** @type {string[]} */ args) {
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  const [report, errors, [status]] = await Promise.all([
    readText(child.stdout),
    readText(child.stderr),
    once(child, "close"),
  ]);
  return { holds: status === 0, report: report || errors };
}

function commandOfTest() {
  const vitest = Reflect.get(globalThis, "__vitest_worker__")?.filepath;
  const file = relative(".", vitest ?? process.argv[1] ?? ".");
  const words = vitest ? ["npx", "vitest", "run", file] : ["node", file, ...process.argv.slice(2)];
  return words.map((word) => (/^[\w./\\:=@-]+$/.test(word) ? word : `"${word}"`)).join(" ");
}
