/** A program embeds a server of its own, with a large state and a high `snapshotBytes`. */

import { encodeCommand } from "../../../store/index.ts";
import { ServerConnection } from "../../client/server-connection.ts";
import { BEGIN_BACKUP } from "../../codec/client.ts";
import type { NodeServer } from "../../node-server.ts";
import { Computer, holds } from "../computer.ts";
import { Cluster } from "../contract/cluster.ts";
import { FIRST_COMMANDS } from "../strict-machine.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** Together they are a fifth of the limit. */
const COMMANDS = 20;
const VALUE = "x".repeat(10_000);
const SNAPSHOT_BYTES = 1_000_000;

export const OWN_PROGRAM: Task = {
  name: "embed a server with a large state machine",
  async run(operator) {
    const { world } = operator;
    const { random } = world;
    const address = operator.newAddress();
    const flags = { cluster: new Cluster(), servers: { own: address }, founding: true };
    const computer = new Computer(world, "own", address, flags);
    computer.limits = { snapshotBytes: SNAPSHOT_BYTES };
    computer.fixedRows = random.between(10, 40);
    computer.hidesWrapper = random.happens(200);
    computer.machineMilliseconds = random.pick([0, 5]);

    const call = <Value>(act: (server: NodeServer) => Promise<Value>) => {
      const { process, server } = computer;
      if (process === null || server === null) throw new Error("the server does not run");
      return world.clock.call(process, () => act(server));
    };
    const put = (key: string, value: string) =>
      world.retry("the embedded server takes no command", async () => {
        const command = encodeCommand({ operation: { type: "put", key, value } });
        return (await call((server) => server.execute(command))).status === "executed";
      });

    computer.mayNeedSnapshot = false;
    await computer.start();
    // After its first commands, a server may take a snapshot to look for a stub.
    for (let done = 0; done < FIRST_COMMANDS; done++) await put("first", "first");
    for (let done = 0; done < COMMANDS; done++) await put("long", VALUE);
    computer.mayNeedSnapshot = true;
    await call((server) => server.takeSnapshot());

    world.narrate("its server stops during a backup and a snapshot, and starts again");
    await put("last", "last");
    await abandonBackup(world, computer);
    call((server) => server.takeSnapshot()).catch(() => {});
    await world.pause(0, 4);
    await computer.stop();
    // The server must then search a snapshot for the wrapper's mark.
    computer.hidesWrapper = true;
    await computer.start();
    await world.retry("the embedded server lacks a write", async () =>
      ["first", "last"].every((key) => holds(computer.store, key)),
    );
    await computer.stop();
  },
};

/** A client leaves before the first part, or after it. */
async function abandonBackup(world: World, { id, address }: Computer): Promise<void> {
  const options = { id, address, clusterId: null, name: "hasty", tls: null };
  const connection = await ServerConnection.open({ ...options, connectMilliseconds: 2000 });
  await connection.request("backup", BEGIN_BACKUP, 2000);
  if (world.random.happens(500)) await connection.request("backup", "next", 2000);
  connection.end("it leaves");
  world.countFault("a client abandons a backup");
}
