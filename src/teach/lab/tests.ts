/** The tests of a stage: its scenarios, and then its random runs. */

import type { Schedule } from "../../fuzz/moves/schedule.ts";
import {
  type Counterexample,
  counterexampleOf,
} from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import { explainFailure } from "../../fuzz/targets/adapter/explain/find.ts";
import { adapterParameters } from "../../fuzz/targets/adapter/faults/run.ts";
import {
  ADAPTER_SIZES,
  type FuzzReport,
  replayReport,
  runAdapterCampaign,
} from "../../fuzz/targets/adapter/search/campaign.ts";
import type { Demands } from "../../fuzz/targets/adapter/world/checks/demands.ts";
import { RUN_NOTES, type RunNote } from "../../fuzz/targets/adapter/world/run-note.ts";
import type { AdapterWorld, Subject } from "../../fuzz/targets/adapter/world/world.ts";
import { LabChecker } from "./checks/lab-checker.ts";
import { NewProcesses, type Process } from "./new-processes.ts";
import { type Scenario, Script } from "./script.ts";
import { STAGES, type Stage } from "./stages.ts";

/** A student's code, running. */
export interface Program {
  readonly subject: Subject;
  /** Starts the same code in another process. */
  start(): Process;
  /** False saves time where only the verdict matters. */
  readonly shrinks: boolean;
  /** True saves more time where a failure is not even reported: random runs check many moves at once. */
  readonly isTrial?: boolean;
}

/** The result of a test. It has passed if there is no failure. */
export interface TestOutcome {
  readonly failures: readonly Counterexample[];
  readonly notes: readonly RunNote[];
}

export interface LabTest {
  readonly stage: Stage;
  readonly name: string;
  run(program: Program): Promise<TestOutcome>;
}

/** The skeleton chooses the fields and the messages, so a note on them does not help the student. */
const ABOUT_THE_SKELETON = ["unknownNames", "claimsNothing", "notInFormat", "unknownType"];
const KEEPS_MEMORY =
  "This passes if the server restarts in the same process. So it keeps something in a global variable, which a real restart loses.";

/** One test for each named scenario of a stage. */
export function scenariosOf(stage: Stage): readonly LabTest[] {
  return stage.scenarios.map((scenario) => ({
    stage,
    name: scenario.name,
    run: (program) => testScenario(scenario, inStage(program, stage)),
  }));
}

/** The test with the random runs of a stage. */
export function randomRunsOf(stage: Stage, runs = stage.runs, firstSeed = 1): LabTest {
  const run = async (program: Program) => {
    const { subject: raft, shrinks, isTrial } = inStage(program, stage);
    const subject = isTrial ? { ...raft, checksLate: true } : raft;
    const parameters = adapterParameters(ADAPTER_SIZES, subject.offers);
    const report = await runAdapterCampaign(subject, {
      runs,
      // Each stage begins at another seed.
      seed: firstSeed + STAGES.findIndex(({ name }) => name === stage.name) * runs,
      parametersOf: (each) => ({ ...parameters(each), ...stage.parameters }),
      shrinks,
    });
    return outcomeOf(report);
  };
  return { stage, name: "random runs", run };
}

/** The test that makes the moves of an earlier failure. */
export function replayOf(stage: Stage, schedule: Schedule): LabTest {
  const run = (program: Program) =>
    withRealRestarts(inStage(program, stage), (subject) => replayReport(subject, schedule)).then(
      outcomeOf,
    );
  return { stage, name: "the saved moves", run };
}

function outcomeOf({ failures, notes, [RUN_NOTES]: ofRuns = [] }: FuzzReport): TestOutcome {
  // Each note on the whole search is a kind of its own.
  const all = notes.map((text) => ofRuns.find((it) => it.text === text) ?? { kind: text, text });
  return { failures, notes: all.filter(({ kind }) => !ABOUT_THE_SKELETON.includes(kind)) };
}

/** The lab has its own checks of timers, and its scenarios demand what each stage must do. */
const LAB_DEMANDS: Demands = {
  following: false,
  lastEntry: false,
  presentLeader: false,
  orders: ["asSent"],
  closingPhase: false,
  shownMembers: false,
  eachMinority: true,
  storageMoments: false,
  workingOffers: false,
  paperDesign: true,
};

/**
 * The program with the checker of a stage. Only the stage of reads gets the offer of reads,
 * whatever the adapter offers, because the other stages must pass without them.
 */
function inStage(program: Program, { clients }: Stage): Program {
  const { reads = "quorum", ...offers } = program.subject.offers;
  const subject = {
    ...program.subject,
    offers: clients === "reads" ? { ...offers, reads } : offers,
    demands: LAB_DEMANDS,
    extraChecker: () => new LabChecker({ hasService: clients === "key-value" }),
  };
  return { ...program, subject };
}

async function withRealRestarts<Result>(
  { subject, start }: Program,
  use: (subject: Subject) => Promise<Result>,
): Promise<Result> {
  const adapter = new NewProcesses(subject.adapter, start);
  try {
    return await use({ ...subject, adapter });
  } finally {
    await adapter.end();
  }
}

async function play(scenario: Scenario, subject: Subject): Promise<AdapterWorld> {
  const script = new Script(subject, scenario.servers);
  await script.world.flush();
  await scenario.play(script);
  return script.world;
}

async function testScenario(scenario: Scenario, program: Program): Promise<TestOutcome> {
  const world = await withRealRestarts(program, (subject) => play(scenario, subject));
  const failures = world.violation === null ? [] : [await explain(scenario, world, program)];
  return { failures, notes: [] };
}

/**
 * The counterexample of a failure, shrunk if possible. A hang is not shrunk, since each try would
 * cost a timeout. Nor is a scenario's own expectation, which needs all moves of the scenario.
 */
async function explain(
  scenario: Scenario,
  world: AdapterWorld,
  { subject, shrinks }: Program,
): Promise<Counterexample> {
  const property = world.violation?.property;
  if (!shrinks || property === "NeverHangs") return await counterexampleOf(world);
  if (world.records.some(({ move }) => move?.type === "restart")) {
    const { violation, records } = await play(scenario, subject);
    // Shrinking restarts servers within one process. A replay there that gets past the failure has
    // used memory that a real restart loses.
    if (violation === null || records.length > world.records.length)
      return { ...(await counterexampleOf(world)), diagnosis: KEEPS_MEMORY };
  }
  return property === "Scenario"
    ? await counterexampleOf(world)
    : await explainFailure(subject, world);
}
