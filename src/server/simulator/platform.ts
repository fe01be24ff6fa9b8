/**
 * Replaces Node's timers, clock, randomness, sockets and kernel with the simulation. So the servers
 * run unchanged, and need no hooks that would slow them down. This cannot be undone: use a thread
 * that does nothing else.
 */

import crypto from "node:crypto";
import fs, { mkdirSync, readdirSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import path from "node:path";
import hooks from "node:perf_hooks";
import timers from "node:timers/promises";
import type { Random } from "../../support/random.ts";
import { nodeFiles, system } from "../storage/node-files.ts";
import type { Address } from "../transport/address.ts";
import type { Clock, ScheduledEvent } from "./clock.ts";
import type { Kernel } from "./kernel.ts";
import { Listener, type Network } from "./network.ts";

/** Taken before a simulation replaces it. */
const realJoin = path.join;

/**
 * Makes this thread use the simulated network, clock and kernel from now on.
 *
 * @param stream gives the random numbers of each process, such as those of its election timer
 */
export function enter(
  network: Network,
  kernel: Kernel,
  stream = (_name: string) => network.random,
): void {
  replaceTime(network.clock);
  replaceRandomness(() => stream(`process ${network.clock.current.name}`));
  replaceFiles(network.clock);
  kernel.install();
  Object.assign(net, {
    connect: (address: Address) => network.connect(address),
    createServer: (...given: unknown[]) =>
      new Listener(network).on("connection", given.at(-1) as () => void),
  });
  // A killed server never disconnects its observer, which would keep the whole run in memory.
  Object.assign(hooks.PerformanceObserver.prototype, { observe: () => {} });
  // A simulated server's warning is about the simulator's program. Its user cannot act on it.
  Object.assign(process, { emitWarning: () => {} });
  syncBuiltinESMExports();
}

function replaceTime(clock: Clock): void {
  const timer =
    ({ isRepeated }: { isRepeated: boolean }) =>
    (act: () => void, milliseconds: number) => {
      const arm = (): ScheduledEvent =>
        clock.after(Math.max(1, milliseconds) + clock.current.timerDelay, () => {
          if (isRepeated) handle.due = arm();
          act();
        });
      const handle = { due: arm(), unref: (): unknown => handle };
      return handle;
    };
  const clear = (handle?: { due: ScheduledEvent } | null): void => {
    if (handle) handle.due.act = null;
  };
  Object.assign(globalThis, {
    setTimeout: timer({ isRepeated: false }),
    clearTimeout: clear,
    setInterval: timer({ isRepeated: true }),
    clearInterval: clear,
    setImmediate: (act: () => void) => clock.after(0, act),
  });
  Object.assign(timers, {
    setTimeout: (milliseconds: number) => clock.sleep(milliseconds),
    setImmediate: () => clock.sleep(0),
  });
  performance.now = () => clock.now;
  // Simulated code takes no time.
  hooks.performance.eventLoopUtilization = () => ({ idle: clock.now, active: 0, utilization: 0 });
  Date.now = () => Math.floor(clock.now);
}

function replaceRandomness(random: () => Random): void {
  Math.random = () => random().next() / 2 ** 32;
  Object.assign(crypto, {
    randomInt: (count: number) => random().below(count),
    randomBytes: (length: number) => Buffer.from(Array.from({ length }, () => random().below(256))),
  });
}

/** Traces do not go through the option `files`. They stay real files, written at once. */
function replaceFiles(clock: Clock): void {
  // The simulated computers run Linux, so their paths have slashes on Windows too.
  if (realJoin("a", "b") !== "a/b") {
    path.join = (...parts) =>
      parts[0]?.startsWith("/") ? realJoin(...parts).replaceAll("\\", "/") : realJoin(...parts);
  }
  Object.assign(nodeFiles, {
    list: async (folder: string) => readdirSync(folder),
    makeFolder: async (folder: string) => mkdirSync(folder, { recursive: true }),
  });
  Object.assign(fs, { fsyncSync: () => {} });
  Object.assign(system, {
    fdatasync: () => clock.sleep(1),
    visitPool: (done: () => void) => done(),
  });
}
