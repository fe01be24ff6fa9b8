/** `lockstep replay`: runs behaviors of TLC, or traces, on the core, action by action. */

import {
  executionKey,
  hasCalls,
  isTraceFile,
  loadSteps,
  openSteps,
  type Section,
  sectionsOf,
} from "../../trace-check/index.ts";
import { type Rules, raftRules } from "../core/index.ts";
import { forgetRule, RULE_NAMES } from "../fuzz/moves/forgotten-rules.ts";
import { BehaviourReader } from "../fuzz/replay/behaviours.ts";
import { listInputs, type ReplayInput, ReplayInputError } from "../fuzz/replay/inputs.ts";
import { replayBehaviours } from "../fuzz/replay/replay-behaviours.ts";
import { TraceReplay } from "../fuzz/replay/replay-trace.ts";
import {
  divergenceText,
  type Replayed,
  type ReplayResult,
  ReplayTally,
} from "../fuzz/replay/report.ts";
import { keepWhole } from "../support/keep-whole.ts";
import { closestName } from "../support/suggest.ts";
import { FormatError, TraceFormatError } from "../trace/error.ts";
import { badInput, type Command, type CommandIo, EXIT } from "./command.ts";
import type { Help } from "./help.ts";
import { jsonText, styled, verdictWord } from "./io.ts";
import { parseWords } from "./option-table.ts";
import { requireNonEmptyPaths } from "./options.ts";
import { counted, progressReporter, table, withCommas } from "./progress.ts";
import { quoted } from "./quoted.ts";
import { copyStandardInput } from "./standard-input.ts";

const OPTIONS = {
  "forget RULE": "run the core without this rule (lockstep fuzz --list-rules)",
  verbose: "also count the steps of each action",
  json: `one JSON document: behaviours, traces, steps, valid, invalid, forgotten, coverage,
    stepsPerSecond, divergences[], malformed[]`,
};

const HELP: Help = {
  summary: [
    `Runs recorded behaviors on the implementation, src/core, step by step, and compares every state.
The behaviors come from TLC or from a trace.`,
  ],
  usages: ["lockstep replay PATH... [OPTIONS]"],
  operands: [
    "PATH is one of these, or a folder of them:",
    "  a file that TLC wrote with -simulate file=...",
    "  the output of TLC, with -tool or without: the counterexample in it",
    "  a step trace (spec/TRACE.md), in any form that lockstep check reads",
    `A behavior must name its steps, in the variables step and sent: those of
spec/models/MCBehaviours.tla and of every model that extends MCRestricted.tla do.`,
  ],
  sections: [{ table: OPTIONS }],
  examples: [
    "lockstep model spec/models/MCBehaviours.cfg --simulate 100 --out behaviours \\\n--allow TlcBug1145 --allow TlcBug1302",
    "lockstep replay behaviours",
    "lockstep replay spec/examples spec/counterexamples/Figure8.ndjson",
    "lockstep replay --forget VoteIsFree spec/counterexamples/ForgetVoteIsFree.ndjson",
    "lockstep replay --json traces/ > result.json",
  ],
  remarks: ["spec/README.md shows how TLC writes behaviors."],
  exitCodes: `0 the core takes every step with the same result; 1 a step differs; 2 a file is
malformed, a path is missing or a folder has nothing to replay; 3 the machine lacks something.`,
};

/** The most divergences that the text shows. */
const MAX_SHOWN = 10;

export const replayCommand: Command = {
  name: "replay",
  help: HELP,
  options: OPTIONS,
  choices: () => ({ options: { forget: RULE_NAMES } }),
  run: async (args, io) => {
    const { values, positionals: paths } = parseWords(args, OPTIONS);
    requireNonEmptyPaths(paths);
    if (paths.length === 0) {
      throw badInput(
        `name a behavior, a trace, or a folder of them: ${keepWhole("lockstep replay PATH")}... (see --help).`,
      );
    }
    const schedule = paths.find((path) => path.endsWith(".schedule.json"));
    if (schedule !== undefined)
      throw badInput(
        `that is a schedule. Run ${keepWhole(`lockstep fuzz --replay ${quoted(schedule)}`)}`,
      );
    const began = performance.now();
    const tally = await replayAll(await copyStandardInput(paths), rulesWithout(values.forget), io);
    const result = tally.result(values.forget ?? null, (performance.now() - began) / 1000);
    io.stdout(values.json ? jsonText(result) : textOf(result, values, io));
    if (result.invalid > 0) return EXIT.violated;
    return result.malformed.length > 0 ? EXIT.badInput : EXIT.holds;
  },
};

function rulesWithout(name: string | undefined): Rules {
  if (name === undefined) return raftRules;
  const rules = forgetRule(name);
  if (rules !== null) return rules;
  const closest = closestName(name, RULE_NAMES);
  const suggestion = closest === null ? "" : ` Did you mean ${closest}?`;
  throw badInput(
    `there is no rule ${name}.${suggestion} ${keepWhole("lockstep fuzz --list-rules")} lists them.`,
  );
}

