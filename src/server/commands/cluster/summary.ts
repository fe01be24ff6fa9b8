/** The summary with which `lockstep cluster` ends. */

import { type CheckResult, summarizeCheck, textReport } from "../../../../trace-check/index.ts";
import { styleOf } from "../../../cli/check/engine.ts";
import {
  type CommandIo,
  type ExitCode,
  exitCodeOfVerdict,
  type RunVerdict,
  runVerdict,
} from "../../../cli/command.ts";
import { jsonText, mark, styled, verdictSentence } from "../../../cli/io.ts";
import {
  byNumber,
  counted,
  duration,
  markedTable,
  table,
  withCommas,
} from "../../../cli/progress.ts";
import { keepWhole } from "../../../support/keep-whole.ts";
import type { MemberChangeCounts } from "../../cluster/chaos/member-changes.ts";
import type { ClusterResult } from "../../cluster/run-cluster.ts";
import type { ClusterArguments } from "./arguments.ts";

/** The options of a run, and its results. */
export interface CheckedRun {
  readonly options: ClusterArguments;
  readonly result: ClusterResult;
  readonly check: CheckResult;
  readonly seconds: number;
}

/** A check that has seen no trace does not count as valid. */
function isEveryEventValid(check: CheckResult): boolean {
  return summarizeCheck(check).kind === "valid";
}

export function verdictOf({ result, check }: CheckedRun): RunVerdict {
  const isFaultless =
    isEveryEventValid(check) &&
    result.history.fault === null &&
    result.lost === null &&
    result.failures.length === 0;
  return runVerdict(isFaultless, result.history.undecided);
}

export function exitCodeOf(run: CheckedRun): ExitCode {
  return exitCodeOfVerdict(verdictOf(run));
}

/** The command that repeats the run, as far as real processes and clocks allow. */
export function repeatCommand(options: ClusterArguments): string {
  const { servers, seconds, chaos, seed, clients, burst, pauseMilliseconds } = options;
  return (
    `lockstep cluster --servers ${servers} --seconds ${seconds}${chaos ? " --chaos" : ""} ` +
    `--clients ${clients} --pause ${pauseMilliseconds}${burst === 0 ? "" : ` --burst ${burst}`} --seed ${seed}`
  );
}

/** The summary as text, for a reader who is new to Lockstep. */
export function summaryText(run: CheckedRun, io: CommandIo): string {
  const { options, result, check, seconds } = run;
  const verdict = verdictOf(run);
  return [
    ...problemLines(run, io),
    "",
    `${counted(options.servers, "server")}, ${counted(options.clients, "client")}, ${timeText(run)}, seed ${options.seed}`,
    "",
    verdictTable(run, io),
    "",
    ...(options.chaos ? ["Faults during the run", faultTable(result), ""] : []),
    ...clientLines(result),
    `${options.folder} has the traces (${keepWhole(`lockstep check ${options.folder}`)}), the clients' view (history.jsonl), the faults (chaos.jsonl), and the disks and logs of the servers.`,
    ...(verdict === "holds"
      ? []
      : [
          `Again: ${keepWhole(repeatCommand(options))} (the same faults; processes and clocks differ)`,
        ]),
    "",
    `${verdictSentence(io, verdict)} ${duration(seconds)} in all, ${counted(check.eventsPerSecond, "event")} a second checked.`,
    "",
  ].join("\n");
}

function timeText({ options, result }: CheckedRun): string {
  const { interruptedAfter } = result;
  if (interruptedAfter === null) return `${options.seconds} s`;
  return `interrupted after ${duration(interruptedAfter)} of ${options.seconds} s`;
}

