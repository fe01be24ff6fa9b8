/** Writes the steps that the calls of a handler trace were mapped to as a certificate. */

import type { Value } from "../../src/tla/engine/values.ts";
import { ACTIONS } from "../kernel/actions.ts";
import type { Certificate, Matches, Move, ReadAnswer, Runs, Start } from "../kernel/certificate.ts";
import { fieldOf, itemsOf, termOf } from "../kernel/spec.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { parseJson } from "../read/files/json.ts";
import type { ParsedLine, Section } from "../read/files/sections.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { CallChecker } from "./calls/checker.ts";
import type { CallMark, RecordedCall, RecordedStep } from "./safe-raft/spec.ts";
import type { Message } from "./safe-raft/state.ts";

/** The certificate without its moves, as far as the calls so far show it. */
export function describeStart(
  checker: CallChecker,
  [first]: readonly Section[],
): Omit<Certificate, "moves"> {
  const { cluster, indexing, past } = checker;
  const isEtcd = fieldsOf(first?.header.value).format === undefined;
  const names = cluster.servers.map(({ name }) => name);
  return {
    isWire: false,
    otherServers: isEtcd ? names : names.slice(cluster.header.servers.length),
    voters: isEtcd ? cluster.header.voters : undefined,
    numbering: indexing.shifts,
    start: startOf(cluster.spec.start),
    ...(past && {
      numbering: { ...indexing.shifts, omitted: past.omitted },
      start: past.start,
    }),
  };
}

/** Writes the moves of a certificate, part by part. */
export class MoveWriter {
  /** By file and line: the positions of the lines that have no move yet. */
  readonly #positions = new Map<string, Map<number, number>>();
  /** The positions of the lines that are not calls, in rising order. Only etcd's raft has any. */
  readonly #skipped = new Set<number>();
  #steps = 0;
  #hasBegun = false;
  #reads: ReadAnswer[] = [];

  /** After an assumed start, an initial state is a line like any other. */
  skipInitial(): void {
    this.#hasBegun = true;
  }

  addLines(file: string, lines: readonly ParsedLine[], first: number): void {
    const positions = this.#positions.getOrInsertComputed(file, () => new Map());
    for (const [offset, { line }] of lines.entries()) {
      positions.set(line, first + offset);
      this.#skipped.add(first + offset);
    }
  }

  addCalls(calls: readonly FileLocation[]): void {
    for (const call of calls) this.#skipped.delete(this.#find(call));
  }

  write(
    steps: readonly (RecordedStep | CallMark)[],
    initial: readonly FileLocation[],
    isLast: boolean,
  ): readonly Move[] {
    this.addCalls(initial);
    const moves: Move[] = [];
    const skipped = [...this.#skipped].reverse();
    const skipUpTo = (end: number) => {
      while ((skipped.at(-1) ?? end) < end) {
        const position = skipped.pop() as number;
        this.#skipped.delete(position);
        moves.push(["skip", position]);
      }
    };
    for (const each of steps) {
      if (!("mark" in each)) this.#writeStep(each, moves);
      else if (each.mark === "receive") moves.push(["receive", each.message?.step ?? 0]);
      else if (each.mark === "begin" && each.call.assumption) moves.push(each.call.assumption);
      else if (each.mark === "begin") {
        if (!this.#hasBegun) moves.push(["initial", initial.map((it) => this.#find(it))]);
        this.#hasBegun = true;
        const position = this.#find(each.call);
        this.#positions.get(each.call.file)?.delete(each.call.line);
        skipUpTo(position);
        moves.push(["begin", position]);
      } else {
        moves.push(endOf(each.call, this.#reads));
        if (this.#reads.length > 0) this.#reads = [];
      }
    }
    if (isLast) skipUpTo(Number.POSITIVE_INFINITY);
    return moves;
  }

  #writeStep(step: RecordedStep, moves: Move[]): void {
    const { action, server, args, sent } = step;
    if (ACTIONS.has(action)) {
      moves.push(stepOf(step));
      this.#steps++;
      if (sent !== null) sent.step = this.#steps;
    } else if (action === "TakeStatus" || action === "BeginRead")
      moves.push([action, server, ...args]);
    else if (action === "AnswerRead" || action === "AnswerReadByEntry")
      this.#reads.push(readOf(action, step));
    // The kernel takes all other steps by itself, where a line shows them.
  }

  #find({ file, line }: FileLocation): number {
    return this.#positions.get(file)?.get(line) ?? -1;
  }
}

function stepOf({ action, server, message, args }: RecordedStep): Move {
  if (message !== null) return [action, server, message.step, ...args];
  // The first argument of these two is a command, which the kernel chooses.
  if (action === "Propose") return [action, server];
  if (action === "ChangeConfiguration") {
    const [, voters, newVoters, middleSets] = args;
    return [action, server, itemsOf(voters), itemsOf(newVoters), itemsOf(middleSets).map(itemsOf)];
  }
  return [action, server, ...args];
}

function readOf(action: ReadAnswer["action"], { args, evidence = [] }: RecordedStep): ReadAnswer {
  const [server = 0, time = 0, leader = 0, leaderTime = 0, index = 0] = args as readonly number[];
  return { action, read: [server, time], leader: [leader, leaderTime], evidence, index };
}

const END: Move = ["end"];

function endOf(
  { sent, commits, applied, learned }: RecordedCall,
  reads: readonly ReadAnswer[],
): Move {
  if (sent.length + commits.length + applied.length + reads.length === 0 && !learned) return END;
  const stepOfMessage = (message: Message | null) =>
    message?.type === "Ack" && message.index === 0 ? 0 : (message?.step ?? 0);
  const matches: Matches = {
    sent: sent.length > 0 ? sent.map(stepOfMessage) : undefined,
    commits: commits.length > 0 ? commits.map(stepOfMessage) : undefined,
    applied: applied.length > 0 ? applied : undefined,
    reads: reads.length > 0 ? reads : undefined,
    commands: learned?.map(([index, json]) => [index, parseJson(json)]),
  };
  return ["end", matches];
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
