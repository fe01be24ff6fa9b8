/** The table with which `npm start` ends. */

import { FAULT_KINDS, type FaultKind } from "../../fuzz/moves/faults.ts";
import { claimOf } from "../../prove/prover/kinds.ts";
import { IS_SPEC_PROVED } from "../../tla/engine/unproved.ts";
import type { ModelVerdict } from "../../tla/model-check/verdict.ts";
import { ACTIONS } from "../../trace/format.ts";
import type { CommandIo } from "../command.ts";
import { replayBySeed } from "../fuzz/options.ts";
import { mark, styled, verdictSentence } from "../io.ts";
import { counted, duration, markedTable, table, withCommas } from "../progress.ts";
import { codeFailures } from "../prove-code.ts";
import type { LoopResult } from "./loop.ts";

export interface Summary {
  readonly result: LoopResult;
  readonly sizes: readonly number[];
  /** What could not be done for lack of something on the machine. */
  readonly leftOut: readonly string[];
  readonly seconds: number;
}

const NEXT_STEPS = [
  ["  npx lockstep explore", "watch Raft in your browser"],
  ["  npx lockstep fuzz --forget VoteIsFree", "remove a rule, and see what breaks"],
  ["  npx lockstep model First", "test your edit of spec/Raft.tla"],
  ["  npx lockstep prove Code", "after an edit of src/core, prove all of it"],
  ["  docs/change-the-spec.md", "try an idea, and prepare real servers for it"],
  ["  docs/your-own-raft.md", "check your own Raft"],
];

/** The results and the verdict come last, so that they are on the screen at the end. */
export function summaryText(summary: Summary, io: CommandIo): string {
  const { result, leftOut, seconds } = summary;
  return [
    "",
    "Faults during the runs",
    columns(FAULT_KINDS.map((kind) => [FAULT_WORDS[kind], result.campaign.faults[kind]])),
    "",
    `Actions of the spec that were taken (${takenActions(result)} of ${ACTIONS.length})`,
    columns(ACTIONS.map((action) => [action, result.campaign.actions[action]])),
    "",
    ...problemLines(summary, io),
    stageTable(summary, io),
    "",
    ...(result.model?.warnings ?? []).map((text) => `note  ${result.model?.name}: ${text}`),
    ...leftOut.map((what) => `${styled(io, "yellow", "left out")}  ${what}`),
    `${verdictText(summary, io)} ${duration(seconds)} in all.`,
    ...(result.verdict === "holds" ? ["", "Try next:", table(NEXT_STEPS)] : []),
    "",
  ].join("\n");
}

function verdictText({ result, leftOut }: Summary, io: CommandIo): string {
  return result.verdict === "holds" && leftOut.length > 0 && IS_SPEC_PROVED
    ? styled(io, "yellow", "PASSED, but something was left out: see above.")
    : verdictSentence(io, result.verdict);
}

const IGNORED = "a part of the spec was not checked";

function listModels({ model, plainModel }: LoopResult): readonly ModelVerdict[] {
  return [model, plainModel].filter((each) => each !== null);
}

function describeModels(models: readonly ModelVerdict[]): string {
  const violated = models.find(({ result }) => result !== "pass");
  if (violated !== undefined) return `a state of the model ${violated.name} violates a property`;
  if (models.some(({ ignoresSpec }) => ignoresSpec)) return IGNORED;

  const unexpected = models.find(({ ok }) => !ok);
  if (unexpected !== undefined) return `the model ${unexpected.name} differs from the manifest`;

  const counts = models.map(
    (each) => `${counted(each.distinctStates ?? 0, "state")} of ${each.name}`,
  );
  return `all ${counts.join(" and ")} keep every property`;
}

function stageTable({ result, sizes }: Summary, io: CommandIo): string {
  const { proof, code, campaign, fuzzSeconds, engines } = result;
  const rows: string[][] = [];
  const models = listModels(result);
  if (models.length > 0) {
    const isGood = models.every(({ ok }) => ok);
    const seconds = Math.max(...models.map((each) => each.seconds));
    rows.push([mark(io, isGood), "the spec", describeModels(models), duration(seconds)]);
  }
  if (proof !== null) {
    const { obligations, notProved, seconds } = proof;
    const what =
      notProved.length === 0
        ? `Raft.tla is safe for any number of servers: ${counted(obligations, "obligation")} proved`
        : "an obligation of Raft.tla is not proved";
    const ignoresSpec = notProved.length === 0 && Boolean(proof.unchecked?.length);
    const sign = mark(io, notProved.length === 0 && !ignoresSpec);
    rows.push([sign, "the proof", ignoresSpec ? IGNORED : what, duration(seconds)]);
  }
  if (code !== null) {
    const actions = code.functions.filter(({ kind }) => kind === "action").length;
    const obligations = code.functions.reduce((sum, each) => sum + each.obligations, 0);
    const what = code.holds
      ? `Raft.tla's ${counted(actions, "action")} in src/core keep to the spec: ${counted(obligations, "obligation")} proved`
      : "an obligation of src/core is not proved";
    rows.push([mark(io, code.holds), "the code's proof", what, duration(code.seconds)]);
  }
  const { runs, events, commands, failure } = campaign;
  rows.push([
    // A failure without a violation is a divergence from the spec, which does not fail this row.
    mark(io, failure === null || failure.violation === null),
    "the implementation",
    `${counted(runs, "execution")} of ${sizes.join(" and ")} servers under faults, ` +
      `${counted(events, "event")}, ${counted(commands, "command")}`,
    duration(fuzzSeconds),
  ]);
  for (const { engine, events: checked, traces, invalid, seconds } of engines) {
    const what =
      invalid === 0
        ? `${counted(checked, "event")} of ${counted(traces, "execution")} are steps of the spec`
        : `${withCommas(invalid)} of ${counted(traces, "execution")} diverge from the spec`;
    rows.push([mark(io, invalid === 0), ENGINE_WORDS[engine] ?? engine, what, duration(seconds)]);
  }
  return markedTable(rows, [2]);
}

