/** One run of a cluster of Maelstrom's nodes: a calm start, faults, and a calm end. */

import { Random } from "../../support/random.ts";
import type { HistoryOperation } from "../history/linearizability.ts";
import { Clients } from "./clients.ts";
import { MEASURING_SECONDS, TimeoutMeter } from "./election-timeout.ts";
import {
  findUnmetNeed,
  MAX_SNAPSHOT_INTERVAL,
  playScenario,
  SCENARIO_NAMES,
  ScenarioDeck,
  type ScenarioName,
} from "./fault-scenarios.ts";
import { type Fault, Network, type Packet } from "./network.ts";
import { type Envelope, type NodeFault, Nodes, type StartNode } from "./nodes.ts";
import { type HardCase, Observer } from "./observer.ts";
import { type AnswerVerdict, awaitProgress } from "./progress.ts";
import type { Dialect } from "./reading/dialect.ts";
import type { LoggedLine } from "./reading/wire-trace.ts";
import type { Stage } from "./scenarios/nemesis.ts";
import type { Service, ServiceTools, Simulation } from "./service.ts";
import { type Clock, Timers } from "./timers.ts";

export interface RunOptions {
  readonly servers: number;
  readonly start: StartNode;
  /** For processes that do not speak Maelstrom's protocol themselves. */
  readonly service?: (tools: ServiceTools) => Service;
  readonly clock: Clock;
  /** With it, `clock` only decides about the deadline. */
  readonly simulation?: Simulation;
  /** The scenarios to play, in this order. Without them, `deck` deals some. */
  readonly scenarios?: readonly ScenarioName[] | null;
  readonly deck?: ScenarioDeck;
  /** A node takes a snapshot within so many commands; 0 for never. Without it, its messages show that. */
  readonly snapshotEvery?: number | null;
  readonly seed: number;
  readonly faults: ReadonlySet<Fault>;
  readonly dialect: Dialect;
  /** In milliseconds; null to measure it. */
  readonly electionTimeout: number | null;
  readonly initSeconds: number;
  /** The time of the clock after which no new fault begins. */
  readonly deadline: number;
  /** Ends the run at once. */
  readonly signal?: AbortSignal;
  log(line: LoggedLine): void;
}

export interface RunOutcome {
  readonly servers: readonly string[];
  /** In milliseconds; null if the run ended before it was measured. */
  readonly electionTimeout: number | null;
  readonly history: readonly HistoryOperation[];
  readonly served: number;
  readonly operations: Clients["operations"];
  /** About answers that Maelstrom would not count. */
  readonly clientNotes: readonly string[];
  readonly messages: number;
  readonly progress: AnswerVerdict;
  readonly nodeFault: NodeFault | null;
  readonly faults: Readonly<Record<Fault, number>>;
  readonly hardCases: Readonly<Record<HardCase, number>>;
  /** The scenarios that were played, each with the millisecond in which it began. */
  readonly schedule: readonly { readonly scenario: ScenarioName; readonly t: number }[];
  /** True if simulated time stood still, which has ended the run. */
  readonly hasStalled: boolean;
}

/** Short runs keep logs short, so that a follower soon catches up. */
const SCENARIOS_A_RUN = 12;
/** Faults end at half of these, and a node that reaches one floods. They bound memory and disk. */
const MAX_CHARACTERS = 256 * 1024 * 1024;
const MAX_MESSAGES = 500_000;
/** An entry has at least so many characters in the wire trace, however short its author writes it. */
const ENTRY_CHARACTERS = 26;
const FINAL_READS = 50;
const MAX_WAITS_FOR_READS = 10;
const WAKING_MILLISECONDS = 100;

/** Runs a cluster. When it returns, all nodes have ended. */
export function runNodes(options: RunOptions): Promise<RunOutcome> {
  return new Run(options).run();
}

/** Whether it is a vote request that shows a log beyond index 1. A new node cannot have one. */
function campaignsWithEntries(gist: Packet["gist"]): boolean {
  return gist?.kind === "RequestVoteRequest" && gist.logTerm > 0 && gist.index > 1;
}

class Run {
  readonly #options: RunOptions;
  readonly #stage: Stage;
  readonly #clients: Clients;
  /** Null if the election timeout was given, and once it is measured. */
  #meter: TimeoutMeter | null;
  #nodeFault: NodeFault | null = null;
  readonly #schedule: RunOutcome["schedule"][number][] = [];
  #messages = 0;
  #characters = 0;
  #stop: (why: string) => void = () => {};

