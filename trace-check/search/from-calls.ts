/** Writes the steps that the calls of a handler trace were mapped to as a certificate. */
import type { Value } from "../../src/tla/engine/values.ts";
import { ACTIONS } from "../kernel/actions.ts";
import type { Certificate, Matches, Move, ReadAnswer, Runs, Start } from "../kernel/certificate.ts";
import type { Execution } from "../kernel/files.ts";
import { fieldOf, itemsOf, termOf } from "../kernel/spec.ts";
import type { CallChecker } from "./calls/checker.ts";
import { lenientNames } from "./names.ts";
import type { RecordedCall, RecordedStep } from "./safe-raft/spec.ts";
import type { Message } from "./safe-raft/state.ts";

/** The certificate from a checker that has recorded its steps, and has passed all calls. */
export function certificateOfCalls(checker: CallChecker, execution: Execution): Certificate {
  const { cluster, indexing } = checker;
  const isEtcd = execution[0]?.header.format === undefined;
  const names = cluster.servers.map(({ name }) => name);
  return {
    isWire: false,
    otherServers: isEtcd ? names : names.slice(cluster.header.servers.length),
    voters: isEtcd ? cluster.header.voters : undefined,
    numbering: indexing.shifts,
    names: lenientNames,
    start: startOf(cluster.spec.start),
    moves: movesOf(checker, execution, isEtcd),
  };
}

function movesOf(checker: CallChecker, execution: Execution, isEtcd: boolean): readonly Move[] {
  const { behavior } = checker.cluster.spec;
  const positionOf = positionsIn(execution);
  const initial = checker.initial.map(positionOf);
  const skipped = isEtcd ? linesLeftOut(checker, execution, positionOf) : [];
  const moves: Move[] = [];
  let stepCount = 0;
  let hasBegun = false;
  let reads: ReadAnswer[] = [];
  const skipUpTo = (end: number) => {
    while ((skipped.at(-1) ?? end) < end) moves.push(["skip", skipped.pop() as number]);
  };
  for (const each of behavior) {
    if (!("mark" in each)) {
      const { action, server, args, sent } = each;
      if (ACTIONS.has(action)) {
        moves.push(stepOf(each));
        stepCount++;
        if (sent !== null) sent.step = stepCount;
      } else if (action === "TakeStatus" || action === "BeginRead")
        moves.push([action, server, ...args]);
      else if (action === "AnswerRead" || action === "AnswerReadByEntry")
        reads.push(readOf(action, each));
      // The kernel takes all other steps by itself, where a line shows them.
    } else if (each.mark === "begin") {
      if (!hasBegun) moves.push(["initial", initial]);
      hasBegun = true;
      skipUpTo(positionOf(each.call));
      moves.push(["begin", positionOf(each.call)]);
    } else {
      moves.push(endOf(each.call, reads));
      if (reads.length > 0) reads = [];
    }
  }
  skipUpTo(Number.POSITIVE_INFINITY);
  return moves;
}

function stepOf({ action, server, message, args }: RecordedStep): Move {
  if (message !== null) return [action, server, message.step, ...args];
  // The first argument of these two is a command, which the kernel chooses.
  if (action === "Propose") return [action, server];
  if (action === "ChangeConfiguration")
    return [action, server, ...args.slice(1).map((set) => itemsOf(set))];
  return [action, server, ...args];
}

function readOf(action: ReadAnswer["action"], { args, evidence = [] }: RecordedStep): ReadAnswer {
  const [server = 0, time = 0, leader = 0, leaderTime = 0, index = 0] = args as readonly number[];
  return { action, read: [server, time], leader: [leader, leaderTime], evidence, index };
}

const END: Move = ["end"];

function endOf({ sent, commits, applied }: RecordedCall, reads: readonly ReadAnswer[]): Move {
  if (sent.length + commits.length + applied.length + reads.length === 0) return END;
  const stepOfMessage = (message: Message | null) =>
    message?.type === "Ack" && message.index === 0 ? 0 : (message?.step ?? 0);
  const matches: Matches = {
    sent: sent.length > 0 ? sent.map(stepOfMessage) : undefined,
    commits: commits.length > 0 ? commits.map(stepOfMessage) : undefined,
    applied: applied.length > 0 ? applied : undefined,
    reads: reads.length > 0 ? reads : undefined,
  };
  return ["end", matches];
}

type PositionOf = (place: { readonly file: string; readonly line: number }) => number;

/** Finds the kernel's position of a line. */
function positionsIn(execution: Execution): PositionOf {
  const byFile = new Map<string, number[]>();
  let position = 0;
  for (const { file, lines } of execution) {
    const positions = byFile.get(file) ?? [];
    byFile.set(file, positions);
    for (const { number } of lines) positions[number] = position++;
  }
  return ({ file, line }) => byFile.get(file)?.[line] ?? -1;
}

/** The lines of etcd's raft that have become no call, the last one first. */
function linesLeftOut(
  checker: CallChecker,
  execution: Execution,
  positionOf: PositionOf,
): number[] {
  const calls = checker.cluster.spec.behavior.flatMap((each) => ("mark" in each ? each.call : []));
  const taken = new Set([...checker.initial, ...calls].map(positionOf));
  const all = execution.flatMap(({ lines }) => lines).map((_, position) => position);
  return all.filter((position) => !taken.has(position)).reverse();
}

function startOf(start: Value): Start {
  const read = <Result>(name: string) => fieldOf<Result>(name)(start);
  const each = <Item>(name: string) => itemsOf<Item>(read<Value>(name));
  return {
    currentTerm: each("currentTerm"),
    votedFor: each("votedFor"),
    log: each<Value>("log").map(runsOf),
    commitIndex: each("commitIndex"),
    committed: runsOf(read("committed")),
    firstTerm: read("firstTerm"),
    leader: read("leader"),
  };
}

function runsOf(log: Value): Runs {
  const runs: [term: number, count: number][] = [];
  for (const entry of itemsOf(log)) {
    const last = runs.at(-1);
    if (last?.[0] === termOf(entry)) last[1]++;
    else runs.push([termOf(entry), 1]);
  }
  return runs;
}
