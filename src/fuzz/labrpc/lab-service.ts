/** Makes nodes for Maelstrom of the processes of host.go: calls become messages. */

import type { Fault, Packet } from "../maelstrom/network.ts";
import type { Envelope, InterfaceCause, NodeEvents, RunningNode } from "../maelstrom/nodes.ts";
import type { Body } from "../maelstrom/reading/body.ts";
import type { ProgressWatch, Service, ServiceTools } from "../maelstrom/service.ts";
import { Contract, FIRST_COMMAND } from "./contract.ts";
import { type HostEvent, TICK_MILLISECONDS } from "./events.ts";
import { HostProcess } from "./host-process.ts";
import { InstalledSnapshot } from "./kept-tail.ts";
import { execute, NOT_LEADER } from "./store.ts";

/** How the tester of the solution's year treats a Raft. */
export interface Tester {
  /** Whether it calls `CondInstallSnapshot`, as in 2021 and 2022. */
  readonly asksToInstall: boolean;
  /** Whether it ignores a command that was applied before, as until 2021. It also reads during `Make`. */
  readonly allowsRepeats: boolean;
}

/** The Raft of a server, from its `Make` to its crash. */
interface Incarnation {
  readonly server: string;
  readonly events: NodeEvents;
  readonly host: HostProcess;
  init: Envelope | null;
  store: Map<unknown, unknown>;
  /** The commands whose clients wait for it. */
  readonly waiting: Set<number>;
  /** The requests that it has got, and not answered. */
  readonly handling: Set<number>;
  installed: InstalledSnapshot | null;
  ticks: number;
  isStuck: boolean;
}

/** A request or a reply. Its bytes stay here, and only its fields go through the network. */
interface Parcel {
  readonly caller: Incarnation;
  /** The number that the caller has given its call. */
  readonly call: number;
  readonly method: string;
  readonly gob: string;
}

const INIT_OK = { type: "init_ok" };
/** A call whose message is lost fails within one of these times, in milliseconds. */
const FAILURE_DELAYS = [30, 100, 100, 1000];
/** A process with fewer of its ticks than this share may be too slow to make progress. */
const LEAST_SHARE_OF_TICKS = 0.8;
/** A server that has applied a command so recently is still catching up. */
const CATCHING_UP_MILLISECONDS = 3000;

export class LabService implements Service {
  readonly faults: Set<Fault>;
  readonly #tools: ServiceTools;
  readonly #tester: Tester;
  readonly #contract: Contract;
  readonly #snapshotEvery: number;
  readonly #incarnations = new Map<string, Incarnation>();
  /** By `msg_id`. */
  readonly #parcels = new Map<unknown, Parcel>();
  /** The clients' requests, by their commands. */
  readonly #requests = new Map<number, Envelope>();
  readonly #appliedAt = new Map<string, number>();
  /** By command: the term that `Start` has returned. */
  readonly #terms = new Map<number, number>();
  #largestTerm = 0;
  #lastEventAt = 0;
  #names: readonly string[] = [];

  /** @param snapshotEvery after so many commands a server takes a snapshot; 0 for never */
  constructor(tools: ServiceTools, tester: Tester, snapshotEvery: number) {
    this.#tools = tools;
    this.#tester = tester;
    this.#contract = new Contract(tester.allowsRepeats);
    this.#snapshotEvery = snapshotEvery;
    // A Raft that never saves its state has not reached that part of the lab.
    this.faults = new Set([...tools.faults].filter((fault) => fault !== "restart"));
  }

  readonly start = (server: string, events: NodeEvents): RunningNode => {
    const host = this.#incarnations.get(server)?.host ?? new HostProcess(server, this.#tools.start);
    const incarnation: Incarnation = {
      server,
      events,
      host,
      init: null,
      store: new Map(),
      waiting: new Set(),
      handling: new Set(),
      installed: null,
      ticks: 0,
      isStuck: false,
    };
    this.#incarnations.set(server, incarnation);
    return {
      ...host.process,
      write: (line) => this.#give(incarnation, JSON.parse(line)),
      kill: async () => {
        host.crash();
        for (const id of incarnation.handling) this.#failCall(id);
      },
    };
  };

