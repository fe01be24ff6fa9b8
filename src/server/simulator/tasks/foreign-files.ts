/** An operator copies files into the folder of a stopped server. */
import { startAsAdvised } from "../advice.ts";
import { Computer } from "../computer.ts";
import { Cluster } from "../contract/cluster.ts";
import { isFlushMark, isLogFile } from "../disk.ts";
import { asFounders, type Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** Files by their paths within a folder. */
type Copy = ReadonlyMap<string, Buffer>;

const MOVE_OUT = /^(\S+) is not a file of this server.* such files out of the folder/;

const isSnapshot = (path: string): boolean => path.endsWith(".snapshot");
const isData = (path: string): boolean => isLogFile(path) || isSnapshot(path) || isFlushMark(path);

/**
 * What is copied. The first is there twice, to be chosen more often. With `isOne`, a single such file
 * is copied, if possible one that the victim has too.
 */
const PARTS: readonly { name: string; includes(path: string): boolean; isOne?: true }[] = [
  { name: "wal, snapshots and flushed", includes: isData },
  { name: "wal, snapshots and flushed", includes: isData },
  { name: "wal and snapshots", includes: (path) => isLogFile(path) || isSnapshot(path) },
  { name: "one log file", includes: isLogFile, isOne: true },
  { name: "one snapshot", includes: isSnapshot, isOne: true },
  { name: "the file flushed", includes: isFlushMark },
];

function copyOf({ disk, folder }: Computer, includes = isData): Copy {
  const files = [...disk.stored.contents()].filter(([path]) => includes(path));
  return new Map(files.map(([path, bytes]) => [path.slice(folder.length), bytes]));
}

function put({ disk, folder }: Computer, name: string, bytes: Buffer): void {
  disk.stored.lose(folder + name);
  disk.stored.corrupt(folder + name, () => bytes);
}

/** Runs a cluster with the same names and other values. @returns one of its stopped servers */
async function serverOfOtherCluster(operator: Operator): Promise<Computer> {
  const { world } = operator;
  const flags = { cluster: new Cluster(), servers: {} };
  const computers = asFounders(
    operator.members.map(({ id }) => new Computer(world, id, operator.newAddress(), flags)),
  );
  world.narrate("another cluster with the same names starts");
  await Promise.all(computers.map((computer) => computer.start()));
  for (let count = world.random.between(1, 30); count > 0; count--) {
    const key = `other-${count}`;
    await world.retry("the other cluster takes no write", () =>
      operator.command(`put ${key}`, (client) => client.put(key, key.repeat(60)), computers),
    );
  }
  for (const computer of computers) computer.kill();
  return world.random.pick(computers);
}

async function end(world: World, computer: Computer): Promise<void> {
  const how = world.random.pick(["is stopped", "is killed", "loses power"]);
  world.narrate(`${computer.id} ${how}`);
  if (how === "is stopped") await computer.stop();
  else if (how === "is killed") computer.kill();
  else computer.losePower();
}

/** Copies at least one file, with or without `rsync --delete`. */
function copyFiles(world: World, { donor, victim }: { donor: Computer; victim: Computer }): void {
  const { random } = world;
  const part = random.pick(PARTS.filter(({ includes }) => copyOf(donor, includes).size > 0));
  const own = copyOf(victim, part.includes);
  let files = [...copyOf(donor, part.includes)];
  if (part.isOne) {
    // A file with a name that the victim has too replaces one of its own.
    const shared = files.filter(([name]) => own.has(name));
    files = [random.pick(shared.length > 0 ? shared : files)];
  } else if (random.happens(700)) {
    // This is `--delete`: the victim's own files of this part are removed first.
    for (const name of own.keys()) victim.disk.stored.lose(victim.folder + name);
  }
  for (const [name, bytes] of files) put(victim, name, bytes);
  world.narrate(`copied from ${donor.folder} to ${victim.folder}: ${part.name}`);
}

/** Moves out each file that the server names. @returns false if it must be replaced */
async function followAdvice(world: World, victim: Computer): Promise<boolean> {
  for (;;) {
    const path = MOVE_OUT.exec(victim.failure ?? "")?.[1];
    if (path === undefined) return await startAsAdvised(world, victim);
    if (victim.disk.stored.fileAt(path) === undefined) {
      world.fail("ServersSayWhatToDo", `${victim.id} names ${path}, which is not there`);
      return false;
    }
    world.narrate(`the operator moves ${path} out of the folder`);
    victim.disk.stored.lose(path);
    await victim.tryToStart();
  }
}

async function copyForeignFiles(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const victim = world.random.pick(members);
  const isOfOtherCluster = world.random.happens(750);
  const donor = isOfOtherCluster
    ? await serverOfOtherCluster(operator)
    : world.random.pick(members.filter((member) => member !== victim));
  await end(world, victim);
  copyFiles(world, { donor, victim });
  const fault = `files of another ${isOfOtherCluster ? "cluster" : "server of the cluster"}`;
  world.countFault(fault);
  const startError = await victim.tryToStart();
  if (startError === null) {
    // If the files have done harm, that is the better report.
    await operator.expectService();
    world.fail("DiskFaultsAreNoticed", `${victim.id} starts with ${fault}`);
  } else if (await followAdvice(world, victim)) {
    world.countOutcome("a server starts after the foreign files are moved out");
  } else {
    world.countOutcome("a server that has lost files to foreign ones is replaced");
    await operator.replace(victim);
  }
}

/** A second `rsync` without `--delete` keeps the files that the server has removed since the first. */
async function keepOldFiles(operator: Operator): Promise<void> {
  const { world, members } = operator;
  const computer = world.random.pick(members);
  const first = copyOf(computer);
  await operator.underFaults(() => world.pause(500, 4000));
  world.narrate(`${computer.id} is stopped`);
  await computer.stop();
  const second = copyOf(computer);
  const old = [...first].filter(([name]) => !second.has(name));
  for (const [name, bytes] of old) put(computer, name, bytes);
  world.narrate(`${computer.id} has ${old.length} files of an earlier copy too`);
  if (old.length > 0) world.countFault("old files of an earlier copy");
  await computer.start();
}

const COPY_FOREIGN_FILES: Task = {
  name: "copy foreign files into a folder",
  members: 3,
  endsTraces: true,
  run: copyForeignFiles,
};

/** The first task is listed twice, because it has many variants and not every run can do it. */
export const FOREIGN_FILES: readonly Task[] = [
  COPY_FOREIGN_FILES,
  COPY_FOREIGN_FILES,
  { name: "copy a folder twice, and keep the old files", run: keepOldFiles },
];
