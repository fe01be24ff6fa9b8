/** The files of a minority are damaged, when the cluster depends on them most. */

import type { Random } from "../../../support/random.ts";
import { FLUSH_MARK } from "../../storage/wal/flush-mark.ts";
import { asksToBeReplaced, startAsAdvised } from "../advice.ts";
import type { Computer } from "../computer.ts";
import { type Damage, damage, type OlderCopy, type PreferredTarget } from "../damage.ts";
import { isFlushMark, isLockFile, isLogFile } from "../disk.ts";
import { disturb } from "../faults.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import type { Task } from "./task.ts";

/** A server has this long to notice that it has lost its lock, or the file that it appends to. */
const NOTICE_MILLISECONDS = 4000;

/** How long a leader has to take a snapshot that the lagging servers need. */
const SNAPSHOT_MILLISECONDS = 6000;

/** The situation in which the damage occurs. */
interface Plan {
  readonly target: PreferredTarget | null;
  readonly when: "at rest" | "before a restart" | "running";
  readonly targetsLeader: boolean;
  /** Some servers are down before the damage, so that only a bare majority gets the writes. */
  readonly hasLagging: boolean;
  /** Afterwards only the victims can give those writes to the lagging servers. */
  readonly losesWitnesses: boolean;
}

/** Two plans aim at the cases in which damage does the most harm. The third leaves all to chance. */
function planOf(random: Random): Plan {
  const any: Plan = {
    target: null,
    when: random.pick(["at rest", "before a restart", "running"] as const),
    targetsLeader: random.happens(500),
    hasLagging: random.happens(800),
    losesWitnesses: random.happens(700),
  };
  return random.pick<Plan>([
    { ...any, target: "the last log file", hasLagging: true, losesWitnesses: true },
    { ...any, target: "a snapshot", when: "running", targetsLeader: true, hasLagging: true },
    any,
  ]);
}

/** A server whose files are damaged. */
class Victim {
  readonly computer: Computer;
  readonly #world: World;
  readonly #older: OlderCopy;
  readonly #damages: Damage[] = [];
  /** A loss of power has set the flush mark back. That file says how far the log was flushed. */
  #isFlushMarkBehind = false;
  /** The process that ran during the damage; null if the server was down. */
  #processAtDamage: Computer["process"] = null;

  constructor(world: World, computer: Computer) {
    this.#world = world;
    this.computer = computer;
    this.#older = computer.disk.stored.contents();
    computer.mayFail = true;
    computer.hasHiddenDamage = () => this.isOutsidePromise;
    // A server that founded the cluster alone would found it again in an emptied folder.
    if (Object.keys(computer.flags.servers).length === 1) {
      computer.flags = { ...computer.flags, founding: false };
    }
  }

  /**
   * Whether the server may be unable to notice its damage: the log may have lost its end, and the
   * flush mark has gone back too. A loss of power does that to the mark, and so does an older copy.
   * See "What a server cannot notice" in docs/server.md.
   */
  get isOutsidePromise(): boolean {
    const logDamages = this.#damages.filter(({ paths }) => paths.some(isLogFile));
    // The mark reaches the disk with each new log file, so a loss of power never hides a lost one.
    if (this.#isFlushMarkBehind && logDamages.some(({ kind }) => kind !== "lost")) return true;
    const isFlushMarkPutBack = this.#damages.some(
      ({ kind, paths }) => kind === "put back from an older copy" && paths.some(isFlushMark),
    );
    // If no log file is left, the loss shows even with an older mark.
    const hasLog = this.computer.disk.stored.contents().keys().some(isLogFile);
    return logDamages.length > 0 && isFlushMarkPutBack && hasLog;
  }

