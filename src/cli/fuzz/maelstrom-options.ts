/** The options of `lockstep fuzz --maelstrom` and `--labrpc`. */

import { findFaultInEntry, parseRule } from "../../../trace-check/index.ts";
import {
  findUnmetNeed,
  MAX_SNAPSHOT_INTERVAL,
  SCENARIO_NAMES,
} from "../../fuzz/maelstrom/fault-scenarios.ts";
import { FAULTS, type Fault } from "../../fuzz/maelstrom/network.ts";
import { CAN_PAUSE } from "../../fuzz/maelstrom/node-process.ts";
import { readMappingFile } from "../check/mapping.ts";
import { badInput } from "../command.ts";
import type { OptionValues } from "../option-table.ts";
import { integerOption, oneOf } from "../options.ts";

const DEFAULT_SECONDS = 60;
export const MAELSTROM_FOLDER = "maelstrom-runs";

export const LABRPC_FOLDER = "labrpc-runs";
/** The lab's servers mostly wait, so even one core runs several clusters. */
const LABRPC_WORKERS = 4;
/** Simulated time may get so far before the default time is up. Each run must then be certified. */
const LABRPC_RUNS = 24;
/** Each size with each interval of snapshots. Together they play every scenario, and most twice. */
const LEAST_LABRPC_RUNS = 6;
/** The runs take these in turn. Without snapshots, logs differ for longer. */
const SNAPSHOT_INTERVALS = [3, 10, 0];

export const LABRPC_OPTIONS = {
  "labrpc DIR": `build the Raft in or below this folder with Go, and run it like a node of Maelstrom,
    but with snapshots and restarts, and ${LABRPC_WORKERS} clusters at a time. --faults also takes restart. All
    files are kept, in ${LABRPC_FOLDER} or in --out. Without --runs and --for, it also ends after ${LABRPC_RUNS} runs, or at a failure without --keep-going.
    A pass then has at least ${LEAST_LABRPC_RUNS} whole runs`,
  "snapshot-every N": `call Snapshot after every N commands, up to 10; 0 for never (${SNAPSHOT_INTERVALS.join(", ")} in turn).
    With --maelstrom: your node takes a snapshot within N commands, up to ${MAX_SNAPSHOT_INTERVAL} (seen in its messages)`,
  "real-time": "do not simulate time with Go's testing/synctest",
};

export const MAELSTROM_OPTIONS = {
  "maelstrom COMMAND": `run this node of Maelstrom's lin-kv in real time: by default for
    ${DEFAULT_SECONDS}s, one cluster at a time, with 3 and 5 servers in turn. All files are kept, in
    ${MAELSTROM_FOLDER} or in --out`,
  "election-timeout MS": `the node's election timeout, which sets how long faults last (by
    default it is measured)`,
  restarts: "also kill and restart nodes; they must store their state",
  "faults LIST": `only these of ${FAULTS.join(",")}`,
  "scenarios LIST": "play these fault scenarios in each run, in this order; or none (all, in turn)",
  "read FIELD=PATH...": `say what one of your names means: term=epoch for a field, or
    sync=AppendEntriesRequest for a type of message`,
  "mapping FILE": "a file with one value of --read on each line",
};

/** How the user gives a scenario what it needs. */
const NEEDS: Readonly<Record<string, string>> = {
  "four servers": "4 or more --servers",
  snapshots: "a --snapshot-every above 0",
  restart: "--restarts",
};

type Values = OptionValues<typeof MAELSTROM_OPTIONS & typeof LABRPC_OPTIONS> &
  Readonly<Record<string, unknown>>;

/** What the options that all kinds of fuzzing share have given; null if one is absent. */
export interface SharedOptions {
  readonly runs: number | null;
  readonly duration: number | null;
  readonly workers: number | null;
  readonly sizes: readonly number[] | null;
  readonly out: string | null;
  readonly initSeconds: number;
}

export type MaelstromOptions = ReturnType<typeof maelstromOptions>;

