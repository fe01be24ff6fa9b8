/** Servers of the real core, driven by the commands that `docs/scripts/README.md` lists. */
import * as core from "../../../src/core/index.ts";
import { serverNames } from "../../../src/fuzz/moves/cluster.ts";
import { createRecorder, type TraceEvent, traceText, VARIABLES } from "../../../src/trace/index.ts";
import {
  type Cluster,
  collect,
  crashAndRestart,
  createCluster,
  deliver,
  serverOf,
} from "../cluster.ts";
import { messageText, serverText, variablesOf } from "./format.ts";

/** The words after `cluster`. */
const SETUP = /^cluster (?<size>[1-9])(?: voters=(?<voters>[1-9]))?(?<noOp> no-op)?$/;

export class Stage {
  readonly #cluster: Cluster = createCluster([]);
  readonly #ids: readonly string[];
  readonly #voters: readonly string[];
  readonly #options: Partial<core.ServerOptions>;
  readonly #events: TraceEvent[] = [];
  readonly #variables = new Map<string, Record<string, string>>();
  readonly #delayed: core.Message[] = [];
  readonly #printed: string[] = [];

  constructor(setup: string, rules: core.Rules) {
    const { size, voters = size, noOp } = SETUP.exec(setup)?.groups ?? {};
    if (size === undefined) throw new Error('begin with "cluster SIZE [voters=N] [no-op]"');
    this.#ids = serverNames(Number(size));
    this.#voters = serverNames(Number(voters));
    const write = (event: TraceEvent) => void this.#events.push(event);
    const recorder = createRecorder({ servers: this.#ids, write });
    const observer: core.Observer = (server, step) => {
      recorder.observe(server, step);
      this.#printStep(server, step);
    };
    this.#options = { rules, observer, appendsNoOp: noOp !== undefined };
    for (const id of this.#ids) {
      const server = core.createServer(this.#optionsOf(id));
      this.#cluster.servers.set(id, server);
      this.#variables.set(id, variablesOf(server));
    }
  }

  /** All steps so far, for the checker. */
  get trace(): string {
    const voters = this.#voters.length < this.#ids.length ? { voters: this.#voters } : {};
    const implementation = { name: "script", version: "1" };
    const header = { servers: this.#ids, ...voters, variables: VARIABLES, implementation };
    return traceText(header, this.#events);
  }

  /** Runs one command, and returns the lines that it prints. */
  run(command: string): string[] {
    const [verb = "", ...words] = command.split(" ");
    this.#dispatch(verb, words);
    collect(this.#cluster);
    return this.#printed.splice(0);
  }

  #dispatch(verb: string, words: readonly string[]): unknown {
    const cluster = this.#cluster;
    const [id = "", ...rest] = words;
    const server = () => serverOf(cluster, id);
    switch (verb) {
      case "timeout":
        return core.electionTimeout(server());
      case "heartbeat":
        return core.heartbeat(server());
      case "propose":
        return core.propose(server(), rest) ?? this.#printed.push(`${id} rejects it`);
      case "read":
        return core.requestRead(server()) ?? this.#printed.push(`${id} rejects it`);
      case "members":
        if (rest.shift() !== "to") throw new Error('write "members LEADER to VOTER …"');
        return (
          core.changeMembers(server(), { voters: rest }) ?? this.#printed.push(`${id} rejects it`)
        );
      case "compact":
        return core.compactLog(server(), server().lastApplied, "state");
      case "restart":
        return crashAndRestart(cluster, id, this.#optionsOf(id));
      case "deliver":
        return this.#deliver(this.#take(words));
      case "delay":
        return this.#delay(this.#take(words));
      case "release":
        return this.#release();
      case "settle":
        return this.#settle(words.length === 0 ? this.#ids : words);
      case "lose":
        return this.#settle([]);
      case "show":
        return this.#printed.push(...[...cluster.servers.values()].map(serverText));
      default:
        throw new Error(`there is no command "${verb}"; docs/scripts/README.md lists them`);
    }
  }

  #optionsOf(id: string): core.ServerOptions {
    return { ...this.#options, id, servers: this.#voters, joins: !this.#voters.includes(id) };
  }

  /** Removes the oldest message between two servers from the network. */
  #take([from, to]: readonly string[]): core.Message {
    const { inFlight } = this.#cluster;
    const position = inFlight.findIndex((message) => message.from === from && message.to === to);
    if (position < 0) throw new Error(`no message is on its way from ${from} to ${to}`);
    return inFlight.splice(position, 1)[0] as core.Message;
  }

  #deliver(message: core.Message): void {
    this.#printed.push(messageText(message));
    core.receive(serverOf(this.#cluster, message.to), message);
  }

  #delay(message: core.Message): void {
    this.#printed.push(`delayed: ${messageText(message)}`);
    this.#delayed.push(message);
  }

  #release(): void {
    if (this.#delayed.length === 0) throw new Error("no message is delayed");
    for (const message of this.#delayed.splice(0)) this.#deliver(message);
  }

  /** Delivers the messages among these servers until there are none, and loses all others. */
  #settle(connected: readonly string[]): void {
    for (const id of connected) serverOf(this.#cluster, id);
    deliver(this.#cluster, (message) => {
      const { from, to, type } = message;
      const arrives = connected.includes(from) && connected.includes(to);
      this.#printed.push(arrives ? messageText(message) : `${from} → ${to}  ${type} is lost`);
      return arrives;
    });
  }

  #printStep(server: core.Server, { action }: core.Step): void {
    const before = this.#variables.get(server.id);
    const after = variablesOf(server);
    this.#variables.set(server.id, after);
    const changes = Object.entries(after)
      .filter(([name, value]) => before?.[name] !== value)
      .map(([name, value]) => `${name}=${value}`);
    if (changes.length === 0 && action !== "Restart") return;
    // The line of the message has already named a handler.
    const name = action.startsWith("Handle") ? "" : ` ${action}`;
    this.#printed.push(`    ${server.id}${name}: ${changes.join(" ") || "no change"}`);
  }
}