function verdictTable({ options, result, check }: CheckedRun, io: CommandIo): string {
  const { history, lost, acknowledged, difference, failures } = result;
  const { answered, keys, unknown, undecided, fault } = history;
  const isValid = isEveryEventValid(check);
  const isUndecided = fault === null && undecided.length > 0;
  // `failures` also lists the difference between the state machines, which has a row of its own.
  const serves = failures.every((failure) => failure === difference);
  return markedTable([
    [
      mark(io, isValid),
      "every step",
      `${counted(check.events, "event")} of ${counted(options.servers, "server")}, each compared with the spec (${check.engine})`,
    ],
    [
      isUndecided ? styled(io, "yellow", "?") : mark(io, fault === null),
      "linearizable",
      `${counted(answered, "operation")} on ${counted(keys, "key")}, as one store could have answered ${byNumber(answered, "it", "them")}` +
        (unknown === 0 ? "" : `; ${withCommas(unknown)} more have an unknown outcome`) +
        (undecided.length === 0
          ? ""
          : `; too large to check: ${undecided.join(", ")}, with too many operations at the same time`),
    ],
    [
      mark(io, lost === null),
      "nothing lost",
      `${counted(acknowledged, "acknowledged command")}, ${byNumber(acknowledged, "", "each ")}on the disks of a majority`,
    ],
    [mark(io, difference === null), "same state", "the state machines of all disks are equal"],
    [
      mark(io, serves),
      "it serves",
      "no server stopped by itself, and clients were served before and after the faults",
    ],
  ]);
}

function problemLines({ result, check }: CheckedRun, io: CommandIo): readonly string[] {
  const { history, lost, failures } = result;
  const isInvalid = check.invalid > 0 || check.malformed.length > 0;
  const found = styled(io, "red", "FAILED");
  return [
    ...(isInvalid ? [textReport(check, styleOf(io))] : []),
    ...(history.fault === null ? [] : [`${found}  not linearizable: ${history.fault.explanation}`]),
    ...(lost === null ? [] : [`${found}  lost: ${lost.explanation}`]),
    ...failures.map((failure) => `${found}  ${failure}`),
  ];
}

function faultTable({ chaos, memberChanges }: ClusterResult): string {
  const bytes = `${counted(chaos.bytesLost, "byte")} written and not fsynced ${byNumber(chaos.bytesLost, "was", "were")} lost`;
  const losses = `; ${counted(chaos.powerLosses, "time")} with a loss of power: ${bytes}`;
  const rows = [
    ["kill -9", chaos.kills, `then started again${chaos.powerLosses > 0 ? losses : ""}`],
    ["partition", chaos.partitions, "nothing passes between a side and the others"],
    [
      "one-way partition",
      chaos.oneWayPartitions,
      "messages of one server pass in one direction only",
    ],
    ["pause", chaos.pauses, "SIGSTOP, and SIGCONT later"],
    ["delay", chaos.delays, "messages from and to a server arrive late"],
    ["cut", chaos.cuts, "the connections of a server are closed"],
    ["disk failure", chaos.diskFailures, "a full disk, or an fsync that fails"],
    ...(memberChanges === null ? [] : [changesRow(memberChanges)]),
  ] as const;
  return table(
    rows.map(([name, count, text]) => [`  ${name}`, String(count), text]),
    [1],
  );
}

function changesRow({ added, removed, replaced, moved }: MemberChangeCounts) {
  const text = `${added} added, ${removed} removed, ${replaced} replaced, ${moved} moved`;
  return ["change of members", added + removed + replaced + moved, `servers: ${text}`] as const;
}

function clientLines({ clientFailures }: ClusterResult): readonly string[] {
  const failures = Object.entries(clientFailures).slice(0, 5);
  if (failures.length === 0) return [];
  return [
    "Operations that clients gave up, by reason:",
    ...failures.map(([reason, count]) => `  ${count}  ${reason}`),
    "",
  ];
}

/** The run as the one document of `--json`. */
export function documentOf(run: CheckedRun): string {
  const { options, result, check, seconds } = run;
  const { servers, clients, seed, chaos, folder } = options;
  const document = {
    holds: verdictOf(run) === "holds",
    verdict: verdictOf(run),
    servers,
    clients,
    seed,
    folder,
    seconds,
    interruptedAfter: result.interruptedAfter,
    again: repeatCommand(options),
    chaos: chaos ? result.chaos : null,
    memberChanges: result.memberChanges,
    history: result.history,
    acknowledged: result.acknowledged,
    lost: result.lost,
    failures: result.failures,
    clientFailures: result.clientFailures,
    check: {
      engine: check.engine,
      events: check.events,
      valid: check.valid,
      invalid: check.invalid,
      coverage: check.coverage,
      eventsPerSecond: check.eventsPerSecond,
      divergences: check.divergences,
      malformed: check.malformed,
    },
  };
  return jsonText(document);
}
