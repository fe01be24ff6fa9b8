/** More clients than the servers have descriptors, and connections that go silent. */
import { StoreClient } from "../../client/index.ts";
import { ServerConnection } from "../../client/server-connection.ts";
import { parseAddress } from "../../transport/address.ts";
import { addressesOf, type Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** Low limits keep the crowd small, and the run short. */
const LIMITS = [96, 128, 256];

/** Some connections of a crowd never say hello. */
const MUTE_PER_THOUSAND = [0, 300];

/** Opens more connections than the server has descriptors. @returns what closes them */
async function crowd(world: World, { id, address }: Computer, limit: number): Promise<() => void> {
  const mutePerThousand = world.random.pick(MUTE_PER_THOUSAND);
  const closers: (() => void)[] = [];
  const dial = async (): Promise<void> => {
    await world.pause(0, 1500);
    if (world.random.happens(mutePerThousand)) {
      const socket = world.network.connect(parseAddress(address)).on("error", () => {});
      closers.push(() => socket.destroy());
      return;
    }
    const options = { id, address, clusterId: null, name: "crowd", tls: null };
    await ServerConnection.open({ ...options, connectMilliseconds: 2000 }).then(
      (connection) => closers.push(() => connection.end("it leaves")),
      () => {},
    );
  };
  await Promise.all(Array.from({ length: 2 * limit }, dial));
  return () => {
    for (const close of closers) close();
  };
}

/** Writes enough for new log files and a snapshot, each of which needs a descriptor. */
async function writeMuch({ world, clients }: Operator, client: StoreClient): Promise<void> {
  for (let round = 0; round < 4; round++) {
    const key = `crowded-${world.timeline.length}-${round}`;
    await world.retry("a client that was there before the crowd is not served", async () => {
      await client.put("long", "x".repeat(3000));
      return await client.put(key, key);
    });
    clients.acknowledged.push(key);
  }
}

/** A client with a connection to each member. */
async function connectedClient({ world, members }: Operator): Promise<StoreClient> {
  const client = new StoreClient({
    servers: addressesOf(world.random.shuffled(members)),
    timeoutMilliseconds: 3000,
    attemptMilliseconds: 700,
  });
  for (const { id } of members) await world.retry(`${id} gives no status`, () => client.status(id));
  return client;
}

/** A crowd must not take the descriptors that a server needs for its files and its peers. */
async function exhaustDescriptors(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const limit = world.random.pick(LIMITS);
  const limitsBefore = members.map(({ descriptorLimit }) => descriptorLimit);
  for (const computer of members) {
    world.narrate(`${computer.id} is restarted with a limit of ${limit} open files`);
    computer.descriptorLimit = limit;
    await computer.stop();
    await computer.start();
  }
  // This client connects before the trouble begins, and must still be served afterwards.
  const client = await connectedClient(operator);
  world.narrate(`${2 * limit} clients dial each server`);
  const closers = await Promise.all(members.map((computer) => crowd(world, computer, limit)));
  world.countFault("a crowd of clients exceeds the descriptors of each server");
  if (members.length > 1 && world.random.happens(500)) {
    world.narrate("the servers lose their connections to each other, and must dial past the crowd");
    for (const socket of world.network.sockets) {
      const ends = [socket.process, socket.other?.process];
      // All clients run in the process `outside`.
      const isOfClient = ends.includes(world.clock.outside);
      if (!isOfClient) socket.destroy();
    }
  }
  await writeMuch(operator, client);
  for (const close of closers) close();
  client.close();
  // The running processes get their old limits too, so that later tasks are not affected.
  for (const [at, computer] of members.entries()) {
    computer.descriptorLimit = limitsBefore[at] ?? limit;
    if (computer.process !== null) computer.process.descriptors.limit = computer.descriptorLimit;
  }
}

/** As when a firewall forgets its connections: they carry nothing any more, but new ones work. */
async function silenceConnections(operator: Operator): Promise<void> {
  const { world } = operator;
  const { random, network } = world;
  // This client connects before the trouble begins, and must still be served afterwards.
  const client = await connectedClient(operator);
  const silentPerThousand = random.pick([300, 1000, 1000]);
  const isForEver = random.happens(700);
  // Each connection is found by the end that dialled. Mostly both of its directions go silent.
  const silent = [...network.sockets]
    .filter(({ hasDialled }) => hasDialled && random.happens(silentPerThousand))
    .flatMap((socket) => {
      const isOfClient = socket.process === world.clock.outside;
      const whose = isOfClient ? "of a client" : "between servers";
      world.countFault(`a connection ${whose} goes silent${isForEver ? " for ever" : ""}`);
      const ends = socket.other === null ? [socket] : [socket, socket.other];
      return random.happens(700) ? ends : [random.pick(ends)];
    });
  const how = isForEver ? "for ever" : "for a while";
  world.narrate(`${silent.length} directions of open connections go silent ${how}`);
  for (const socket of silent) socket.silence = isForEver ? "for ever" : "for a while";
  const ending = world.pause(500, 8000).then(() => {
    if (!isForEver) for (const socket of silent) socket.silence = null;
  });
  const key = `silent-${world.timeline.length}`;
  await world.retry("a client whose connections went silent is not served", () =>
    client.put(key, key),
  );
  operator.clients.acknowledged.push(key);
  client.close();
  // The next task must not begin while a silence "for a while" still lasts.
  await ending;
}

export const CONNECTIONS: readonly Task[] = [
  { name: "let a crowd of clients in", run: exhaustDescriptors },
  { name: "let connections go silent", run: silenceConnections },
];
