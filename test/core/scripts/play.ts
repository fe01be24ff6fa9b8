/** Plays a script: text, commands that begin with "> ", and their output, which is indented. */
import { checkTraces, forgetRule } from "../../../src/check.ts";
import { raftRules } from "../../../src/core/index.ts";
import { headlineOf } from "../../../trace-check/report/formats/failure-text.ts";
import { Stage } from "./stage.ts";

const INDENT = "  ";

/** A command, and what it printed with all rules. */
type Played = readonly [command: string, output: readonly string[]];

/**
 * The script with the output that the core gives now. It throws if the specification rejects the
 * run, so a rewrite cannot make a wrong core look right.
 */
export async function play(name: string, script: string, rules = raftRules): Promise<string> {
  const lines: string[] = [];
  const played: Played[] = [];
  let setup = "";
  let stage: Stage | undefined;

  async function outputOf(command: string): Promise<readonly string[]> {
    if (stage === undefined) {
      setup = command;
      stage = new Stage(setup, rules);
      return [];
    }
    const [, rule] = /^again without (.*)$/.exec(command) ?? [];
    if (rule !== undefined) return playWithout(rule, setup, played);
    const plain = command.replace(/ quietly$/, "");
    const output = stage.run(plain);
    played.push([plain, output]);
    return plain === command ? output : [];
  }

  for (const [position, line] of script.split("\n").entries()) {
    if (line.startsWith(INDENT)) continue;
    lines.push(line);
    if (!line.startsWith("> ")) continue;
    const output = await outputOf(line.slice(2)).catch((cause: Error) => {
      throw new Error(`${name}:${position + 1}: ${cause.message}`, { cause });
    });
    lines.push(...output.map((printed) => INDENT + printed));
  }
  if (stage === undefined) throw new Error(`${name} has no command`);
  const divergence = await divergenceOf(stage);
  if (divergence !== null) throw new Error(`${name}: ${divergence}`);
  return lines.join("\n");
}

/** Repeats the commands without a rule. Prints the first difference, the end, and the verdict. */
async function playWithout(rule: string, setup: string, played: readonly Played[]) {
  const rules = forgetRule(rule);
  if (rules === null) throw new Error(`there is no rule ${rule}; spec/data/rules.json lists them`);
  const stage = new Stage(setup, rules);
  let difference: readonly string[] = [];
  for (const [command, before] of played) {
    const output = stage.run(command);
    if (difference.length > 0 || output.join("\n") === before.join("\n")) continue;
    difference = [`The first difference is in "${command}":`, ...output];
  }
  const divergence = await divergenceOf(stage);
  if (divergence === null)
    throw new Error(`the script passes without ${rule}, so it shows nothing`);
  return [...difference, "At the end:", ...stage.run("show"), `FAILED  ${divergence}`];
}

/** The first step that the specification does not allow; null if it allows all. */
async function divergenceOf(stage: Stage): Promise<string | null> {
  const report = await checkTraces({ lines: [stage.trace] });
  if (report.passed) return null;
  const [divergence] = report.divergences;
  if (divergence === undefined) throw new Error(`the check failed: ${JSON.stringify(report)}`);
  return headlineOf(divergence);
}
