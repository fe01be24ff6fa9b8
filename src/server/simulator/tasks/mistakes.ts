/** What an operator does wrong. None of it may cost data, or the service. */
import { FolderInUse } from "../../storage/folder-lock.ts";
import { planRecovery } from "../../storage/recover-folder.ts";
import type { Computer } from "../computer.ts";
import { asFounders, type Operator } from "../operator.ts";
import type { Task } from "./task.ts";

/** Two different members. */
function pickTwo({ world, members }: Operator): [Computer, Computer] {
  const one = world.random.pick(members);
  return [one, world.random.pick(members.filter((member) => member !== one))];
}

/** A member goes silent for good, for more than an election timeout before the next command. */
async function lose(operator: Operator, dead: Computer): Promise<void> {
  operator.world.narrate(`${dead.id} loses power for good`);
  dead.losePower();
  operator.members = operator.members.filter((member) => member !== dead);
  await operator.world.pause(600, 3000);
}

export const MISTAKES: readonly Task[] = [
  {
    name: "add a server that was started without --join",
    endsTraces: true,
    async run(operator) {
      const fresh = operator.newComputer();
      const { id, address, flags } = fresh;
      const add = { type: "add", id, address } as const;
      const isAddedFirst = operator.world.random.happens(500);
      if (isAddedFirst) await operator.change({ ...add, learner: true });
      asFounders([fresh]);
      await fresh.start();
      if (operator.world.random.happens(700)) {
        await operator.command(
          `put smoke --server ${id}`,
          (client) => client.put("smoke", "test"),
          [fresh],
        );
      }
      if (!(await operator.tryChange(add))) {
        operator.world.narrate(`${id} starts again with an empty folder and --join`);
        fresh.wipe();
        fresh.flags = flags;
        await fresh.start();
        await operator.change(add);
      }
      operator.members.push(fresh);
    },
  },
  {
    name: "add a server at a wrong address",
    async run(operator) {
      const fresh = operator.newComputer();
      const { id, address } = fresh;
      const { random } = operator.world;
      await fresh.start();
      const wrong = [
        operator.newAddress(),
        random.pick(operator.members).address,
        "wrong.invalid:7000",
      ];
      await operator.tryChange({ type: "add", id, address: random.pick(wrong) });
      await operator.world.retry(`${id} cannot be added`, async () => {
        await operator.tryChange({ type: "move", id, address });
        return await operator.tryChange({ type: "add", id, address });
      });
      operator.members.push(fresh);
    },
  },
  {
    name: "move a server to a wrong address while another one is dead",
    members: 3,
    async run(operator) {
      const [dead, { id }] = pickTwo(operator);
      await lose(operator, dead);
      const address = operator.newAddress();
      if (await operator.tryChange({ type: "move", id, address })) {
        const what = `${id} is moved to ${address}, where no server runs`;
        operator.world.fail("CommandsKeepTheirRules", what);
      }
      await operator.replace(dead);
    },
  },
  {
    name: "remove the wrong server while another one is dead",
    members: 3,
    async run(operator) {
      const [dead, wrong] = pickTwo(operator);
      await lose(operator, dead);
      await operator.tryChange({ type: "remove", id: wrong.id });
      await operator.replace(dead);
      await operator.change({ type: "remove", id: wrong.id });
      operator.members = operator.members.filter((member) => member !== wrong);
    },
  },
  {
    name: "add a removed learner again, with an empty folder",
    endsTraces: true,
    async run(operator) {
      const fresh = operator.newComputer();
      const { id, address } = fresh;
      await fresh.start();
      await operator.change({ type: "add", id, address, learner: true });
      await operator.world.pause(0, 500);
      await operator.change({ type: "remove", id });
      fresh.wipe();
      await fresh.start();
      await operator.change({ type: "add", id, address });
      operator.members.push(fresh);
    },
  },
  {
    name: "start a server on an emptied folder",
    members: 3,
    endsTraces: true,
    async run(operator) {
      const { world } = operator;
      const [emptied, lagging] = pickTwo(operator);
      // The hard case: with the emptied server's vote, one that lacks writes could lead.
      world.narrate(`${lagging.id} is killed`);
      lagging.kill();
      await world.pause(0, 2000);
      world.narrate(`${emptied.id} starts with an empty folder, and ${lagging.id} with its own`);
      emptied.wipe();
      operator.members = operator.members.filter((member) => member !== emptied);
      // A server that founded the cluster alone needs nobody to do it again: only the flag helps.
      const founding = Object.keys(emptied.flags.servers).length > 1;
      emptied.flags = { ...emptied.flags, founding };
      await Promise.all([emptied.tryToStart(), lagging.start()]);
      await operator.underFaults(() => world.pause(0, 1000));
      await emptied.stop();
      await operator.replace(emptied);
    },
  },
  {
    name: "start all servers without --founding before their disks are mounted",
    endsTraces: true,
    async run({ world, members }) {
      const mistake = async (computer: Computer): Promise<void> => {
        const stored = computer.wipe();
        computer.flags = { ...computer.flags, founding: false };
        await computer.tryToStart();
        await world.pause(2000, 4000);
        computer.kill();
        computer.disk.stored = stored;
        await computer.start();
      };
      await Promise.all(members.map(mistake));
    },
  },
  {
    name: "recover a server that runs",
    async run({ world, members }) {
      const { files, folder, id } = world.random.pick(members);
      const outcome = await planRecovery(files, folder, [id]).catch((error: unknown) => error);
      if (outcome instanceof FolderInUse) return;
      world.fail("CommandsKeepTheirRules", `recover does not notice that ${id} runs`);
    },
  },
];
