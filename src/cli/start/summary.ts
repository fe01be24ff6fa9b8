/** The table with which `npm start` ends. */

import { FAULT_KINDS, type FaultKind } from "../../fuzz/moves/faults.ts";
import { nameAfterWords } from "../../fuzz/moves/report.ts";
import { claimOf } from "../../prove/prover/kinds.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { IS_SPEC_PROVED } from "../../tla/engine/unproved.ts";
import type { ModelVerdict } from "../../tla/model-check/verdict.ts";
import { ACTIONS, RAFT_ACTIONS } from "../../trace/format.ts";
import type { CommandIo } from "../command.ts";
import { replayBySeed } from "../fuzz/options.ts";
import { mark, styled, verdictSentence } from "../io.ts";
import { counted, duration, markedTable, table, withCommas } from "../progress.ts";
import { type CodeProof, codeFailures } from "../prove-code.ts";
import type { ClientProof, EngineResult, LoopResult, TimedProof } from "./loop.ts";

export interface Summary {
  readonly result: LoopResult;
  readonly sizes: readonly number[];
  /** What could not be done for lack of something on the machine. */
  readonly leftOut: readonly string[];
  readonly seconds: number;
  /** Whether the counters, and the time of each stage, are shown too. */
  readonly isVerbose?: boolean;
}

const NEXT_STEPS = [
  [keepWhole("  npx lockstep explore"), "watch Raft in your browser"],
  [keepWhole("  npx lockstep fuzz --forget VoteIsFree"), "remove a rule, and see what breaks"],
  [keepWhole("  npx lockstep model First"), "test your edit of spec/Raft.tla"],
  [keepWhole("  npx lockstep prove Code"), `prove all ${ACTIONS.length} actions of src/core`],
  ["  docs/change-the-spec.md", "try an idea, also on real servers"],
  ["  docs/README.md", "test your own Raft"],
];

