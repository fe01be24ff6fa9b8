/** Planned work on a healthy cluster: no write may fail, and writes pause only briefly. */

import { encodeCommand } from "../../../store/index.ts";
import { ClientError, ClusterClient } from "../../client/index.ts";
import { addressesOf, Computer, type Flags } from "../computer.ts";
import { asFounders, type Operator } from "../operator.ts";
import type { Task } from "./task.ts";

/** The longest time without an acknowledged write. src/fuzz/DECISIONS.md states these. */
const PAUSES = {
  "a rolling restart": { roundTrips: 8, flushes: 8 },
  "a handover": { roundTrips: 8, flushes: 8 },
  "a change of the members": { roundTrips: 8, flushes: 8 },
  "a snapshot": { roundTrips: 3, flushes: 4 },
} as const;

type Work = keyof typeof PAUSES;

/** The longest rest of each client between its writes, in milliseconds. */
const RESTS = [0, 5, 5, 300, 300, 300];

/** These write only just when a server has stopped. They miss the handover, so they still ask that server. */
const LATE_CLIENTS = 4;

/** Longer than any allowed pause. */
const CURSOR_MILLISECONDS = 700;

class PlannedWork {
  readonly #operator: Operator;
  readonly #flushMilliseconds: number;
  readonly #lateClients: (() => void)[] = [];
  #servers = 0;
  #writes = 0;
  /** Null before the first work. */
  #work: Work | null = null;
  #acknowledgedAt = 0;
  #isOver = false;

  constructor(operator: Operator) {
    const { random, network } = operator.world;
    this.#operator = operator;
    this.#flushMilliseconds = random.pick([1, 5, 15]);
    network.delay = random.pick([5, 10, 20]);
  }

