/** The operator restarts servers with settings that could change what a command means. */

import { encodeCommand } from "../../../store/index.ts";
import { SessionClient } from "../../client/session-client.ts";
import { addressesOf } from "../computer.ts";
import { disturb } from "../faults.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";

/** More than the lowest `maxSessions` of a server. */
const SESSIONS = 8;

/** Each client writes twice. By its second write, a low limit has ended its session. */
async function writeInSessions({ world, members, clients }: Operator): Promise<void> {
  const options = { servers: addressesOf(members), timeoutMilliseconds: 3000 };
  const writers = Array.from({ length: SESSIONS }, () => new SessionClient(options));
  world.narrate(`${SESSIONS} clients write in sessions`);

  for (const [turn, writer] of [...writers, ...writers].entries()) {
    const key = `session-${world.timeline.length}-${turn}`;
    const put = encodeCommand({ operation: { type: "put", key, value: key } });
    await world.retry("no command of a session is acknowledged", () => writer.propose(put));
    clients.acknowledged.push(key);
  }
  for (const writer of writers) writer.close();
}

export const OTHER_SETTINGS: Task = {
  name: "restart a server without its wrapper, and then with other limits",
  async run(operator) {
    const { world, members } = operator;
    await writeInSessions(operator);
    await operator.expectService();

    const computer = world.random.pick(members);
    world.narrate(`${computer.id} is started without its SessionMachine`);
    world.countFault("a start without the wrapper");
    const refusal = await computer.tryToStart({ lacksWrapper: true });
    if (!refusal?.includes("Wrap the state machine in a SessionMachine")) {
      world.fail("StatesAgree", `${computer.id} does not ask for its missing SessionMachine`);
    }

    await computer.start();
    await operator.underFaults(() => writeInSessions(operator));
  },
};

export const JOIN_UPGRADED_LOG: Task = {
  name: "add a server with other limits to an upgraded cluster",
  // A trace's header may have no name left for a further server.
  endsTraces: true,
  async run(operator) {
    const { world, members } = operator;
    const [maxSessions = null, otherLimit = null] = world.random.shuffled([3, 1000]);
    const stopAll = () => Promise.all(members.map((computer) => computer.stop()));

    world.narrate(`all servers restart with maxSessions ${maxSessions}, and do not record it`);
    await stopAll();
    for (const computer of members) {
      Object.assign(computer, { maxSessions, hidesLimits: true, limits: { snapshotBytes: 1e6 } });
      await computer.start();
    }
    await writeInSessions(operator);
    await operator.expectService();

    const late = members.length >= 3 && world.random.happens(500) ? members[0] : undefined;
    world.narrate(`all servers are upgraded${late ? `, and ${late.id} stays down` : ""}`);
    await stopAll();
    for (const computer of members) computer.hidesLimits = false;
    for (const computer of members) if (computer !== late) await computer.start();

    const fresh = Object.assign(operator.newComputer(), { maxSessions: otherLimit });
    world.countFault("a server joins an upgraded log with other limits");
    await fresh.start();
    members.push(fresh);
    const change = { type: "add", id: fresh.id, address: fresh.address } as const;
    const running = members.filter((computer) => computer !== late);
    await Promise.all([disturb(world, running), operator.tryChange(change)]);
    await late?.start();
    await operator.change(change);
  },
};
