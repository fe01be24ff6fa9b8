/** All servers are upgraded together, from folders of an early release. The power fails meanwhile. */
import { openStorage } from "../../storage/disk-storage.ts";
import { type Files, systemError } from "../../storage/files.ts";
import { IDENTITY_FILE, readIdentity } from "../../storage/identity-file.ts";
import { stampedFilesOf } from "../../storage/stamped-files.ts";
import { FLUSH_MARK } from "../../storage/wal/flush-mark.ts";
import { writeDurably } from "../../storage/whole-files.ts";
import { type Computer, SEGMENT_BYTES } from "../computer.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** The most file operations between two losses of power. One server has one after each. */
const LONGEST_STEP = 40;

export const UPGRADE: Task = {
  name: "upgrade old folders, and lose the power at each write",
  endsTraces: true,
  async run(operator: Operator) {
    const { world, members } = operator;
    await Promise.all(members.map((computer) => computer.stop()));
    for (const { disk, folder } of members) await makeOld(disk.stored, folder);

    for (const [position, computer] of world.random.shuffled(members).entries()) {
      const step = position === 0 ? 1 : world.random.between(1, LONGEST_STEP);
      world.narrate(`${computer.id} is upgraded`);
      for (let calls = 0; !(await startsWithin(world, computer, calls)); calls += step);
    }
  },
};

/** Writes the same data as release 0.3.0 did: without stamps, a flush mark and a checksum. */
async function makeOld(files: Files, folder: string): Promise<void> {
  const where = { files, folder, segmentBytes: SEGMENT_BYTES, onTrace: () => {} };
  const before = await openStorage(where);
  await before.storage.close();
  const { currentTerm, votedFor, snapshot, entries } = before.state;
  const { stamp, adopted, revision, hasFlushMark, ...fields } =
    (await readIdentity(files, folder)) ?? {};
  for (const { name } of await stampedFilesOf(files, folder))
    await files.remove(`${folder}/${name}`);
  await writeDurably(files, folder, IDENTITY_FILE, Buffer.from(JSON.stringify(fields)));

  const { storage } = await openStorage(where);
  if (snapshot !== null) await storage.saveSnapshot(snapshot);
  const base = snapshot && { index: snapshot.lastIncludedIndex, term: snapshot.lastIncludedTerm };
  const logChangedFrom = (base?.index ?? 0) + 1;
  await storage.persist({ currentTerm, votedFor, base, logChangedFrom, entries, trace: null });
  await storage.close();
  await files.remove(`${folder}/${FLUSH_MARK}`);
  await files.syncFolder(folder);
}

/** Starts the server. The power fails if that takes more than so many file operations. */
async function startsWithin(world: World, computer: Computer, calls: number): Promise<boolean> {
  const { stored } = computer.disk;
  let left = calls;
  stored.beforeCall = () => {
    if (left-- <= 0) throw systemError("EIO", "the power has failed");
  };
  const failure = await computer.tryToStart();
  stored.beforeCall = () => {};
  if (left >= 0) {
    if (failure !== null)
      world.fail("ServersKeepRunning", `${computer.id} does not start after a crash: ${failure}`);
    return true;
  }
  world.countFault("a loss of power during an upgrade");
  computer.losePower();
  return false;
}