  async run(): Promise<void> {
    const { world } = this.#operator;
    await this.#foundCluster();
    this.#countLateRequests();
    const untilStop = () =>
      new Promise<void>((resolve) => this.#lateClients.push(resolve)).then(() => world.pause(0, 2));
    const writers = [
      ...RESTS.map((longest) => this.#write(() => world.pause(0, longest))),
      ...Array.from({ length: LATE_CLIENTS }, () => this.#write(untilStop)),
    ];
    await world.clock.sleep(Math.max(...RESTS));

    const acts: Record<Work, () => Promise<unknown>> = {
      "a rolling restart": () => this.#restartAll(),
      "a handover": () => this.#handOver(),
      "a change of the members": () => this.#replaceVoter(),
      "a snapshot": () => this.#takeSnapshots(),
    };
    for (const work of world.random.shuffled(Object.keys(acts) as Work[])) {
      world.narrate(`${work} begins`);
      world.countFault(`planned work: ${work}`);
      this.#work = work;
      await acts[work]();
      await this.#settle();
    }
    this.#isOver = true;
    this.#wakeLateClients();
    await Promise.all(writers);
  }

  /** The earlier tasks may have left slow disks and odd settings, so it is a new cluster. */
  async #foundCluster(): Promise<void> {
    const operator = this.#operator;
    const { flags } = operator.members[0] as Computer;
    const length = Math.max(3, operator.members.length);
    const founders = Array.from({ length }, () => this.#newComputer(flags));
    operator.members = asFounders(founders);
    operator.killOthers();
    operator.clients.acknowledged = [];
    await Promise.all(founders.map((computer) => computer.start()));
    await operator.expectService();
  }

  #newComputer({ cluster }: Flags): Computer {
    const operator = this.#operator;
    const flags = { cluster, servers: {}, joins: true };
    const computer = new Computer(
      operator.world,
      `p${++this.#servers}`,
      operator.newAddress(),
      flags,
    );
    computer.disk.flushMilliseconds = this.#flushMilliseconds;
    computer.limits = { snapshotBytes: 100_000 };
    computer.cursorMilliseconds = 0;
    return computer;
  }

  /** Without such requests, a stop that just closes its connections would pass. */
  #countLateRequests(): void {
    const { world } = this.#operator;
    world.network.filter = (bytes, from, to) => {
      const target = this.#operator.members.find(({ process }) => process === to);
      if (from === world.clock.outside && target !== undefined && hasStopped(target))
        world.countFault("planned work: a client sends to a server that has stopped");
      return bytes;
    };
  }

  /** This client has no session, so it cannot repeat a write whose outcome is unknown. */
  async #write(rest: () => Promise<void>): Promise<void> {
    const { world, clients, members } = this.#operator;
    const client = new ClusterClient({ servers: addressesOf(world.random.shuffled(members)) });
    while (!this.#isOver) {
      const key = `planned ${this.#writes++}`;
      try {
        await client.propose(encodeCommand({ operation: { type: "put", key, value: key } }));
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        world.fail("PlannedWorkFailsNoWrite", `${this.#work} fails a write: ${error.message}`);
        break;
      }
      clients.acknowledged.push(key);
      clients.answered++;
      this.#endPause();
      if (!this.#isOver) await rest();
    }
    client.close();
  }

  #endPause(): void {
    const { world } = this.#operator;
    const pause = Math.round(world.clock.now - this.#acknowledgedAt);
    this.#acknowledgedAt = world.clock.now;
    if (this.#work === null || this.#isOver) return;

    const { roundTrips, flushes } = PAUSES[this.#work];
    const limit = roundTrips * 2 * world.network.delay + flushes * this.#flushMilliseconds;
    if (pause <= limit) return;
    const what = `${this.#work} pauses writes for ${pause} ms, but ${roundTrips} round trips and ${flushes} flushes take at most ${limit} ms`;
    world.fail("PlannedWorkFailsNoWrite", what);
  }

  /** Waits as the manual says: until each server is ready. Then a pause must have ended too. */
  async #settle(): Promise<void> {
    const { world, members } = this.#operator;
    const isReady = ({ server }: Computer) => {
      const { knownLeader = null, notReady } = server?.status() ?? {};
      return knownLeader !== null && notReady === undefined;
    };
    await world.retry("a server is not ready", async () => members.every(isReady));
    const readyAt = world.clock.now;
    await world.retry("no write is acknowledged", async () => this.#acknowledgedAt > readyAt);
  }

  #wakeLateClients(count = LATE_CLIENTS): void {
    for (const wake of this.#lateClients.splice(0, count)) wake();
  }

  async #stop(computer: Computer): Promise<void> {
    const stopped = computer.stop();
    while (computer.server !== null && !hasStopped(computer))
      await this.#operator.world.clock.sleep(1);
    // The others write when the process ends, so a stop cannot pass by just waiting longer.
    this.#wakeLateClients(LATE_CLIENTS / 2);
    await stopped;
    this.#wakeLateClients();
  }

  async #restartAll(): Promise<void> {
    const { world, members } = this.#operator;
    for (const computer of world.random.shuffled(members)) {
      world.narrate(`${computer.id} is stopped and started`);
      await this.#stop(computer);
      await world.pause(0, 200);
      await computer.start();
      await this.#settle();
    }
  }

  async #handOver(): Promise<void> {
    const { world, members } = this.#operator;
    const followers = members.filter(({ server }) => server?.status().role !== "Leader");
    const to = world.random.happens(500) ? world.random.pick(followers).id : undefined;
    const leader = await this.#operator.command("transfer", (client) =>
      client.transferLeadership(to),
    );
    if (leader === false)
      world.fail("CommandsKeepTheirRules", "a healthy leader does not hand over");
  }

  /** Half of the times, the leader itself leaves. */
  async #replaceVoter(): Promise<void> {
    const operator = this.#operator;
    const { world, members } = operator;
    const leader = members.find(({ server }) => server?.status().role === "Leader");
    const old = leader && world.random.happens(500) ? leader : world.random.pick(members);
    const fresh = this.#newComputer(old.flags);
    const { id, address } = fresh;
    await fresh.start();
    operator.members = [...members, fresh];
    if (world.random.happens(500)) {
      await operator.change({ type: "replace", old: old.id, id, address });
    } else {
      await operator.change({ type: "add", id, address });
      await operator.change({ type: "remove", id: old.id });
    }
    await this.#stop(old);
    operator.members = operator.members.filter((member) => member !== old);
  }

  /** All servers read a long cursor together, as they do when their logs reach the limit. */
  async #takeSnapshots(): Promise<void> {
    const { world, members } = this.#operator;
    const take = async (computer: Computer) => {
      const { process, server } = computer;
      if (process === null || server === null) throw new Error(`${computer.id} does not run`);
      computer.cursorMilliseconds = CURSOR_MILLISECONDS;
      await world.clock.call(process, () => server.takeSnapshot());
      computer.cursorMilliseconds = 0;
    };
    await Promise.all(members.map(take));
  }
}

/** Its process may still run, and wait for its clients. */
function hasStopped({ server }: Computer): boolean {
  return server?.status().notReady === "it has stopped";
}

/** It replaces the cluster, so no other task may follow. */
export const PLANNED_WORK: Task = {
  name: "do planned work on a healthy cluster",
  run: (operator) => new PlannedWork(operator).run(),
};