async function replayAll(paths: readonly string[], rules: Rules, io: CommandIo) {
  const tally = new ReplayTally();
  const reader = new BehaviourReader();
  // The files of executions that several servers wrote are merged at the end.
  const executions = new Map<string, Section[]>();
  const report = progressReporter(io, { everySeconds: 2 });
  const replaySteps = (sections: readonly Section[]) =>
    orMalformed(tally, async () => tally.add(await replayTrace(sections, rules)));
  const replayInput = async (input: ReplayInput | ReplayInputError): Promise<void> => {
    // `orMalformed` catches this below, and counts the input as malformed.
    if (input instanceof ReplayInputError) throw input;
    const { file } = input;
    if (input.kind === "behaviours") {
      for await (const replayed of replayBehaviours(file, reader, rules)) tally.add(replayed);
      return;
    }
    for (const section of await sectionsOf({ file })) {
      const key = executionKey(section.header.value, {});
      // A section without a key is a whole trace.
      if (key === null) await replaySteps([section]);
      else executions.getOrInsertComputed(key, () => []).push(section);
    }
  };
  for await (const input of listInputs(paths, isTraceFile)) {
    await orMalformed(tally, () => replayInput(input));
    report(() => `replayed ${withCommas(tally.executions)}, ${counted(tally.steps, "step")}`);
  }
  for (const sections of executions.values()) await replaySteps(sections);
  return tally;
}

/** Records a malformed file, so that the other files are still replayed. */
async function orMalformed(tally: ReplayTally, replay: () => Promise<void>): Promise<void> {
  try {
    await replay();
  } catch (error) {
    if (!(error instanceof ReplayInputError || error instanceof TraceFormatError)) throw error;
    const { file, line, message } = error;
    tally.addMalformed({ file, line, message });
  }
}

/** Reads as `lockstep check` does: as a stream, and whole only if the stream does not pass. */
async function replayTrace(sections: readonly Section[], rules: Rules): Promise<Replayed> {
  const { file, header } = sections[0] as Section;
  const unsupported = (field: string, problem: string, remedy: string) =>
    new TraceFormatError(file, header.line, new FormatError(field, problem, remedy));
  if (hasCalls(sections, {})) {
    const problem = "a handler trace does not name the core's steps";
    throw unsupported("format", problem, "Use lockstep check");
  }
  const { trace, read, references } = openSteps(sections);
  if (trace.header.initial !== undefined) {
    const remedy =
      "Trace the servers from their first start on; lockstep check reads this trace as it is";
    throw unsupported("initial", "the core begins with empty logs", remedy);
  }
  const options = { rules, ...("loggedBy" in trace && { loggedBy: trace.loggedBy }) };
  const streamed = new TraceReplay(trace.header, options);
  await read((event, { file, line }) => streamed.take(event, { file, line }));
  // A trace with the logger's own message ids is loaded whole too, as in trace-check/steps/steps.ts.
  if (streamed.result().divergence === null && references.writtenIds.size === 0)
    return streamed.result();
  const loaded = await loadSteps(sections);
  const whole = new TraceReplay(loaded.trace.header, options);
  for (const [index, event] of loaded.trace.events.entries()) {
    const { file, line } = loaded.locationOf(index);
    whole.take(event, { file, line });
  }
  return whole.result();
}

function textOf(result: ReplayResult, { verbose }: { verbose: boolean }, io: CommandIo): string {
  const shown = result.divergences.slice(0, MAX_SHOWN);
  const omitted = result.divergences.length - shown.length;
  return [
    ...result.malformed.map(({ message }) => `${styled(io, "red", "malformed")}  ${message}\n`),
    ...shown.map((divergence) =>
      divergenceText(divergence).replace("FAILED", styled(io, "red", "FAILED")),
    ),
    ...(omitted === 0
      ? []
      : [`and ${counted(omitted, "more divergence")} (--json has all of them)\n`]),
    ...(result.steps === 0 ? [] : verbose ? [`${coverageText(result)}\n`] : untakenLines(result)),
    `${summaryText(result, io)}\n`,
  ].join("\n");
}

function untakenLines({ coverage }: ReplayResult): readonly string[] {
  const untaken = Object.entries(coverage).flatMap(([name, taken]) => (taken === 0 ? name : []));
  return untaken.length === 0 ? [] : [`untested  No step took ${untaken.join(", ")}.\n`];
}

function coverageText({ coverage }: ReplayResult): string {
  const rows = Object.entries(coverage).map(([name, taken]) => [`  ${name}`, withCommas(taken)]);
  return table([["steps", ""], ...rows], [1]);
}

function summaryText(result: ReplayResult, io: CommandIo): string {
  const isGood = result.invalid === 0 && result.malformed.length === 0;
  const verdict = verdictWord(io, isGood ? "holds" : "violated");
  const without = result.forgotten === null ? "" : ` (the core without ${result.forgotten})`;
  const counts = [
    counted(result.behaviours, "behavior"),
    counted(result.traces, "trace"),
    counted(result.steps, "step"),
    counted(result.invalid, "divergence"),
    `${result.malformed.length} malformed`,
  ];
  const speed = result.steps === 0 ? "" : `; ${counted(result.stepsPerSecond, "step")} a second`;
  return `${verdict}${without}: ${counts.join(", ")}${speed}`;
}
