/** `lockstep chaos-plan`: the child process of a chaos test. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { CheckThread } from "../../../trace-check/index.ts";
import { Schedule } from "../../chaos/schedule.ts";
import { chooseBudget, Seeds } from "../../chaos/seeds.ts";
import { ClientLines, serveClient } from "../../chaos/serve.ts";
import { ClientMistake, readSettings, type Settings } from "../../chaos/settings.ts";
import { ChaosTest, type Ending } from "../../chaos/test.ts";
import { createMarker } from "../../support/keep-whole.ts";
import { parseCheckArguments } from "../check/arguments.ts";
import { checkAndReport, checkCommand } from "../check/check.ts";
import { badInput, type Command, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import type { Help } from "../help.ts";
import { parseWords } from "../option-table.ts";
import { respell } from "../spellings.ts";
import { tuneV8 } from "../tune-v8.ts";
import { describeGreen } from "./green.ts";
import { describeRed } from "./red.ts";
import { readVariables } from "./variables.ts";
import { Waves } from "./waves.ts";

const HELP: Help = {
  summary: [
    `Chooses the faults of a chaos test, writes its traces, and gives its verdict. The test starts
this command itself, and talks to it through its input and its output. docs/chaos.md explains the
test, and loggers/chaos-protocol.md has the lines.`,
  ],
  usages: ["lockstep chaos-plan"],
  examples: [
    "lockstep trace-logger python-chaos --out raft_chaos.py",
    "lockstep trace-logger javascript-chaos --out raft-chaos.mjs",
  ],
  remarks: [
    "",
    `The report goes to standard error. In place of --json, give the test's option "check" the arguments
--report json=FILE.`,
  ],
  exitCodes: `0 the test is green; 1 it is red; 2 an option or a line is wrong, or a trace is
malformed.`,
};

export const chaosPlanCommand: Command = {
  name: "chaos-plan",
  help: HELP,
  options: {},
  run: async (args, io) => {
    const [word] = parseWords(args, {}).positionals;
    if (word !== undefined)
      throw badInput(`${word}: this command takes its options from its input.`);
    const lines = new ClientLines(process.stdin);
    try {
      const settings = readSettings(parseOptions((await lines.take(1))[0]));
      return await (settings.isOnlyNetwork
        ? serveNetwork(settings, lines)
        : serveTest(settings, lines, io));
    } catch (error) {
      throw error instanceof ClientMistake ? badInput(error.message) : error;
    } finally {
      process.stdin.destroy();
    }
  },
};

function parseOptions(line = ""): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw badInput(
      "the first line must have the options as JSON. A chaos test writes it: see docs/chaos.md.",
    );
  }
}

function reply(line: string): void {
  process.stdout.write(line);
}

async function serveNetwork(settings: Settings, lines: ClientLines): Promise<ExitCode> {
  const seeds = new Seeds(chooseBudget(undefined, String(settings.networkSeed), undefined));
  const test = new ChaosTest({ settings, schedule: new Schedule(settings, seeds, undefined) });
  await serveClient(test, lines, reply, Infinity);
  // Its one run never ends, so the end of the test is no mishap.
  const mishap = (await test.end()).mishaps.find(({ name }) => name !== "TakesAllSteps");
  if (mishap !== undefined) throw badInput(mishap.details ?? `${mishap.text}.`);
  return EXIT.holds;
}

async function serveTest(own: Settings, lines: ClientLines, io: CommandIo): Promise<ExitCode> {
  const { seeds, replays, stepSeconds, shrinkSeconds, traces, keepsAll } = readVariables(
    io.env,
    own,
  );
  const given = parseCheckArguments([...respell(own.check, checkCommand.options), traces]);
  const settings = { ...own, allowed: [...own.allowed, ...given.allow] };

  tuneV8();
  mkdirSync(traces, { recursive: true });
  const folder = mkdtempSync(resolve(traces, "chaos-"));
  const options = { ...given, paths: [folder] };
  const mapping = [...(options.mapping ?? []), ...options.read];
  const schedule = new Schedule(settings, seeds, replays);
  using thread = settings.clock === "real" ? undefined : new CheckThread();

  // The report follows the stack of an error, which is known only at the end.
  let report = "";
  const keep = (text: string) => {
    report += text;
  };
  const held = {
    ...io,
    stdout: keep,
    stderr: keep,
    verbatim: keep,
    unbroken: { stdout: keep, stderr: keep },
  };
  let ending: Ending | undefined;
  const checked = await checkAndReport(options, held, async (_, check) => {
    const checker = new Waves(options, { ...check, thread });
    const test = new ChaosTest({
      settings,
      schedule,
      traces: { folder, mapping, checker, keepsAll, shrinkSeconds },
    });
    try {
      await serveClient(test, lines, reply, stepSeconds);
    } finally {
      ending = await test.end();
    }
    return checker.combine();
  });

  // Each obligation that is not met is a line of a trace, so the check alone decides.
  if (checked === EXIT.holds) {
    io.stderr(createMarker([folder])(report + describeGreen(schedule.totals)));
    if (!keepsAll) rmSync(folder, { recursive: true });
    return checked;
  }
  const { before, after } = describeRed(ending, { settings, folder, replays });
  // A stack trace keeps its lines.
  (io.unbroken ?? io).stderr(before);
  io.stderr(createMarker([folder])(report + after));
  return checked;
}
