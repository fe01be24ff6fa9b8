/** What GitHub's runner does with a job's output, and with the steps of action.yml. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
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
  readonly with?: Readonly<Record<string, string | boolean>>;
  /** A named pipe. When the step opens it, the step is killed, as by `timeout-minutes`. */
  readonly killedAt?: string;
}

/** A step of action.yml itself. */
interface InnerStep {
  readonly id?: string;
  readonly if?: string;
  readonly "continue-on-error"?: boolean;
  readonly "working-directory": string;
  readonly run: string;
  readonly env: Readonly<Record<string, string>>;
  readonly with: Readonly<Record<string, string | boolean>>;
}

/** The values that expressions can name, such as `steps.check.outputs.reports`. */
type Context = Map<string, string>;

/** Runs bash in a process group of its own, and kills the group when the pipe `$0` has a reader. */
const KILL_AT_PIPE = 'set -m; bash "$@" & exec 3>"$0"; kill -KILL -- -$!; wait $!';

/** A job of a workflow's run. The jobs of one run share the folder of its artifacts. */
export class Job {
  readonly #repository: string;
  readonly #artifacts: string;
  readonly #temporary: string;
  readonly #index: number;

  /** @param run a folder for the run's files @param index the job's place in its matrix */
  constructor(repository: string, run: string, index = 0) {
    this.#repository = repository;
    this.#artifacts = join(run, "artifacts");
    mkdirSync(this.#artifacts, { recursive: true });
    this.#temporary = mkdtempSync(join(run, "job-"));
    this.#index = index;
  }

  /** Runs a step that uses the action. `artifact` is the folder with what it has uploaded. */
  async run(step: ActionStep) {
    const folder = resolve(this.#repository, step.uses);
    const { inputs, outputs, runs } = parse(readFileSync(join(folder, "action.yml"), "utf8"));
    const unknown = Object.keys(step.with ?? {}).find((name) => !(name in inputs));
    if (unknown !== undefined) throw new Error(`the action has no input ${unknown}`);
    const context: Context = new Map([
      ["github.job", "raft"],
      ["strategy.job-index", String(this.#index)],
    ]);
    for (const name of Object.keys(inputs))
      context.set(
        `inputs.${name}`,
        filled(String(step.with?.[name] ?? inputs[name].default), context),
      );

    const [script, ...uploads]: [InnerStep, ...InnerStep[]] = runs.steps;
    const result = await this.#runScript(script, folder, context, step.killedAt);
    context.set("failure()", String(result.exitCode !== 0));
    let artifact = "";
    for (const upload of uploads)
      if (holds(upload.if ?? "", context)) artifact = this.#upload(upload, context);
    const output = (name: string) => filled(outputs[name].value, context);
    return {
      ...result,
      artifact,
      outputs: { "exit-code": output("exit-code"), reports: output("reports") },
    };
  }

  async #runScript(step: InnerStep, actionFolder: string, context: Context, killedAt?: string) {
    const file = (name: string, text = "") => {
      writeFileSync(join(this.#temporary, name), text);
      return join(this.#temporary, name);
    };
    const [outputFile, summaryFile] = [file("output"), file("summary")];
    const env: NodeJS.ProcessEnv = {
      ...process.env,
      GITHUB_OUTPUT: outputFile,
      GITHUB_STEP_SUMMARY: summaryFile,
      GITHUB_ACTION_PATH: actionFolder,
      RUNNER_TEMP: this.#temporary,
    };
    for (const [name, value] of Object.entries(step.env)) env[name] = filled(value, context);
    const script = file("script", filled(step.run, context));
    const cwd = resolve(this.#repository, filled(step["working-directory"], context));
    const args = ["--noprofile", "--norc", "-eo", "pipefail", script];
    const killer = killedAt === undefined ? [] : ["-c", KILL_AT_PIPE, killedAt];
    const result = await runProgram("bash", [...killer, ...args], { cwd, env });
    for (const [, name, value = ""] of readFileSync(outputFile, "utf8").matchAll(/^(.+?)=(.*)$/gm))
      context.set(`steps.${step.id}.outputs.${name}`, value);
    return {
      ...result,
      annotations: commandsIn(`${result.stdout}\n${result.stderr}`),
      summary: readFileSync(summaryFile, "utf8"),
    };
  }

  /** Like actions/upload-artifact, it rejects a name that the run has, and skips hidden files. */
  #upload(step: InnerStep, context: Context): string {
    const artifact = join(this.#artifacts, filled(String(step.with.name), context));
    if (existsSync(artifact)) {
      if (!step["continue-on-error"]) throw new Error(`the run already has ${artifact}`);
      context.set(`steps.${step.id}.outcome`, "failure");
      return "";
    }
    const filter = (path: string) =>
      step.with["include-hidden-files"] === true || !basename(path).startsWith(".");
    cpSync(filled(String(step.with.path), context), artifact, { recursive: true, filter });
    return artifact;
  }
}

const EXPRESSION = /\$\{\{ (.+?) \}\}/g;

function filled(text: string, context: Context): string {
  return text.replace(EXPRESSION, (_, name) => context.get(name) ?? "");
}

/** Evaluates `A && B`, where each part is `failure()` or a comparison with a text. */
function holds(condition: string, context: Context): boolean {
  const parts = condition.replace(EXPRESSION, "$1").split(" && ");
  return parts.every((part) => {
    const [name = "", operator = "==", text = "'true'"] = part.split(" ");
    return (`'${context.get(name) ?? ""}'` === text) === (operator === "==");
  });
}