  constructor(options: RunOptions) {
    this.#options = options;
    const { servers, simulation, initSeconds, faults } = options;
    const start = simulation?.control(options.start) ?? options.start;
    const timers = new Timers(simulation ?? options.clock);
    const random = new Random(options.seed);
    const fail = (fault: NodeFault) => this.#fail(fault);
    const service = options.service?.({ start, faults, timers, random, fail }) ?? null;
    const nodes = new Nodes(servers, {
      start: service?.start ?? start,
      timers,
      initSeconds,
      isClient: (name) => this.#clients.has(name),
      onMessage: (server, envelope, size) => this.#route(server, envelope, size),
      onRestart: (server) => options.log({ t: Math.round(timers.now), server, event: "restarted" }),
      onFault: fail,
    });
    const network = new Network(nodes, timers, random, (packet) => this.#see("received", packet));
    network.onLost = ({ envelope }) => service?.onLost(envelope);
    const observer = new Observer(timers);
    this.#clients = new Clients(random, (envelope) => nodes.deliver(envelope));
    const write = (server: string) => this.#clients.ask(server, "write");
    this.#stage = {
      nodes,
      network,
      observer,
      timers,
      random,
      faults: service?.faults ?? faults,
      service,
      write,
      isQuiet: false,
      snapshotEvery: 0,
    };
    this.#meter = options.electionTimeout === null ? new TimeoutMeter(timers) : null;
    network.timeout = options.electionTimeout ?? 0;
  }

