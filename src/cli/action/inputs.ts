/** The inputs of `action.yml`, and the command line that they stand for. */
import { join } from "node:path";

/** The files that every step writes, by their format. */
export const REPORTS = {
  markdown: "summary.md",
  text: "report.txt",
  json: "report.json",
  html: "report.html",
  junit: "junit.xml",
};

/** Only a check of traces writes this report. */
export const SARIF = "report.sarif";

/** Each is an input, and an option of `fuzz`. */
const FUZZ_JOBS = ["exec", "maelstrom", "labrpc"] as const;

export interface Inputs {
  readonly job: "check" | "exec" | "maelstrom" | "labrpc";
  readonly traces: readonly string[];
  /** The file for `--mapping`. Empty for none. */
  readonly mapping: string;
  /** The file for `--expect`. Empty for none. */
  readonly expect: string;
  readonly lateStart: boolean;
  /** The commands of `fuzz --exec` and `fuzz --maelstrom`. Each is empty if it is not given. */
  readonly exec: string;
  readonly maelstrom: string;
  /** The folder of `fuzz --labrpc`; or empty. */
  readonly labrpc: string;
  readonly options: readonly string[];
  readonly minimises: boolean;
  /** The folder that is uploaded. The user and other steps may have files in it too. */
  readonly reports: string;
  /** The name under which the reports of a failure are uploaded. Empty for no upload. */
  readonly artifact: string;
}

/** Reads the inputs from the variables in which `action.yml` passes them. */
export function inputsOf(env: NodeJS.ProcessEnv): Inputs {
  const input = (name: string) => env[`LOCKSTEP_${name}`] ?? "";
  const listed = (name: string, separator: RegExp) =>
    input(name)
      .split(separator)
      .filter((item) => item !== "");
  const targets = { exec: input("EXEC"), maelstrom: input("MAELSTROM"), labrpc: input("LABRPC") };
  return {
    job: FUZZ_JOBS.find((job) => targets[job] !== "") ?? "check",
    traces: listed("TRACES", /\r?\n/),
    mapping: input("MAPPING"),
    expect: input("EXPECT"),
    lateStart: input("LATE_START").toLowerCase() === "true",
    ...targets,
    options: listed("OPTIONS", /\s+/),
    minimises: input("MINIMISE") === "true",
    reports: input("REPORTS"),
    artifact: input("ARTIFACT"),
  };
}

/** The arguments of `lockstep`. @param sarifFile where a check writes its SARIF report */
export function argumentsOf(inputs: Inputs, sarifFile: string): readonly string[] {
  const command =
    inputs.job === "check" ? checkArguments(inputs, sarifFile) : fuzzArguments(inputs);
  const reports = Object.entries(REPORTS).map(
    ([format, name]) => `--report=${format}=${join(inputs.reports, name)}`,
  );
  const mapping = inputs.mapping === "" ? [] : [`--mapping=${inputs.mapping}`];
  const expect = inputs.expect === "" ? [] : [`--expect=${inputs.expect}`];
  const late = inputs.lateStart ? ["--late-start"] : [];
  return [
    ...command,
    ...mapping,
    ...expect,
    ...late,
    ...inputs.options,
    "--format=github",
    ...reports,
  ];
}

function checkArguments(inputs: Inputs, sarifFile: string): readonly string[] {
  const { traces, minimises, reports } = inputs;
  const minimise = minimises ? ["--minimise", `--out=${join(reports, "minimal")}`] : [];
  return ["check", `--report=sarif=${sarifFile}`, ...minimise, ...traces];
}

/** It does not test that only one command is given: `fuzz` reports that error. */
function fuzzArguments(inputs: Inputs): readonly string[] {
  const given = FUZZ_JOBS.filter((job) => inputs[job] !== "");
  return ["fuzz", ...given.map((job) => `--${job}=${inputs[job]}`)];
}
