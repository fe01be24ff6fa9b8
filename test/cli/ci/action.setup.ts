/** What action.costly.test.ts and its long cases share. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { readDocument } from "../../docs/documents.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { runProgram } from "../program.ts";
import { type ActionStep, Job } from "./runner.ts";

export const PAGE = readDocument("docs/ci.md");

/** The block of the page that has this text. */
export function blockWith(text: string): string {
  const blocks = [...PAGE.matchAll(/^ *```\w+\n(.*?)^ *```$/gms)].map(([, block = ""]) => block);
  return blocks.find((block) => block.includes(text)) ?? "";
}

const { jobs } = parse(blockWith("runs-on"));
export const checks: ActionStep = jobs.raft.steps.at(-1);
export const [fuzzes]: [ActionStep] = parse(blockWith("exec:")).steps;
export const folder = makeTemporaryFolder();
export const repository = join(folder, "repository");
export const inRepository = (...path: string[]) => join(repository, ...path);
export const shell = (script: string, cwd = repository) =>
  runProgram("sh", ["-ec", script], { cwd });
export const newRun = () => mkdtempSync(join(folder, "run-"));
/** Runs a workflow that has only this step. */
export const runAction = (step: ActionStep) => new Job(repository, newRun()).run(step);
export const failingCheck = (inputs = {}) => ({
  ...checks,
  with: { traces: "sub/traces", minimise: "false", ...inputs },
});
