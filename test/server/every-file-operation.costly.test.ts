/**
 * Crashes a server at each of its file operations: in its first start, its log, its snapshots and
 * its shutdown. After a restart it must have all that it acknowledged, and nothing else. The lock
 * and the trace are real files: see folder-lock.costly.test.ts and killed.test.ts.
 */
import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import type { NodeServer } from "../../src/server/node-server.ts";
import { MemoryFiles } from "../../src/server/simulator/memory-files.ts";
import { NoLeader } from "../../src/server/wait-for-leader.ts";
import { Random } from "../../src/support/random.ts";
import { chooseCount, isLong, SEED_OFFSET } from "../sample.ts";
import { LocalCluster, propose } from "./cluster.ts";

/** A few of these are enough to trigger a snapshot. */
const COMMANDS = ["a", "b", "c", "d", "e", "f"].map((letter) => letter.repeat(300));

class Blackout extends Error {}

/** One server on files in memory, which can crash and restart any number of times. */
class CrashingServer {
  files = new MemoryFiles();
  /** The commands that it has acknowledged, in order. */
  acknowledged: string[] = [];
  /** A command that it may have executed after those. */
  inFlight: string | null = null;
  readonly #cluster = new LocalCluster(1, {
    traceFile: null,
    limits: { snapshotBytes: 1000 },
    timing: { heartbeatMs: 5, electionTimeoutMs: 10 },
  });

  constructor() {
    mkdirSync(this.#cluster.folderOf("s1"));
  }

  /**
   * Executes commands until they are done, or the limit of file system calls is reached.
   *
   * @returns the number of calls
   */
  async live(commands: readonly string[], maxCalls: number): Promise<number> {
    let calls = 0;
    this.files.beforeCall = () => {
      if (calls >= maxCalls) throw new Blackout();
      calls++;
    };
    const server = await this.#start();
    for (const command of commands) {
      if (server === null) break;
      this.inFlight = command;
      const { status } = await propose(server, command);
      if (status !== "executed") break;
      this.acknowledged.push(command);
      this.inFlight = null;
    }
    await this.#cluster.stopAll();
    return calls;
  }

  /** Null if it crashed before it had started. */
  async #start(): Promise<NodeServer | null> {
    const { files } = this;
    try {
      const server = await this.#cluster.start("s1", { files });
      const leads = server.waitForLeader().then(() => true);
      return (await Promise.race([leads, server.stopped.then(() => false)])) ? server : null;
    } catch (error) {
      if (error instanceof Blackout || error instanceof NoLeader) return null;
      throw error;
    }
  }

  /** The commands in its state machine after a start without faults. */
  async recovered(): Promise<readonly string[]> {
    this.files.beforeCall = () => {};
    const server = await this.#start();
    if (server === null) throw new Error("it does not start");
    const { status } = await propose(server, "last");
    expect(status).toBe("executed");
    const commands = this.#cluster.machines.get("s1")?.commands ?? [];
    await this.#cluster.stopAll();
    return commands;
  }

  remove(): Promise<void> {
    return this.#cluster.remove();
  }
}

/** Restarts the server after a kill or a power loss, and checks that it has lost nothing. */
async function startAgain(
  server: CrashingServer,
  powerLoss: Random | null,
  where: object,
): Promise<void> {
  const { files, acknowledged, inFlight } = server;
  server.files =
    powerLoss === null ? MemoryFiles.of(files.contents()) : files.afterPowerLoss(powerLoss);
  const commands = await server.recovered();
  const isInFlight = inFlight !== null && commands[acknowledged.length] === inFlight;
  const expected = [...acknowledged, ...(isInFlight ? [inFlight] : []), "last"];
  expect({ ...where, commands }).toEqual({ ...where, commands: expected });
  server.acknowledged = expected;
}

async function endAfter(calls: number, seed: number | null): Promise<void> {
  const server = new CrashingServer();
  try {
    await server.live(COMMANDS, calls);
    await startAgain(server, seed === null ? null : new Random(seed), { calls, seed });
  } finally {
    await server.remove();
  }
}

/** A server mostly waits for its election, so several run at the same time. */
async function endEach(ends: readonly (() => Promise<void>)[]): Promise<void> {
  for (let at = 0; at < ends.length; at += 8) {
    await Promise.all(ends.slice(at, at + 8).map((each) => each()));
  }
}

test("a crash at any file operation of a whole server loses nothing that it acknowledged", async () => {
  const whole = new CrashingServer();
  const calls = await whole.live(COMMANDS, Infinity);
  expect(whole.acknowledged).toEqual(COMMANDS);
  expect([...whole.files.contents().keys()].filter((path) => /snap/.test(path))).not.toEqual([]);
  await whole.remove();
  expect(calls).toBeGreaterThan(30);
  const seeds = Array.from(
    { length: chooseCount({ daily: 1, long: 2, soak: 20 }) },
    (_, seed) => SEED_OFFSET + 1000 * seed,
  );
  const ends = Array.from({ length: calls }, (_, call) => {
    const kills = [() => endAfter(call, null)];
    const powerLosses = seeds.map((seed) => () => endAfter(call, seed + call));
    if (isLong) return [...kills, ...powerLosses];
    return call % 2 === 0 ? kills : powerLosses;
  });
  await endEach(ends.flat());
});

test("repeated crashes lose nothing either", async () => {
  const one = async (seed: number): Promise<void> => {
    const random = new Random(seed);
    const server = new CrashingServer();
    for (let incarnation = 1; incarnation <= 12; incarnation++) {
      await server.live(COMMANDS, random.below(50));
      await startAgain(server, random.happens(500) ? random : null, { seed, incarnation });
    }
    await server.remove();
  };
  await endEach(
    Array.from(
      { length: chooseCount({ daily: 4, long: 12, soak: 200 }) },
      (_, seed) => () => one(SEED_OFFSET + seed),
    ),
  );
});

test("a power loss is detected if the disk makes nothing durable: the test can fail", async () => {
  const server = new CrashingServer();
  server.files.faults.syncsNothing = true;
  await server.live(COMMANDS, Infinity);
  await expect(startAgain(server, new Random(1), {})).rejects.toThrow();
  await server.remove();
});
