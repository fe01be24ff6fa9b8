/**
 * Runs broken copies of the core, and checks their wire traces. A bug has
 * *acted* in a run if a line, a step or an answer differs from the correct core's in that run.
 * Like trial.ts, this is a program: it takes a list in JSON, and prints a line of JSON for each item.
 */
import { defaultParameters } from "../../src/fuzz/targets/core/campaign.ts";
import { checkTraces } from "../../trace-check/index.ts";
import { loadSimulator, type Plan, type Run, type WireSubject } from "./wire-run.ts";
import { SCHEDULES } from "./wire-schedules.ts";

export interface WireResult {
  /** The runs in which the bug has acted. For the correct core, those that were checked. */
  acted: number;
  /** Those in which a line differs from the correct core's. */
  otherLines: number;
  /** Those that a correct core may make red too: see `check`. They do not count as red. */
  undecided: number;
  /** For each red one: the broken rule, the assumption, or why it has no certificate. */
  readonly causes: string[];
}

/** A bug runs until it has acted so often, and one that is not red by then up to the second limit. */
const MIN_ACTED = 20;
const MAX_ACTED = 100;
const SEEDS = 400;

const chooseParameters = defaultParameters({
  sizes: [3, 3, 4, 5],
  steps: { min: 200, max: 500 },
  forgotten: null,
});

const PLANS: readonly Plan[] = [
  ...SCHEDULES,
  ...Array.from({ length: SEEDS }, (_, at) => ({
    seed: at + 1,
    parameters: chooseParameters(at + 1),
  })),
];

const createResult = (): WireResult => ({ acted: 0, otherLines: 0, undecided: 0, causes: [] });

/**
 * A correct leader may decide by a change of the voters that it has not sent. And the search may
 * find no certificate for what a correct sole voter did unseen. No bug gets the credit for those.
 */
async function check({ lines, hasSoleVoter }: Run, result: WireResult): Promise<void> {
  const { rows, malformed } = await checkTraces({ lines });
  const [row] = rows;
  if (row === undefined || malformed.some(({ isInternal }) => isInternal))
    throw new Error(`a trace was not checked: ${malformed[0]?.message}`);
  if (row.accepted) return;

  const names = row.causes.map(({ cause, name }) => cause ?? name);
  const cause = names.find((name) => name !== "hiddenChange");
  const isDecided = row.verdict === "FAILED" || Boolean(row.assumptions?.length);
  if (cause === undefined || (hasSoleVoter && !isDecided)) result.undecided++;
  else result.causes.push(cause);
}

const [correct, ...broken]: readonly WireSubject[] = JSON.parse(process.argv[2] ?? "[]");
if (correct === undefined) throw new RangeError("the first subject must be the correct core");
const runCorrect = await loadSimulator(correct);
const ofCorrect = createResult();
const controls = new Map<Plan, Pick<Run, "onWire" | "inside">>();

async function getControl(plan: Plan) {
  const known = controls.get(plan);
  if (known !== undefined) return known;
  const run = await runCorrect(plan);
  const { onWire, inside } = run;
  controls.set(plan, { onWire, inside });
  ofCorrect.acted++;
  await check(run, ofCorrect);
  return run;
}

async function measure(subject: WireSubject): Promise<WireResult> {
  const runBroken = await loadSimulator(subject);
  const result = createResult();
  for (const plan of PLANS) {
    if (result.acted >= (result.causes.length > 0 ? MIN_ACTED : MAX_ACTED)) break;
    const control = await getControl(plan);
    const run = await runBroken(plan);
    const hasOtherLines = run.onWire !== control.onWire;
    if (hasOtherLines || run.inside !== control.inside) result.acted++;
    if (!hasOtherLines) continue;
    result.otherLines++;
    await check(run, result);
  }
  return result;
}

for (const subject of broken) process.stdout.write(`${JSON.stringify(await measure(subject))}\n`);
process.stdout.write(`${JSON.stringify(ofCorrect)}\n`);