/** The results and the verdict come last, so that they are on the screen at the end. */
export function summaryText(summary: Summary, io: CommandIo): string {
  const { result, leftOut, seconds } = summary;
  return [
    "",
    ...(summary.isVerbose ? counterLines(result) : []),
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

/** One row of the table. */
interface Stage {
  readonly isGood: boolean;
  readonly name: string;
  /** It fits a terminal of 80 columns, beside the longest name. */
  readonly what: string;
  /** Further counts, for `--verbose`. */
  readonly counts?: string;
  readonly seconds: number;
}

function stageTable({ result, sizes, isVerbose }: Summary, io: CommandIo): string {
  const { model, plainModel, proof, clientProof, code, engines } = result;
  const stages = [
    model && describeModel("the spec", model),
    plainModel && describeModel("the spec, by TLC", plainModel),
    proof && describeProof(proof),
    clientProof && describeClientProof(clientProof),
    code && describeCodeProof(code),
    describeRuns(result, sizes),
    ...engines.map(describeEngine),
  ].filter((stage) => stage !== null);
  const rows = stages.map(({ isGood, name, what, counts, seconds }) => [
    mark(io, isGood),
    name,
    ...(isVerbose ? [duration(seconds), counts ? `${what}: ${counts}` : what] : [what]),
  ]);
  return markedTable(rows, isVerbose ? [1] : []);
}

function describeModel(name: string, model: ModelVerdict): Stage {
  const stage = { isGood: model.ok, name, seconds: model.seconds };
  if (model.result !== "pass")
    return { ...stage, what: `a state of the model ${model.name} violates a property` };
  if (model.ignoresSpec) return { ...stage, what: IGNORED };
  if (!model.ok) return { ...stage, what: `the model ${model.name} differs from the manifest` };

  const states = counted(model.distinctStates ?? 0, "state");
  return { ...stage, what: `all ${states} of ${model.name} keep every property` };
}

function describeProof({ obligations, notProved, unchecked, seconds }: TimedProof): Stage {
  const stage = { isGood: false, name: "the proof", seconds };
  if (notProved.length > 0) return { ...stage, what: "an obligation of Raft.tla is not proved" };
  if (unchecked?.length) return { ...stage, what: IGNORED };

  const counts = `${counted(obligations, "obligation")} proved`;
  return { ...stage, isGood: true, what: "Raft.tla is safe for any number of servers", counts };
}

function describeClientProof({ edited, obligations, notProved, seconds }: ClientProof): Stage {
  const stage = { isGood: notProved.length === 0, name: "what clients get", seconds };
  if (!stage.isGood) return { ...stage, what: "an obligation of Linearizability is not proved" };
  if (edited.length === 0)
    return { ...stage, what: "linearizable, by a recorded proof of this text" };

  const counts = `${counted(obligations, "obligation")} proved`;
  return { ...stage, what: "linearizable, proved now for your edited text", counts };
}

function describeCodeProof({ holds, functions, seconds }: CodeProof): Stage {
  const stage = { isGood: holds, name: "the code's proof", seconds };
  if (!holds) return { ...stage, what: "an obligation of src/core is not proved" };

  const actions = functions.filter(({ kind }) => kind === "action").length;
  const obligations = functions.reduce((sum, each) => sum + each.obligations, 0);
  return {
    ...stage,
    what: `src/core keeps to the spec in the ${counted(actions, "basic action")}`,
    counts: `${counted(obligations, "obligation")} proved`,
  };
}

function describeRuns({ campaign, fuzzSeconds }: LoopResult, sizes: readonly number[]): Stage {
  const { runs, events, commands, failure } = campaign;
  return {
    // A failure without a violation is a divergence from the spec, which does not fail this row.
    isGood: failure === null || failure.violation === null,
    name: "the implementation",
    what: `${counted(runs, "execution")} of ${sizes.join(" and ")} servers under faults`,
    counts: `${counted(events, "event")}, ${counted(commands, "command")}`,
    seconds: fuzzSeconds,
  };
}

function describeEngine({ engine, events, traces, invalid, seconds }: EngineResult): Stage {
  const what =
    invalid === 0
      ? `${counted(events, "event")} of ${counted(traces, "execution")} are steps of the spec`
      : `${withCommas(invalid)} of ${counted(traces, "execution")} diverge from the spec`;
  return { isGood: invalid === 0, name: ENGINE_WORDS[engine] ?? engine, what, seconds };
}

function counterLines({ campaign, actionsNotTaken }: LoopResult): readonly string[] {
  const taken = ACTIONS.length - actionsNotTaken.length;
  return [
    "Faults during the runs",
    columns(FAULT_KINDS.map((kind) => [FAULT_WORDS[kind], campaign.faults[kind]])),
    "",
    `Actions of the spec that were taken (${taken} of ${ACTIONS.length})`,
    columns(ACTIONS.map((action) => [action, campaign.actions[action]])),
    `Raft.tla has the ${RAFT_ACTIONS.length} basic actions. Other modules add the rest.`,
    "",
  ];
}

/** Names and counts, two pairs a line. */
function columns(items: readonly (readonly [name: string, count: number])[]): string {
  const half = Math.ceil(items.length / 2);
  const rows = items.slice(0, half).map(([name, count], row) => {
    const [secondName, secondCount] = items[row + half] ?? ["", null];
    return [
      `  ${name}`,
      withCommas(count),
      secondName,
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
  lines.push(...listLost("Raft", result.proof, io));
  if (result.clientProof?.notProved.length)
    add(`edited since Linearizability was proved: ${result.clientProof.edited.join(", ")}`);
  lines.push(...listLost("Linearizability", result.clientProof, io));
  const flagsToRepeat = "";
  if (result.code !== null) lines.push(...codeFailures(result.code, flagsToRepeat, io));
  const { failure } = result.campaign;
  if (failure !== null) {
    add(
      failure.violation !== null
        ? `seed ${failure.seed}: ${nameAfterWords(failure.violation)}`
        : `seed ${failure.seed}: ${failure.divergence.action} of ${failure.divergence.server} ` +
            `(event ${failure.divergence.event + 1}) is not a step of the spec`,
    );
    lines.push(
      `  To see why: ${keepWhole(replayBySeed(failure.seed, { sizes, forgotten: null }))}`,
    );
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

function listLost(
  name: string,
  proof: Pick<TimedProof, "notProved"> | null,
  io: CommandIo,
): string[] {
  return (proof?.notProved ?? []).flatMap((outcome) => [
    `${mark(io, false)} not proved: ${claimOf(outcome)}`,
    ...(outcome.source === undefined ? [] : [`  ${outcome.source}`]),
    `  To repeat: ${keepWhole(`lockstep prove ${name} --only ${outcome.lemma}:${outcome.action}`)}`,
  ]);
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