  /** Does one to three damages. A running server must notice the loss of one of its vital files. */
  async damage(preferred: PreferredTarget | null): Promise<void> {
    const { computer } = this;
    const vital = vitalFilesOf(computer);
    this.#processAtDamage = computer.server === null ? null : computer.process;
    const more = Array.from({ length: this.#world.random.pick([0, 0, 0, 1, 2]) }, () => null);
    for (const target of [preferred, ...more]) {
      this.#damages.push(damage(this.#world, computer, this.#older, target));
    }
    const lost = [...vital].find(([path, file]) => computer.disk.stored.fileAt(path) !== file);
    if (lost !== undefined) await expectNoticed(this.#world, computer, lost[0]);
  }

  /** Stops the server, kills it, or cuts its power. */
  async end(): Promise<void> {
    const { computer } = this;
    if (computer.server === null) return;
    const how = this.#world.random.pick(["is stopped", "is killed", "loses power"]);
    this.#world.narrate(`${computer.id} ${how}`);
    if (how === "is stopped") await computer.stop();
    else if (how === "is killed") computer.kill();
    else {
      const path = `${computer.folder}/${FLUSH_MARK}`;
      const flushMark = () => computer.disk.stored.fileAt(path)?.now.join();
      const before = flushMark();
      computer.losePower();
      this.#isFlushMarkBehind ||= flushMark() !== before;
    }
  }

  /** Damage that a running server has not noticed shows at its next start. */
  async endIfNotStartedSince(): Promise<void> {
    if (this.computer.process === this.#processAtDamage) await this.end();
  }
}

/** The lock and the last log file, by path. */
function vitalFilesOf({ disk }: Computer) {
  const paths = [...disk.stored.contents().keys()].sort();
  const vital = [...paths.filter(isLogFile).slice(-1), ...paths.filter(isLockFile).slice(0, 1)];
  return new Map(vital.map((path) => [path, disk.stored.fileAt(path)]));
}

/** A running server that has lost such a file must stop, and treat no later entry as durable. */
async function expectNoticed(world: World, computer: Computer, path: string): Promise<void> {
  const { id, server, disk } = computer;
  if (server === null) return;
  const { lastIndex } = server.status();
  const deadline = world.clock.now + NOTICE_MILLISECONDS;
  // `computer.server` becomes null when the server stops. `server` can still give its last status.
  while (computer.server !== null && world.clock.now < deadline) await world.clock.sleep(100);
  // It may just have begun its next log file. Then it can store entries, and may not need this one.
  const later = [...disk.stored.contents().keys()].filter((one) => isLogFile(one) && one > path);
  if (isLogFile(path) && later.length > 0) return;
  const { lastApplied } = server.status();
  // An entry beyond `lastIndex` was appended after the loss. To apply it, the server must have
  // treated it as durable.
  if (lastApplied > lastIndex) {
    world.fail("DiskFaultsAreNoticed", `${id} stores entry ${lastApplied} after it lost ${path}`);
  }
  if (computer.server !== null) {
    world.fail("DiskFaultsAreNoticed", `${id} runs on after it lost ${path}`);
  }
}

/**
 * Divides the members. While the lagging ones are down, only a bare majority gets the writes. The
 * victims are among it, and the witnesses are its other servers.
 */
function assignRoles({ world, members }: Operator, plan: Plan) {
  const { random } = world;
  const order = world.random.shuffled(members);
  const leaderFirst = ({ server }: Computer): number => Number(server?.status().role !== "Leader");
  if (plan.targetsLeader) order.sort((one, other) => leaderFirst(one) - leaderFirst(other));
  const minority = Math.floor((members.length - 1) / 2);
  const victims = order.splice(0, random.between(1, minority));
  const lagging = plan.hasLagging ? order.splice(0, minority) : [];
  return { victims: victims.map((one) => new Victim(world, one)), lagging, witnesses: order };
}

/** Kills or freezes the computers. The result brings them back. */
function takeAway(world: World, computers: readonly Computer[]): () => Promise<unknown> {
  const isKilled = world.random.happens(500);
  for (const computer of computers) {
    world.narrate(`${computer.id} ${isKilled ? "is killed" : "freezes"}`);
    if (isKilled) computer.kill();
    else computer.freeze();
  }
  return () => {
    for (const { id } of computers) world.narrate(`${id} is back to normal`);
    return Promise.all(computers.map((one) => (isKilled ? one.start() : one.thaw())));
  };
}

/** Waits a limited time for a victim's snapshot past `index`, which the lagging servers then need. */
async function untilSnapshotAfter(world: World, victims: readonly Victim[], index: number) {
  const deadline = world.clock.now + SNAPSHOT_MILLISECONDS;
  const hasSnapshot = ({ computer }: Victim) =>
    (computer.server?.status().snapshotIndex ?? 0) > index;
  while (!victims.some(hasSnapshot) && world.clock.now < deadline) await world.clock.sleep(200);
}

async function damageMinority(operator: Operator): Promise<void> {
  const { world, clients } = operator;
  const { random } = world;
  const plan = planOf(random);
  const { when, target } = plan;
  const { victims, lagging, witnesses } = assignRoles(operator, plan);
  // Taken before the kills, after which these servers give no status.
  const laggingIndex = Math.min(...lagging.map(({ server }) => server?.status().lastIndex ?? 0));
  const forVictims = (act: (victim: Victim) => Promise<unknown>) => Promise.all(victims.map(act));
  for (const computer of lagging) {
    world.narrate(`${computer.id} is killed`);
    computer.kill();
  }
  await world.pause(300, 3000);
  if (target === "a snapshot") await untilSnapshotAfter(world, victims, laggingIndex);
  // Without new writes, no later snapshot or log file replaces a damaged one by chance.
  const isIdle = random.happens(target === "a snapshot" ? 800 : 400);
  if (isIdle) await clients.stop();
  await forVictims(async (victim) => {
    if (when === "at rest") await victim.end();
    await victim.damage(target);
    if (when !== "before a restart") return;
    await world.pause(0, 1000);
    await victim.end();
  });
  // Without the witnesses, the victims are the only running servers that had the last writes.
  const isHard = plan.hasLagging && plan.losesWitnesses;
  if (isHard) world.countFault("damage while no other server with the last writes answers");
  const bringBack = takeAway(world, isHard ? witnesses : []);
  // A victim that cannot notice its damage might help to lose writes, so `settle` starts it later.
  await Promise.all([
    forVictims(async (victim) => victim.isOutsidePromise || startAsAdvised(world, victim.computer)),
    ...lagging.map((computer) => computer.start()),
  ]);
  await world.pause(1500, 3500);
  await bringBack();
  if (random.happens(300)) await disturb(world, [...lagging, ...witnesses]);
  await operator.expectService([...lagging, ...witnesses]);
  await forVictims((victim) => victim.endIfNotStartedSince());
  await settle(operator, victims);
  if (isIdle) clients.start();
}

/**
 * The operator starts each victim, or replaces it, as it says. All other servers are up to date by
 * now, so even damage that the promise does not cover must cost nothing.
 */
async function settle(operator: Operator, victims: readonly Victim[]): Promise<void> {
  const { world } = operator;
  const computers = victims.map(({ computer }) => computer);
  // Taken before the starts: these are the victims that are down, with damage that may not show.
  const unnoticeable = victims.filter(
    ({ isOutsidePromise, computer }) => isOutsidePromise && computer.server === null,
  );
  for (const computer of computers) await startAsAdvised(world, computer);
  await world.pause(1500, 2500);
  for (const victim of victims) {
    const { computer } = victim;
    const isStopped = computer.server === null;
    const isUnnoticed = !isStopped && unnoticeable.includes(victim);
    // A server may find its damage only after it has started, and then stops again.
    if (isStopped && (await startAsAdvised(world, computer))) await world.pause(1500, 2500);
    // The excuses that `Victim` has set end here. From now on, the server must not stop by itself.
    computer.mayFail = false;
    computer.hasHiddenDamage = () => false;
    if (computer.server !== null && !isUnnoticed && !asksToBeReplaced(computer)) {
      world.countOutcome("a damaged server goes on, and catches up");
      continue;
    }
    world.countOutcome(
      isUnnoticed
        ? "a server starts with damage that the promise does not cover, and is replaced"
        : "a damaged server says that it must be replaced",
    );
    computer.kill();
    await operator.replace(computer);
  }
}

export const DAMAGED_FILES: Task = {
  name: "damage the files of a minority",
  members: 3,
  endsTraces: true,
  run: damageMinority,
};
