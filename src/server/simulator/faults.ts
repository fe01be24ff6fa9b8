import { expectStartAsAdvised } from "./advice.ts";
import { type Computer, SEGMENT_BYTES } from "./computer.ts";
import { isLogFile } from "./disk.ts";
import { PORT_FAULTS } from "./network.ts";
import type { World } from "./world.ts";

/** Begins a fault. @returns what ends it */
type Fault = (computer: Computer, world: World) => Promise<() => unknown> | (() => unknown);

const SLOW_MILLISECONDS = 400;

const TEARING_MILLISECONDS = 1500;

/** A server that has just met an error stops within this time. */
const STOPPING_MILLISECONDS = 200;

const FAULTS: Readonly<Record<string, Fault>> = {
  "is killed": (computer) => {
    computer.kill();
    return () => computer.start();
  },
  "loses power": (computer) => {
    computer.losePower();
    return () => computer.start();
  },
  "loses power in the middle of a write": async (computer, world) => {
    await untilWriteMayTear(computer, world);
    computer.losePower();
    return () => computer.start();
  },
  "is stopped": async (computer) => {
    await computer.stop();
    return () => computer.start();
  },
  freezes: (computer) => {
    computer.freeze();
    return () => computer.thaw();
  },
  "is cut off from the other servers": ({ id }, { network, clock }) => {
    network.cut((...ends) => ends.includes(id) && !ends.includes(clock.outside.name));
    return () => network.cut(() => false);
  },
  "hears nobody": ({ id }, { network }) => {
    network.cut((_, to) => to === id);
    return () => network.cut(() => false);
  },
  "cannot be dialled by some servers": ({ id }, { network, random }) => {
    const ends = [...network.listeners.values()]
      .filter(() => random.happens(700))
      .map(({ process }) => network.breakPort(process.name, id, random.pick(PORT_FAULTS)));
    return () => ends.map((end) => end());
  },
  "loses its connections": ({ process }, { network }) => {
    if (process !== null) network.reset(process);
    return () => {};
  },
  "has a slow disk": ({ disk }) => {
    const before = disk.flushMilliseconds;
    disk.flushMilliseconds = SLOW_MILLISECONDS;
    return () => {
      disk.flushMilliseconds = before;
    };
  },
  "has a slow state machine": (computer) => {
    const before = computer.machineMilliseconds;
    computer.machineMilliseconds = SLOW_MILLISECONDS;
    return () => {
      computer.machineMilliseconds = before;
    };
  },
  "has a bad disk": (computer, world) => world.random.pick([fillDisk, stallDisk])(computer, world),
};

/**
 * Slows the disk down, so that batches grow. Resolves when a write of the log may tear, or after
 * TEARING_MILLISECONDS.
 */
async function untilWriteMayTear({ disk }: Computer, { clock }: World): Promise<void> {
  const before = disk.flushMilliseconds;
  const deadline = clock.now + TEARING_MILLISECONDS;
  const mayTear = () =>
    [...disk.stored.durableFiles].some(([path, file]) => file.mayTear && isLogFile(path));
  disk.flushMilliseconds = 60;
  while (!mayTear() && clock.now < deadline) await clock.sleep(10);
  disk.flushMilliseconds = before;
}

/** Leaves little or no room on the disk. */
export function leaveNoRoom(world: World, { id, disk }: Computer, minBytes = 0): void {
  disk.room = minBytes + world.random.pick([0, world.random.below(2 * SEGMENT_BYTES)]);
  disk.copiesOnWrite = world.random.happens(500);
  world.narrate(`the disk of ${id} has room for ${disk.room} more bytes`);
}

/** Fills the disk of a running server. The result makes room, and restarts the server if needed. */
export function fillDisk(computer: Computer, world: World): () => Promise<void> {
  const { disk } = computer;
  leaveNoRoom(world, computer);
  computer.mayFail = true;
  return async () => {
    disk.heal();
    await world.clock.sleep(STOPPING_MILLISECONDS);
    computer.mayFail = false;
    await expectStartAsAdvised(world, computer);
  };
}

/** Makes calls to the disk hang. The result ends the stall. */
export function stallDisk({ id, disk }: Computer, world: World): () => void {
  disk.stalls = world.random.pick(["flushes", "flushes and writes"] as const);
  world.narrate(`the disk of ${id} stalls all ${disk.stalls}`);
  return () => disk.heal();
}

/** Injects overlapping faults, most often into the leader. Resolves when all are over. */
export async function disturb(world: World, computers: readonly Computer[]): Promise<void> {
  const streamOf = (id: string) => world.streamInTask(`faults of ${id}`);
  const affected = computers.filter(({ id, server }) =>
    streamOf(id).happens(server?.status().role === "Leader" ? 700 : 400),
  );
  const inject = async (computer: Computer): Promise<void> => {
    const random = streamOf(computer.id);
    await world.pause(0, random.pick([30, 300, 1200]), random);
    const [name, begin] = random.pick(Object.entries(FAULTS));
    world.narrate(`${computer.id} ${name}`);
    world.countFault(`a server ${name}`);
    const end = await begin(computer, world);
    await world.pause(0, 2500, random);
    await end();
    world.narrate(`${computer.id} is back to normal`);
  };
  await Promise.all(affected.map(inject));
}
