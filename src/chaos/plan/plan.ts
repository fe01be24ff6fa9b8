/** The plan of one run. It gives the steps, and takes what the servers do. It reads no file. */
import type { Settings } from "../settings.ts";
import { Cluster, type Step, type Steps } from "./cluster.ts";
import { Disks } from "./disks.ts";
import { chooseAsking, followSender } from "./elections.ts";
import { disturbNetwork, makeFaults } from "./faults.ts";
import type { Message } from "./message.ts";
import { Recovery, type Setback } from "./recovery.ts";
import type { Server } from "./server.ts";

/** In waits: how long the last reads may take. */
const LAST_READS = 10;

export interface PlanOptions {
  readonly seed: number;
  readonly settings: Settings;
  /** Writes a line into the run's steps. */
  readonly note: (text: string) => void;
  /** The machine's clock. It only makes the plan more patient with a stall. */
  readonly readSeconds: () => number;
}

export class Plan {
  readonly cluster: Cluster;
  readonly disks: Disks;
  /** Why the run has not recovered. It is set before the last steps. */
  setback: Setback;
  hasRecovered = false;
  /** Whether the test has asked for a fate. Without faults, progress says nothing. */
  usesNetwork = false;
  readonly #recovery: Recovery;
  #steps: Steps;

  constructor({ seed, settings, note, readSeconds }: PlanOptions) {
    this.cluster = new Cluster(seed, settings, note);
    this.disks = new Disks(this.cluster);
    this.#recovery = new Recovery(this.cluster, readSeconds);
    this.#steps = settings.isOnlyNetwork ? disturbNetwork(this.cluster) : this.#play();
  }

  /** The next step, when the test has finished the last. Undefined at the end. */
  next(): Step | undefined {
    return this.#steps.next().value ?? undefined;
  }

  /** Leaves out all further steps but the stops, because the run is red already. */
  abandon(): void {
    const { cluster } = this;
    cluster.network.isFaulty = false;
    this.#steps = cluster.stop(cluster.servers);
  }

  /** All that a client needs until its next question, as the fields of a line. */
  writeState(): string {
    const { cluster, disks } = this;
    let text = `${cluster.now + cluster.network.skipped}`;
    for (const server of cluster.servers)
      text += `\t${chooseAsking(cluster, server)}\t${Number(server.isReachable)}\t${disks.aim(server)}`;
    return text + cluster.network.writeFates();
  }

  noteSent(server: Server, message: Message): void {
    if (message.kind === "entries") this.cluster.logs.add(message);
    noteEntries(server, message);
    followSender(this.cluster, server, message);
    this.#recovery.watch?.noteSent(server, message);
  }

  noteReceived(server: Server, message: Message): void {
    noteEntries(server, message);
    this.#recovery.watch?.noteReceived(server, message);
  }

  noteApplied(server: Server, index: number): void {
    this.#recovery.noteApplied(server, index);
    server.applied = Math.max(server.applied, index);
  }

  /** Takes the state that an inspection has shown. */
  noteState(server: Server, state: readonly string[]): void {
    server.shown = state.reduce((newest, id) => Math.max(newest, Number(id.slice(1)) || 0), 0);
  }

  /** The time in which a process starts is no stall. */
  noteJoined(): void {
    this.#recovery.watch?.noteProgress();
  }

  *#play(): Steps {
    const { cluster } = this;
    yield* cluster.start(cluster.servers);
    yield* makeFaults(cluster);
    if (this.usesNetwork) {
      this.setback = yield* this.#recovery.steps();
      this.hasRecovered = this.setback === undefined;
    }
    if (this.hasRecovered) yield* this.#readAll();
    cluster.network.isFaulty = false;
    yield* cluster.stop(cluster.servers);
  }

  /** A last read must show each acknowledged command. */
  *#readAll(): Steps {
    const { cluster } = this;
    for (const server of cluster.servers) yield* cluster.ask("inspect", server);
    if (!cluster.isOffered("read")) return;
    yield* cluster.ask("read", cluster.leader);
    for (let left = LAST_READS; left > 0; left--) yield* cluster.wait();
  }
}

function noteEntries(server: Server, { index, entries }: Message): void {
  for (const [offset, { term }] of entries.entries()) server.entries.set(index + 1 + offset, term);
}
