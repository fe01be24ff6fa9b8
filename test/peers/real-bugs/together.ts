/**
 * One search for many bugs. Each is switched off once it is found. That takes as long as the rarest
 * bug, and its budget is a number of runs, so the machine's load changes no result.
 */
import { search } from "../../../src/fuzz/engine/search.ts";
import { MovePlanner, type Plan } from "../../../src/fuzz/moves/planner.ts";
import type { Schedule } from "../../../src/fuzz/moves/schedule.ts";
import { replay, scheduleOf } from "../../../src/fuzz/targets/adapter/faults/replay.ts";
import {
  adapterParameters,
  emptySchedule,
  runPlan,
} from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { BlockingPipe } from "../../../src/fuzz/targets/adapter/protocol/blocking-pipe.ts";
import { ChildAdapter } from "../../../src/fuzz/targets/adapter/protocol/child.ts";
import {
  ADAPTER_SIZES,
  connectAdapter,
} from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { OpenQuestion } from "../../../src/fuzz/targets/adapter/world/checks/checked-trace.ts";
import { PLANTED } from "../go-driver.ts";
import type { Variant } from "./libraries.ts";

/** A bug, and the library with only that bug and without it. */
export interface Suspect {
  readonly fix: string;
  readonly faulty: Variant;
  readonly fixed: Variant;
}

export interface Find {
  readonly fix: string;
  readonly rule: string;
  readonly runs: number;
  readonly schedule: Schedule;
}

const NO_RUN = { hasFailed: false, moves: [], reached: { slots: [], after: [] } };

async function open({ program, planted }: Variant) {
  const options = { command: `exec "${program}"`, env: { ...process.env, [PLANTED]: planted } };
  const child = new ChildAdapter({ ...options, seconds: 60 }, await BlockingPipe.open());
  const subject = await connectAdapter(child, "safety");
  return { child, subject: { ...subject, senders: undefined, checksLate: true } };
}

function ignoreQuestion(error: unknown): null {
  if (error instanceof OpenQuestion) return null;
  throw error;
}

async function findBrokenRule(variant: Variant, schedule: Schedule): Promise<string | undefined> {
  const { child, subject } = await open(variant);
  const world = await replay(subject, schedule)
    .catch(ignoreQuestion)
    .finally(() => child.end());
  return world?.violation?.property;
}

/** The first bug that alone makes the schedule fail. */
async function blame(suspects: readonly Suspect[], schedule: Schedule) {
  for (const { fix, faulty, fixed } of suspects) {
    const rule = await findBrokenRule(faulty, schedule);
    if (rule === undefined) continue;
    return (await findBrokenRule(fixed, schedule)) === undefined ? { fix, rule } : null;
  }
  return null;
}

/** The suspects must share one program. @returns those that were missed */
export async function searchTogether(
  suspects: readonly Suspect[],
  budget: { readonly seed: number; readonly runs: number },
  onFind: (find: Find) => void,
): Promise<readonly Suspect[]> {
  const program = suspects[0]?.faulty.program;
  if (program === undefined) return [];

  let left = suspects;
  const openLeft = () => open({ program, planted: left.map((it) => it.faulty.planted).join() });
  let running = await openLeft();
  const parametersOf = adapterParameters(ADAPTER_SIZES, running.subject.offers);
  const planner = new MovePlanner((seed) => emptySchedule(parametersOf(seed), seed));

  const runner = async (plan: Plan) => {
    const run = await runPlan(running.subject, plan).catch(ignoreQuestion);
    if (!run?.hasFailed) return run ?? NO_RUN;

    const schedule = scheduleOf(run.world);
    const blamed = await blame(left, schedule);
    if (blamed !== null) onFind({ ...blamed, schedule, runs: plan.seed - budget.seed + 1 });
    left = left.filter(({ fix }) => fix !== blamed?.fix);

    await running.child.end();
    running = await openLeft();
    return NO_RUN;
  };

  const target = { planner, runner, take: async () => null, isOver: () => left.length === 0 };
  await search(target, budget).finally(() => running.child.end());
  return left;
}
