/** Overlapping calls of all public operations, beside state machines that are slow or hang. */
import { recoverCluster } from "../../backup/recover.ts";
import { restoreBackup } from "../../backup/restore.ts";
import { CLUSTER, type Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { Task } from "../tasks/task.ts";
import { Caller } from "./caller.ts";
import { OPERATIONS } from "./table.ts";
import { Watch } from "./watch.ts";

const ROUND_MILLISECONDS = 6000;
const STEP_MILLISECONDS = 50;

/** With these, a few seconds fill a backlog. The limit is above the size of a snapshot. */
const LONG_CHARACTERS = 1500;
const SETTINGS = {
  limits: { maxCharacters: 60_000, snapshotBytes: 50_000 },
  machineMilliseconds: 0,
};

/** The states of a cluster, each with the operations that compete most with it. */
const STATES = {
  "one state machine is slow": ["transferLeadership", "barrier"],
  "one state machine hangs": ["transferLeadership", "barrier", "backup"],
  "snapshots are slow": ["backup"],
  "a follower needs a snapshot": ["takeSnapshot"],
  "servers and links fail": ["takeSnapshot", "backup", "transferLeadership"],
} as const;

type State = keyof typeof STATES;

const WITH_VICTIM: readonly State[] = [
  "one state machine is slow",
  "one state machine hangs",
  "a follower needs a snapshot",
];

class Round {
  readonly #operator: Operator;
  readonly #state: State;
  readonly #caller: Caller;
  readonly #victim: Computer;
  readonly #watch: Watch;
  #isOver = false;

  constructor(operator: Operator, state: State) {
    const { world, members } = operator;
    this.#operator = operator;
    this.#state = state;
    this.#caller = new Caller(operator);
    const mayLead = state.startsWith("one") && world.random.happens(400);
    const others = members.filter((member) => member !== this.#leader);
    this.#victim =
      mayLead || others.length === 0 ? this.#leader : world.random.pick(others.slice(0, 2));
    const characters = state === "one state machine hangs" ? LONG_CHARACTERS : 1;
    this.#watch = new Watch(operator, state.startsWith("one") ? this.#victim : null, characters);
  }

  /** Any member if none leads. */
  get #leader(): Computer {
    const { members } = this.#operator;
    return (
      members.find(({ server }) => server?.status().role === "Leader") ?? (members[0] as Computer)
    );
  }

  async run(): Promise<void> {
    const { world, members } = this.#operator;
    const { random } = world;
    const hasFaults = this.#state === "servers and links fail";
    const repeated = `NodeServer.${random.pick(STATES[this.#state])}`;
    // Each round leaves out other operations, because one may hide the fault of another.
    const names = Object.keys(OPERATIONS).filter(
      (name) => name.endsWith("put") || random.happens(400),
    );
    world.narrate(`${this.#state} (${this.#victim.id}), and ${repeated} is called again and again`);
    world.countFault(`operations overlap while ${this.#state}`);
    await this.#enterState();
    void this.#repeat(1, () => {
      const ended = this.#caller.call(repeated, this.#leader, { named: this.#victim.id });
      return Promise.all([ended, world.clock.sleep(2 * STEP_MILLISECONDS)]);
    });
    void this.#repeat(400, () => {
      const [name, computer] = [random.pick(names), random.pick([this.#leader, this.#victim])];
      for (let times = random.pick([1, 1, 4]); times > 0; times--)
        void this.#caller.call(name, computer);
    });
    if (!hasFaults) void this.#repeat(2 * STEP_MILLISECONDS, () => this.#watch.write(this.#leader));
    const wait = () => world.clock.sleep(ROUND_MILLISECONDS);
    const work = hasFaults ? this.#operator.underFaults(wait) : wait().then(() => this.#takeVote());
    void work.then(() => {
      this.#isOver = true;
      this.#watch.expectProgress();
      for (const computer of members) computer.holdCall = () => null;
      this.#victim.disk.snapshotMilliseconds = 0;
    });
    while (!this.#isOver || this.#caller.pending.size > 0) {
      if (!hasFaults && !this.#isOver) this.#watch.look();
      for (const check of this.#caller.pending) check();
      await world.clock.sleep(STEP_MILLISECONDS);
    }
    this.#caller.close();
  }

  async #repeat(longestPause: number, act: () => unknown): Promise<void> {
    for (; !this.#isOver; await this.#operator.world.pause(1, longestPause)) await act();
  }

  async #enterState(): Promise<void> {
    const { world, members } = this.#operator;
    const { clock } = world;
    const victim = this.#victim;
    const hang = async () => {
      while (!this.#isOver) await clock.sleep(2 * STEP_MILLISECONDS);
    };
    switch (this.#state) {
      case "one state machine is slow":
        victim.holdCall = () => world.pause(100, 300);
        return;
      case "one state machine hangs":
        victim.holdCall = hang;
        return;
      case "snapshots are slow":
        for (const computer of members)
          computer.holdCall = (method) => clock.sleep(method === "snapshot" ? 120 : 1);
        return;
      case "a follower needs a snapshot":
        victim.disk.snapshotMilliseconds = 600;
        victim.holdCall = (method) => {
          if (method !== "restore") return null;
          this.#watch.restoring.add(victim);
          return clock.sleep(200).then(() => void this.#watch.restoring.delete(victim));
        };
        world.network.cut((...ends) => ends.includes(victim.id));
        if (victim.process !== null) world.network.reset(victim.process);
        await clock.sleep(1500);
        await this.#caller.call("NodeServer.takeSnapshot", this.#leader);
        world.network.cut(() => false);
    }
  }

  /** A voter loses its vote, perhaps while it is named as the successor. */
  async #takeVote(): Promise<void> {
    const { world, members } = this.#operator;
    const { random } = world;
    const leader = this.#leader;
    if (members.length < 3) return;
    const { id } = random.pick([leader, leader, ...members.slice(-2)]);
    const change = { type: "demote", id } as const;
    const owner = random.pick(["NodeServer", "NodeServer", "ClusterClient", "StoreClient"]);
    world.narrate(`${id} is demoted`);
    if (id !== leader.id)
      void this.#caller.call("NodeServer.transferLeadership", leader, { named: id });
    void this.#caller.call(`${owner}.changeMembers`, leader, { change });
    for (let count = 0; count < 10; count++, await world.pause(1, 3)) this.#watch.write(leader);
    await world.clock.sleep(1000);
  }
}

/** Restarts a server with small limits and a fast state machine. Meanwhile, its data must stay. */
async function restart({ world }: Operator, computer: Computer): Promise<void> {
  const { process, server } = computer;
  const method = world.random.pick(["stop", "fail"] as const);
  world.countOperation(`NodeServer.${method}`);
  Object.assign(computer, SETTINGS, { mayFail: true });
  if (process !== null && server !== null) {
    await world.clock.call(process, () => server[method](new Error("the program gives up")));
  }
  computer.mayFail = false;
  const { id, folder, files, flags } = computer;
  world.countOperation("recoverCluster");
  await recoverCluster({ folder, files, members: [id], dryRun: true });
  world.countOperation("restoreBackup");
  const backup = { index: 1, term: 1, texts: [""] };
  await restoreBackup({
    id,
    clusterId: CLUSTER,
    servers: flags.servers,
    folder,
    files,
    backup,
  }).then(
    () => world.fail("NoAcknowledgedWriteIsLost", `a restore overwrites the folder of ${id}`),
    () => {},
  );
  await computer.start();
}

/** It leaves the servers with small limits, so no other task may follow. */
export const ALL_OPERATIONS: Task = {
  name: "call all operations, beside slow state machines",
  async run(operator) {
    const { world, members } = operator;
    await Promise.all(members.map((computer) => restart(operator, computer)));
    for (const state of world.random.shuffled(Object.keys(STATES) as State[])) {
      // Without its victim, a cluster of two has no majority.
      if (WITH_VICTIM.includes(state) && members.length < 3) continue;
      await operator.expectService();
      await new Round(operator, state).run();
      await operator.expectService();
      const learner = operator.members.find(
        ({ server }) => server?.status().standing === "learner",
      );
      if (learner === undefined) continue;
      await operator.replace(learner, SETTINGS);
      learner.kill();
    }
  },
};
