/** A majority is gone, and a new history begins. Then servers of the old one return. */

import { isDeepStrictEqual } from "node:util";
import { errorText } from "../../../support/unknown.ts";
import { restoreBackup } from "../../backup/restore.ts";
import { SettingError } from "../../settings/settings.ts";
import { recoverFolder } from "../../storage/recover-folder.ts";
import { CLUSTER, type Computer, holds, SEGMENT_BYTES } from "../computer.ts";
import { Cluster } from "../contract/cluster.ts";
import { leaveNoRoom } from "../faults.ts";
import { asFounders, type Operator, type TakenBackup } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** About the free space that `recover` checks for before it changes anything. */
const RECOVERY_BYTES = 64 * 1024;

/** More commands than the other members commit before they die. */
const LOST_COMMANDS = 80;

/** Returns false if `restore` rejects the backup. */
async function restore(
  operator: Operator,
  computer: Computer,
  backup: TakenBackup,
): Promise<boolean> {
  const { id, files, folder, flags } = computer;
  operator.world.countOperation("restoreBackup");
  operator.world.narrate(`restore --id ${id}`);
  operator.world.monitor.noteNewHistory(computer.disk.stored);
  try {
    await restoreBackup({
      files,
      folder,
      segmentBytes: SEGMENT_BYTES,
      id,
      clusterId: CLUSTER,
      servers: flags.servers,
      backup: { ...backup, texts: [backup.text] },
    });
    return true;
  } catch (error) {
    if (!(error instanceof SettingError)) throw error;
    operator.world.narrate(`restore fails: ${error.message}`);
    return false;
  }
}

/**
 * All but one member begin again, under the same names and addresses. The last one is out of reach,
 * and returns later.
 *
 * @param backup what they restore; null if they begin with empty folders
 */
async function beginAgain(operator: Operator, backup: TakenBackup | null): Promise<void> {
  const { world, clients } = operator;
  await clients.stop();
  const old = world.random.pick(operator.members);
  const others = operator.members.filter((member) => member !== old);
  world.narrate(`${old.id} freezes, and all other members lose their folders`);
  old.freeze();
  for (const computer of others) computer.wipe();
  // Beside a running server of the old history, emptied servers do not found a cluster.
  if (backup === null) operator.killOthers();
  operator.members = asFounders(others, [old]);
  operator.strangers.push(old);
  clients.acknowledged = backup?.writes ?? [];
  for (const computer of others) {
    if (backup !== null) await restore(operator, computer, backup);
    await computer.start();
  }
  if (backup === null || world.random.happens(500)) await operator.expectService();
  world.narrate(`${old.id} returns`);
  old.thaw();
  clients.start();
  await operator.underFaults(() => world.pause(500, 2000), [old]);
  await operator.expectService();
  await operator.replace(old);
}

/**
 * Cuts a member off until it has missed an acknowledged write. A leader also takes commands that
 * are never committed, so its log is the longest, but not the best.
 */
async function leaveOneBehind(operator: Operator): Promise<Computer> {
  const { world, members } = operator;
  const leader = members.find(({ server }) => server?.status().role === "Leader");
  const behind = leader && world.random.happens(700) ? leader : world.random.pick(members);
  world.narrate(`${behind.id} is cut off`);
  world.network.cut((...ends) => ends.includes(behind.id));
  if (behind === leader && leader.process) {
    world.narrate(`${leader.id} takes commands that are never committed`);
    await world.clock.call(leader.process, async () => {
      for (let count = 0; count < LOST_COMMANDS; count++) leader.server?.propose("never", () => {});
    });
  }
  await operator.expectService(members.filter((member) => member !== behind));
  return behind;
}

/** Lets the members die one after the other, so that their logs differ. */
async function dieOneByOne({ world, members, clients }: Operator): Promise<void> {
  for (const computer of world.random.shuffled(members)) {
    world.narrate(`${computer.id} loses power`);
    computer.losePower();
    await world.pause(0, 1000);
  }
  await clients.stop();
  world.network.cut(() => false);
}

/** A `recover` that fails leaves the folder as it was, or says that it must be run again. */
async function recoverOnFullDisk(world: World, computer: Computer, members: readonly string[]) {
  const { id, files, folder, disk } = computer;
  // Nothing reads a draft, and a lock that is left is taken over.
  const stored = () =>
    new Map([...disk.stored.contents()].filter(([path]) => !/\/lock|\.draft$/.test(path)));
  const before = stored();
  // With nearly enough room, the command fails after it has begun to change the folder.
  leaveNoRoom(world, computer, world.random.pick([0, RECOVERY_BYTES]));
  try {
    await recoverFolder(files, folder, members, SEGMENT_BYTES);
  } catch (error) {
    const message = errorText(error);
    world.narrate(`recover --folder ${id} fails: ${message}`);
    if (!message.includes("ENOSPC")) throw error;
    if (!isDeepStrictEqual(stored(), before) && !/\bagain\b/.test(message)) {
      const what = `recover fails, has changed the folder of ${id}, and says only: ${message}`;
      world.fail("CommandsKeepTheirRules", what);
    }
    world.countOutcome("recover fails on a full disk, and is run again");
  } finally {
    disk.heal();
  }
}

