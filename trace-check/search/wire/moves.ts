/** Merges the steps of all servers into the moves of a certificate. */
import type { Matches, Move, Runs, Start } from "../../kernel/certificate.ts";
import { claimsNothing } from "../../kernel/read/read-message.ts";
import type { Entry } from "./log-tree.ts";
import type { Match, Server, Source, State, Step } from "./server.ts";
import type { Line } from "./trace.ts";

/** What is left of one server. Each list has its next item last. */
interface Queues {
  readonly steps: Step[];
  readonly matches: Match[];
}

export class MoveWriter {
  #steps = 0;
  #sends = 0;

  /**
   * The moves of the next lines.
   *
   * @param states of the servers after these lines, if more lines follow
   */
  *write(
    lines: readonly Line[],
    servers: readonly Server[],
    states: readonly State[],
  ): Generator<readonly Move[]> {
    const needed = listNeededStores(servers, states);
    const queues = servers.map(({ steps, matches }) => ({
      steps: steps.toReversed(),
      matches: matches.toReversed(),
    }));
    for (const line of lines) {
      yield this.#writeLine(line, queues[line.server - 1] as Queues, needed);
      for (const send of line.sent) {
        this.#sends++;
        send.step ||= -this.#sends;
      }
    }
  }

  #writeLine(line: Line, { steps, matches }: Queues, needed: ReadonlySet<unknown>): Move[] {
    const { position, server } = line;
    const moves: Move[] = [line.lost ?? ["begin", position]];
    while (steps.at(-1)?.position === position) {
      const step = steps.pop() as Step;
      if (step.action === "StoreLog" && !needed.has(step)) continue;
      step.number = ++this.#steps;
      moves.push(writeStep(server, step));
    }
    while (matches.at(-1)?.step.number) {
      const { send, step, isNamed } = matches.pop() as Match;
      send[isNamed ? "commitStep" : "step"] = step.number;
    }
    moves.push(line.sent.length === 0 ? END : ["end", matchesOf(line)]);
    return moves;
  }
}

/** A StoreLog is left out if its log never comes back, and no late RequestVote stands for it. */
function listNeededStores(servers: readonly Server[], states: readonly State[]) {
  const needed = new Set<Source | undefined>(states.map(({ stored }) => stored?.step));
  for (const { steps, matches } of servers) {
    for (const { action, source } of steps) if (action === "RecoverLog") needed.add(source);
    for (const { step } of matches) if (step.action === "StoreLog") needed.add(step);
  }
  return needed;
}

function writeStep(server: number, { action, source, args }: Step): Move {
  const head: unknown[] = source ? [action, server, findNumber(source)] : [action, server];
  return (args.length === 0 ? head : head.concat(args)) as unknown as Move;
}

/** The number of the step that has sent a message. */
export function findNumber(source: Source): number {
  if ("number" in source) return source.number;
  return "step" in source ? source.step : source.namedBy.commitStep;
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

/** @param start the entries from before the trace */
export function describeStart(start: Entry, servers: readonly State[]): Start {
  return {
    currentTerm: servers.map(() => 0),
    votedFor: servers.map(() => 0),
    log: servers.map(({ log }) => runsOf(log)),
    commitIndex: servers.map(({ commitIndex }) => commitIndex),
    committed: runsOf(start),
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
