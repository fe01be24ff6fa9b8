/** The options that decide the points. `lab grade` and `lab autograder` share them. */
import { existsSync } from "node:fs";
import { STAGES } from "../../teach/lab/stages.ts";
import { randomRunsOf, scenariosOf } from "../../teach/lab/tests.ts";
import { badInput, type CommandIo } from "../command.ts";
import { answerSeconds } from "../fuzz/options.ts";
import { JSON_OPTION, type OptionValues } from "../option-table.ts";
import { integerOption } from "../options.ts";
import { OPTIONS, runsAndSeed } from "./arguments.ts";
import type { Grading } from "./grade-one.ts";
import { GETS_TODAYS_TESTS, readSettingsFile } from "./settings.ts";

export const GRADING_OPTIONS = {
  "settings FILE": "a lab.json with the stages, their points and hints",
  "stage-timeout SECONDS":
    "seconds that one stage may take (300; in an autograder, a third of its time)",
  "runs N": OPTIONS["runs N"],
  "seed S": OPTIONS["seed S"],
  "timeout SECONDS": OPTIONS["timeout SECONDS"],
  strict: OPTIONS.strict,
  "no-hints": OPTIONS["no-hints"],
  ...JSON_OPTION,
};

/** The tests and their limits. @param stageSeconds applies without `--stage-timeout` */
export function parseGrading(
  values: OptionValues<typeof GRADING_OPTIONS>,
  stageSeconds: number,
  io: CommandIo,
) {
  const { settings: file } = values;
  if (file !== undefined && !existsSync(file))
    throw badInput(`--settings ${file} does not exist. Name a file like the lab.json of lab new.`);
  // A student's own lab.json is never read.
  // Without --settings, the empty path names no file, and the defaults apply.
  const settings = readSettingsFile(file ?? "", STAGES);
  if (settings.namesEarlierEdition) io.stderr(`note: ${file} ${GETS_TODAYS_TESTS}\n`);
  const { runs, seed } = runsAndSeed(values);
  const grading: Grading = {
    tests: settings.stages.flatMap((it) => [...scenariosOf(it), randomRunsOf(it, runs, seed)]),
    hasHints: settings.hints && !values["no-hints"],
    strict: values.strict === true,
    seconds: answerSeconds(values.timeout),
    stageSeconds:
      integerOption("--stage-timeout", values["stage-timeout"], 1, 86_400, "seconds") ??
      stageSeconds,
  };
  return { settings, grading, runs, seed };
}
