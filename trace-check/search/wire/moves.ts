/** Merges the steps of all servers into the moves of a certificate. */
import type { Matches, Move, Runs, Start } from "../../kernel/certificate.ts";
import { claimsNothing } from "../../kernel/read-message.ts";
import type { Entry } from "./log-tree.ts";
import type { Server, Source, Step } from "./server.ts";
import type { Line } from "./trace.ts";

/** The moves are made while they are read, so that they need no memory. */
export class Moves implements Iterable<Move> {
  readonly start: Start;
  readonly #order: readonly Line[];
  readonly #steps: readonly (readonly Step[])[];
  /** By step: how many lines come before the last one that needs its message. */
  readonly #lastUses: Int32Array;

  constructor(order: readonly Line[], servers: readonly Server[]) {
    this.start = startOf(servers);
    this.#order = order;
    this.#steps = servers.map(({ steps }) => steps);
    const turns = new Int32Array(order.length);
    const lastUses = new Int32Array(numberSteps(order, servers) + 1);
    this.#lastUses = lastUses;
    order.forEach(({ position, sent, received }, turn) => {
      turns[position] = turn;
      for (const { step } of sent) lastUses[step] = turn;
      for (const { first } of received) lastUses[first?.step ?? 0] = turn;
    });
    for (const steps of this.#steps)
      for (const { source, position } of steps) {
        const step = source === undefined ? 0 : numberOf(source);
        lastUses[step] = Math.max(lastUses[step] as number, turns[position] as number);
      }
  }

  /** Whether the message of a step is needed after this many lines. */
  isNeeded(step: number, lines: number): boolean {
    return step > 0 && (this.#lastUses[step] as number) >= lines;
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
    const steps = this.#steps[server - 1] as readonly Step[];
    const moves: Move[] = [line.lost ?? ["begin", position]];
    let next = taken[server - 1] as number;
    for (let step = steps[next]; step?.position === position; step = steps[++next]) {
      const move: [string, number, ...unknown[]] = [step.action, server];
      if (step.source !== undefined) move.push(numberOf(step.source));
      for (const argument of step.args) move.push(argument);
      moves.push(move);
    }
    taken[server - 1] = next;
    moves.push(line.sent.length === 0 ? END : ["end", matchesOf(line)]);
    return moves;
  }
}

const END: Move = ["end"];

/** @returns how many there are */
function numberSteps(order: readonly Line[], servers: readonly Server[]): number {
  const taken = servers.map(() => 0);
  let count = 0;
  for (const { position, server } of order) {
    const { steps } = servers[server - 1] as Server;
    let next = taken[server - 1] as number;
    for (let step = steps[next]; step?.position === position; step = steps[++next])
      step.number = ++count;
    taken[server - 1] = next;
  }
  for (const { matches } of servers)
    for (const { send, step, isNamed } of matches)
      send[isNamed ? "commitStep" : "step"] = step.number;
  return count;
}

function numberOf(source: Source): number {
  if ("step" in source) return source.step;
  return "number" in source ? source.number : source.namedBy.commitStep;
}

function matchesOf({ sent }: Line): Matches {
  const steps = sent.filter(({ message }) => !claimsNothing(message.kind)).map(({ step }) => step);
  const naming = sent.filter(({ commitStep }) => commitStep > 0);
  if (naming.length === 0) return { sent: steps };
  return { sent: steps, commits: naming.map(({ commitStep }) => commitStep) };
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