  async run(): Promise<RunOutcome> {
    const { nodes, network, observer, timers } = this.#stage;
    const { signal, simulation } = this.#options;
    const stopped = new Promise<AnswerVerdict>((resolve) => {
      this.#stop = (explanation) => resolve({ verdict: "undecided", explanation });
    });
    const interrupt = () => this.#stop("the run was interrupted");
    signal?.addEventListener("abort", interrupt);
    if (signal?.aborted) interrupt();
    let hasStalled = false;
    const onStall = () => {
      hasStalled = true;
      this.#stop("simulated time stood still");
    };
    let progress: AnswerVerdict;
    try {
      const played = this.#play();
      // The simulation ends first only by an error.
      const simulated = simulation?.run(onStall).then(() => stopped);
      progress = await Promise.race([stopped, played, simulated ?? stopped]);
    } finally {
      signal?.removeEventListener("abort", interrupt);
      timers.stop();
      await Promise.all([this.#stage.service?.stop(), nodes.killAll()]);
    }
    return {
      servers: nodes.names,
      electionTimeout: network.timeout || null,
      history: this.#clients.history,
      served: this.#clients.served,
      operations: this.#clients.operations,
      clientNotes: this.#clients.notes,
      messages: this.#messages,
      progress,
      nodeFault: this.#nodeFault,
      faults: network.counts,
      hardCases: observer.cases,
      schedule: this.#schedule,
      hasStalled,
    };
  }

  /** One run: it waits for progress, plays fault scenarios, and then demands progress again. */
  async #play(): Promise<AnswerVerdict> {
    const stage = this.#stage;
    const { nodes, network, observer, timers } = stage;
    // Without messages, each node times out again and again, which is what the meter measures.
    if (this.#meter !== null) network.blocks = () => true;
    await Promise.all(nodes.names.map((server) => nodes.start(server)));
    if (this.#meter !== null) await this.#measure(this.#meter);
    const first = await awaitProgress(stage, this.#clients, "after the start");
    if (first.verdict !== "holds") return first;

    this.#keepAsking();
    await this.#playScenarios();

    stage.isQuiet = true;
    const progress = await awaitProgress(stage, this.#clients, "after the faults");
    // These reads show a lost write. A slow cluster gets more time for the first answer.
    const { served } = this.#clients;
    this.#clients.readAgain(observer.leader?.server ?? nodes.names[0] ?? "", FINAL_READS);
    let waits = progress.verdict === "holds" ? MAX_WAITS_FOR_READS : 1;
    do await timers.sleep(network.timeout / 2);
    while (--waits > 0 && this.#clients.served === served);
    return progress;
  }

  async #playScenarios(): Promise<void> {
    const stage = this.#stage;
    const { faults, network, timers } = stage;
    const { clock, deadline, servers, scenarios, deck = new ScenarioDeck() } = this.#options;
    for (let count = 0; count < (scenarios?.length ?? SCENARIOS_A_RUN); count++) {
      stage.snapshotEvery = this.#findSnapshotInterval(deck);
      const conditions = { faults, servers, takesSnapshots: stage.snapshotEvery > 0 };
      const possible = SCENARIO_NAMES.filter((name) => !findUnmetNeed(name, conditions));
      const scenario = scenarios?.[count] ?? deck.deal(possible, stage);
      if (!possible.includes(scenario)) continue;
      this.#schedule.push({ scenario, t: Math.round(timers.now) });
      await playScenario(scenario, stage);
      // A run without any fault would pass too easily. So would a part of a given schedule.
      const hadFault = Object.values(network.counts).some((faults) => faults > 0);
      if ((hadFault && !scenarios && clock.now() >= deadline) || this.#fullness > 0.5) break;
    }
  }

  #findSnapshotInterval(deck: ScenarioDeck): number {
    const { service, observer } = this.#stage;
    if (service !== null) return service.takesSnapshots ? 10 : 0;
    const seen = Math.min(deck.leastSnapshotIndex, observer.leastSnapshotIndex);
    deck.leastSnapshotIndex = seen;
    return (
      this.#options.snapshotEvery ??
      (Number.isFinite(seen) ? Math.min(seen, MAX_SNAPSHOT_INTERVAL) : 0)
    );
  }

  async #measure(meter: TimeoutMeter): Promise<void> {
    const { network, nodes, timers } = this.#stage;
    this.#keepAwake();
    const timeout = await meter.measure();
    if (timeout === null) {
      const message = `No node sent a message to another one in ${MEASURING_SECONDS} s. A node must begin an election by itself. If it takes longer, give --election-timeout`;
      this.#fail({ kind: "protocol", server: nodes.names[0] ?? "", message });
      // The run ends before this does.
      await timers.sleep(0);
    }
    this.#meter = null;
    network.timeout = timeout ?? 0;
    network.heal();
  }

  /** Some nodes look at their timers only when a message arrives. Maelstrom's clients never rest. */
  #keepAwake(): void {
    const { nodes, timers } = this.#stage;
    if (this.#meter === null) return;
    for (const server of nodes.names) this.#clients.ask(server, "read");
    timers.after(WAKING_MILLISECONDS, () => this.#keepAwake());
  }

  /** A replaced leader gets requests too, because it may answer them from its old state. */
  #keepAsking(): void {
    const { timers, random, network, observer, nodes, isQuiet } = this.#stage;
    const { leader, formerLeader } = observer;
    const server = random.pick([leader?.server, leader?.server, formerLeader, null]);
    if (!isQuiet) this.#clients.ask(server ?? random.pick(nodes.names));
    const mean = Math.min(Math.max(network.timeout / 10, 10), 125);
    timers.after(random.below(Math.ceil(2 * mean)), () => this.#keepAsking());
  }

  /** The share of MAX_CHARACTERS or MAX_MESSAGES that is used, whichever is larger. */
  get #fullness(): number {
    return Math.max(this.#characters / MAX_CHARACTERS, this.#messages / MAX_MESSAGES);
  }

  /** Passes on what a node has sent: to the clients, or to the network. */
  #route(from: string, envelope: Envelope, size: number): void {
    const { nodes, network, timers } = this.#stage;
    const { dest: to, body } = envelope;
    if (this.#nodeFault !== null) return;
    if (!nodes.names.includes(to)) {
      const fault = this.#clients.answer(envelope);
      if (fault !== null)
        this.#fail({ kind: "protocol", server: from, message: `${from} ${fault}` });
      return;
    }
    const id = ++this.#messages;
    const read = this.#options.dialect.learn(from, to, body);
    const packet = { id, from, to, sentAt: timers.now, envelope, ...read };
    const { gist } = packet;
    // A message counts with its size in the log or in the wire trace, whichever is larger.
    this.#characters += Math.max(size, ENTRY_CHARACTERS * (gist?.entries ?? 0));
    if (this.#fullness > 1) {
      const amount = `${id} messages with ${Math.round(this.#characters / 2 ** 20)} MiB`;
      const message = `the nodes sent ${amount} in one run. The last was ${packet.type} from ${from}`;
      this.#fail({ kind: "NeverFloods", server: from, message });
    } else if (id === 1 && campaignsWithEntries(gist)) {
      const message = `${from} began with the log of an earlier run. Let it store its files in its working folder, or in $LOCKSTEP_NODE_DIR`;
      this.#fail({ kind: "protocol", server: from, message });
    }
    this.#meter?.see({ ...packet, sentAt: this.#stage.service?.senderTime ?? packet.sentAt });
    this.#see("sent", packet);
    this.#stage.service?.onSent(packet);
    network.send(packet);
  }

  #see(event: "sent" | "received", packet: Packet): void {
    const { id, from, to, type, envelope } = packet;
    const [server, peer] = event === "sent" ? [from, to] : [to, from];
    const milliseconds = Math.round(this.#stage.timers.now);
    this.#options.log({ t: milliseconds, server, event, peer, id, type, body: envelope.body });
    this.#stage.observer.see(event, packet);
  }

  #fail(fault: NodeFault): void {
    // A cluster that has served a client knows the protocol. Its runs so far deserve their report.
    const isBug = fault.kind === "protocol" && this.#clients.served > 0;
    this.#nodeFault ??= isBug ? { ...fault, kind: "KeepsProtocol" } : fault;
    this.#stop(`the run ended early, because of ${fault.server}`);
  }
}
