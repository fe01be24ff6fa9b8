/** The checks of one server, from the start of its process to its end. */
import {
  type Command,
  configurationIn,
  type Entries,
  EntryArray,
  type Index,
  type Message,
  type Observer,
  type PersistentState,
  type Read,
  type Server,
  type ServerOptions,
  type Step,
} from "../../../core/index.ts";
import { HOST_CALLS } from "../../../prove/code-proof/host-contract.ts";
import { PackedEntries } from "../../host/packed-entries.ts";
import { isLogFile } from "../disk.ts";
import type { MemoryFiles } from "../memory-files.ts";
import { type CallName, haveTheirTypes, REQUIRES, textOf } from "./arguments.ts";
import type { Cluster } from "./cluster.ts";
import { DurableLog } from "./durable-log.ts";
import { Executions, type GivenStates } from "./executions.ts";
import { Fields } from "./fields.ts";
import type { Report, Rule } from "./report.ts";
import { RULE } from "./report.ts";
import { checkStart, type Folder } from "./starts.ts";
import { States } from "./states.ts";

/** Where a server runs. */
export interface Place {
  readonly cluster: Cluster;
  readonly files: MemoryFiles;
  readonly path: string;
  readonly folder: Folder;
  /** Whether the operator has let another process take its lock. */
  mayLoseLock(): boolean;
  /** Whether its files have damage that no server can notice, as the manual says. */
  hasHiddenDamage(): boolean;
}

export class Incarnation {
  readonly executions: Executions;
  readonly #report: Report;
  readonly #place: Place;
  readonly #states = new States();
  readonly #log: DurableLog;
  /** How many damages its files had at its start. */
  readonly #damages: number;
  readonly #fields = new Fields();
  /** The messages that the core has made, each with the first state in which it did. */
  readonly #made = new Map<string, number>();
  /** The number of the last state that was seen to be durable; -1 for none. */
  #durable = -1;
  /** The commit index before the present step. `#noteCommit` needs it. */
  #commitIndex: Index = 0;
  #isInCall = false;
  /** Whether it was seen to act after a later server started on its folder. */
  #isReplaced = false;
  /** The host's callbacks, as the core gets them. */
  #observer: Observer | null = null;
  #getsSnapshot: Server["getsSnapshot"] | null = null;

  constructor(report: Report, place: Place, given: GivenStates) {
    this.#report = report;
    this.#place = place;
    this.#log = new DurableLog(place.files, place.path);
    this.#damages = place.files.damaged.length;
    this.executions = new Executions(report, place.cluster, given);
  }

