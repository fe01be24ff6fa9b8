/** All that the parts of the plan share in one run, and the single steps that they take. */
import type { ChangeKind, RequestKind } from "../../../trace-check/index.ts";
import { Random, scatter } from "../../support/random.ts";
import type { Offer, Settings } from "../settings.ts";
import { Effects } from "./effects.ts";
import { Logs } from "./logs.ts";
import type { Members } from "./message.ts";
import { Network } from "./network.ts";
import { chooseRates, happens, type Rates } from "./rates.ts";
import { type Request, Requests } from "./requests.ts";
import { Server } from "./server.ts";
import type { Shape, StepKind } from "./tape.ts";

/** What the test does next. */
export interface Step {
  readonly kind: StepKind;
  readonly server?: Server;
  /** Of a proposal, or the id of another request. */
  readonly command?: string;
  readonly member?: Server;
  /** Whether an earlier proposal had the same command. */
  readonly isRetry?: boolean;
}

/** It goes on when the test has finished the step that it has given. */
export type Steps<Result = void> = Generator<Step, Result>;

/** A scenario steers the run while it lasts. It hears of each message before that meets the network. */
export interface Scenario {
  /** Only this server's campaigns are heard. */
  favourite?: Server | undefined;
  /** This server crashes as soon as its disk is doubtful. */
  doubter?: Server | undefined;
  /** The first campaign for a term. */
  campaigns?: ((candidate: Server) => void) | undefined;
  /** A new leader's first request. */
  leads?: ((leader: Server) => void) | undefined;
  /** Each message of a snapshot. */
  snapshots?: ((leader: Server, follower: Server | undefined) => void) | undefined;
}

/** How long the faults of a run last. */
const FAULTY_WAITS = 400;

export class Cluster {
  readonly settings: Settings;
  readonly servers: readonly Server[];
  /** The first configuration. */
  readonly founders: Members;
  readonly rates: Rates;
  readonly network: Network;
  readonly logs = new Logs();
  readonly requests = new Requests();
  readonly effects = new Effects();
  /** Writes a line into the run's steps. */
  readonly note: (text: string) => void;
  /** For the steps. Threads decide the order of messages and writes, so those draw from `chance`. */
  random: Random;
  readonly chance: Random;

  /** The number of waits so far. Ten of them are one election timeout. */
  now = 0;
  /** The sender of the request with the highest term, and that term. */
  leader: Server;
  leaderTerm = -1;
  previousLeader: Server;
  /** When the present fault ends. */
  phaseEnd = 20;
  /** How many commands, and how many reads, the leader gets before its next waits. */
  burst = 0;
  readBurst = 0;
  scenario: Scenario | undefined;
  /** A message or a write has begun this scenario, and its steps come next. */
  sequel: ((scenario: Scenario) => Steps) | undefined;
  /** Whether the next new leader, and the next new candidate, is cut off. Only then must a server ask. */
  readonly aims = { ambush: false, contest: false };
  usesPreVotes = false;
  usesChunks = false;
  /** When the faults end. */
  faultsEnd = FAULTY_WAITS;
  /** No step removes these two, because a Raft may be unable to lead alone. */
  anchors: readonly Server[];

  constructor(
    seed: number,
    settings: Settings,
    note: (text: string) => void,
    shape = chooseShape(seed, settings),
  ) {
    const { names, isOrdered } = settings;
    this.settings = settings;
    this.note = note;
    this.servers = names.slice(0, shape.count).map((name, number) => new Server(name, number));
    const voters = settings.voters ?? names.slice(0, shape.voters);
    this.founders = { sets: [voters], all: voters };
    this.random = new Random(seed);
    this.chance = new Random(scatter(seed, 1));
    this.rates = chooseRates(this.random, isOrdered);
    const { servers, rates } = this;
    this.network = new Network({ servers, isOrdered, rates, random: new Random(scatter(seed, 2)) });
    this.leader = this.random.pick(servers.slice(0, shape.voters));
    this.previousLeader = this.leader;
    this.anchors = servers.slice(0, 2);
  }

  get hasFaultsLeft(): boolean {
    return this.now < this.faultsEnd;
  }

  /** Whether the test can take this step. */
  isOffered(offer: Offer): boolean {
    return this.settings.offers.includes(offer);
  }