/**
 * All members lose power, and only some survive. The operator runs `recover` on their folders, also
 * in careless ways, and follows the servers' advice. No acknowledged write that a survivor had
 * executed may be lost. At the end the other servers return, and must stay apart.
 */
async function recover(operator: Operator): Promise<void> {
  const { world, clients } = operator;
  const { random } = world;
  const hasSpareMember = operator.members.length >= 3;
  const behind = hasSpareMember && random.happens(800) ? await leaveOneBehind(operator) : null;
  await dieOneByOne(operator);
  const gone = world.random.shuffled(operator.members.filter((member) => member !== behind));
  // `splice` takes the survivors out of `gone`.
  const survivors = gone.splice(0, random.between(1, gone.length - 1));
  if (behind !== null) survivors.push(behind);
  operator.members = survivors;
  // A recovery begins a new history. So the monitor must treat the survivors as another cluster
  // than the servers that are gone.
  const cluster = new Cluster();
  for (const computer of survivors) computer.flags = { ...computer.flags, cluster };
  operator.strangers.push(...gone);
  // The command announces the loss of what no survivor has.
  clients.acknowledged = clients.acknowledged.filter((key) =>
    survivors.some(({ store }) => holds(store, key)),
  );
  const run = async (computer: Computer): Promise<void> => {
    const { id, files, folder } = computer;
    await computer.stop();
    world.monitor.noteNewHistory(computer.disk.stored);
    const members = world.random.shuffled(survivors).map((survivor) => survivor.id);
    for (let tries = random.pick([0, 1, 3]); tries > 0; tries--) {
      await recoverOnFullDisk(world, computer, members);
    }
    // This is `recoverCluster`, with small files.
    world.countOperation("recoverCluster");
    const { lastTerm, lastIndex } = await recoverFolder(files, folder, members, SEGMENT_BYTES);
    world.narrate(
      `recover --folder ${id} --members ${members} --yes: term ${lastTerm}, index ${lastIndex}`,
    );
  };
  const start = async (computer: Computer): Promise<void> => {
    if (computer.server !== null) return;
    world.narrate(`${computer.id} starts`);
    await computer.start();
    await world.pause(0, random.pick([50, 2000]));
  };
  // A careless operator lets the other survivors run meanwhile.
  const isCareless = random.happens(400);
  // The hardest case: the operator picks only the folder that lacks an acknowledged write.
  const chosen = behind !== null && random.happens(700) ? [behind] : survivors;
  // On any folder, the best or not; on several; and on some twice.
  for (let times = random.between(1, 4); times > 0; times--) {
    for (const computer of isCareless ? survivors : []) await start(computer);
    await run(random.pick(chosen));
  }
  for (const computer of survivors) await start(computer);
  if (random.happens(500)) await operator.underFaults(async () => {});
  await world.retry("the recovery does not end", async () => {
    for (const computer of survivors) {
      // This text must equal the start of the advice that src/server logs.
      if (!computer.remedy.startsWith(`stop ${computer.id}, run lockstep recover`)) continue;
      await run(computer);
      await computer.start();
    }
    return survivors.every(({ server }) => {
      const { leader = null, members = [] } = server?.members() ?? {};
      return leader !== null && members.length === survivors.length;
    });
  });
  clients.start();
  world.narrate(`${gone.map(({ id }) => id).join(", ")} start again`);
  for (const computer of gone) await computer.start();
  await operator.underFaults(() => world.pause(1000, 2000));
}

export const RECOVERY: Task = {
  name: "recover from the loss of servers",
  members: 2,
  endsTraces: true,
  run: recover,
};

export const DISASTERS: readonly Task[] = [
  {
    name: "restore a backup beside an old server",
    members: 3,
    endsTraces: true,
    async run(operator) {
      const backup = await operator.world.retry("no backup is taken", () => operator.backup());
      await operator.underFaults(() => operator.world.pause(0, 1000));
      await beginAgain(operator, backup);
    },
  },
  {
    name: "found the cluster again on emptied folders",
    members: 3,
    endsTraces: true,
    run: (operator) => beginAgain(operator, null),
  },
  {
    name: "restore a copy of a server that has just started",
    endsTraces: true,
    async run(operator) {
      const source = operator.world.random.pick(operator.members);
      source.kill();
      await source.start();
      const copy = await operator.backup([source], source.id);
      const trial = operator.newComputer();
      asFounders([trial]);
      if (copy === false || !(await restore(operator, trial, copy))) return;
      await trial.start();
      operator.clients.expectIn(trial.store, "the restored copy", copy.writes);
      await trial.stop();
    },
  },
  RECOVERY,
];
