/** All that the parts of the plan share in one run, and the single steps that they take. */
import { Random, scatter } from "../../support/random.ts";
import type { Offer, Settings } from "../settings.ts";
import { Logs } from "./logs.ts";
import { Network } from "./network.ts";
import { chooseRates, happens, type Rates } from "./rates.ts";
import { Server } from "./server.ts";

/** What the test does next. docs/chaos.md explains the kinds. */
export interface Step {
  readonly kind:
    | "start"
    | "stop"
    | "propose"
    | "wait"
    | "add"
    | "remove"
    | Exclude<Offer, "members" | "alone" | "retry">;
  readonly server?: Server;
  /** Of a proposal, or the id of a read or an inspection. */
  readonly command?: string;
  readonly member?: Server;
}

/** It goes on when the test has finished the step that it has given. */
export type Steps<Result = void> = Generator<Step, Result>;

/** A scenario steers the elections while it lasts. */
export interface Scenario {
  /** Only this server's campaigns are heard. */
  favourite?: Server | undefined;
  /** Called at a new leader's first request, before that request meets the network. */
  onLeader?: (() => void) | undefined;
}

const ID_PREFIXES = { propose: "c", read: "r", inspect: "i" } as const;

export class Cluster {
  readonly settings: Settings;
  readonly servers: readonly Server[];
  readonly rates: Rates;
  readonly network: Network;
  readonly logs = new Logs();
  /** Writes a line into the run's steps. */
  readonly note: (text: string) => void;
  /** For the steps. Threads decide the order of messages and writes, so those draw from `chance`. */
  readonly random: Random;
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
  /** Whether the next new leader, and the next new candidate, is cut off. Only then must a server ask. */
  readonly aims = { ambush: false, contest: false };
  /** How many requests the clients have made. The id of each ends in its number. */
  requests = 0;

  constructor(seed: number, settings: Settings, note: (text: string) => void) {
    const { names, isOrdered, isOnlyNetwork } = settings;
    const count = isOnlyNetwork ? names.length : countServers(seed);
    this.settings = settings;
    this.note = note;
    this.servers = names.slice(0, count).map((name, number) => new Server(name, number));
    this.random = new Random(seed);
    this.chance = new Random(scatter(seed, 1));
    this.rates = chooseRates(this.random, isOrdered);
    const { servers, rates } = this;
    const random = new Random(scatter(seed, 2));
    this.network = new Network({ servers, isOrdered, rates, random, note });
    this.leader = this.random.pick(servers);
    this.previousLeader = this.leader;
  }

  /** Whether the test can take this step. */
  isOffered(offer: Offer): boolean {
    return this.settings.offers.includes(offer);
  }

  /** All servers but these. */
  others(...those: readonly Server[]): Server[] {
    return this.servers.filter((server) => !those.includes(server));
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

  /** Gives a server a request of a client, if it runs, and if the test can take that step. */
  *ask(kind: keyof typeof ID_PREFIXES, server: Server): Steps {
    if (!server.runs || (kind !== "propose" && !this.isOffered(kind))) return;
    yield { kind, server, command: `${ID_PREFIXES[kind]}${++this.requests}` };
  }

  *wait(): Steps {
    yield* this.restart(this.servers.filter(({ runs, hasCrashed }) => runs && hasCrashed));
    this.now++;
    yield { kind: "wait" };
  }

  /** Starts those that do not run. */
  *start(servers: readonly Server[]): Steps {
    for (const server of servers.filter(({ runs }) => !runs)) {
      Object.assign(server, { runs: true, isUnplugged: false, role: "follower", applied: -1 });
      server.hasCrashed = false;
      server.starts++;
      yield* this.#change({ kind: "start", server });
    }
  }

  /** Stops those that run. If one loses its power, all do, because only then a write is lost everywhere. */
  *stop(servers: readonly Server[]): Steps {
    const running = servers.filter(({ runs }) => runs);
    const mayUnplug = running.length > 0 && this.network.isFaulty && this.isOffered("unplug");
    const isUnplugged = mayUnplug && happens(this.random, this.rates.unplug);
    // No message may make a server flush while it waits for its turn.
    for (const server of running) server.isChanging = isUnplugged;
    for (const server of running) {
      server.runs = false;
      server.isUnplugged = isUnplugged;
      yield* this.#change({ kind: isUnplugged ? "unplug" : "stop", server });
    }
  }

  *restart(servers: readonly Server[]): Steps {
    yield* this.stop(servers);
    yield* this.start(servers);
  }

  *#change(step: Step & { readonly server: Server }): Steps {
    step.server.isChanging = true;
    yield step;
    step.server.isChanging = false;
  }
}

/** The seeds 1, 2 and 3 have three, four and five servers, and so on. */
export function countServers(seed: number): number {
  return 3 + ((seed - 1) % 3);
}