  /** `createServer`, or with `stored` a `restart`. `make` is the real call. */
  start(
    options: ServerOptions,
    stored: PersistentState | undefined,
    make: (options: ServerOptions) => Server,
  ): Server {
    if (this.#states.now >= 0) throw new Error("the monitor follows only one server in a process");
    checkStart(this.#report, this.#place, options, stored);
    if (stored === undefined) this.#checkTypes("createServer", [options]);
    else this.#checkTypes("restart", [options, stored]);
    const { makeEntries } = options;
    const server = make({
      ...options,
      ...(makeEntries && { makeEntries: () => this.#checkedEntries(makeEntries()) }),
    });
    this.#fields.watchLog(server.log);
    this.#place.folder.states = this.#states;
    // State 0 has the whole log, so the log counts as changed from index 1.
    this.#states.note(server, 1);
    this.#commitIndex = server.commitIndex;
    this.executions.start(server);
    this.#fields.keep(server);
    this.#wrapCallbacks(server);
    return server;
  }

  /** Any other call of the core. */
  call(name: CallName, args: readonly unknown[], act: () => unknown): unknown {
    const server = args[0] as Server;
    if (this.#isInCall) this.#report.breaks(RULE.onlyCalls, `calls ${name} during another call`);
    this.#checkOnlyOneRuns(RULE.oneServer, "runs beside a later server of its folder");
    const written = this.#fields.changed(server);
    if (written !== null)
      this.#report.breaks(RULE.onlyCalls, `writes the field ${written} of its server`);
    this.#checkTypes(name, args);
    for (const tag of HOST_CALLS[name] ?? []) {
      // A `@requires` without a test in REQUIRES counts as broken, so a new one cannot go
      // unchecked.
      if (!tag.startsWith("@requires") || REQUIRES[tag]?.(args) === true) continue;
      this.#report.breaks(RULE.onlyCalls, `calls ${name} against ${tag}`);
    }
    if (name === "receive") this.#checkReceived(args[1] as Message);
    this.#wrapCallbacks(server);
    this.#isInCall = true;
    try {
      const result = act();
      if (name === "requestRead" && result) this.executions.noteRequest(server, result as Read);
      return result;
    } finally {
      // The core's own writes are allowed. The next call is compared with the fields as they are
      // now.
      this.#isInCall = false;
      this.#fields.keep(server);
    }
  }

  /** The host gives a message to its transport. */
  noteSend(message: Message): void {
    const text = textOf(message);
    const state = this.#made.get(text);
    const { cluster, folder } = this.#place;
    const what = `sends ${message.type} to ${message.to}`;
    if (state === undefined) {
      if (folder.unsent.has(text))
        this.#report.breaks(RULE.restart, `${what} from before a restart`);
      // Any other message breaks rule 3 when it arrives.
      return;
    }
    this.#checkOnlyOneRuns(RULE.restart, `${what} after a restart`);
    cluster.sent.add(text);
    folder.unsent.delete(text);
    this.#relyOn(state, RULE.durableBeforeSend, what);
    if (state < this.#states.now && this.#durable < this.#states.now) {
      this.#report.count("a message is sent while later steps wait for the disk");
    }
  }

  /** The state machine executes a command. */
  noteApply(command: Command, index: Index): void {
    this.#checkOnlyOneRuns(RULE.restart, `executes entry ${index} after a restart`);
    const commit = this.executions.noteApply(command, index);
    if (commit === undefined) return;
    this.#relyOn(commit.needed, RULE.execution, `executes entry ${index}`);
    if (this.#isDurable(commit.state)) return;
    this.#report.count("an entry is executed before the step that commits it is durable");
    this.#states.executedFrom = commit.state;
  }

  /** A query arrives. Call the result when it is answered. */
  noteQuery(): () => void {
    const noteAnswer = this.executions.noteQuery();
    return () => {
      this.#checkOnlyOneRuns(RULE.reads, "answers a query with a read from before a restart");
      noteAnswer();
    };
  }

  /** Records a step of the core: its state, and in which state each message was first made. */
  #noteStep(server: Server, step: Step): void {
    if (!this.#isInCall)
      this.#report.breaks(RULE.onlyCalls, `takes the step ${step.action} by another call`);
    const states = this.#states;
    states.note(server, step.logChangedFrom);
    for (const message of step.sent) {
      const text = textOf(message);
      // An equal message may be made again. Sending it needs only the first state that made it.
      if (!this.#made.has(text)) this.#made.set(text, states.now);
      if (!this.#place.cluster.sent.has(text)) this.#place.folder.unsent.add(text);
    }
    // `#noteCommit` needs the old `#commitIndex`, and the state that was noted above.
    if (step.action === "AdvanceCommitIndex") this.#noteCommit(server);
    this.#commitIndex = server.commitIndex;
    this.executions.noteStep(server, step);
    if (step.action === "ChangeConfiguration") this.#report.count("an entry changes the members");
    else if (configurationIn(step.command)) this.#report.count("an entry changes only addresses");
  }

  /**
   * Notes which state must be durable before the newly committed entries are executed: the first
   * whose log has them, and the latest configuration.
   */
  #noteCommit({ commitIndex: upTo, log }: Server): void {
    const { now: state } = this.#states;
    const change = log.configurations.at(-1)?.index ?? 0;
    const needed = this.#states.firstReaching(state, Math.max(upTo, change));
    this.executions.noteCommit({ from: this.#commitIndex + 1, upTo, state, needed });
    if (change > upTo && !this.#isDurable(needed)) {
      this.#report.count("a leader commits by members that are not durable yet");
    }
  }

  /**
   * The host does something that needs this state on its disk. It breaks the rule if the state is
   * not flushed yet.
   */
  #relyOn(state: number, rule: Rule, what: string): void {
    const states = this.#states;
    states.reliedOn = Math.max(states.reliedOn, state);
    if (this.#isDurable(state)) return;
    const [needed, durable] = [states.describe(state), states.describe(this.#durable)];
    this.#report.breaks(rule, `${what}, which needs ${needed}. Its disk has flushed ${durable}`);
  }

  /**
   * Whether the disk has flushed this state or a later one. It is also true if damage or another
   * process has changed the files, so that the host is not blamed for that.
   */
  #isDurable(state: number): boolean {
    if (state <= this.#durable) return true;
    const summary = this.#isBlind ? null : this.#log.read();
    if (summary !== null) this.#durable = Math.max(this.#durable, this.#states.lastLike(summary));
    return state <= this.#durable || this.#isBlind;
  }

  /** Whether its files may show something else than this server has flushed. */
  get #isBlind(): boolean {
    const damaged = this.#place.files.damaged.slice(this.#damages);
    return (
      this.#isReplaced || damaged.some((path) => isLogFile(path) || path.includes("/snapshots/"))
    );
  }

  /**
   * Reports a server that still acts after a later one has started on its folder. If the operator has
   * let that one take the lock, the run has left the contract, and that is only counted.
   */
  #checkOnlyOneRuns(rule: Rule, what: string): void {
    const isStarted = this.#states.now >= 0;
    if (!isStarted || this.#isReplaced || this.#place.folder.states === this.#states) return;
    this.#isReplaced = true;
    if (this.#place.mayLoseLock()) this.#report.countOutside("a server runs on without its lock");
    else this.#report.breaks(rule, what);
  }

  #checkReceived(message: Message): void {
    const text = textOf(message);
    if (this.#place.cluster.sent.has(text)) return;
    this.#report.breaks(
      RULE.sentMessages,
      `receives what no server of its cluster has sent: ${text.slice(0, 300)}`,
    );
  }

  #checkTypes(name: CallName, args: readonly unknown[]): void {
    if (haveTheirTypes(name, args)) return;
    this.#report.breaks(RULE.arguments, `gives ${name} an argument that does not have its type`);
  }

  /** The proof of the code covers only these two containers, and only if they begin empty. */
  #checkedEntries(entries: Entries): Entries {
    const isProved = [EntryArray, PackedEntries].some((each) => entries.constructor === each);
    if (!isProved || entries.length > 0)
      this.#report.breaks(RULE.arguments, "has another container of entries");
    this.#fields.watchEntries(entries);
    return entries;
  }

  /**
   * Wraps each callback that is not our wrapper yet. The host may set its callbacks at any time, so
   * this runs before each call. A server without an observer gets one, because it reports the
   * steps.
   */
  #wrapCallbacks(server: Server): void {
    const { observer, getsSnapshot } = server;
    if (observer === null || observer !== this.#observer) {
      this.#observer = (_, step) => {
        this.#noteStep(server, step);
        if (observer !== null) this.#callBack(server, "observer", () => observer(server, step));
      };
      server.observer = this.#observer;
    }
    if (getsSnapshot === this.#getsSnapshot) return;
    this.#getsSnapshot = (peer) => this.#callBack(server, "getsSnapshot", () => getsSnapshot(peer));
    server.getsSnapshot = this.#getsSnapshot;
  }

  /** Runs a callback of the host. It must not throw, and must not change the server. */
  #callBack<Result>(server: Server, name: string, act: () => Result): Result {
    this.#fields.keep(server);
    try {
      return act();
    } catch (error) {
      this.#report.breaks(
        RULE.arguments,
        `has a callback ${name} that ends with an error: ${error}`,
      );
      throw error;
    } finally {
      const written = this.#fields.changed(server);
      if (written !== null)
        this.#report.breaks(RULE.arguments, `has a callback ${name} that writes ${written}`);
    }
  }
}
