/** The plan of one run. It gives the steps, and takes what the servers do. It reads no file. */
import { Random, scatter } from "../../support/random.ts";
import type { Settings } from "../settings.ts";
import { Cluster, type Step, type Steps } from "./cluster.ts";
import { Disks } from "./disks.ts";
import { ASKS, chooseAsking, followSender } from "./elections.ts";
import { disturbNetwork, makeFaults } from "./faults.ts";
import { isLeaders, type Message } from "./message.ts";
import { Pace } from "./pace.ts";
import { findCommitted } from "./quorums.ts";
import type { Rates } from "./rates.ts";
import { Recorder } from "./recorder.ts";
import { Recovery, type Setback } from "./recovery.ts";
import { Replay } from "./replay.ts";
import type { Server } from "./server.ts";
import { isHasty, STARVED } from "./stalls.ts";
import { type Item, type LinkChange, type Shape, toLink } from "./tape.ts";
import { describeChange } from "./tape-text.ts";

/** What happens to a write: it fails, or it comes after so many waits. */
const FAILS = -1;
/** After so many seconds, faults end if the terms race ahead of the waits. */
const HASTY_SECONDS = 45;

export interface PlanOptions {
  /** It chooses the faults, and those of the calm phases. */
  readonly seed: number;
  readonly settings: Settings;
  readonly shape: Shape;
  /** They replace those that the seed chooses. */
  readonly rates?: Rates | undefined;
  /** They replace the plan's own faults. */
  readonly items?: readonly Item[] | undefined;
  /** Writes a line into the run's steps. */
  readonly note: (text: string) => void;
  readonly countLines: () => number;
  /** The machine's clock. It decides only how patient the plan is. */
  readonly readSeconds: () => number;
}

export class Plan {
  readonly cluster: Cluster;
  readonly recovery: Recovery;
  readonly recorder: Recorder;
  readonly pace = new Pace();
  /** Why the run has not recovered. It is set before the last steps. */
  setback: Setback;
  hasRecovered = false;
  /** Whether only the last stops are left. */
  isEnding = false;
  readonly #options: PlanOptions;
  readonly #disks: Disks;
  readonly #began: number;
  readonly #leaders = new Map<number, Server>();
  /** Undefined if the plan makes its own faults. */
  readonly replay: Replay | undefined;
  #steps: Steps;
  #favourite: Server | undefined;

