/** Merges the steps of all servers into the moves of a certificate. */
import type { Matches, Move, Runs, Start } from "../../kernel/certificate.ts";
import { claimsNothing } from "../../kernel/read-message.ts";
import type { Send } from "./copies.ts";
import type { Entry } from "./log-tree.ts";
import type { Server } from "./server.ts";
import type { Source, Steps } from "./steps.ts";
import type { Line } from "./trace.ts";

/** The moves are made while they are read, so that they need no memory. */
export class Moves implements Iterable<Move> {
  readonly start: Start;
  readonly #order: readonly Line[];
  readonly #steps: readonly Steps[];
  /** By server and step: its number in the certificate, or 0 if it is left out. */
  readonly #numbers: readonly Int32Array[];
  /** By step: how many lines come before the last one that needs its message. */
  readonly #lastUses: Int32Array;
  /** The same for the messages that no step sends. */
  readonly #lastReceipts = new Map<number, number>();

  constructor(order: readonly Line[], servers: readonly Server[]) {
    this.start = startOf(servers);
    this.#order = order;
    this.#steps = servers.map(({ steps }) => steps);
    this.#numbers = this.#steps.map(({ sources }) => new Int32Array(sources.length));
    const turns = new Int32Array(order.length);
    const lastUses = new Int32Array(this.#numberSteps() + 1);
    this.#lastUses = lastUses;
    for (const { id, matches } of servers)
      for (const { send, step, isNamed } of matches)
        send[isNamed ? "commitStep" : "step"] = this.#findNumber(id, step);
    const withoutStep = new Map<Send, number>();
    let sends = 0;
    order.forEach(({ position }, turn) => {
      turns[position] = turn;
    });
    order.forEach(({ sent, received }, turn) => {
      for (const { first, lastReply } of received) {
        if (first === undefined) continue;
        if (first.step === 0) this.#lastReceipts.set(withoutStep.get(first) as number, turn);
        lastUses[first.step] = lastReply < 0 ? turn : Math.max(turn, turns[lastReply] as number);
      }
      for (const send of sent) {
        sends++;
        if (send.step === 0) withoutStep.set(send, -sends);
        lastUses[send.step] = Math.max(turn, lastUses[send.step] as number);
      }
    });
    for (const { id, steps } of servers)
      steps.sources.forEach((source, step) => {
        const used = source === undefined ? 0 : this.#findNumber(id, source);
        lastUses[used] = Math.max(
          lastUses[used] as number,
          turns[steps.getPosition(step) as number] as number,
        );
      });
  }

  /** It leaves out each StoreLog whose log never comes back. Returns the count of the others. */
  #numberSteps(): number {
    const taken = this.#steps.map(() => 0);
    const recovered = this.#steps.map((steps) => new Set(steps.listSources("RecoverLog")));
    let count = 0;
    for (const { position, server } of this.#order) {
      const steps = this.#steps[server - 1] as Steps;
      let step = taken[server - 1] as number;
      for (; steps.getPosition(step) === position; step++)
        if (steps.getAction(step) !== "StoreLog" || recovered[server - 1]?.has(step))
          (this.#numbers[server - 1] as Int32Array)[step] = ++count;
      taken[server - 1] = step;
    }
    return count;
  }

  #findNumber(server: number, source: Source): number {
    if (typeof source === "number") return this.#numbers[server - 1]?.[source] as number;
    return "step" in source ? source.step : source.namedBy.commitStep;
  }

  /** Whether the message of a step is needed after this many lines. */
  isNeeded(step: number, lines: number): boolean {
    return ((step > 0 ? this.#lastUses[step] : this.#lastReceipts.get(step)) ?? 0) >= lines;
  }

  *byLine(): Generator<readonly Move[]> {
    const taken = this.#steps.map(() => 0);
    for (const line of this.#order) yield this.#writeLine(line, taken);
  }

  *[Symbol.iterator](): Generator<Move> {
    for (const moves of this.byLine()) yield* moves;
  }

  /** @param taken by server: how many of its steps are written */
  #writeLine(line: Line, taken: number[]): readonly Move[] {
    const { position, server } = line;
    const steps = this.#steps[server - 1] as Steps;
    const moves: Move[] = [line.lost ?? ["begin", position]];
    let step = taken[server - 1] as number;
    for (; steps.getPosition(step) === position; step++) {
      if (this.#findNumber(server, step) === 0) continue;
      const source = steps.sources[step];
      const move: [string, number, ...unknown[]] = [steps.getAction(step), server];
      if (source !== undefined) move.push(this.#findNumber(server, source));
      for (let offset = 0; offset < steps.countArguments(step); offset++)
        move.push(steps.getArgument(step, offset));
      moves.push(move);
    }
    taken[server - 1] = step;
    moves.push(line.sent.length === 0 ? END : ["end", matchesOf(line)]);
    return moves;
  }
}

const END: Move = ["end"];

function matchesOf({ sent }: Line): Matches {
  const steps: number[] = [];
  let commits: number[] | undefined;
  for (const { message, step, commitStep } of sent) {
    if (!claimsNothing(message.kind)) steps.push(step);
    if (commitStep > 0) commits = [...(commits ?? []), commitStep];
  }
  return { sent: steps, commits };
}

function startOf(servers: readonly Server[]): Start {
  const { start } = (servers[0] as Server).history;
  const committed = runsOf(start);
  return {
    currentTerm: servers.map(() => 0),
    votedFor: servers.map(() => 0),
    log: servers.map(({ agenda }) => (agenda.hasStart ? committed : [])),
    commitIndex: servers.map(({ agenda }) => (agenda.hasStart ? start.index : 0)),
    committed,
    firstTerm: Math.max(1, start.term),
    leader: 0,
  };
}

function runsOf(log: Entry): Runs {
  const runs: [term: number, count: number][] = [];
  for (let entry = log; entry.index > 0; entry = entry.parent) {
    const last = runs.at(-1);
    if (last?.[0] === entry.term) last[1]++;
    else runs.push([entry.term, 1]);
  }
  return runs.reverse();
}
