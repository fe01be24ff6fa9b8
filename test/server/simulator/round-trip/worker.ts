/** Runs unchanged servers on the simulator's platform, which takes over this thread. */
import { parentPort } from "node:worker_threads";
import type { NodeServer } from "../../../../src/server/node-server.ts";
import { Clock, Process } from "../../../../src/server/simulator/clock.ts";
import { Disk } from "../../../../src/server/simulator/disk.ts";
import { Kernel } from "../../../../src/server/simulator/kernel.ts";
import { enter } from "../../../../src/server/simulator/platform.ts";
import { startServer } from "../../../../src/server/start-server.ts";
import { FrameSender } from "../../../../src/server/transport/frame-sender.ts";
import { DEFAULT_LIMITS } from "../../../../src/server/transport/transport.ts";
import { Random } from "../../../../src/support/random.ts";
import { COMMAND, type Measured, type Scenario, SMALL_LIMITS } from "./scenario.ts";
import { TimedNetwork } from "./timed-network.ts";

interface Member {
  readonly process: Process;
  readonly disk: Disk;
  readonly server: NodeServer;
}

const SLOW_FACTOR = 30;
const SETTLE_MILLISECONDS = 3000;
const PATIENCE_MILLISECONDS = 1000;

const REAL = { endFrame: FrameSender.prototype.end, maxQueueBytes: DEFAULT_LIMITS.maxQueueBytes };

class TimedRun {
  readonly #scenario: Scenario;
  readonly #clock = new Clock();
  readonly #kernel = new Kernel(this.#clock);
  readonly #network: TimedNetwork;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#network = new TimedNetwork(this.#clock, new Random(scenario.seed));
    this.#network.delay = scenario.delay;
  }

  async run(): Promise<Measured> {
    enter(this.#network, this.#kernel);
    const { maxQueueBytes } = this.#scenario.hasSmallLimits ? SMALL_LIMITS : REAL;
    Object.assign(DEFAULT_LIMITS, { maxQueueBytes });

    let isOver = false;
    const measured = this.#operate().finally(() => {
      isOver = true;
    });
    await this.#clock.run(() => isOver);
    return measured;
  }

  async #operate(): Promise<Measured> {
    const ids = Array.from({ length: this.#scenario.servers }, (_, index) => `s${index + 1}`);
    const addresses = Object.fromEntries(ids.map((id, index) => [id, `127.0.0.1:${7001 + index}`]));
    const members = await Promise.all(ids.map((id) => this.#start(id, addresses)));
    await this.#clock.sleep(SETTLE_MILLISECONDS);

    const leader = members.find(({ server }) => server.status().role === "Leader");
    if (leader === undefined) throw new Error("the servers elect no leader");
    leader.disk.flushMilliseconds = this.#scenario.leaderFlush ?? this.#scenario.flush;
    const followers = members.filter((member) => member !== leader);
    for (const follower of followers.slice(0, followers.length / 2)) this.#hinder(follower);
    return await this.#clock.call(leader.process, () => this.#sendCommands(leader.server));
  }

  async #start(id: string, servers: Record<string, string>): Promise<Member> {
    const clock = this.#clock;
    const disk = new Disk({
      clock,
      pause: (_, longest) => clock.sleep(longest),
      countFault: () => {},
      fail: (_, what) => {
        throw new Error(what);
      },
    });
    disk.flushMilliseconds = this.#scenario.flush;
    const folder = `/simulated/${id}`;
    this.#kernel.disks.set(folder, disk);

    const { snapshotBytes, segmentBytes } = SMALL_LIMITS;
    const limits = this.#scenario.hasSmallLimits
      ? { segmentBytes, limits: { snapshotBytes } }
      : { segmentBytes: 4 * segmentBytes };
    const machine = {
      apply: () => "done",
      query: () => "",
      snapshot: () => ["state"],
      mayBeEmpty: true,
      restore: () => {},
    };
    const options = {
      id,
      clusterId: "timed",
      founding: true,
      servers,
      folder,
      files: disk.files,
      machine,
      log: () => {},
      ...limits,
    };
    const process = new Process(id);
    return { process, disk, server: await clock.call(process, () => startServer(options)) };
  }

  #hinder({ process, disk }: Member): void {
    const { minority, delay } = this.#scenario;
    if (minority === "slow links") this.#network.slowDelays.set(process.name, SLOW_FACTOR * delay);
    if (minority === "slow disks") disk.flushMilliseconds = SLOW_FACTOR * delay;
    if (minority === "frozen") process.held = [];
    if (minority === "killed") {
      this.#network.reset(process);
      process.isAlive = false;
    }
  }

  async #sendCommands(leader: NodeServer): Promise<Measured> {
    const clock = this.#clock;
    const { commands, pause, seed } = this.#scenario;
    const measured = { times: Array<number>(commands).fill(Infinity), entries: 0, queuedBytes: 0 };
    FrameSender.prototype.end = function () {
      REAL.endFrame.call(this);
      measured.queuedBytes = Math.max(measured.queuedBytes, this.bufferedBytes);
    };

    // The servers draw from another source, so the commands come at the same times for each minority.
    const random = new Random(seed);
    for (let number = 0; number < commands; number++) {
      const sentAt = clock.now;
      leader.propose(COMMAND, ({ status }) => {
        if (status === "executed") measured.times[number] = Number((clock.now - sentAt).toFixed(6));
      });
      await clock.sleep(random.between(...pause));
      const { lastIndex, snapshotIndex } = leader.status();
      measured.entries = Math.max(measured.entries, lastIndex - snapshotIndex);
    }
    await clock.sleep(PATIENCE_MILLISECONDS);
    return measured;
  }
}

parentPort?.on("message", async (scenario: Scenario) => {
  parentPort?.postMessage(await new TimedRun(scenario).run());
});
