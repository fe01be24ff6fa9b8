/** The tests of a stage, and their results as JUnit XML. */
import { ADAPTER_SIZES, explainFailure, runAdapterCampaign } from "../../fuzz/adapter/campaign.ts";
import { adapterParameters } from "../../fuzz/adapter/run.ts";
import { type Story, storyOf } from "../../fuzz/adapter/story.ts";
import type { Subject } from "../../fuzz/adapter/world.ts";
import { escapeXml } from "../../support/xml.ts";
import { type Scenario, Script } from "./script.ts";
import { STAGES, type Stage } from "./stages.ts";

export interface LabTest {
  readonly stage: Stage;
  readonly name: string;
  run(
    subject: Subject,
  ): Promise<{ readonly failures: readonly Story[]; readonly notes: readonly string[] }>;
}

export interface LabResult {
  readonly stage: string;
  readonly name: string;
  readonly status: "passed" | "failed" | "not run";
  readonly message: string;
}

/** The scenarios of a stage, and then its random runs. */
export function testsOf(stage: Stage, runs: number, firstSeed: number): readonly LabTest[] {
  const random = async (subject: Subject) => {
    const parameters = adapterParameters(ADAPTER_SIZES, subject.offers);
    const seed = firstSeed + STAGES.indexOf(stage) * runs;
    const { failures, notes } = await runAdapterCampaign(subject, {
      runs,
      seed,
      parametersOf: (each) => ({ ...parameters(each), ...stage.parameters }),
    });
    // The skeleton chooses the fields, so a note on them does not help the student.
    return { failures, notes: notes.filter((note) => !note.startsWith("ignored")) };
  };
  return [
    ...stage.scenarios.map((scenario) => ({
      stage,
      name: scenario.name,
      run: (subject: Subject) => play(scenario, subject),
    })),
    { stage, name: "random runs", run: random },
  ];
}

async function play(scenario: Scenario, subject: Subject): ReturnType<LabTest["run"]> {
  const script = new Script(subject, scenario.servers);
  const { world } = script;
  await world.flush();
  await scenario.play(script);
  if (world.violation === null) return { failures: [], notes: [] };
  const story =
    world.violation.property === "Scenario"
      ? await storyOf(world)
      : await explainFailure(subject, world);
  return { failures: [story], notes: [] };
}

/** One suite for each stage. A test that was not run is a failure, so that no grader counts it as passed. */
export function labJunit(results: readonly LabResult[]): string {
  const suites = [...new Set(results.map(({ stage }) => stage))].flatMap((stage) => {
    const tests = results.filter((each) => each.stage === stage);
    const failures = tests.filter(({ status }) => status !== "passed").length;
    const cases = tests.map(({ name, status, message }) => {
      const failure = `<failure message="${escapeXml(message.split("\n")[0] ?? "")}">${escapeXml(message)}</failure>`;
      return `    <testcase classname="${stage}" name="${escapeXml(name)}">${status === "passed" ? "" : failure}</testcase>`;
    });
    return [
      `  <testsuite name="${stage}" tests="${tests.length}" failures="${failures}">`,
      ...cases,
      "  </testsuite>",
    ];
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    "<testsuites>",
    ...suites,
    "</testsuites>",
    "",
  ].join("\n");
}
