/** `lockstep fuzz`: chooses the target, runs it, and reports its result. */

import { needsPackage, SINGLE_FILE } from "../../support/single-file.ts";
import { IS_SPEC_PROVED } from "../../tla/engine/unproved.ts";
import { type Command, type CommandIo, EXIT, type ExitCode } from "../command.ts";
import type { Help } from "../help.ts";
import { jsonText } from "../io.ts";
import { NEXT } from "../next-command.ts";
import { fuzzCore, replayCore } from "./core.ts";
import { fuzzAdapter, openPage } from "./exec.ts";
import { renderReport, runAndReport } from "./formats.ts";
import { fuzzMaelstrom } from "./maelstrom.ts";
import { LABRPC_OPTIONS, MAELSTROM_OPTIONS } from "./maelstrom-options.ts";
import {
  COMMON_OPTIONS,
  EXEC_OPTIONS,
  FAILURE_FOLDER,
  FUZZ_OPTIONS,
  type FuzzOptions,
  fuzzChoices,
  parseOptions,
} from "./options.ts";
import { readSchedule } from "./read-schedule.ts";
import { chooseExitCode, type FuzzResult } from "./result.ts";
import { readRules, rulesText } from "./rules.ts";

const HELP: Help = {
  summary: [
    `Runs the implementation in simulated clusters under random faults: lost, repeated and reordered
messages, partitions, crashes, wrong clocks. It checks the properties at every step, the clients'
history at the end, and every trace against the spec. Once the faults are over, commands must be
served in time, also if a link or a disk stays broken, and without needless messages or elections.
A failure is shrunk to the few moves that it takes. Runs that reach something new are kept
and varied. The same seed and options give the same runs, to the byte.`,
  ],
  usages: [
    "lockstep fuzz [OPTIONS]",
    "lockstep fuzz --forget RULE [OPTIONS]",
    "lockstep fuzz --exec COMMAND [OPTIONS]",
    "lockstep fuzz --maelstrom COMMAND [OPTIONS]",
    "lockstep fuzz --labrpc DIR [OPTIONS]",
    "lockstep fuzz --replay FILE",
    "lockstep fuzz --list-rules",
  ],
  sections: [
    { table: COMMON_OPTIONS },
    { heading: "For your own Raft, in any language (docs/fuzz.md):", table: EXEC_OPTIONS },
    {
      heading: `For an unchanged node of Maelstrom (docs/maelstrom-and-mit.md); --keep-going, --allow and --timeout work
here too:`,
      table: MAELSTROM_OPTIONS,
    },
    {
      heading:
        "For an unchanged MIT lab solution (docs/maelstrom-and-mit.md); the options of --maelstrom work too:",
      table: LABRPC_OPTIONS,
    },
  ],
  examples: [
    "lockstep fuzz",
    'lockstep fuzz --exec "python3 adapter.py" --keep-going',
    "lockstep fuzz --exec ./adapter --for 10m --corpus fuzz-corpus",
    'lockstep fuzz --maelstrom "python3 raft.py"',
    "lockstep fuzz --labrpc 6.5840/src/raft1",
    "lockstep fuzz --runs 10000 --servers 3,5 --seed 42",
    "lockstep fuzz --forget LogIsUpToDate",
    "lockstep fuzz --whole-servers --for 10m --keep-going",
    `lockstep fuzz --replay ${FAILURE_FOLDER}/failure-seed-3.schedule.json`,
  ],
  exitCodes: `0 nothing wrong was found, also with --forget; 1 something wrong was found, also with
--forget, or UNCERTIFIED is not accepted; 2 bad usage or input; 3 TLC was asked for and there
is no Java, or a history is too large to check for linearizability (--json: "verdict": "undecided").
With --exec: 2 also without a verdict, as when most runs end early after an allowed failure.
With --maelstrom and --labrpc: 2 also if the node does not start or its messages cannot be read;
3 if half of the runs have no verdict. On a busy machine, give fewer --workers.`,
};

export const fuzzCommand: Command = {
  name: "fuzz",
  help: HELP,
  options: FUZZ_OPTIONS,
  choices: fuzzChoices,
  run: async (args, io) => {
    const options = parseOptions(args);
    if (options.listsRules) return listRules(options, io);
    const { result, reportError } = await runAndReport(options, io, await prepare(options, io));
    if (options.opens && result.verdict === "violated")
      await openPage(result.renderExplorer?.() ?? renderReport("html", result, io), io);
    if (result.verdict === "holds" && !IS_SPEC_PROVED) io.stderr(NEXT.accept);
    return chooseExitCode(result, reportError);
  },
};

/** The function that makes the runs. An error before that replaces no report of an earlier command. */
async function prepare(options: FuzzOptions, io: CommandIo): Promise<() => Promise<FuzzResult>> {
  const { target, replay } = options;
  switch (target.kind) {
    case "core":
      return () => (replay === null ? fuzzCore(options, io) : replayCore(options, replay, io));
    case "whole-servers": {
      if (SINGLE_FILE !== null) throw needsPackage("fuzz --whole-servers");
      const { fuzzWholeServers } = await import("./whole-servers.ts");
      return () => fuzzWholeServers(options, io);
    }
    case "exec": {
      const schedule = replay === null ? null : await readSchedule(replay);
      return () => fuzzAdapter(target.command, options, schedule, io);
    }
    case "nodes":
      return () => fuzzMaelstrom(target.settings, options, io);
  }
}

function listRules(options: FuzzOptions, io: CommandIo): ExitCode {
  const rules = readRules();
  io.stdout(options.format === "json" ? jsonText({ rules }) : rulesText(rules));
  return EXIT.holds;
}
