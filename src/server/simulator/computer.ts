import { encodeQuery } from "../../store/index.ts";
import type { Random } from "../../support/random.ts";
import { errorText } from "../../support/unknown.ts";
import type { NodeServer } from "../node-server.ts";
import { SessionMachine } from "../session-machine.ts";
import {
  type AnyServerOptions,
  DEFAULT_TIMING,
  type NodeServerOptions,
} from "../settings/options.ts";
import { startServer } from "../start-server.ts";
import { type AnyStateMachine, KeyValueMachine } from "../state-machine.ts";
import type { Files } from "../storage/files.ts";
import { Process } from "./clock.ts";
import type { Cluster } from "./contract/cluster.ts";
import type { Incarnation } from "./contract/incarnation.ts";
import { withStableCursor } from "./cursor-machine.ts";
import { Disk } from "./disk.ts";
import { MemoryFiles } from "./memory-files.ts";
import { StrictMachine } from "./strict-machine.ts";
import type { World } from "./world.ts";

/** All clusters of a run have the same name, as those of a careless operator have. */
export const CLUSTER = "demo";
export const SEGMENT_BYTES = 4096;

/**
 * What a server logs when it has written a file again from memory. These texts and TORN must equal
 * those in src/server. Otherwise their counts stay 0.
 */
const REPAIRS = ["replaced the damaged snapshot", "server.json was damaged or missing"];

const TORN = "cut the torn end of the log";

/** Each start draws its limits from these. The lowest ends sessions that clients still use. */
const MAX_SESSIONS = [3, 6, 1000, 1000];

const FIXED_ROW = "#".repeat(64 * 1024);

/** The flags that an operator gives a server, and the cluster that they are meant for. */
export type Flags = Pick<
  NodeServerOptions,
  "servers" | "joins" | "founding" | "traceFile" | "traceMembers"
> & { readonly cluster: Cluster };

/** A computer with a disk, on which one server may run. */
export class Computer {
  readonly id: string;
  readonly folder: string;
  address: string;
  flags: Flags;
  readonly disk: Disk;
  /** Whether each of its processes has a PID namespace of its own. */
  isInContainer = false;
  /** Limits of its next server, beside a random `snapshotBytes`. */
  limits: NodeServerOptions["limits"] = {};
  /** The `maxSessions` of its next server; null for random ones. */
  maxSessions: number | null = null;
  /** Whether its next server writes no record of that value, as before release 0.8.0. */
  hidesLimits = false;
  /** Whether its next state machine has no `snapshotWrappers`. */
  hidesWrapper = false;
  /** So many rows end each of its snapshots, even before the first command. */
  fixedRows = 0;
  /** False while a task knows that its server has no reason for a snapshot. */
  mayNeedSnapshot = true;
  electionTimeoutMs = DEFAULT_TIMING.electionTimeoutMs;
  /** The snapshots that its servers have installed, by the term of the leader. */
  readonly installed = new Map<number, number>();
  /** The limit of open files of its next process. */
  descriptorLimit = 1024;
  /** Null before the first start, and after a kill, a stop or a loss of power. */
  process: Process | null = null;
  /**
   * Null while none runs. That includes a start in progress, and a server that stopped by itself.
   */
  server: NodeServer | null = null;
  store = new KeyValueMachine();
  /** The longest time of a call of the state machine, in milliseconds. */
  machineMilliseconds = 0;
  /** How long a snapshot's stable cursor is read; null if its next state machine has no cursor. */
  cursorMilliseconds: number | null = null;
  /** Returns a promise for a call of the state machine that must wait for it; otherwise null. */
  holdCall: (method: "apply" | "snapshot" | "restore") => Promise<void> | null = () => null;
  /** The last advice that the server has logged since its start; empty for none. */
  remedy = "";
  /** When its server last became the leader; null if it never has. */
  electedAt: number | null = null;
  /** Whether the server may stop by itself, because of a bad disk or a lost lock. */
  mayFail = false;
  /** Whether its files have damage that no server can notice, as the manual says. */
  hasHiddenDamage: () => boolean = () => false;
  /** The message of a server that stopped by itself or did not start; null after a start. */
  failure: string | null = null;
  /** Its `server.json` after the first start on this disk. */
  firstIdentity: Buffer | undefined;
  readonly #world: World;

  /** @param folder a new disk is mounted there, unless another computer has one there */
  constructor(
    world: World,
    id: string,
    address: string,
    flags: Flags,
    folder = `/${address}/${id}`,
  ) {
    this.#world = world;
    this.id = id;
    this.address = address;
    this.folder = folder;
    this.flags = flags;
    this.disk = world.kernel.disks.get(folder) ?? makeDisk(world, folder);
    world.kernel.disks.set(folder, this.disk);
  }