  get takesSnapshots(): boolean {
    return this.#snapshotEvery > 0;
  }

  get senderTime(): number {
    return this.#lastEventAt;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#incarnations.values()].map(({ host }) => host.process.kill()));
  }

  onSent({ from: server, gist }: Packet): void {
    if (gist === null) return;
    this.#largestTerm = Math.max(this.#largestTerm, gist.term);
    const kept = this.#incarnations.get(server)?.installed?.findKeptTail(gist);
    if (kept)
      this.#tools.fail({ kind: "SnapshotMatchesLog", server, message: `${server} ${kept}` });
  }

  onLost({ body }: Envelope): void {
    this.#failCall(body.msg_id);
  }

  /** The lab demands that every server applies a command, and not only the leader. */
  watchProgress(): ProgressWatch {
    const { timers } = this.#tools;
    const began = timers.now;
    const goal = this.#contract.lastIndex + 1;
    const all = [...this.#incarnations.values()];
    for (const incarnation of all) incarnation.ticks = 0;
    const behind = () => this.#names.filter((server) => this.#contract.reachedBy(server) < goal);
    const isCatchingUp = (server: string) =>
      timers.now - (this.#appliedAt.get(server) ?? began) < CATCHING_UP_MILLISECONDS;
    return {
      lacks: () =>
        behind().length === 0 ? null : `${behind().join(" and ")} did not apply index ${goal}`,
      excuse: () => {
        const due = (timers.now - began) / TICK_MILLISECONDS;
        if (all.some(({ ticks }) => ticks < LEAST_SHARE_OF_TICKS * due))
          return "But the servers got too little time from the machine. Try fewer --workers";
        return behind().some(isCatchingUp) ? "But a server was still catching up" : null;
      },
      details: () => [
        `The last applied indexes are ${this.#names.map((server) => `${this.#contract.reachedBy(server)} at ${server}`).join(", ")}`,
        ...all.flatMap(({ server, isStuck }) => (isStuck ? describeStuck(server) : [])),
      ],
    };
  }

  #failCall(id: unknown): void {
    const { timers, random } = this.#tools;
    const parcel = this.#parcels.get(id);
    const delay = 1 + random.below(random.pick(FAILURE_DELAYS));
    timers.after(delay, () => parcel && this.#return(parcel, {}));
  }

  /** A Raft that has crashed gets no reply. */
  #return({ caller, call }: Parcel, reply: { gob?: string }): void {
    const isAlive = this.#incarnations.get(caller.server) === caller;
    caller.host.order({ order: "return", id: call, ...(isAlive && reply) });
  }

  /** Turns a message for a node into an order for its host. */
  #give(incarnation: Incarnation, envelope: Envelope): void {
    const { server, host, events } = incarnation;
    const { body } = envelope;
    const parcel = this.#parcels.get(body.msg_id);
    if (incarnation.init === null) {
      incarnation.init = envelope;
      this.#names = body.node_ids as readonly string[];
      // Otherwise a busy machine could make a restart time out. Later orders wait in the pipe.
      if (host.hasMadeRaft)
        this.#tools.timers.after(0, () => this.#answer(incarnation, envelope, INIT_OK));
      host.make(
        {
          order: "make",
          me: this.#names.indexOf(server),
          servers: this.#names.length,
          snapshotEvery: this.#snapshotEvery,
          asksToInstall: this.#tester.asksToInstall,
          readsDuringMake: this.#tester.allowsRepeats,
        },
        { ...events, onEvent: (event) => this.#take(incarnation, event) },
      );
    } else if (parcel === undefined || !this.#names.includes(envelope.src)) {
      const command = FIRST_COMMAND + this.#requests.size;
      this.#requests.set(command, envelope);
      incarnation.waiting.add(command);
      host.order({ order: "start", command });
    } else if (body.in_reply_to === undefined) {
      const id = Number(body.msg_id);
      incarnation.handling.add(id);
      host.order({ order: "handle", id, method: parcel.method, gob: parcel.gob });
    } else this.#return(parcel, { gob: parcel.gob });
  }

  #take(incarnation: Incarnation, event: HostEvent): void {
    const { server } = incarnation;
    this.#lastEventAt = event.at;
    if (event.hasSaved && this.#tools.faults.has("restart")) this.faults.add("restart");
    switch (event.event) {
      case "ready":
        this.#restore(incarnation, event.commands.length, event.commands);
        this.#answer(incarnation, incarnation.init, INIT_OK);
        break;
      case "called": {
        const method = event.method.slice(event.method.lastIndexOf(".") + 1);
        const parcel = { caller: incarnation, call: event.id, method, gob: event.gob };
        this.#send(incarnation, this.#names[event.peer] ?? server, parcel, {
          ...event.fields,
          type: method,
        });
        break;
      }
      case "replied": {
        const request = this.#parcels.get(event.id);
        if (request === undefined) break;
        incarnation.handling.delete(event.id);
        const body = { ...event.fields, type: `${request.method}Reply`, in_reply_to: event.id };
        this.#send(incarnation, request.caller.server, { ...request, gob: event.gob }, body);
        break;
      }
      case "started":
        this.#terms.set(event.command, event.term);
        if (event.isLeader)
          this.#check(
            server,
            "startedIndex",
            this.#contract.started(server, event.command, event.index),
          );
        else this.#answerClient(incarnation, event.command, NOT_LEADER);
        break;
      case "applied":
        this.#apply(incarnation, event.index, event.command);
        break;
      case "installed": {
        // The lab's tester ignores SnapshotTerm, so a Raft may put any term there.
        const term = this.#terms.get(event.commands.at(-1) ?? 0) ?? 0;
        incarnation.installed = new InstalledSnapshot(event.index, term, this.#largestTerm);
        this.#restore(incarnation, event.index, event.commands);
        break;
      }
      case "leads":
        this.#check(server, "role", this.#contract.leads(server, event.term));
        break;
      case "tick":
        incarnation.ticks++;
        incarnation.isStuck = event.isStuck;
    }
  }