  /** All servers but these. */
  others(...those: readonly Server[]): Server[] {
    return this.servers.filter((server) => !those.includes(server));
  }

  /** The servers with these names. */
  named(names: readonly string[]): Server[] {
    return this.servers.filter(({ name }) => names.includes(name));
  }

  /** The leader as often as all servers together. */
  chooseServer(): Server {
    return happens(this.random, 50) ? this.leader : this.random.pick(this.servers);
  }

  /** Ends a server at once. The plan restarts it before the next wait. */
  crash(server: Server): void {
    if (!server.isReachable) return;
    server.hasCrashed = true;
    this.note(`crash ${server.name}`);
  }

  /**
   * Gives a server a request of a client, if it runs, and if the test can take that step.
   *
   * @param id by default a new one. That of an earlier proposal makes it a retry.
   */
  *ask(kind: RequestKind, server: Server, id?: string): Steps<Request | undefined> {
    if (!server.runs || (kind !== "propose" && !this.isOffered(kind))) return undefined;
    const request = this.requests.open(kind, server, this, id);
    yield { kind, server, command: request.id, isRetry: request.tries > 1 };
    return request;
  }

  /** Asks a server to add or to remove a voter. */
  *change(kind: ChangeKind, server: Server, member: Server, id?: string): Steps {
    if (!server.runs) return;
    member.isRemoved = kind === "remove";
    member.wasRemoved ||= member.isRemoved;
    member.wasAdded ||= !member.isRemoved;
    yield { kind, server, member, command: this.requests.open(kind, server, this, id).id };
  }

  *compact(server: Server): Steps {
    if (!server.runs || !this.isOffered("compact")) return;
    this.effects.noteCompact(server, this.now);
    yield { kind: "compact", server };
  }

  *wait(): Steps {
    yield* this.restart(this.servers.filter(({ runs, hasCrashed }) => runs && hasCrashed));
    yield* this.#pass();
  }

  /** Starts those that do not run. */
  *start(servers: readonly Server[]): Steps {
    for (const server of servers.filter(({ runs }) => !runs)) {
      this.effects.noteStart(server, this.now);
      server.begin(this.now);
      yield* this.#change({ kind: "start", server });
    }
  }

  /** Stops those that run. If one loses its power, all do, because only then a write is lost everywhere. */
  *stop(servers: readonly Server[], kind?: "stop" | "unplug"): Steps {
    const running = servers.filter(({ runs }) => runs);
    // A process that has failed at its start would be replaced, and nobody would know.
    while (running.some(({ isAwaited }) => isAwaited)) yield* this.#pass();

    const mayUnplug = running.length > 0 && this.network.isFaulty && this.isOffered("unplug");
    const isUnplugged = kind
      ? kind === "unplug"
      : mayUnplug && happens(this.random, this.rates.unplug);
    // No message may make a server flush while it waits for its turn.
    for (const server of running) server.isChanging = isUnplugged;
    for (const server of running) {
      this.effects.noteStop(server, this.now, this.network.isFaulty);
      Object.assign(server, { runs: false, isUnplugged, stoppedAt: this.now });
      yield* this.#change({ kind: isUnplugged ? "unplug" : "stop", server });
    }
  }

  *restart(servers: readonly Server[]): Steps {
    yield* this.stop(servers);
    yield* this.start(servers);
  }

  *#pass(): Steps {
    this.now++;
    yield { kind: "wait" };
  }

  *#change(step: Step & { readonly server: Server }): Steps {
    step.server.isChanging = true;
    yield step;
    step.server.isChanging = false;
  }
}

/** Of each so many seeds, one has a single server, and one a cluster that grows from one voter. */
const ALONE = { period: 7, single: 4, grows: 6 };

/** The seeds 1, 2 and 3 have three, four and five servers, and so on. */
export function chooseShape(seed: number, { offers, names, isOnlyNetwork }: Settings): Shape {
  const count = isOnlyNetwork ? names.length : 3 + ((seed - 1) % 3);
  const turn = offers.includes("alone") ? seed % ALONE.period : undefined;
  if (turn === ALONE.single) return { count: 1, voters: 1 };
  return { count, voters: turn === ALONE.grows && offers.includes("members") ? 1 : count };
}
