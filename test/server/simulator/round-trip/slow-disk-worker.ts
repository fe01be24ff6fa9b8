/** Runs unchanged servers whose disks change their speed. Times are simulated milliseconds. */
import { parentPort } from "node:worker_threads";
import { metricsText } from "../../../../src/server/monitoring/metrics.ts";
import { Clock, Process } from "../../../../src/server/simulator/clock.ts";
import { Disk } from "../../../../src/server/simulator/disk.ts";
import { Kernel } from "../../../../src/server/simulator/kernel.ts";
import { enter } from "../../../../src/server/simulator/platform.ts";
import { startServer } from "../../../../src/server/start-server.ts";
import { Random } from "../../../../src/support/random.ts";
import { TimedNetwork } from "./timed-network.ts";

export interface DiskScenario {
  readonly servers: number;
  readonly seconds: number;
  /** Between two commands. */
  readonly pause: number;
  /** These disks become slow after two seconds: the leader's, and then those of followers. */
  readonly slow?: { readonly disks: number; readonly flush: number; readonly lasts?: number };
  /** Each flush takes from 1 to 64 times as long, at random. */
  readonly isNoisy?: boolean;
  /** Only this share of a slow disk's flushes is slow. */
  readonly share?: number;
  /** A slow disk stands still for the time of its `flush`, once in this period. */
  readonly period?: number;
  /** The first follower has the slow disk, and in the end the leader hands over to any voter. */
  readonly isFollowerSlow?: boolean;
  /** Whether an operator has chosen the first leader. */
  readonly isChosen?: boolean;
  readonly slowDiskHandover?: boolean;
}

export type DiskResult = Awaited<ReturnType<typeof operate>>;

const HEALTHY_MILLISECONDS = 2000;

async function startMembers(scenario: DiskScenario, clock: Clock, kernel: Kernel) {
  const { isNoisy = false, slowDiskHandover = true, share = 1, period } = scenario;
  const random = new Random(1);
  const ids = Array.from({ length: scenario.servers }, (_, index) => `s${index + 1}`);
  const servers = Object.fromEntries(ids.map((id, index) => [id, `127.0.0.1:${7001 + index}`]));

  const drawTime = (flush: number): number => {
    if (isNoisy) return flush * 2 ** random.below(7);
    if (period !== undefined) return Math.max(1, flush - (clock.now % period));
    return random.happens(1000 * share) ? flush : 1;
  };

  const start = async (id: string) => {
    const disk = new Disk({
      clock,
      pause: (_, flush) => clock.sleep(drawTime(flush)),
      countFault: () => {},
      fail: (_, what) => {
        throw new Error(what);
      },
    });
    disk.flushMilliseconds = 1;
    const folder = `/simulated/${id}`;
    kernel.disks.set(folder, disk);

    const state = { commands: new Set<string>(), handedOverAt: [] as number[] };
    const machine = {
      apply: (command: string) => String(state.commands.add(command).size),
      query: () => "",
      snapshot: () => [JSON.stringify([...state.commands])],
      restore(text: string) {
        state.commands = new Set(JSON.parse(text));
      },
    };
    const log = (_: string, message: string) => {
      if (message.includes("because its disk is slow")) state.handedOverAt.push(clock.now);
    };
    const storage = { folder, files: disk.files, segmentBytes: 32 * 1024 };
    const options = { id, clusterId: "timed", servers, machine, log, slowDiskHandover, ...storage };
    const process = new Process(id);
    const server = await clock.call(process, () => startServer({ ...options, founding: true }));
    return { id, process, disk, state, server };
  };
  return await Promise.all(ids.map(start));
}

async function operate(scenario: DiskScenario, clock: Clock, kernel: Kernel) {
  const members = await startMembers(scenario, clock, kernel);
  const findLeader = () => members.find(({ server }) => server.status().role === "Leader");
  const readTerm = () => Math.max(...members.map(({ server }) => server.status().currentTerm));
  await clock.sleep(3000);
  const elected = findLeader();
  if (elected === undefined) throw new Error("the servers elect no leader");
  if (scenario.isChosen) {
    const other = members.find((member) => member !== elected);
    await clock.call(elected.process, () => elected.server.transferLeadership(other?.id));
  }

  const firstTerm = readTerm();
  const slowAt = clock.now + HEALTHY_MILLISECONDS;
  const { disks = 0, flush = 1, lasts = Infinity } = scenario.slow ?? {};
  const leaderFirst = [...new Set([findLeader() ?? elected, ...members])];
  for (const { disk } of leaderFirst.slice(scenario.isFollowerSlow ? 1 : 0).slice(0, disks)) {
    const setFlush = (flushMilliseconds: number) => Object.assign(disk, { flushMilliseconds });
    clock.after(HEALTHY_MILLISECONDS, () => setFlush(flush));
    clock.after(HEALTHY_MILLISECONDS + lasts, () => setFlush(1));
  }

  const answered: { sentAt: number; took: number }[] = [];
  const end = slowAt + 1000 * scenario.seconds;
  for (; clock.now < end; await clock.sleep(scenario.pause)) {
    const { process, server } = findLeader() ?? elected;
    const sentAt = clock.now;
    void clock
      .call(process, () => server.execute(String(sentAt)))
      .then(
        ({ status }) =>
          status === "executed" && answered.push({ sentAt, took: clock.now - sentAt }),
      );
  }
  await clock.sleep(2000);
  if (scenario.isFollowerSlow)
    await clock.call(elected.process, () => elected.server.transferLeadership());

  const medianBefore = (time: number) => {
    const inSecond = answered.filter(({ sentAt }) => sentAt >= time - 1000 && sentAt < time);
    return inSecond.map(({ took }) => took).sort((a, b) => a - b)[inSecond.length >> 1] ?? NaN;
  };
  const metrics = members.map(({ server }) => metricsText(server.metrics())).join("");
  return {
    leaderFlush: findLeader()?.disk.flushMilliseconds,
    healthyMedian: medianBefore(slowAt),
    lastMedian: medianBefore(end),
    lost: answered.filter(({ sentAt }) =>
      members.some(({ state }) => !state.commands.has(String(sentAt))),
    ),
    elections: readTerm() - firstTerm,
    /** From when the disks became slow. */
    handovers: members.flatMap(({ state }) => state.handedOverAt.map((time) => time - slowAt)),
    counted: metrics.match(/^lockstep_slow_disk_handovers_total\S* 1$/gm)?.length ?? 0,
  };
}

parentPort?.on("message", async (scenario: DiskScenario) => {
  const clock = new Clock();
  const kernel = new Kernel(clock);
  const network = new TimedNetwork(clock, new Random(1));
  network.delay = 0.25;
  enter(network, kernel);

  let isOver = false;
  const result = operate(scenario, clock, kernel).finally(() => {
    isOver = true;
  });
  await clock.run(() => isOver);
  parentPort?.postMessage(await result);
});