  #apply(incarnation: Incarnation, index: number, command: number): void {
    const { server, store } = incarnation;
    const isNext = index === this.#contract.reachedBy(server) + 1;
    this.#check(server, "applied", this.#contract.applied(server, index, command));
    if (!isNext) return;
    this.#appliedAt.set(server, this.#tools.timers.now);
    const request = this.#requests.get(command);
    if (request !== undefined)
      this.#answerClient(incarnation, command, execute(store, request.body));
  }

  #restore(incarnation: Incarnation, index: number, commands: readonly number[]): void {
    const { server } = incarnation;
    this.#check(server, "restored", this.#contract.restored(server, index, commands.length));
    incarnation.store = new Map();
    for (const request of commands.flatMap((command) => this.#requests.get(command) ?? []))
      execute(incarnation.store, request.body);
  }

  #check(server: string, cause: InterfaceCause, broken: string | null): void {
    if (broken !== null)
      this.#tools.fail({ kind: "KeepsInterface", cause, server, message: `${server} ${broken}` });
  }

  #send(sender: Incarnation, dest: string, parcel: Parcel, body: Body): void {
    const { server, events } = sender;
    const id = this.#parcels.size + 1;
    this.#parcels.set(id, parcel);
    const envelope = { src: server, dest, body: { ...body, msg_id: id } };
    // Some Rafts call themselves too. That is not a message between servers.
    if (dest === server) this.#give(sender, envelope);
    else events.onLine(JSON.stringify(envelope));
  }

  #answerClient(incarnation: Incarnation, command: number, body: Body): void {
    if (incarnation.waiting.delete(command))
      this.#answer(incarnation, this.#requests.get(command) ?? null, body);
  }

  #answer({ server, events }: Incarnation, request: Envelope | null, body: Body): void {
    const answer = { ...body, in_reply_to: request?.body.msg_id };
    events.onLine(JSON.stringify({ src: server, dest: request?.src, body: answer }));
  }
}

/** What a report on a lack of progress says of a server whose GetState hangs. */
export function describeStuck(server: string): string {
  return `GetState of ${server} does not return`;
}
