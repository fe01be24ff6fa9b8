/** A server is stopped while its memory has what its disk has lost. */
import { startAsAdvised } from "../advice.ts";
import type { Computer } from "../computer.ts";
import { damageFile, type Kind } from "../damage.ts";
import { isLogFile } from "../disk.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** How long a server has to take its first snapshot. */
const SNAPSHOT_MILLISECONDS = 6000;

/** A flush takes up to this long, so that a repair takes long enough to be interrupted. */
const SLOW_FLUSH_MILLISECONDS = 150;

/** A server checks its files once a second. */
const NOTICE_MILLISECONDS = 1200;

function pathsOf({ disk }: Computer): string[] {
  return [...disk.stored.contents().keys()].sort();
}

/** Waits until a condition holds, but no longer than `milliseconds`. */
async function waitFor({ clock }: World, milliseconds: number, holds: () => boolean) {
  for (const end = clock.now + milliseconds; !holds() && clock.now < end;) await clock.sleep(20);
}

/** The stop must write the snapshot again, so the server must start as if nothing had happened. */
async function loseSnapshot(world: World, computer: Computer): Promise<void> {
  const { random } = world;
  const { id, disk } = computer;
  await waitFor(world, SNAPSHOT_MILLISECONDS, () => computer.server?.status().snapshotIndex !== 0);
  const snapshots = pathsOf(computer).filter((path) => path.endsWith(".snapshot"));
  if (snapshots.length === 0) return;
  const { flushMilliseconds } = disk;
  disk.flushMilliseconds = random.pick([flushMilliseconds, SLOW_FLUSH_MILLISECONDS]);
  computer.remedy = "";
  const kind = random.pick<Kind>(["lost", "cut short", "a flipped bit"]);
  for (const path of snapshots) damageFile(world, computer, path, kind, undefined);
  const isRepairing = () => computer.remedy.includes("writes a new snapshot");
  if (random.happens(700)) await waitFor(world, NOTICE_MILLISECONDS, isRepairing);
  world.countFault(
    isRepairing() ? "a stop during a repair" : "a stop before the damage of a snapshot is noticed",
  );
  world.narrate(`${id} is stopped`);
  await computer.stop();
  disk.flushMilliseconds = flushMilliseconds;
  await computer.start();
}

/** A log is not written again. But a stop without an error promises that the next start works. */
async function damageLog(operator: Operator, computer: Computer): Promise<void> {
  const { world } = operator;
  const { id } = computer;
  const path = world.random.pick(pathsOf(computer).filter(isLogFile));
  computer.mayFail = true;
  damageFile(world, computer, path, "a flipped bit", undefined);
  world.countFault("a stop before the damage of a log is noticed");
  world.narrate(`${id} is stopped`);
  await computer.stop();
  computer.mayFail = false;
  if (computer.failure === null) await computer.start();
  else if (!(await startAsAdvised(world, computer))) await operator.replace(computer);
}

export const STOP_DURING_REPAIR: Task = {
  name: "stop a server whose disk has lost what its memory has",
  endsTraces: true,
  async run(operator) {
    const { world, members } = operator;
    const computer = world.random.pick(members);
    // A server with a damaged log may have to be replaced, and that needs a majority without it.
    if (members.length >= 3 && world.random.happens(300)) await damageLog(operator, computer);
    else await loseSnapshot(world, computer);
  },
};
