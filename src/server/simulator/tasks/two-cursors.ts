/** Backups meet snapshots, on a database whose cursors share one connection. */
import type { Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";

/** Long enough for a write and for the next request. Two cursors fit into the timeout of a backup. */
const CURSOR_MILLISECONDS = 600;
const ROUNDS = 4;

export const TWO_CURSORS: Task = {
  name: "take backups while snapshots are read from a cursor",
  async run(operator) {
    const { world, members } = operator;
    const before = members.map(({ cursorMilliseconds }) => cursorMilliseconds);
    for (const computer of members) await giveCursor(operator, computer);

    for (let round = 0; round < ROUNDS; round++) {
      await operator.expectService();
      if (world.random.happens(250)) await operator.underFaults(() => overlap(operator));
      else await overlap(operator);
    }

    // A restart shows a snapshot that has an earlier state than its index.
    for (const [position, computer] of members.entries()) {
      await computer.stop();
      computer.cursorMilliseconds = before[position] ?? null;
      await computer.start();
    }
  },
};

/** Restarts the server with a state machine that has a stable cursor. */
export async function giveCursor(operator: Operator, computer: Computer): Promise<void> {
  await computer.stop();
  computer.cursorMilliseconds = CURSOR_MILLISECONDS;
  await computer.start();
  await operator.expectService();
}

/** Asks for a backup and a snapshot in a random order, with an acknowledged write between them. */
async function overlap(operator: Operator): Promise<void> {
  const { world, members, clients } = operator;
  const takeSnapshots = () => {
    for (const { process, server } of members) {
      if (process === null || server === null) continue;
      // A fault may end the server before its snapshot.
      world.clock.call(process, () => server.takeSnapshot()).catch(() => {});
    }
  };
  const [first, second] = world.random.shuffled([takeSnapshots, () => operator.backup()]);

  const firstDone = first?.();
  const beganAt = world.clock.now;
  await world.pause(50, 150);
  const key = `between-${world.timeline.length}`;
  if ((await operator.command(`put ${key}`, (client) => client.put(key, key))) !== false)
    clients.acknowledged.push(key);
  if (world.clock.now - beganAt < CURSOR_MILLISECONDS)
    world.monitor.count("a backup and a snapshot are asked for during one cursor");
  await Promise.all([firstDone, second?.()]);
  await world.clock.sleep(2 * CURSOR_MILLISECONDS);
}
