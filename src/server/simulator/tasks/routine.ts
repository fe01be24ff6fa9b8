/** What an operator does by the manual, while servers and links fail. */
import type { MemberChange } from "../../members/types.ts";
import { addressesOf, type Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";

/** More commands than a server applies in one turn, so that reads come in between. */
const BURST = 150;

/** Requests the change under faults, sometimes twice at once, and again after the faults. */
async function changeUnderFaults(operator: Operator, change: MemberChange): Promise<void> {
  const times = operator.world.random.pick([[1], [1, 2]]);
  await operator.underFaults(() => Promise.all(times.map(() => operator.tryChange(change))));
  await operator.change(change);
}

async function startNew(operator: Operator): Promise<Computer> {
  const fresh = operator.newComputer();
  await fresh.start();
  operator.members.push(fresh);
  return fresh;
}

/** A server that has left may run on, and be the first that a backup asks. */
async function retire(operator: Operator, old: Computer): Promise<void> {
  operator.members = operator.members.filter((member) => member !== old);
  await operator.world.pause(0, 1000);
  await operator.backup([old, ...operator.members]);
  if (operator.world.random.happens(600)) await old.stop();
}

export const ROUTINE: readonly Task[] = [
  {
    name: "add a server",
    async run(operator) {
      const { id, address } = await startNew(operator);
      await changeUnderFaults(operator, { type: "add", id, address });
    },
  },
  {
    name: "remove a server",
    members: 2,
    async run(operator) {
      const old = operator.world.random.pick(operator.members);
      await changeUnderFaults(operator, { type: "remove", id: old.id });
      await retire(operator, old);
    },
  },
  {
    name: "replace a server",
    async run(operator) {
      const old = operator.world.random.pick(operator.members);
      const { id, address } = await startNew(operator);
      await changeUnderFaults(operator, { type: "replace", old: old.id, id, address });
      await retire(operator, old);
    },
  },
  {
    name: "move a server",
    async run(operator) {
      const moved = operator.world.random.pick(operator.members);
      await moved.stop();
      moved.address = operator.newAddress();
      await moved.start();
      // As the manual says: before the first change, flags alone tell the servers where the others are.
      const needsFlags = operator.members.length === 2 && moved.server?.members().index === 0;
      for (const computer of needsFlags ? operator.members : []) {
        await computer.stop();
        computer.flags = { ...computer.flags, servers: addressesOf(operator.members) };
        await computer.start();
      }
      await changeUnderFaults(operator, { type: "move", id: moved.id, address: moved.address });
    },
  },
  {
    name: "transfer leadership",
    members: 2,
    run: (operator) =>
      operator.underFaults(async () => {
        await operator.world.pause(0, 2000);
        await operator.command("transfer", (client) => client.transferLeadership());
      }),
  },
  {
    name: "transfer leadership to a server whose state machine is far behind",
    members: 2,
    async run(operator) {
      const { world, members } = operator;
      const slow = world.random.pick(members);
      const { id } = slow;
      world.narrate(`${id} has a slow state machine`);
      slow.machineMilliseconds = 400;
      const puts = Array.from({ length: BURST }, (_, count) => `${count}`);
      await operator.command(`put burst, ${BURST} times`, (client) =>
        Promise.all(puts.map((value) => client.put("burst", value))),
      );
      await world.pause(0, 1000);
      await operator.command(`transfer ${id}`, (client) => client.transferLeadership(id));
      await world.pause(0, 1000);
      world.narrate(`${id} has a fast state machine`);
      slow.machineMilliseconds = 0;
    },
  },
  {
    name: "take a backup",
    run: (operator) =>
      operator.underFaults(async () => {
        await operator.world.pause(0, 2500);
        await operator.backup();
      }),
  },
];
