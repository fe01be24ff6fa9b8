/**
 * Checks the real host against HOST_CONTRACT, which the proof of the code assumes. It watches the
 * calls of the core, the transport, the state machine, the queries and the flushed bytes of the disk.
 */
import type { Message, PersistentState, Server, ServerOptions } from "../../../core/index.ts";
import { calls } from "../../host/core-calls.ts";
import type { Done } from "../../host/proposals.ts";
import { Requests } from "../../host/requests.ts";
import { TcpTransport } from "../../transport/tcp.ts";
import type { Clock, Process } from "../clock.ts";
import type { MemoryFiles } from "../memory-files.ts";
import type { CallName } from "./arguments.ts";
import type { GivenStates } from "./executions.ts";
import { Incarnation, type Place } from "./incarnation.ts";
import type { Report } from "./report.ts";
import type { Folder } from "./starts.ts";

/** What the monitor needs of its run. */
interface World {
  readonly clock: Clock;
  fail(property: "HostKeepsContract", what: string): void;
}

export class Monitor {
  /** How often each hard case occurred. */
  readonly hardCases: Record<string, number> = {};
  /** How often the operator or a damaged disk left the contract. The theorem does not cover that. */
  readonly outside: Record<string, number> = {};
  readonly #world: World;
  readonly #incarnations = new WeakMap<Process, Incarnation>();
  /**
   * The key is the array `MemoryFiles.damaged` itself. A loss of power makes new `MemoryFiles` with
   * the same array, and a wipe makes them with a new one.
   */
  readonly #folders = new WeakMap<readonly string[], Folder>();
  readonly #given: GivenStates = new Map();

  constructor(world: World) {
    this.#world = world;
  }

  /** The checks of the process whose code runs. */
  get current(): Incarnation {
    const { current } = this.#world.clock;
    const incarnation = this.#incarnations.get(current);
    if (incarnation === undefined) throw new Error(`the process ${current.name} is not a server`);
    return incarnation;
  }

  /** Begins to watch a process in which a server is about to start. */
  watch(process: Process, place: Omit<Place, "folder">): Incarnation {
    const report: Report = {
      breaks: (rule, what) =>
        this.#world.fail("HostKeepsContract", `rule ${rule}: ${process.name} ${what}`),
      count: (hardCase) => this.count(hardCase),
      countOutside: (what) => {
        this.outside[what] = (this.outside[what] ?? 0) + 1;
      },
    };
    const incarnation = new Incarnation(
      report,
      { ...place, folder: this.#folderOf(place.files) },
      this.#given,
    );
    this.#incarnations.set(process, incarnation);
    return incarnation;
  }

  count(hardCase: string): void {
    this.hardCases[hardCase] = (this.hardCases[hardCase] ?? 0) + 1;
  }

  /** `restore` or `recover` writes these files. */
  noteNewHistory(files: MemoryFiles): void {
    this.#folderOf(files).beginsHistory = true;
  }

  #folderOf({ damaged }: MemoryFiles): Folder {
    const folder = this.#folders.getOrInsertComputed(damaged, () => ({
      states: null,
      unsent: new Set(),
      beginsHistory: false,
      isDamaged: () => damaged.length > 0,
    }));
    return folder;
  }
}

/** Taken before `tap` replaces them, so that a later run does not wrap the wrappers of the last. */
const REAL = {
  calls: { ...calls },
  transport: {
    send: TcpTransport.prototype.send,
    sendSnapshot: TcpTransport.prototype.sendSnapshot,
  },
  requests: { read: Requests.prototype.read, confirmLatest: Requests.prototype.confirmLatest },
};

/** Makes all servers of this thread report to a monitor from now on. */
export function tap(monitor: Monitor): void {
  const incarnations = new WeakMap<Server, Incarnation>();
  // The host calls the core only through the object `calls`, so replacing its fields is enough.
  for (const name of Object.keys(calls) as CallName[]) {
    const real = (...args: unknown[]) => Reflect.apply(REAL.calls[name], undefined, args);
    const start = (options: ServerOptions, stored?: PersistentState) => {
      const server = monitor.current.start(options, stored, (own) => real(own, stored));
      incarnations.set(server, monitor.current);
      return server;
    };
    // A call is checked by the incarnation of its own server, whichever process makes it.
    const call = (...args: [Server, ...unknown[]]) =>
      (incarnations.get(args[0]) ?? monitor.current).call(name, args, () => real(...args));
    Object.assign(calls, { [name]: name === "createServer" || name === "restart" ? start : call });
  }
  for (const [name, real] of Object.entries(REAL.transport)) {
    const send = function (this: TcpTransport, ...args: [Message]) {
      monitor.current.noteSend(args[0]);
      Reflect.apply(real, this, args);
    };
    Object.assign(TcpTransport.prototype, { [name]: send });
  }
  for (const [name, real] of Object.entries(REAL.requests)) {
    const ask = function (this: Requests, ...args: unknown[]) {
      // The last argument of both methods is the callback for the answer.
      const [done, noteAnswer] = [args.pop() as Done, monitor.current.noteQuery()];
      const watched: Done = (outcome) => {
        if (outcome.status === "executed") noteAnswer();
        done(outcome);
      };
      Reflect.apply(real, this, [...args, watched]);
    };
    Object.assign(Requests.prototype, { [name]: ask });
  }
}
