/** Faults of single connections, between servers with unequal election timeouts. */
import { DEFAULT_TIMING } from "../../settings/options.ts";
import type { Computer } from "../computer.ts";
import { PORT_FAULTS, type PortFault } from "../network.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "./task.ts";

const TIMEOUTS = [300, 750, 1000];
const ROUNDS = 2;

/** Twice the longest timeout, and a little more. Each timer has elapsed by then. */
const LAP_MILLISECONDS = 2200;

/** A leader must step down, and a few elections may split the votes. */
const LAPS_TO_ELECT = 6;

const leads = ({ server }: Computer) => server?.status().role === "Leader";

/** Ports close, but a majority still has all its connections. It must get a leader. */
async function closePorts(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const { random, network, clock } = world;
  const order = world.random.shuffled(members);
  if (random.happens(800)) {
    // The hard case: the leader fails, and is also the first to ask.
    order.sort((one, other) => one.electionTimeoutMs - other.electionTimeoutMs);
    const to = order[0]?.id;
    await operator.command(`transfer ${to}`, (client) => client.transferLeadership(to));
  }
  const minority = order.slice(0, random.between(1, (members.length - 1) >> 1));

  // Either nobody can dial these servers, or each of their connections has its own fate.
  const ofAll = random.pick([...PORT_FAULTS, null]);
  const draw = (from: Computer, to: Computer): PortFault | null => {
    if (from === to || ![from, to].some((end) => minority.includes(end))) return null;
    if (ofAll === null) return random.pick([...PORT_FAULTS, null, null]);
    return minority.includes(to) ? ofAll : null;
  };
  const ends = members.flatMap((from) =>
    members.flatMap((to) => {
      const fault = draw(from, to);
      if (fault === null) return [];
      world.narrate(`for ${from.id}, the port of ${to.id} ${fault}`);
      world.countFault(`for one server, a port ${fault}`);
      return network.breakPort(from.id, to.id, fault);
    }),
  );

  const noticedAt = clock.now + network.delay;
  await clock.sleep(2 * LAP_MILLISECONDS);
  for (const deadline = clock.now + LAPS_TO_ELECT * LAP_MILLISECONDS; !members.some(leads);) {
    if (clock.now > deadline) world.fail("ServesAgain", "a connected majority has no leader");
    await clock.sleep(100);
  }
  for (const { id, process } of ofAll === null ? [] : minority) {
    if (process !== null && world.elections.findLast(process) > noticedAt)
      world.fail("NoNeedlessElections", `${id} begins an election, but no vote can reach it`);
  }
  await operator.expectService([]);
  for (const end of ends) end();
}

/** A server hears nothing, while the others lose their leader for a moment. Then it gets their answers. */
async function delayAnswers({ world, members }: Operator): Promise<void> {
  const { random, network } = world;
  const { id } = random.pick(members.filter((member) => !leads(member)));
  const leader = members.find(leads)?.id;
  world.narrate(`${id} hears nobody, and for a moment nobody hears ${leader}`);
  world.countFault("the answers to pre-votes come late");

  network.cut((from, to) => to === id || from === leader);
  await world.pause(1000, LAP_MILLISECONDS);
  network.cut((_, to) => to === id);
  await world.pause(1500, 2500);
  const last = members.find(leads)?.id;
  network.cut((from, to) => to === id && from === last);
  await world.pause(0, 500);
  network.cut(() => false);
}

async function restartWith(operator: Operator, drawTimeout: () => number): Promise<void> {
  for (const computer of operator.members) {
    computer.electionTimeoutMs = drawTimeout();
    operator.world.narrate(`${computer.id} gets a timeout of ${computer.electionTimeoutMs} ms`);
    await computer.stop();
    await computer.start();
  }
  await operator.expectService();
}

export const ONE_WAY: Task = {
  name: "break single connections, with unequal timeouts",
  members: 3,
  async run(operator) {
    const { world } = operator;
    const { random } = world;
    const timeouts = world.random.shuffled(TIMEOUTS);
    await restartWith(operator, () => timeouts.pop() ?? random.pick(TIMEOUTS));
    for (let round = 0; round < ROUNDS; round++) {
      await delayAnswers(operator);
      await operator.expectService();
      await closePorts(operator);
      await operator.expectService();
    }
    await restartWith(operator, () => DEFAULT_TIMING.electionTimeoutMs);
  },
};
