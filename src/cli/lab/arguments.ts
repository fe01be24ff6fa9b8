/** The options of `lockstep lab test`. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { keepWhole } from "../../support/keep-whole.ts";
import { LANGUAGES, type Language } from "../../teach/lab/languages.ts";
import { STAGES, type Stage } from "../../teach/lab/stages.ts";
import { badInput } from "../command.ts";
import { answerSeconds } from "../fuzz/options.ts";
import { JSON_OPTION, parseWords } from "../option-table.ts";
import { integerOption, oneOf, requireNonEmpty } from "../options.ts";
import { readSettings, SETTINGS_FILE } from "./settings.ts";

const RUNS = STAGES.map(({ runs }) => runs);

export const HINTS_OPTION = { "no-hints": "a failure does not say how to correct it" };

export const OPTIONS = {
  "stage NAME": "run only this stage",
  "runs N": `random runs of each stage (${Math.min(...RUNS)} to ${Math.max(...RUNS)}, by the stage)`,
  "seed S": "the seed of the first random run (1)",
  "replay FILE": "with --stage: repeat the failure that is saved in this file",
  open: "show a failure in the browser",
  strict: "fail also where the Raft differs from the paper in a safe way",
  ...HINTS_OPTION,
  "exec COMMAND": "start the adapter with this command, in FOLDER",
  "timeout SECONDS": "seconds that a handler may take (5)",
  "workers N":
    "cores that the stages use (all; 1 with --exec); give 1 if your processes share a file",
  "junit FILE": "write the results as JUnit XML; - is standard output",
  ...JSON_OPTION,
};

export type TestOptions = ReturnType<typeof parseTest>;

/** Reads the command line, and the settings of the folder that it names. */
export function parseTest(args: readonly string[]) {
  const { values, positionals } = parseWords(args, OPTIONS);
  const [folder = ".", ...others] = positionals;
  if (others.length > 0) throw badInput("Name one folder.");
  for (const name of ["junit", "exec", "replay"] as const)
    requireNonEmpty(`--${name}`, values[name]);
  const found = Object.values<Language>(LANGUAGES).find(({ file }) =>
    existsSync(join(folder, file)),
  );
  // With --exec the folder needs no file of a skeleton, but it must exist. With the slash, the
  // path of a file is an error.
  if ((values.exec ?? found) === undefined || !existsSync(`${folder}/`)) {
    throw badInput(
      `The folder ${folder} has no raft.ts, raft.py or raft.go. Name the folder of your lab, or make one: ${keepWhole("lockstep lab new python my-raft")}`,
    );
  }
  if (values.replay !== undefined && values.stage === undefined)
    throw badInput("--replay needs --stage. Copy the command that the failure printed.");
  const { stages, hints, namesEarlierEdition } = readSettings(folder);
  return {
    ...values,
    // Standard output takes only one report.
    junit: values.json && values.junit === "-" ? "./-" : values.junit,
    folder,
    namesEarlierEdition,
    language: found ?? LANGUAGES.typescript,
    stages: values.stage === undefined ? stages : [findStage(values.stage, stages, folder)],
    hasHints: hints && !values["no-hints"],
    ...runsAndSeed(values),
    workers: integerOption("--workers", values.workers, 1, 999),
    seconds: answerSeconds(values.timeout),
  };
}

/** The values of `--runs` and `--seed`. */
export function runsAndSeed(values: { runs?: string | undefined; seed?: string | undefined }) {
  return {
    runs: integerOption("--runs", values.runs, 1, 1_000_000) ?? undefined,
    seed: integerOption("--seed", values.seed, 0, 2_000_000_000) ?? 1,
  };
}

function findStage(wanted: string, stages: readonly Stage[], folder: string): Stage {
  const names = STAGES.map(({ name }) => name);
  const known = oneOf("--stage", wanted, names);
  const stage = stages.find(({ name }) => name === known);
  if (stage !== undefined) return stage;
  const file = join(folder, SETTINGS_FILE);
  const advice = existsSync(file)
    ? `Add it to "stages" in ${file}.`
    : `Its skeleton is older than that stage. Make a new folder with ${keepWhole("lockstep lab new")}, and copy your file raft into it.`;
  throw badInput(`The folder ${folder} has no stage ${known}. ${advice}`);
}