/** The settings of a command with `--maelstrom` or `--labrpc`. @throws CommandError */
export function maelstromOptions(values: Values, shared: SharedOptions) {
  const { maelstrom: command = "", labrpc = null } = values;
  const isLab = labrpc !== null;
  const mapping = readMapping(values);
  if (shared.sizes?.some((size) => size < 3))
    throw badInput(
      `--servers: with --${isLab ? "labrpc" : "maelstrom"}, give 3 or more. Fewer cannot replace a leader.`,
    );
  const faults = chooseFaults(values);
  const isDefaultLab = isLab && shared.runs === null && shared.duration === null;
  return {
    command,
    /** The folder of a solution of the lab, which takes the place of `command`; or null. */
    labrpc,
    mapping,
    faults,
    electionTimeout:
      integerOption(
        "--election-timeout",
        values["election-timeout"],
        10,
        600_000,
        "milliseconds",
      ) ?? null,
    // Either limit may be given alone. With neither, the search ends after the default time.
    runs: shared.runs ?? (isDefaultLab ? LABRPC_RUNS : Number.POSITIVE_INFINITY),
    leastRuns: isDefaultLab ? LEAST_LABRPC_RUNS : 0,
    endsAtFailure: isDefaultLab && !values["keep-going"],
    duration: shared.duration ?? (shared.runs === null ? DEFAULT_SECONDS : null),
    workers: shared.workers ?? (isLab ? LABRPC_WORKERS : 1),
    ...chooseScenarios(values, faults, shared.sizes ?? [3, 5]),
    isRealTime: values["real-time"] === true,
    out: shared.out ?? (isLab ? LABRPC_FOLDER : MAELSTROM_FOLDER),
    initSeconds: shared.initSeconds,
  };
}

/** The entries of `--mapping` and `--read`. */
function readMapping(values: Values): readonly string[] {
  const mapping = [
    // The host shows the command of each entry under this name.
    ...(values.labrpc === undefined ? [] : ["entry.command=Command"]),
    ...(values.mapping === undefined ? [] : readMappingFile(values.mapping)),
    ...(values.read ?? []),
  ];
  for (const entry of mapping) requireEntryForRun(entry);
  return mapping;
}

function chooseFaults(values: Values): ReadonlySet<Fault> {
  const all: readonly Fault[] = values.labrpc === undefined ? FAULTS : [...FAULTS, "restart"];
  const named = values.faults?.split(",").map((fault) => oneOf("--faults", fault, all));
  const faults = new Set<Fault>(named ?? all);
  if (!CAN_PAUSE) faults.delete("pause");
  if (values.restarts) faults.add("restart");
  return faults;
}

/** A run writes the lines itself, and never changes the members. @throws CommandError */
function requireEntryForRun(entry: string): void {
  const { place, field } = parseRule(entry) ?? {};
  if (place === undefined) throw badInput(`--read ${findFaultInEntry(entry)}.`);
  if ((place !== "message" && place !== "entry") || field === "configuration")
    throw badInput(
      `the setting ${entry} has no use in a run, which reads only messages among fixed members: leave it out.`,
    );
}

/** The given scenarios, with the sizes and the intervals of snapshots that they can be played with. */
function chooseScenarios(values: Values, faults: ReadonlySet<Fault>, sizes: readonly number[]) {
  const isLab = values.labrpc !== undefined;
  const every =
    integerOption(
      "--snapshot-every",
      values["snapshot-every"],
      0,
      isLab ? 10 : MAX_SNAPSHOT_INTERVAL,
    ) ?? null;
  const intervals = every === null ? SNAPSHOT_INTERVALS : [every];
  const names = values.scenarios === "none" ? [] : values.scenarios?.split(",");
  const scenarios = names?.map((name) => oneOf("--scenarios", name, SCENARIO_NAMES)) ?? null;
  const findProblem = (servers: number, interval: number) => {
    const takesSnapshots = (isLab || every !== null) && interval > 0;
    for (const name of scenarios ?? []) {
      const need = findUnmetNeed(name, { faults, servers, takesSnapshots });
      if (need !== undefined)
        return `--scenarios: ${name} needs ${NEEDS[need] ?? `${need} in --faults`}.`;
    }
    return null;
  };
  const [mostServers, longest] = [Math.max(...sizes), Math.max(...intervals)];
  const problem = findProblem(mostServers, longest);
  if (problem !== null) throw badInput(problem);
  return {
    scenarios,
    snapshotEvery: every,
    sizes: sizes.filter((servers) => findProblem(servers, longest) === null),
    snapshotIntervals: intervals.filter((interval) => findProblem(mostServers, interval) === null),
  };
}