function takenActions({ actionsNotTaken }: LoopResult): number {
  return ACTIONS.length - actionsNotTaken.length;
}

/** Names and counts, two pairs a line. */
function columns(items: readonly (readonly [name: string, count: number])[]): string {
  const half = Math.ceil(items.length / 2);
  const rows = items.slice(0, half).map(([name, count], row) => {
    const [secondName, secondCount] = items[row + half] ?? ["", null];
    return [
      `  ${name}`,
      withCommas(count),
      `  ${secondName}`,
      secondCount === null ? "" : withCommas(secondCount),
    ];
  });
  return table(rows, [1, 3]);
}

function problemLines({ result, sizes }: Summary, io: CommandIo): string[] {
  const lines: string[] = [];
  const add = (text: string) => lines.push(`${mark(io, false)} ${text}`);
  for (const { name, problems } of listModels(result))
    for (const problem of problems) add(`${name}: ${problem}`);
  for (const problem of result.proof?.unchecked ?? []) add(`the proof: ${problem}`);
  for (const outcome of result.proof?.notProved ?? []) {
    add(`not proved: ${claimOf(outcome)}`);
    if (outcome.source !== undefined) lines.push(`  ${outcome.source}`);
    lines.push(`  To repeat: lockstep prove Raft --only ${outcome.lemma}:${outcome.action}`);
  }
  const flagsToRepeat = "";
  if (result.code !== null) lines.push(...codeFailures(result.code, flagsToRepeat, io));
  const { failure } = result.campaign;
  if (failure !== null) {
    add(
      failure.violation !== null
        ? `seed ${failure.seed}: ${failure.violation.property} is violated. ${failure.violation.explanation}`
        : `seed ${failure.seed}: ${failure.divergence.action} of ${failure.divergence.server} ` +
            `(event ${failure.divergence.event + 1}) is not a step of the spec`,
    );
    lines.push(`  To see why: ${replayBySeed(failure.seed, { sizes, forgotten: null })}`);
  }
  // A failure ends the campaign early. So gaps in coverage are problems only if there was none.
  if (failure === null && result.faultsNotSeen.length > 0) {
    add(`no execution met: ${result.faultsNotSeen.map((kind) => FAULT_WORDS[kind]).join(", ")}`);
  }
  if (failure === null && result.actionsNotTaken.length > 0) {
    add(`no execution took: ${result.actionsNotTaken.join(", ")}`);
  }
  for (const { seed, key } of result.campaign.undecided) {
    lines.push(
      `${styled(io, "yellow", "?")} seed ${seed}: the history of ${key} is too large to check for linearizability`,
    );
  }
  for (const { engine, events, isComplete } of result.engines) {
    if (failure === null && !isComplete) {
      add(`${engine} checked only ${counted(events, "event")} of those that it was given`);
    }
  }
  return lines.length === 0 ? [] : [...lines, ""];
}

const ENGINE_WORDS: Readonly<Record<string, string>> = {
  tlc: "checked by TLC",
  compiled: "checked, compiled",
};

const FAULT_WORDS: Readonly<Record<FaultKind, string>> = {
  messageLost: "message lost",
  messageDuplicated: "message duplicated",
  messageDelayed: "message delayed",
  messageReordered: "message reordered",
  partition: "partition",
  oneWayPartition: "partition, one way",
  partialPartition: "partition, partial",
  crash: "crash",
  crashBeforePersisting: "crash before persisting",
  crashWhilePersisting: "crash while persisting",
  crashBeforeSending: "crash before sending",
  restart: "restart",
  groupCommit: "several steps persisted at once",
  fastClock: "clock too fast",
  slowClock: "clock too slow",
  clockJump: "clock jumps",
  answerLost: "answer to a client lost",
  clientRetry: "client tries again",
  clientRedirect: "client redirected",
  memberChange: "change of the members",
  handover: "leader that hands over",
};
