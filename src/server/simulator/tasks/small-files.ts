/**
 * `server.json` and `flushed` are damaged, one at a time, while the server is stopped. Such damage
 * does harm only in rare situations. So the start itself is checked here, and many times.
 */
import { isDeepStrictEqual } from "node:util";
import type { Computer } from "../computer.ts";
import { damageFile, type Kind } from "../damage.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

const STARTS = 8;

/** The fields of a `server.json`; none if it is missing or is not JSON. */
function fieldsOf(bytes: Buffer | undefined): Record<string, unknown> {
  try {
    const { checksum: _, ...fields } = JSON.parse(bytes?.toString() ?? "");
    return fields;
  } catch {
    return {};
  }
}

/** The first `server.json` of this computer, if the server has written a later one since. */
function olderIdentity({ firstIdentity }: Computer, intact: Buffer): Buffer | undefined {
  const isOlder = Number(fieldsOf(firstIdentity).revision) < Number(fieldsOf(intact).revision);
  return isOlder ? firstIdentity : undefined;
}

/** The server either does not start, or still knows all that it had written down. */
async function damageAndStart(world: World, computer: Computer): Promise<void> {
  const { id, folder } = computer;
  const { stored } = computer.disk;
  const [identity, flushMark] = [`${folder}/server.json`, `${folder}/flushed`];
  const path = world.random.pick([identity, identity, flushMark]);
  const intact = stored.contents().get(path) as Buffer;
  const before = fieldsOf(stored.fileAt(identity)?.now);
  const older = path === identity ? olderIdentity(computer, intact) : undefined;
  const kinds: Kind[] = ["a flipped bit", "a flipped bit", "cut short", "lost"];
  if (older !== undefined) kinds.push("put back from an older copy");
  damageFile(world, computer, path, world.random.pick(kinds), older);

  // The damage is read before the start, which may write these files again. Damage that changes no
  // field of `server.json` need not prevent the start.
  const after = fieldsOf(stored.fileAt(identity)?.now);
  const changed = Object.keys(before).find((key) => !isDeepStrictEqual(before[key], after[key]));
  const hasFlushMark = stored.fileAt(flushMark) !== undefined;
  const startError = await computer.tryToStart();
  // Not to start is always right. The file is repaired, so that the next round begins intact.
  if (startError !== null) {
    world.narrate(`the operator puts the intact ${path} back`);
    stored.corrupt(path, () => intact);
    return;
  }
  if (changed !== undefined) {
    world.fail("DiskFaultsAreNoticed", `${id} starts with a wrong "${changed}" in server.json`);
  }
  if (!hasFlushMark) world.fail("DiskFaultsAreNoticed", `${id} starts without the file flushed`);
  await computer.stop();
}

async function damageSmallFiles({ world, members }: Operator): Promise<void> {
  const computer = world.random.pick(members);
  world.narrate(`${computer.id} is stopped`);
  await computer.stop();
  for (let starts = 0; starts < STARTS; starts++) await damageAndStart(world, computer);
  await computer.start();
}

export const SMALL_FILES: Task = {
  name: "damage the small files of a stopped server",
  members: 3,
  endsTraces: true,
  run: damageSmallFiles,
};
