/** The program around a server works for long on the server's thread, or its timers fire late. */
import { DEFAULT_TIMING } from "../../settings/options.ts";
import type { Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

const { electionTimeoutMs, heartbeatMs } = DEFAULT_TIMING;

/** Each is more than a server takes for a pause, and leaves time for a heartbeat. */
const DELAYS = [60, 100, 150, 200];

/** A pre-vote or an election may fail, so a failover gets this many timeouts. */
const TIMEOUTS_TO_ELECT = 6;

const leads = ({ server }: Computer) => server?.status().role === "Leader";

/** Each of these returns a function that ends the fault. */
type Delay = (world: World, computer: Computer, milliseconds: number) => () => void;

const delayTimers: Delay = (world, { id, process }, milliseconds) => {
  if (process === null) return () => {};
  world.narrate(`each timer of ${id} fires ${milliseconds} ms late`);
  world.countFault("each timer of a server fires late");
  process.timerDelay = milliseconds;
  return () => {
    process.timerDelay = 0;
  };
};

const workInSlices: Delay = (world, computer, milliseconds) => {
  world.narrate(`the program of ${computer.id} works in slices of ${milliseconds} ms`);
  world.countFault("a program keeps the thread of its server busy");
  let isOver = false;
  const work = async (): Promise<void> => {
    while (!isOver) {
      computer.freeze();
      await world.clock.sleep(milliseconds);
      computer.thaw();
      await world.clock.sleep(1);
    }
  };
  void work();
  return () => {
    isOver = true;
  };
};

/** The longest timeout, its one extension, and a delay for each timer and each turn of a message. */
function limitFailover(delay: number): number {
  return TIMEOUTS_TO_ELECT * (2 * electionTimeoutMs + 2 * heartbeatMs + 3 * delay);
}

async function loseLeader({ world, members }: Operator): Promise<void> {
  const { random, clock } = world;
  const leader = await world.retry("no server leads", async () => members.find(leads) ?? false);
  const others = members.filter((member) => member !== leader);
  const milliseconds = random.pick(DELAYS);
  const delay = random.pick([delayTimers, workInSlices]);
  const ends = others.map((computer) => delay(world, computer, milliseconds));
  await world.pause(0, 2000);

  world.narrate(`${leader.id} is killed`);
  leader.kill();
  const limit = limitFailover(milliseconds);
  for (const deadline = clock.now + limit; !others.some(leads); await clock.sleep(50)) {
    if (clock.now > deadline)
      world.fail("ServesAgain", `a busy majority has elected no leader in ${limit} ms`);
  }
  for (const end of ends) end();
  await clock.sleep(milliseconds);
  await leader.start();
}

/** Followers are paused beyond their timeouts. Each finds its leader's messages when it continues. */
async function pauseFollowers({ world, members }: Operator): Promise<void> {
  const followers = world.random.shuffled(members.filter((member) => !leads(member)));
  const paused = followers.slice(0, (members.length - 1) >> 1);
  world.narrate(`${paused.map(({ id }) => id).join(", ")} are paused beside a living leader`);
  world.countFault("a follower is paused for more than its timeout");
  for (const computer of paused) computer.freeze();
  await world.pause(2 * electionTimeoutMs, 6 * electionTimeoutMs);
  for (const computer of paused) computer.thaw();
  await world.clock.sleep(2 * electionTimeoutMs);
}

export const BUSY_THREADS: Task = {
  name: "keep threads busy, and delay timers",
  members: 3,
  async run(operator) {
    await pauseFollowers(operator);
    await operator.expectService();
    await loseLeader(operator);
  },
};
