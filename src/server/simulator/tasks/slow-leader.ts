/** The leader's disk becomes slow, and stays so. */
import type { Task } from "./task.ts";

/** A leader that a transfer has chosen stays for a minute, and the clients write seldom. */
const HANDOVER_MILLISECONDS = 100_000;

export const SLOW_LEADER: Task = {
  name: "wait for a leader with a slow disk to hand over",
  members: 3,
  async run(operator) {
    const { world, members } = operator;
    const { clock, random } = world;
    const findLeader = () => members.find(({ server }) => server?.status().role === "Leader");
    const leader = await world.retry("no server leads", async () => findLeader() ?? false);

    const before = leader.disk.flushMilliseconds;
    leader.disk.flushMilliseconds = random.pick([100, 200]);
    world.narrate(`the disk of the leader ${leader.id} becomes slow`);
    world.countFault("a leader's disk stays slow");
    if (random.happens(500)) {
      // These faults come at about the time of the transfer.
      await world.pause(4000, 7000);
      await operator.underFaults(async () => {});
    }

    const deadline = clock.now + HANDOVER_MILLISECONDS;
    while ((findLeader() ?? leader) === leader) {
      if (clock.now > deadline)
        world.fail("DiskFaultsAreNoticed", `${leader.id} keeps leading with a slow disk`);
      await clock.sleep(100);
    }
    await operator.expectService();
    leader.disk.flushMilliseconds = before;
  },
};