  /** Chooses the settings of each start. */
  get #random(): Random {
    return this.#world.streamInTask(`settings of ${this.id}`);
  }

  get files(): Files {
    return this.disk.files;
  }

  /** A second server with the same name and folder, at another address. */
  besideIt(address: string): Computer {
    return new Computer(this.#world, this.id, address, this.flags, this.folder);
  }

  /** Starts the server, which must succeed. */
  async start(): Promise<void> {
    const startError = await this.tryToStart();
    if (startError !== null)
      this.#world.fail("ServersKeepRunning", `${this.id} does not start: ${startError}`);
  }

  /**
   * Kills the present process, if there is one, and starts a new one.
   *
   * @returns why the server does not start; null if it runs
   */
  async tryToStart({ lacksWrapper = false } = {}): Promise<string | null> {
    const world = this.#world;
    const { id, folder, files, address: listen } = this;
    this.kill();
    this.process = new Process(id);
    this.process.descriptors.limit = this.descriptorLimit;
    if (this.isInContainer) world.kernel.putInContainer(this.process);
    this.failure = null;
    this.store = new KeyValueMachine({
      maxSessions: this.maxSessions ?? this.#random.pick(MAX_SESSIONS),
    });
    const wrapped = new SessionMachine(this.store, {
      maxSessions: this.maxSessions ?? this.#random.pick(MAX_SESSIONS),
    });
    world.note(`  ${id} has the limits ${JSON.stringify(wrapped.sessionLimits)}`);
    this.remedy = "";
    const { cluster, ...flags } = this.flags;
    // The monitor must know the process before `startServer` first calls the core.
    const incarnation = world.monitor.watch(this.process, {
      cluster,
      files: this.disk.stored,
      path: folder,
      mayLoseLock: () => this.mayFail,
      hasHiddenDamage: () => this.hasHiddenDamage(),
    });
    world.elections.watch(this.process, cluster, this.electionTimeoutMs);
    const strict = new StrictMachine(this.#machineOf(wrapped, incarnation), {
      mayNeedSnapshot: () => this.mayNeedSnapshot,
      count: (what) => world.monitor.count(what),
      fail: (what) => world.fail("MachineIsCalledAsStated", `${id} ${what}`),
    });
    const machine =
      this.cursorMilliseconds === null
        ? strict.machine
        : withStableCursor(strict.machine, world, () => this.cursorMilliseconds ?? 0);
    const options: AnyServerOptions = {
      ...flags,
      id,
      clusterId: CLUSTER,
      folder,
      files,
      listen,
      machine: lacksWrapper ? this.store : machine,
      timing: { electionTimeoutMs: this.electionTimeoutMs },
      segmentBytes: SEGMENT_BYTES,
      limits: { snapshotBytes: this.#random.pick([1000, 1000, 4000, 100_000]), ...this.limits },
      onEvent: (event) => {
        if (event.type === "leader" && event.leader === id) this.electedAt = world.clock.now;
        if (event.type !== "snapshot" || !event.isInstalled) return;
        const term = this.server?.status().currentTerm ?? 0;
        this.installed.set(term, (this.installed.get(term) ?? 0) + 1);
      },
      log: (level, message, { pid: _, ...fields } = {}) => {
        if (typeof fields.remedy === "string") this.remedy = fields.remedy;
        if (REPAIRS.includes(message)) world.countOutcome(`a server logs: ${message}`);
        if (message === TORN) world.monitor.count("a server starts from a torn batch");
        world.note(`  ${id} ${level}: ${message} ${JSON.stringify(fields)}`);
      },
    };
    world.countOperation("startServer");
    try {
      this.server = await world.clock.call(this.process, () => startServer(options));
    } catch (error) {
      this.kill();
      this.failure = errorText(error);
      world.narrate(`${id} does not start: ${this.failure}`);
      return this.failure;
    }
    this.firstIdentity ??= this.disk.stored.fileAt(`${folder}/server.json`)?.now;
    // It resolves to null after `stop`, and to an error if the server has stopped by itself.
    this.server.stopped.then((error) => {
      if (error === null) strict.noteStopped();
      else this.#noteFailure(error);
    });
    return null;
  }

  #noteFailure({ message }: Error): void {
    const what = `${this.id} stops: ${message}`;
    if (!this.mayFail) this.#world.fail("ServersKeepRunning", what);
    this.#world.narrate(what);
    this.#world.countOutcome("a server stops by itself, and says why");
    this.server = null;
    this.failure = message;
  }

  /** SIGTERM. */
  async stop(): Promise<void> {
    const { process, server } = this;
    if (process !== null && server !== null)
      await this.#world.clock.call(process, () => server.stop());
    this.kill();
  }

  /** `kill -9`: the system keeps what was written, and closes the connections. */
  kill(): void {
    if (this.process !== null) this.#world.network.reset(this.process);
    this.#end();
  }

  /** What was not flushed may be lost or torn. The connections go silent. */
  losePower(): void {
    this.#end();
    this.disk.stored = this.disk.stored.afterPowerLoss(this.#world.streamInTask(`disk ${this.id}`));
  }

  /** Kills the server and gives it an empty disk. @returns the files that it had */
  wipe(): MemoryFiles {
    const { stored } = this.disk;
    this.kill();
    this.disk.stored = new MemoryFiles();
    this.firstIdentity = undefined;
    return stored;
  }

  /** SIGSTOP. */
  freeze(): void {
    if (this.process !== null) this.process.held ??= [];
  }

  thaw(): void {
    if (this.process !== null) this.#world.clock.thaw(this.process);
  }

  #end(): void {
    if (this.process !== null) this.process.isAlive = false;
    this.process = null;
    this.server = null;
  }

  /**
   * The store as a state machine that reports to the monitor. A call is asynchronous only if
   * `holdCall` holds it, or `machineMilliseconds` is above 0. A query never is.
   */
  #machineOf(store: SessionMachine, incarnation: Incarnation): AnyStateMachine {
    const { cluster } = this.flags;
    const later = <Value>(method: "apply" | "snapshot" | "restore", act: () => Value) =>
      this.holdCall(method)?.then(act) ??
      (this.machineMilliseconds === 0
        ? act()
        : this.#world
            .pause(0, this.machineMilliseconds, this.#world.stream(`calls of ${this.id}`))
            .then(act));
    return {
      snapshotIsCopy: this.#random.happens(500),
      ...(this.hidesWrapper ? {} : { snapshotWrappers: store.snapshotWrappers }),
      sessionLimits: this.hidesLimits ? {} : store.sessionLimits,
      // A tiny log may have only commands that change nothing, such as those of ended sessions.
      mayBeEmpty: this.limits?.snapshotBytes === undefined,
      isReusable: this.#random.happens(300),
      timestamps: this.#random.pick([false, true]),
      apply: (command, index, _isAwaited, context) =>
        later("apply", () => {
          incarnation.noteApply(command, index);
          const isAnswerNeeded = true;
          const answer = store.apply(command, index, isAnswerNeeded, context) as string;
          this.#compareAnswer(cluster, { index, command, answer });
          return answer;
        }),
      query: (query) => store.query(query),
      snapshot: () => later("snapshot", () => this.#snapshotOf(store, incarnation)),
      restore: (text) => later("restore", () => this.#restore(store, incarnation, text)),
    };
  }

  /** Two answers to one entry show different states, also where no client has noticed that yet. */
  #compareAnswer(
    { answers }: Cluster,
    { index, command, answer }: { index: number; command: string; answer: string },
  ): void {
    const entry = `${index} ${command}`;
    const first = answers.get(entry);
    if (first === undefined) {
      answers.set(entry, { answer, server: this.id });
      if (answer.includes('"noSession"')) this.#world.countFault("a limit ends a session in use");
    } else if (first.answer !== answer) {
      const what = `${this.id} answers entry ${index} with ${answer}, but ${first.server} answered ${first.answer}`;
      this.#world.fail("StatesAgree", what);
    }
  }

  #snapshotOf(store: SessionMachine, incarnation: Incarnation): readonly string[] {
    const pieces = [...(store.snapshot() as Iterable<string>)];
    const text = pieces.join("");
    this.#world.snapshots.add(text);
    incarnation.executions.noteGiven(text);
    return [...pieces, ...Array.from({ length: this.fixedRows }, () => FIXED_ROW)];
  }

  /** This finds a changed snapshot also where no client happens to read the changed part. */
  #restore(store: SessionMachine, incarnation: Incarnation, stored: string): void {
    const text = stored.slice(0, stored.length - this.fixedRows * FIXED_ROW.length);
    if (!this.#world.snapshots.has(text)) {
      this.#world.fail("SnapshotsStayIntact", `${this.id} restores a state that no server has had`);
    }
    incarnation.executions.noteRestore(text);
    store.restore(text);
  }
}

function makeDisk(world: World, folder: string): Disk {
  const flushes = world.stream(`flushes of ${folder}`);
  return new Disk({
    clock: world.clock,
    pause: (min, max) => world.pause(min, max, flushes),
    countFault: (fault) => world.countFault(fault),
    fail: (property, what) => world.fail(property, what),
  });
}

/** Whether a store has the write to a key that is written once. Such a key is its own value. */
export function holds(store: KeyValueMachine, key: string): boolean {
  return JSON.parse(store.query(encodeQuery({ type: "get", key }))).value === key;
}

/** The store in the text of a backup. */
export function restoreStore(text: string): KeyValueMachine {
  const store = new KeyValueMachine();
  new SessionMachine(store).restore(text);
  return store;
}

/** The addresses of computers, by the ids of their servers. */
export function addressesOf(computers: readonly Computer[]): Record<string, string> {
  return Object.fromEntries(computers.map(({ id, address }) => [id, address]));
}
