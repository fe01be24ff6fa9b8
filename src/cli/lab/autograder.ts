/** `lockstep lab autograder`: writes the zip archive that Gradescope builds its grader from. */

import { readPackageFile } from "../../support/environment.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { zipOf } from "../../support/zip.ts";
import { pointsOfStage } from "../../teach/lab/grades.ts";
import { badInput, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import { readProgram } from "../explore/program.ts";
import { jsonText } from "../io.ts";
import { parseFlags } from "../option-table.ts";
import { integerOption } from "../options.ts";
import { writeOut } from "../out-folder.ts";
import { GRADING_OPTIONS, parseGrading } from "./grading-options.ts";

/** Gradescope's default time limit, and the highest that a course can set. */
const DEFAULT_MINUTES = 10;
const MAX_MINUTES = 40;
/** The grader ends so long before that limit. */
const SPARE_SECONDS = 30;

/** The options that only `lab autograder` has. */
export const AUTOGRADER_OPTIONS = {
  "minutes MINUTES": `the time limit that you set on Gradescope (${DEFAULT_MINUTES})`,
};

const ALL_OPTIONS = { ...GRADING_OPTIONS, ...AUTOGRADER_OPTIONS, "out FILE": "the archive" };

/** Writes the archive, and prints what to set on Gradescope. */
export function writeAutograder(args: readonly string[], io: CommandIo): ExitCode {
  const values = parseFlags(args, ALL_OPTIONS);
  const { out = "" } = values;
  if (!/.\.zip$/i.test(out))
    throw badInput(
      `Name a zip archive: ${keepWhole("lockstep lab autograder --out autograder.zip")}`,
    );
  const minutes =
    integerOption("--minutes", values.minutes, 1, MAX_MINUTES, "minutes") ?? DEFAULT_MINUTES;
  const seconds = 60 * minutes - SPARE_SECONDS;
  // One slow stage must leave time for the others.
  const { settings, grading, runs, seed } = parseGrading(values, Math.floor(seconds / 3), io);
  const { stages, points, visibility } = settings;
  const options = [
    ...(runs === undefined ? [] : [`--runs ${runs}`]),
    `--seed ${seed} --timeout ${grading.seconds} --stage-timeout ${grading.stageSeconds}`,
    ...(grading.strict ? ["--strict"] : []),
  ];
  const names = stages.map(({ name }) => name);
  const files = new Map<string, string | Uint8Array>([
    ["setup.sh", script("setup.sh")],
    ["run_autograder", script("run_autograder")],
    ["settings.sh", settingsScript(seconds, options)],
    ["lab.json", jsonText({ stages: names, hints: grading.hasHints, points, visibility })],
    ["lockstep.mjs", readProgram()],
  ]);
  writeOut(out, zipOf(files), "name another --out");
  const maxPoints = names.reduce((sum, name) => sum + pointsOfStage(name, points), 0);
  const summary = `Upload ${out} to Gradescope, and set:
  Autograder points  ${maxPoints}
  Base image         Ubuntu 22.04 or 24.04
  Timeout            ${minutes} minutes${minutes === DEFAULT_MINUTES ? " (the default)" : ""}
  Container          0.5 CPU and 768 MB (the default), or more
Then try a correct solution with "Test Autograder".${runs === undefined ? "" : " With --runs, it may need more --minutes."}
`;
  const result = { file: out, files: [...files.keys()], maxPoints, minutes };
  io.stdout(values.json ? jsonText(result) : summary);
  return EXIT.holds;
}

/** Git on Windows may have changed the line ends, and Bash does not accept those. */
function script(name: string): string {
  return readPackageFile(`lab/gradescope/${name}`).replaceAll("\r\n", "\n");
}

/** @param options flags and numbers, which need no quotes */
function settingsScript(seconds: number, options: readonly string[]): string {
  return `# Read by setup.sh and run_autograder. The three variables let you try both on another machine.
root=\${LOCKSTEP_ROOT:-/autograder}
tools=\${LOCKSTEP_TOOLS:-/opt/lockstep}
user=\${LOCKSTEP_USER:-lockstep-student}
lockstep=$root/source/lockstep.mjs
seconds=${seconds}
options=(${options.join(" ")})
export PATH=$tools/bin:$tools/node/bin:$tools/go/bin:$PATH:/usr/sbin
umask 022
`;
}
