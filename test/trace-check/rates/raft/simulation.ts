/** Runs the servers with three clients, under crashes, partitions, and lost, late and repeated messages. */
import { Random } from "../../../../src/support/random.ts";
import type { Bug, Switches } from "../switches.ts";
import { listDueCalls, receive, runCall } from "./handlers.ts";
import { Server } from "./server.ts";
import { takeRequest } from "./service.ts";
import type { Call, Job, Message, World } from "./types.ts";

const TICKS = 150;
const TICKS_BEFORE_RESUMING = 50;
const TICKS_OF_A_RARE_BUG = 12;

interface Client {
  readonly name: number;
  seq: number;
  job?: Job;
}

export interface Run extends Pick<World, "names" | "voters"> {
  readonly calls: readonly Call[];
}

export function simulate(
  seed: number,
  on: Switches,
  bug: Bug | undefined,
  { isRare, size = on.five ? 5 : on.evenQuorum ? 4 : 3 }: { isRare: boolean; size?: number },
): Run {
  const random = new Random(seed);
  const names = ["n1", "n2", "n3", "n4", "n5"].slice(0, size);
  const voters = on.members ? names.slice(0, 3) : names;
  const world: World = { on, random, names, voters, bug: undefined, now: 0, lastId: 0 };

  let simulation = new Simulation(world);
  if (on.resumed) {
    while (world.now < TICKS_BEFORE_RESUMING) simulation.tick({ mayChangeVoters: false });
    simulation = new Simulation(world, simulation);
  }

  const bugBegins = isRare ? random.between(30, 120) : 0;
  for (let tick = 0; tick < TICKS; tick++) {
    if (tick === bugBegins) world.bug = bug;
    if (isRare && tick === bugBegins + TICKS_OF_A_RARE_BUG) world.bug = undefined;
    simulation.tick({ mayChangeVoters: true });
  }
  return { names, voters, calls: simulation.calls };
}

class Simulation {
  readonly calls: Call[] = [];
  readonly #world: World;
  readonly #servers = new Map<string, Server>();
  readonly #clients: Client[];
  #network: { message: Message; dueAt: number }[] = [];
  /** One side of the partition. */
  #cutOff: readonly string[] = [];

  /** @param before an earlier run, whose disks the servers begin with */
  constructor(world: World, before?: Simulation) {
    this.#world = world;
    this.#clients = [1, 2, 3].map((number) => ({ name: world.now + number, seq: 0 }));
    for (const name of world.names) {
      const server = new Server(world, name, before ? before.#servers.get(name) : undefined);
      this.#servers.set(name, server);
      if (before) this.#call(server, { initial: true });
    }
  }

  tick(options: { mayChangeVoters: boolean }): void {
    const { random } = this.#world;
    if (random.happens(40)) this.#changePartition();
    this.#deliver();

    for (const server of this.#servers.values()) {
      if (server.downUntil !== undefined) this.#restartIfDue(server);
      else if (random.happens(server.leader === null ? 15 : 6))
        server.downUntil = this.#world.now + random.between(1, random.pick([1, 20]));
      else for (const body of listDueCalls(server, options)) this.#call(server, {}, body);
    }

    for (const client of this.#clients) if (random.happens(150)) this.#runClient(client);
    this.#world.now++;
  }

  #call(server: Server, cause: Partial<Call>, body?: () => void): void {
    const { random, now } = this.#world;
    const call = runCall(server, cause, body);
    this.calls.push(call);

    for (const message of call.sent) {
      if (random.happens(50)) continue;
      const copies = message.type !== "Forward" && random.happens(50) ? 2 : 1;
      for (let copy = 0; copy < copies; copy++)
        this.#network.push({
          message,
          dueAt: now + random.between(1, random.happens(70) ? 25 : 2),
        });
    }
  }

  #changePartition(): void {
    const { random, names } = this.#world;
    const heals = this.#cutOff.length > 0 && random.happens(600);
    this.#cutOff = heals
      ? []
      : names.filter((it) => random.happens(this.#servers.get(it)?.leads ? 700 : 150));
  }

  #deliver(): void {
    const { now } = this.#world;
    const due = this.#network.filter(({ dueAt }) => dueAt <= now);
    this.#network = this.#network.filter(({ dueAt }) => dueAt > now);

    for (const { message } of due) {
      const server = this.#servers.get(message.to) as Server;
      const isConnected = this.#cutOff.includes(message.from) === this.#cutOff.includes(message.to);
      if (isConnected && server.downUntil === undefined)
        this.#call(server, { received: message }, () => receive(server, message));
    }
  }

  #restartIfDue(crashed: Server): void {
    if (this.#world.now !== crashed.downUntil) return;
    const server = new Server(this.#world, crashed.name, crashed);
    this.#servers.set(server.name, server);
    this.#call(server, { restarted: true });
  }

  #runClient(client: Client): void {
    const { on, random, now } = this.#world;
    const open = client.job?.isDone ? undefined : client.job;
    const up = [...this.#servers.values()].filter(({ downUntil }) => downUntil === undefined);
    if (up.length === 0 || (open && now < open.retryAt)) return;

    const job = open && on.retries ? open : this.#createJob(client);
    client.job = job;
    job.retryAt = now + 10;

    const leaders = up.filter(({ leads }) => leads);
    const server = random.pick(leaders.length > 0 && random.happens(750) ? leaders : up);
    // A serial number marks a retry, so each attempt may have an id of its own.
    const request = { job, id: job.command?.seq ? `r${++this.#world.lastId}` : job.id };
    this.#call(server, { asked: [request] }, () => takeRequest(server, request));
  }

  #createJob(client: Client): Job {
    const { on, random } = this.#world;
    const number = ++this.#world.lastId;
    const value = on.equalCommands ? random.between(1, 2) : 100 + number;
    const command = {
      op: "add",
      value,
      ...(on.sessions && { client: client.name, seq: ++client.seq }),
    } as const;
    return {
      id: `r${number}`,
      command: on.reads && random.happens(400) ? undefined : command,
      retryAt: 0,
      isDone: false,
    };
  }
}
