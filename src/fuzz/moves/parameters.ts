import * as fc from "fast-check";
import { drawValues } from "./draw.ts";

/**
 * The parameters of one simulated run. Times are in ticks of virtual time, and rates in
 * thousandths. All are integers. Each parameter has exposed some defect of a real Raft.
 *
 * Schedule files have these fields under "dials", so their names must not change.
 */
export interface SimulationParameters {
  /** Servers in the cluster, 1 to 7. */
  readonly servers: number;
  /** Steps of the safety phase, after which all faults heal. */
  readonly steps: number;

  // The implementation's own settings
  readonly maxEntriesPerRequest: number;
  readonly maxRequestsInFlight: number;
  readonly appendsNoOp: boolean;
  readonly maxEntriesPerApply: number;
  /**
   * The longest delay before a state machine executes some applied entries. With 0, it executes all
   * of them at once.
   */
  readonly executionDelay: number;

  // The network
  readonly delayMin: number;
  readonly delaySpread: number;
  readonly lossRate: number;
  readonly duplicateRate: number;
  /** How often a message takes a detour and is overtaken by later ones. */
  readonly detourRate: number;
  /** Servers, a minority, whose messages always take `slowness` ticks longer. */
  readonly slowServers: number;
  readonly slowness: number;
  /** Ticks from one partition to the next, on average; 0 for none. */
  readonly partitionEvery: number;
  readonly partitionLength: number;

  // Disks and crashes
  /** The longest that a server gathers steps before it persists them; 0 for none. */
  readonly persistDelay: number;
  /** Ticks from one crash to the next, on average; 0 for none. */
  readonly crashEvery: number;
  readonly downtime: number;

  // Clocks
  readonly electionTimeout: number;
  readonly electionSpread: number;
  readonly heartbeatEvery: number;
  /** By how much a server's clock may run fast or slow. */
  readonly clockDrift: number;
  /** Ticks from one jump of a clock to the next, on average; 0 for none. */
  readonly clockJumpEvery: number;

  // Clients
  readonly clients: number;
  /** Keys of the store. There are few, so that commands conflict. */
  readonly keys: number;
  /** Ticks that a client waits between an answer and its next command. */
  readonly thinkTime: number;
  /** A client's timeout: the ticks after which it retries, possibly at another server. */
  readonly patience: number;
  /** Ticks that a server gathers commands before it proposes them at once. */
  readonly proposalDelay: number;
  readonly answerLossRate: number;
  /** Sessions that the store keeps. */
  readonly maxSessions: number;
  /** The seed of the clients' operations. They depend on nothing else. */
  readonly workload: number;
  /** Of a thousand gets, how many are reads without a log entry. */
  readonly readRate: number;

  // Snapshots
  /** Entries that a server applies before it compacts its log; 0 for never. */
  readonly compactEvery: number;

  // Members
  /**
   * How many of the servers vote at first; the others may join. With 0, all vote and the members
   * never change.
   */
  readonly firstVoters: number;
  /** Ticks from one change of the members to the next, on average; 0 for none. */
  readonly changeEvery: number;

  /** Ticks from one transfer of leadership to the next, on average; 0 for none. */
  readonly handoverEvery: number;

  /** Servers that stay down after the faults have healed: a minority. */
  readonly downForGood: number;

  /** A link between two servers that stays broken after the faults have healed. */
  readonly brokenLink: BrokenLink;
  /**
   * The extra ticks that the first server's disk takes to persist a step, also after the faults
   * have healed.
   */
  readonly slowDisk: number;
  /** Whether the run ends by checking the cost of the steady state, if no fault remains. */
  readonly endsInCalm: boolean;
}

/** 0: none; 1: nothing passes either way; 2: nothing passes one way. */
export type BrokenLink = 0 | 1 | 2;

/** A cluster without faults. These are also the defaults for tests and for schedule files. */
export const faultFreeParameters: SimulationParameters = {
  servers: 3,
  steps: 300,
  maxEntriesPerRequest: 8,
  maxRequestsInFlight: 4,
  appendsNoOp: true,
  maxEntriesPerApply: 1000,
  executionDelay: 0,
  delayMin: 2,
  delaySpread: 3,
  lossRate: 0,
  duplicateRate: 0,
  detourRate: 0,
  slowServers: 0,
  slowness: 0,
  partitionEvery: 0,
  partitionLength: 0,
  persistDelay: 0,
  crashEvery: 0,
  downtime: 0,
  electionTimeout: 100,
  electionSpread: 100,
  heartbeatEvery: 30,
  clockDrift: 0,
  clockJumpEvery: 0,
  clients: 2,
  keys: 2,
  thinkTime: 10,
  patience: 100,
  proposalDelay: 0,
  answerLossRate: 0,
  maxSessions: 100,
  workload: 0,
  readRate: 0,
  compactEvery: 0,
  firstVoters: 0,
  changeEvery: 0,
  handoverEvery: 0,
  downForGood: 0,
  brokenLink: 0,
  slowDisk: 0,
  endsInCalm: true,
};

/** The size of the largest minority. */
function minorityOf(servers: number): number {
  return Math.floor((servers - 1) / 2);
}

