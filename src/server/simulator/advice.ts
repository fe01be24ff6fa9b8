/** The operator follows a server's advice when it stops or does not start. */
import type { Computer } from "./computer.ts";
import type { World } from "./world.ts";

/** After this many failed starts in a row, the advice counts as useless. */
const MAX_STARTS = 4;

// These patterns match the messages of src/server. If one is reworded, change its pattern too.
const REPLACE = /lockstep client replace/;
const REMOVE_LOCK = /^(\S+) does not say .* remove that file/;
/** To the system's error `lockstep serve` adds: make room on the disk and start it again. */
const MAKE_ROOM = /ENOSPC/;
const START_AGAIN = /start (it|the server|this server) again/i;

/**
 * Starts a server that does not run, and follows its advice until it runs. The run fails if a message
 * does not say what to do, or if that does not help.
 *
 * @returns false if the server reports that it must be replaced
 */
export async function startAsAdvised(world: World, computer: Computer): Promise<boolean> {
  const { id, disk } = computer;
  for (let starts = 0; computer.server === null; starts++) {
    const { failure } = computer;
    if (failure !== null) {
      // Some advice has both, for two cases. Starting again is the one that can do harm.
      if (REPLACE.test(failure) && !START_AGAIN.test(failure)) return false;
      const lock = REMOVE_LOCK.exec(failure)?.[1];
      if (lock !== undefined) disk.stored.lose(lock);
      else if (MAKE_ROOM.test(failure)) disk.heal();
      else if (!START_AGAIN.test(failure)) {
        world.fail("ServersSayWhatToDo", `the operator cannot act on what ${id} says: ${failure}`);
      }
      if (starts === MAX_STARTS) {
        world.fail("ServersSayWhatToDo", `the advice of ${id} does not help: ${failure}`);
      }
    }
    world.narrate(`${id} starts`);
    await computer.tryToStart();
  }
  return true;
}

/** The same for a server whose files nobody has damaged: it must run again. */
export async function expectStartAsAdvised(world: World, computer: Computer): Promise<void> {
  if (await startAsAdvised(world, computer)) return;
  world.fail("ServersKeepRunning", `${computer.id} does not start: ${computer.failure}`);
}

/** Whether a running server reports that it must be replaced, or has lost its vote. */
export function asksToBeReplaced({ id, server, remedy }: Computer): boolean {
  const own = server?.members().members.find((member) => member.id === id);
  const { notReady = "" } = server?.status() ?? {};
  return REPLACE.test(remedy) || notReady.includes("replaced") || own?.role === "learner";
}
