/** Calls of state machines do not return, as when a database connection has gone silent. */
import type { Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

type Method = Parameters<Computer["holdCall"]>[0];

/** How often a hung call checks whether it may continue. */
const STEP_MILLISECONDS = 100;

/** After this time a server must know that its call hangs. */
const NOTICE_MILLISECONDS = 2500;

/** Three election timeouts. If nobody has won by then, a hung server may soon campaign too. */
const FIRST_ELECTION_MILLISECONDS = 1500;

/** A follower's timer elapses within two election timeouts. */
const LONGEST_TIMEOUT_MILLISECONDS = 1000;

/** After this time, the last heartbeat of a killed leader has arrived. */
const LAST_HEARTBEAT_MILLISECONDS = 50;

/** Long enough for several transfers of the leadership. */
const WATCH_MILLISECONDS = 6000;

/** Makes the calls of one method hang on a computer, until `end`. */
class Hang {
  readonly computer: Computer;
  /** When the first call began to hang; null if none has come. */
  since: number | null = null;
  #isOver = false;

  constructor(world: World, computer: Computer, method: Method) {
    this.computer = computer;
    const wait = async (): Promise<void> => {
      this.since ??= world.clock.now;
      world.narrate(`${method} hangs on ${computer.id}`);
      world.countFault(`a hung state machine: ${method}`);
      while (!this.#isOver) await world.clock.sleep(STEP_MILLISECONDS);
    };
    computer.holdCall = (called) => (called === method && !this.#isOver ? wait() : null);
  }

  end(): void {
    this.#isOver = true;
  }
}

function leads({ server }: Computer): boolean {
  return server?.status().role === "Leader";
}

/** The members in a random order, with the leader first. */
function leaderFirst({ world, members }: Operator): [Computer, ...Computer[]] {
  const order = world.random.shuffled(members);
  order.sort((one, other) => Number(leads(other)) - Number(leads(one)));
  return order as [Computer, ...Computer[]];
}

function highestTerm(computers: readonly Computer[]): number {
  return Math.max(...computers.map(({ server }) => server?.status().currentTerm ?? 0));
}

/** Makes `apply` hang on these computers, and waits until they must have noticed it. */
async function hangApply(operator: Operator, computers: readonly Computer[]): Promise<Hang[]> {
  const { world } = operator;
  const hangs = computers.map((computer) => new Hang(world, computer, "apply"));
  await world.retry("no command comes", async () => hangs.every(({ since }) => since !== null));
  await world.clock.sleep(NOTICE_MILLISECONDS);
  return hangs;
}

/** A hung server still stores entries and votes. So one healthy state machine is enough. */
async function hangSome(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const { random } = world;
  const order = leaderFirst(operator);
  const victims = order.splice(0, random.pick([1, members.length - 1]));
  const method = random.pick<Method>(["apply", "apply", "snapshot"]);
  const hangs = victims.map((computer) => new Hang(world, computer, method));
  // A snapshot is taken only now and then, but a backup needs one at once.
  if (method === "snapshot") await operator.backup();
  await world.pause(0, WATCH_MILLISECONDS);
  await operator.expectService(order);
  for (const hang of hangs) hang.end();
}

/** A follower hangs while it restores the leader's snapshot, and is then asked to lead. */
async function hangRestore(operator: Operator): Promise<void> {
  const { world } = operator;
  const [leader, victim = leader] = leaderFirst(operator);
  const others = operator.members.filter((member) => member !== victim);
  world.narrate(`${victim.id} is killed`);
  victim.kill();
  await world.pause(3000, 6000);
  await victim.start();
  const hang = new Hang(world, victim, "restore");
  await world.pause(500, 3000);
  await operator.command(`transfer ${victim.id}`, (client) => client.transferLeadership(victim.id));
  await operator.expectService(others);
  hang.end();
}

/** The leader is lost while a follower hangs. Only the healthy followers should campaign. */
async function loseLeaderBesideHung(operator: Operator): Promise<void> {
  const { world, clients } = operator;
  const [leader, victim = leader, ...healthy] = leaderFirst(operator);
  const hangs = await hangApply(operator, [victim]);
  // Without new writes, all logs are equally good.
  await clients.stop();
  await world.clock.sleep(500);
  world.narrate(`${leader.id} is killed`);
  leader.kill();
  const killedAt = world.clock.now;
  if (world.random.happens(800)) await delayElectionTimeouts(world, healthy);
  await world.retry("no leader is elected", async () => [victim, ...healthy].some(leads));
  // A hung leader hands over at once, so its role may not show that it was elected.
  const electedAt = victim.electedAt ?? 0;
  if (electedAt > killedAt && electedAt - killedAt < FIRST_ELECTION_MILLISECONDS) {
    world.fail("NoNeedlessElections", `${victim.id} is elected, although its state machine hangs`);
  }
  await operator.expectService(healthy);
  clients.start();
  for (const hang of hangs) hang.end();
  await leader.start();
}

/** Freezes followers that have just lost their leader, so that another one times out first. */
async function delayElectionTimeouts(world: World, followers: readonly Computer[]): Promise<void> {
  // A heartbeat that is read after the pause would make them withhold their votes.
  await world.clock.sleep(LAST_HEARTBEAT_MILLISECONDS);
  world.narrate(`${followers.map(({ id }) => id).join(", ")} freeze for an election timeout`);
  for (const computer of followers) computer.freeze();
  await world.clock.sleep(LONGEST_TIMEOUT_MILLISECONDS);
  for (const computer of followers) computer.thaw();
}

/** The leader is lost while only hung followers have the last entries. */
async function loseLeaderBesideHungAndLagging(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const [leader, ...followers] = leaderFirst(operator);
  const lagging = followers.slice(Math.floor(members.length / 2));
  const hangs = await hangApply(operator, followers.slice(0, -lagging.length));
  for (const computer of lagging) computer.kill();
  world.narrate(`${lagging.map(({ id }) => id).join(", ")} miss some writes`);
  await operator.expectService([leader]);
  world.narrate(`${leader.id} is killed`);
  leader.kill();
  await Promise.all(lagging.map((computer) => computer.start()));
  await world.retry("no leader is elected", async () => followers.some(leads));
  await operator.expectService(lagging);
  for (const hang of hangs) hang.end();
  await leader.start();
}

/** A hung server must leave an election to the others, but not if only it can win. */
async function loseLeaderTwice(operator: Operator): Promise<void> {
  await loseLeaderBesideHung(operator);
  await operator.expectService();
  await loseLeaderBesideHungAndLagging(operator);
}

/** No other leader would be better, so elections only do harm. */
async function hangAll(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const hangs = await hangApply(operator, members);
  const before = highestTerm(members);
  await world.clock.sleep(WATCH_MILLISECONDS);
  const elections = highestTerm(members) - before;
  // A transfer may have been under way when the last server began to hang.
  if (elections > 1) {
    world.fail("NoNeedlessElections", `all state machines hang, and ${elections} elections follow`);
  }
  for (const hang of hangs) hang.end();
}

/** A second server on the folder would apply the same command beside the hung call. */
async function stopWhileHung(operator: Operator): Promise<void> {
  const { world } = operator;
  const victim = world.random.pick(operator.members);
  const hangs = await hangApply(operator, [victim]);
  world.narrate(`${victim.id} is stopped`);
  world.countFault("a stop while a state machine hangs");
  const stop = victim.stop();
  await world.pause(1500, 4000);
  if (victim.disk.stored.fileAt(`${victim.folder}/lock`) === undefined) {
    world.fail("OneProcessWrites", `${victim.id} frees its folder while its apply still runs`);
  }
  for (const hang of hangs) hang.end();
  await stop;
  await victim.start();
}

const CASES = [
  { members: 1, run: hangAll },
  { members: 1, run: stopWhileHung },
  { members: 2, run: hangSome },
  { members: 2, run: hangSome },
  { members: 3, run: hangRestore },
  { members: 3, run: loseLeaderTwice },
];

const HANG: Task = {
  name: "let state machines hang",
  run(operator) {
    const possible = CASES.filter(({ members }) => operator.members.length >= members);
    return operator.world.random.pick(possible).run(operator);
  },
};

/** It is there twice, because it has many cases. */
export const HUNG_MACHINES: readonly Task[] = [HANG, HANG];