/** 1 to `max`, and sometimes 0, so that some runs lack this fault. */
function sometimes(max: number): fc.Arbitrary<number> {
  return fc.oneof(
    { arbitrary: fc.constant(0), weight: 1 },
    { arbitrary: fc.integer({ min: 1, max }), weight: 3 },
  );
}

/** Usually 0, and otherwise 1 to `max`. */
function seldom(max: number): fc.Arbitrary<number> {
  return fc.oneof(
    { arbitrary: fc.constant(0), weight: 3 },
    { arbitrary: fc.integer({ min: 1, max }), weight: 1 },
  );
}

/** A mean interval, and sometimes 0 for never. */
function every(min: number, max: number): fc.Arbitrary<number> {
  return fc.oneof(
    { arbitrary: fc.constant(0), weight: 1 },
    { arbitrary: fc.integer({ min, max }), weight: 3 },
  );
}

/**
 * Random parameters, for a cluster of one of these sizes and a safety phase in this range.
 *
 * @internal The types of fast-check need those of Node or of a browser.
 */
export function parametersArbitrary(
  sizes: readonly number[],
  steps: { readonly min: number; readonly max: number },
): fc.Arbitrary<SimulationParameters> {
  return fc
    .record({
      servers: fc.constantFrom(...sizes),
      steps: fc.integer(steps),
      maxEntriesPerRequest: fc.constantFrom(1, 1, 1, 2, 3, 8),
      maxRequestsInFlight: fc.constantFrom(1, 1, 2, 6),
      appendsNoOp: fc.boolean(),
      delayMin: fc.integer({ min: 1, max: 5 }),
      delaySpread: fc.integer({ min: 0, max: 20 }),
      lossRate: sometimes(200),
      duplicateRate: sometimes(150),
      detourRate: sometimes(150),
      slowServers: fc.nat(3),
      slowness: seldom(60),
      partitionEvery: every(20, 200),
      partitionLength: fc.integer({ min: 10, max: 300 }),
      persistDelay: sometimes(15),
      crashEvery: every(30, 500),
      downtime: fc.integer({ min: 1, max: 200 }),
      electionTimeout: fc.integer({ min: 40, max: 200 }),
      electionSpread: fc.integer({ min: 1, max: 120 }),
      heartbeatEvery: fc.integer({ min: 15, max: 100 }),
      clockDrift: sometimes(500),
      clockJumpEvery: every(50, 500),
      clients: fc.integer({ min: 1, max: 6 }),
      keys: fc.integer({ min: 1, max: 3 }),
      thinkTime: fc.oneof(fc.nat(20), fc.nat(60)),
      patience: fc.integer({ min: 20, max: 150 }),
      proposalDelay: sometimes(10),
      answerLossRate: sometimes(200),
      maxSessions: fc.constantFrom(2, 100, 100, 100),
      workload: fc.nat(0xffff),
      downForGood: fc.nat(3),
      maxEntriesPerApply: fc.constantFrom(1, 2, 1000, 1000),
      readRate: fc.constantFrom(0, 500, 1000, 1000),
      compactEvery: fc.constantFrom(0, 1, 2, 3, 5, 10),
      // Add new parameters at the end. Then a seed keeps its values for the earlier ones.
      firstVoters: fc.oneof(
        { arbitrary: fc.constant(0), weight: 1 },
        { arbitrary: fc.integer({ min: 1, max: Math.max(...sizes) }), weight: 1 },
      ),
      changeEvery: fc.integer({ min: 20, max: 400 }),
      handoverEvery: every(30, 400),
      brokenLink: fc.constantFrom<BrokenLink>(0, 0, 0, 0, 1, 2),
      slowDisk: seldom(400),
      endsInCalm: fc.constantFrom(true, false, false),
      executionDelay: seldom(100),
    })
    .map((parameters) => ({
      ...parameters,
      slowServers: Math.min(parameters.slowServers, minorityOf(parameters.servers)),
      firstVoters: Math.min(parameters.firstVoters, parameters.servers),
      changeEvery: parameters.firstVoters === 0 ? 0 : parameters.changeEvery,
      ...permanentFaults(parameters),
    }));
}

/**
 * Limits the permanent faults, so that a majority can still communicate and write. If the members
 * change there are none, because the affected servers could become a majority.
 */
function permanentFaults(
  parameters: Pick<
    SimulationParameters,
    "servers" | "firstVoters" | "downForGood" | "brokenLink" | "slowDisk"
  >,
): Pick<SimulationParameters, "downForGood" | "brokenLink" | "slowDisk"> {
  const minority = minorityOf(parameters.servers);
  if (parameters.firstVoters > 0 || minority === 0) {
    return { downForGood: 0, brokenLink: 0, slowDisk: 0 };
  }
  const { brokenLink } = parameters;
  const slowDisk = brokenLink === 0 ? parameters.slowDisk : 0;
  const left = brokenLink === 0 && slowDisk === 0 ? minority : minority - 1;
  return { downForGood: Math.min(parameters.downForGood, left), brokenLink, slowDisk };
}

/**
 * The parameters of one run. They depend only on the seed.
 *
 * @internal
 */
export function parametersOfRun(
  arbitrary: fc.Arbitrary<SimulationParameters>,
  seed: number,
): SimulationParameters {
  const [parameters] = drawValues(arbitrary, { seed, count: 1 });
  if (parameters === undefined) throw new RangeError("fast-check gave no parameters");
  return parameters;
}
