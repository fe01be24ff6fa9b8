/** What GitHub's runner does with a job's output, and with the script of action.yml. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parse } from "yaml";
import { runProgram } from "../program.ts";

export interface RunnerCommand {
  readonly name: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly text: string;
}

/** The lines that the runner would obey, by ActionCommand.cs of actions/runner. Any name counts. */
export function commandsIn(output: string): readonly RunnerCommand[] {
  const unescaped = (text: string) => text.replace(/%(0A|0D|25|2C|3A)/g, decodeURIComponent);
  return output.split(/\r\n|\r|\n/).flatMap((line) => {
    const found =
      /^[\s\x85]*::([^ ]*?)(?: (.*?))?::(.*)$/s.exec(line) ??
      /##\[([^ \]]*)(.*?)\](.*)/s.exec(line);
    if (found === null) return [];
    const [, name = "", list = "", text = ""] = found;
    const pairs = list.split(",").map((pair) => pair.split(/=(.*)/s, 2).map(unescaped));
    return { name, properties: Object.fromEntries(pairs), text: unescaped(text) };
  });
}

/** A step of a workflow that uses the action. */
export interface ActionStep {
  readonly uses: string;
  readonly with?: Readonly<Record<string, string>>;
}

/** Runs the action's script in a repository. It does not run the upload. */
export async function runAction(repository: string, step: ActionStep) {
  const folder = resolve(repository, step.uses);
  const { inputs, runs } = parse(readFileSync(join(folder, "action.yml"), "utf8"));
  const unknown = Object.keys(step.with ?? {}).find((name) => !(name in inputs));
  if (unknown !== undefined) throw new Error(`the action has no input ${unknown}`);
  const filled = (text: string) =>
    text.replace(
      /\$\{\{ inputs\.(\S+) \}\}/g,
      (_, name) => step.with?.[name] ?? inputs[name].default,
    );
  const [{ run, env, "working-directory": cwd }] = runs.steps;
  const temporary = mkdtempSync(join(tmpdir(), "lockstep-runner-"));
  const file = (name: string, text = "") => {
    writeFileSync(join(temporary, name), text);
    return join(temporary, name);
  };
  const actionEnv = Object.entries<string>(env).map(([name, value]) => [name, filled(value)]);
  const files = { GITHUB_OUTPUT: file("output"), GITHUB_STEP_SUMMARY: file("summary") };
  try {
    const args = ["--noprofile", "--norc", "-eo", "pipefail", file("script", filled(run))];
    const result = await runProgram("bash", args, {
      cwd: resolve(repository, filled(cwd)),
      env: {
        ...process.env,
        ...Object.fromEntries(actionEnv),
        ...files,
        GITHUB_ACTION_PATH: folder,
      },
    });
    const outputs = readFileSync(files.GITHUB_OUTPUT, "utf8").split("\n");
    return {
      ...result,
      annotations: commandsIn(`${result.stdout}\n${result.stderr}`),
      summary: readFileSync(files.GITHUB_STEP_SUMMARY, "utf8"),
      outputs: Object.fromEntries(outputs.map((line) => line.split(/=(.*)/, 2))),
    };
  } finally {
    rmSync(temporary, { recursive: true });
  }
}
