import { Random } from "../../../support/random.ts";

/** The target of a fault: the current leader, or a server by its index. */
export type Target = "leader" | number;

/** A fault for a running cluster. It ends after `milliseconds`. */
export type Fault =
  /** kill -9; started again after that time. */
  | { readonly kind: "kill"; readonly targets: readonly Target[] }
  /** kill -9 with a power loss: data that was written but not flushed may be lost. */
  | { readonly kind: "powerLoss"; readonly targets: readonly Target[] }
  /** SIGSTOP, then SIGCONT. */
  | { readonly kind: "pause"; readonly target: Target }
  /** Nothing passes between this side and all others. */
  | { readonly kind: "partition"; readonly side: readonly Target[] }
  /**
   * Nothing reaches the server ("deaf"), or nothing leaves it ("mute"). The other direction works.
   */
  | { readonly kind: "oneWay"; readonly target: Target; readonly direction: "deaf" | "mute" }
  /** Everything to and from the server takes longer. */
  | { readonly kind: "delay"; readonly target: Target; readonly by: number }
  /** The server's connections to all others are ended; it may connect again at once. */
  | { readonly kind: "cut"; readonly target: Target }
  /** The server's disk is full, or fails at its next fsync; it is then started again. */
  | { readonly kind: "disk"; readonly target: Target; readonly failure: DiskFault };

/**
 * Both fsync faults are followed by a power loss, which erases the unwritten data. It comes either
 * before the server restarts, or after it has restarted and relied on what it read.
 */
export type DiskFault = "full" | "fsyncThenPowerLoss" | "fsyncThenStart";

export interface ScheduledFault {
  /** Milliseconds from the start of the workload. */
  readonly at: number;
  /** How long it lasts. */
  readonly milliseconds: number;
  readonly fault: Fault;
}

const DISK_FAULTS: readonly DiskFault[] = ["full", "fsyncThenPowerLoss", "fsyncThenStart"];

/** The length of a round. Each round has the faults of `faultsOfRound`. */
const ROUND_MILLISECONDS = 3000;

const FIRST_ROUND_AT = 500;

/** The time without faults at the end of a run. */
const QUIET_MILLISECONDS = 2000;

/**
 * The faults for a run, which depend only on the arguments. Each round of three seconds has two
 * crashes (kill -9 or power loss), a partition and one other fault. They come at random times, so
 * they overlap. About half of them hit the leader.
 */
export function chaosSchedule(
  seed: number,
  servers: number,
  seconds: number,
): readonly ScheduledFault[] {
  const random = new Random(seed);
  const faults: ScheduledFault[] = [];
  const end = seconds * 1000 - QUIET_MILLISECONDS;
  for (
    let begin = FIRST_ROUND_AT;
    begin + ROUND_MILLISECONDS / 2 <= end;
    begin += ROUND_MILLISECONDS
  ) {
    const latest = Math.min(begin + ROUND_MILLISECONDS, end);
    for (const fault of faultsOfRound(random, servers)) {
      const at = random.between(begin, latest - 1);
      const milliseconds = Math.min(random.between(200, 1500), end - at);
      faults.push({ at, milliseconds, fault });
    }
  }
  return faults.sort((a, b) => a.at - b.at);
}

/** The round of a fault, counted from 0. */
export function roundOf({ at }: ScheduledFault): number {
  return Math.max(0, Math.floor((at - FIRST_ROUND_AT) / ROUND_MILLISECONDS));
}

function faultsOfRound(random: Random, servers: number): readonly Fault[] {
  const target = () => targetOf(random, servers);
  const crash = (): Fault => ({
    kind: random.happens(400) ? "powerLoss" : "kill",
    targets: targetsOf(random, servers),
  });
  return [crash(), crash(), partitionOf(random, servers), otherOf(random, target)];
}

function targetOf(random: Random, servers: number): Target {
  return random.happens(500) ? "leader" : random.below(servers);
}

/** Usually one server; sometimes several, or all of them. */
function targetsOf(random: Random, servers: number): readonly Target[] {
  if (random.happens(100)) return Array.from({ length: servers }, (_, index) => index);
  if (random.happens(850)) return [targetOf(random, servers)];
  return minorityOf(random, servers);
}

function minorityOf(random: Random, servers: number): readonly Target[] {
  const count = random.between(1, Math.max(1, Math.floor((servers - 1) / 2)));
  const first = random.below(servers);
  return Array.from({ length: count }, (_, offset) => (first + offset) % servers);
}

function partitionOf(random: Random, servers: number): Fault {
  if (random.happens(250)) {
    const direction = random.happens(500) ? "deaf" : "mute";
    return { kind: "oneWay", target: targetOf(random, servers), direction };
  }
  const side = random.happens(500) ? (["leader"] as const) : minorityOf(random, servers);
  return { kind: "partition", side };
}

function otherOf(random: Random, target: () => Target): Fault {
  switch (random.below(4)) {
    case 0:
      return { kind: "pause", target: target() };
    case 1:
      return { kind: "delay", target: target(), by: random.between(10, 150) };
    case 2:
      return { kind: "cut", target: target() };
    default:
      return { kind: "disk", target: target(), failure: random.pick(DISK_FAULTS) };
  }
}
