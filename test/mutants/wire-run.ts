/** One run of a copy of the core, with its wire trace. The copy may have a bug. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { runUnlessEndless } from "../../src/cli/fuzz/time-limit.ts";
import { configurationIn } from "../../src/core/index.ts";
import { forgetRule } from "../../src/fuzz/moves/forgotten-rules.ts";
import type { Move } from "../../src/fuzz/moves/move.ts";
import type { SimulationParameters } from "../../src/fuzz/moves/parameters.ts";
import type { SeededRun } from "../../src/fuzz/targets/core/seeded-run.ts";
import type { World } from "../../src/fuzz/targets/core/world.ts";
import { createLoggedWorld } from "./wire-log.ts";

export interface WireSubject {
  /** The copy that runs. */
  readonly folder: string;
  /** The rule that it forgets, if any. */
  readonly rule: string | null;
}

/** Given moves, or the random ones of a seed. A broken core skips a move that it makes impossible. */
export type Plan = { readonly parameters: SimulationParameters } & (
  | { readonly moves: readonly Move[] }
  | { readonly seed: number }
);

export interface Run {
  readonly lines: readonly object[];
  /** A hash of the lines, and one of the steps and of the answers to clients. */
  readonly onWire: string;
  readonly inside: string;
  /** Such a server elects itself and commits without a message. */
  readonly hasSoleVoter: boolean;
}

/** After the faults have healed, so many more steps may show their harm. */
const CALM_STEPS = 100;
/** A broken core may take no steps. */
const MAX_EVENTS = 20_000;
const MAX_CPU_MICROSECONDS = 2_000_000;

/** Returns a function that makes runs of a subject. */
export async function loadSimulator({ folder, rule }: WireSubject) {
  const load = (name: string) => import(join(folder, `src/fuzz/targets/core/${name}.js`));
  const Base: typeof World = (await load("world")).World;
  const Runner: typeof SeededRun = (await load("seeded-run")).SeededRun;
  const rules = rule === null ? null : forgetRule(rule);

  const simulate = (plan: Plan): Run => {
    const { parameters } = plan;
    const options = { parameters, keepsMessages: "moves" in plan, ...(rules && { rules }) };
    const { world, lines } = createLoggedWorld(Base, options);
    const steps = watchSteps(world);
    try {
      if ("moves" in plan) makeMoves(world, plan.moves);
      else drive(new Runner(plan, world), parameters.steps);
    } catch (error) {
      // A broken core may make the simulator throw. Its trace ends there.
      if (steps.all.length === 0) throw error;
    }
    world.takeSent();

    const servers = world.hosts.map(({ id }) => id);
    const voters = servers.slice(0, parameters.firstVoters || undefined);
    // A leader may use a change of the voters before it has sent that change.
    const header = { servers, voters, votersChange: parameters.firstVoters > 0 };
    return {
      lines: [{ format: "lockstep-raft-wire", version: 1, ...header }, ...lines],
      onWire: hash(lines),
      inside: hash([steps.all, world.clients.history]),
      hasSoleVoter: voters.length === 1 || steps.hasSoleVoter,
    };
  };

  return async (plan: Plan): Promise<Run> => {
    const runs: Run[] = [];
    await runUnlessEndless(() => runs.push(simulate(plan)), MAX_CPU_MICROSECONDS);
    if (runs[0] === undefined) throw new Error(`${folder} loops in ${JSON.stringify(plan)}`);
    return runs[0];
  };
}

function watchSteps({ invariants }: World) {
  const steps = { all: [] as unknown[], hasSoleVoter: false };
  const check = invariants.check.bind(invariants);
  invariants.check = (record) => {
    const { action, currentTerm, votedFor, role, commitIndex, lastApplied, lastIndex } = record;
    steps.all.push(action, currentTerm, votedFor, role, commitIndex, lastApplied, lastIndex);
    steps.all.push(record.snapshotIndex, record.index, record.round, record.matchIndex);
    for (const { command } of record.newEntries)
      steps.hasSoleVoter ||= configurationIn(command)?.voters.length === 1;
    return check(record);
  };
  return steps;
}

function makeMoves(world: World, moves: readonly Move[]): void {
  for (const move of moves) {
    world.apply(move);
    world.takeSent();
  }
}

function drive(run: SeededRun, steps: number): void {
  const runUpTo = (last: number) => {
    for (let events = 0; events < MAX_EVENTS && run.world.steps < last; events++)
      if (!run.step()) return;
  };
  runUpTo(steps);
  run.heal();
  runUpTo(steps + CALM_STEPS);
}

function hash(value: unknown): string {
  return createHash("sha1").update(JSON.stringify(value)).digest("hex");
}
