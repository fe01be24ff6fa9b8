/** Disks that are full or stall, and a second process on a folder. No file is damaged here. */
import { FolderInUse } from "../../storage/folder-lock.ts";
import { planRecovery } from "../../storage/recover-folder.ts";
import { expectStartAsAdvised } from "../advice.ts";
import { Process } from "../clock.ts";
import type { Computer } from "../computer.ts";
import { fillDisk, stallDisk } from "../faults.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** Ten election timeouts. A server must have reported a call that has stalled for this long. */
const REPORT_MILLISECONDS = 5000;

/** One or more of the members. */
function someOf({ world, members }: Operator): Computer[] {
  return world.random.shuffled(members).slice(0, world.random.pick([1, 1, members.length]));
}

async function runOutOfRoom(world: World, computer: Computer): Promise<void> {
  const makeRoom = fillDisk(computer, world);
  await world.pause(1000, 6000);
  if (world.random.happens(500)) {
    world.narrate(`${computer.id} is restarted on its full disk`);
    await computer.stop();
    await computer.tryToStart();
    await world.pause(0, 1000);
  }
  await makeRoom();
}

async function stallForLong(world: World, computer: Computer): Promise<void> {
  const { id, disk } = computer;
  const end = stallDisk(computer, world);
  await world.pause(REPORT_MILLISECONDS, REPORT_MILLISECONDS + 2000);
  // The stall counts from the first call that waits. An idle server may have made none yet.
  if (disk.stalledSince !== null && world.clock.now - disk.stalledSince >= REPORT_MILLISECONDS) {
    if (computer.server?.status().notReady === undefined) {
      world.fail("DiskFaultsAreNoticed", `${id} is ready, although its disk has stalled`);
    }
    world.countOutcome("a server with a stalled disk is not ready");
  }
  if (world.random.happens(700)) return end();
  world.narrate(`${id} loses power`);
  computer.losePower();
  end();
  await computer.start();
}

/** @returns whether `recover` got the lock */
async function recoverBeside(world: World, process: Process, first: Computer): Promise<boolean> {
  const { files, folder, id } = first;
  try {
    await world.clock.call(process, () => planRecovery(files, folder, [id]));
    return true;
  } catch (error) {
    if (error instanceof FolderInUse) return false;
    throw error;
  } finally {
    process.isAlive = false;
  }
}

/** @returns whether a second server got the lock. It has been stopped again. */
async function serveBeside(
  world: World,
  { first, second }: { first: Computer; second: Computer },
): Promise<boolean> {
  const startError = await second.tryToStart();
  if (startError?.includes("is in use") === true) return false;
  if (startError !== null)
    world.fail("ServersKeepRunning", `${second.id} does not start: ${startError}`);
  first.thaw();
  await world.pause(500, 2500);
  await second.stop();
  return true;
}

/**
 * Runs `serve` or `recover` on the folder of a member. It may get the lock only if the member looks
 * dead or its lock was deleted. The member must then stop.
 */
async function startSecondProcess(operator: Operator): Promise<void> {
  const { world } = operator;
  const { random, kernel } = world;
  const first = random.pick(operator.members);
  const { id, folder, disk } = first;
  const second = first.besideIt(operator.newAddress());
  second.isInContainer = random.happens(700);
  // Only `recover` runs in it. For `serve` it stands in for the second server in `canTellAbout`.
  const process = new Process(id);
  if (second.isInContainer) kernel.putInContainer(process);
  const command = random.pick(["serve", "serve", "recover"]);
  const state = random.pick(["runs", "runs", "is frozen", "has had its lock deleted"]);
  const isKnownToLive = first.process !== null && kernel.canTellAbout(process, first.process);
  // A frozen server looks dead, unless the kernel reports it alive.
  // A deleted lock protects nothing.
  const mayTakeOver = state !== "runs" && !(state === "is frozen" && isKnownToLive);
  const where = second.isInContainer ? "in another container" : "on the host";
  world.narrate(`${id} ${state}, and ${command} is run on its folder ${where}`);
  world.countFault(`a second process ${where}`);
  // Without this flag, a server that stops by itself violates ServersKeepRunning.
  first.mayFail = mayTakeOver;
  if (state === "is frozen") first.freeze();
  if (state === "has had its lock deleted") disk.stored.lose(`${folder}/lock`);
  const hasTakenOver = await (command === "serve"
    ? serveBeside(world, { first, second })
    : recoverBeside(world, process, first));
  first.thaw();
  // Not to start is always right. Only a takeover can be wrong.
  if (hasTakenOver && !mayTakeOver) {
    world.fail("OneProcessWrites", `${command} takes the lock of ${id}, which ${state}`);
  }
  if (hasTakenOver) {
    await world.retry(`${id} runs on without its lock`, async () => first.server === null);
    await expectStartAsAdvised(world, first);
  }
  world.countOutcome(
    hasTakenOver ? "a server stops because it has lost its lock" : "a second process is refused",
  );
  first.mayFail = false;
}

export const BAD_DISKS: readonly Task[] = [
  {
    name: "let disks run full",
    async run(operator) {
      await Promise.all(someOf(operator).map((one) => runOutOfRoom(operator.world, one)));
    },
  },
  {
    name: "let disks stall",
    async run(operator) {
      await Promise.all(someOf(operator).map((one) => stallForLong(operator.world, one)));
    },
  },
  { name: "start a second process on a folder", endsTraces: true, run: startSecondProcess },
];