  constructor(options: PlanOptions) {
    const { seed, settings, shape, note, readSeconds } = options;
    this.#options = options;
    this.cluster = new Cluster(seed, settings, note, shape);
    Object.assign(this.cluster.rates, options.rates);
    this.recorder = new Recorder(this.cluster.network);
    this.recovery = new Recovery(this.cluster, readSeconds);
    this.#disks = new Disks(this.cluster);
    this.replay = options.items && new Replay(this.cluster, this.#disks, options.items);
    this.#began = readSeconds();
    this.#steps = settings.isOnlyNetwork ? disturbNetwork(this.cluster) : this.#play();
  }

  /** The next step, when the test has finished the last. Undefined at the end. */
  next(): Step | undefined {
    const { cluster, recorder } = this;
    const { network, settings } = cluster;
    recorder.endStep();
    network.fates.clear();
    if (cluster.isOffered("members"))
      cluster.effects.noteVoters(findCommitted(cluster), cluster.servers);
    if (this.#isStarving()) this.#starve();

    const step = this.#steps.next().value ?? undefined;
    if (!this.#isReplaying) {
      network.drawFates();
      this.#disks.chooseAims();
    }
    if (network.repeatsSomething) cluster.requests.noteRepeat();
    const changes = this.#publish();
    if (step !== undefined && network.isFaulty && !settings.isOnlyNetwork)
      this.#record(changes, step);
    return step;
  }

  /** Leaves out all further steps but the stops. */
  abandon(): void {
    if (this.isEnding) return;
    this.cluster.network.isFaulty = false;
    this.isEnding = true;
    this.#steps = this.#stopAll();
  }

  /** Leaves out all further faults. */
  endFaults(): void {
    this.cluster.faultsEnd = 0;
  }

  /** All that a client needs until its next question, as the fields of a line. */
  writeState(): string {
    const { cluster } = this;
    let text = `${cluster.now + cluster.network.skipped}`;
    for (const server of cluster.servers) {
      // A replay must see each election at once.
      const asks = this.#isReplaying ? ASKS.always : chooseAsking(cluster, server);
      text += `\t${asks}\t${Number(server.isReachable)}\t${this.#disks.findWrite(server)}`;
    }
    return text + cluster.network.writeFates();
  }

  /** Decides on a write that a server has asked about: -1 if it fails, or else the waits before it. */
  decideWrite(server: Server, may: { fail: boolean; wait: boolean }): number {
    if (server.hasCrashed) return FAILS;
    const write = this.#disks.numberWrite(server);
    const fault = this.#disks.decide(server, may);
    if (fault === undefined) return 0;
    this.recorder.add({
      kind: "write",
      server: server.number,
      write,
      fault,
      changes: this.#publish(),
    });
    return typeof fault === "number" ? fault : FAILS;
  }

  /** @param isAsked whether the client waits, so that a fault can still meet this message */
  noteSent(server: Server, message: Message, isAsked: boolean): void {
    const { cluster, recorder } = this;
    const { logs, network, now } = cluster;
    if (message.kind === "entries") this.#noteAppended(server, message);
    if (message.kind === "snapshot") logs.addSnapshot(message);
    if (message.kind === "reply") server.replies++;
    cluster.usesChunks ||= message.isLastChunk === false;
    server.disk.writes = 0;
    noteEntries(server, message);
    this.pace.noteSent(server, message, now);

    const kind = followSender(cluster, server, message);
    const changes = kind !== undefined && isAsked ? this.#publish() : [];
    // A campaign that has changed nothing would only lengthen the tape.
    if (kind === "leads" || (kind !== undefined && changes.length > 0))
      recorder.add({ kind, server: server.number, changes });
    this.recovery.calm.watch?.noteSent(server, message);

    const peer = cluster.servers.find(({ name }) => name === message.peer);
    if (peer === undefined) return;
    if (network.isFaulty) recorder.noteSent(toLink(server.number, peer.number));
    cluster.effects.noteSent(server, peer, message, now, network.isCut(server, peer));
  }

  noteReceived(server: Server, message: Message): void {
    if (message.kind === "campaign" || isLeaders(message))
      server.disk.noteAsked(message.peer, message.term);
    noteEntries(server, message);
    this.pace.noteReceived(server, message, this.cluster.now);
    this.cluster.effects.noteReceived(server, message);
    this.recovery.calm.watch?.noteReceived(server, message);
  }

  noteApplied(server: Server, index: number, command: unknown): void {
    const { logs, requests, effects, leader } = this.cluster;
    this.recovery.calm.noteApplied(server, index);
    server.applied = Math.max(server.applied, index);
    logs.everCommitted = Math.max(logs.everCommitted, index);
    requests.noteApplied(index, command, leader);
    effects.noteApplied(server, index);
  }

  noteStored(server: Server, changes: unknown): void {
    this.#disks.noteStored(server, changes);
  }

  /** The time in which a process starts is no stall, and no part of its first timeout. */
  noteJoined(server: Server): void {
    server.heardAt = this.cluster.now;
    this.recovery.calm.watch?.noteProgress();
  }

  get #isReplaying(): boolean {
    return this.replay !== undefined && this.cluster.network.isFaulty;
  }

  *#play(): Steps {
    const { cluster } = this;
    const { seed, countLines } = this.#options;
    if (this.replay === undefined) {
      yield* cluster.start(cluster.servers);
      yield* makeFaults(cluster);
    } else yield* this.replay.steps();

    // A replay has drawn other numbers so far, and must have the same calm phases.
    cluster.random = new Random(scatter(seed, 3));
    this.recorder.endFaults(countLines());
    this.setback = yield* this.recovery.steps();
    this.hasRecovered = this.setback === undefined;
    this.isEnding = true;
    yield* this.#stopAll();
  }

  *#stopAll(): Steps {
    const { cluster } = this;
    cluster.scenario = undefined;
    if (!this.hasRecovered) for (const server of cluster.servers) server.awaitedSince = undefined;
    yield* cluster.stop(cluster.servers);
  }

  #noteAppended(leader: Server, message: Message): void {
    const { logs, requests } = this.cluster;
    this.#leaders.set(message.term, leader);
    for (const { term, command } of logs.add(message))
      requests.noteAppended(command, this.#leaders.get(term));
  }

  #isStarving(): boolean {
    const { network, servers, now, settings } = this.cluster;
    if (!network.isFaulty || settings.isOnlyNetwork) return false;
    const seconds = this.#options.readSeconds() - this.#began;
    return seconds > HASTY_SECONDS && isHasty(now, Math.max(...servers.map(({ term }) => term)));
  }

  #starve(): void {
    this.setback = STARVED;
    this.abandon();
  }

  #publish(): readonly LinkChange[] {
    const { network, servers, note } = this.cluster;
    const changes = network.publish();
    for (const change of changes)
      note(
        describeChange(
          change,
          servers.map(({ name }) => name),
        ),
      );
    return changes;
  }

  #record(changes: readonly LinkChange[], { kind, server, member, command }: Step): void {
    const { recorder } = this;
    const favourite = this.cluster.scenario?.favourite;
    recorder.add(...changes);
    if (favourite !== this.#favourite) recorder.add({ kind: "favour", server: favourite?.number });
    this.#favourite = favourite;
    const item = { kind, server: server?.number, member: member?.number, command };
    recorder.beginStep(item, this.#options.countLines());
  }
}

function noteEntries(server: Server, { index, entries }: Message): void {
  for (const [offset, { term }] of entries.entries()) server.entries.set(index + 1 + offset, term);
}
