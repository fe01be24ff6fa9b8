/** Merges the steps of all servers into the moves of a certificate. */
import type { Matches, Move, Runs, Start } from "../../kernel/certificate.ts";
import { claimsNothing } from "../../kernel/read-message.ts";
import type { Entry } from "./log-tree.ts";
import type { Server, Source } from "./server.ts";
import type { Line } from "./trace.ts";

/** The moves are made while they are read, so that they need no memory. */
export function movesOf(order: readonly Line[], servers: readonly Server[]): Iterable<Move> {
  numberSteps(order, servers);
  return {
    *[Symbol.iterator]() {
      const taken = servers.map(() => 0);
      for (const line of order) {
        const { position, server } = line;
        const { steps } = servers[server - 1] as Server;
        yield ["begin", position];
        let next = taken[server - 1] as number;
        for (let step = steps[next]; step?.position === position; step = steps[++next]) {
          const { action, source, args } = step;
          yield source ? [action, server, numberOf(source), ...args] : [action, server, ...args];
        }
        taken[server - 1] = next;
        yield line.sent.length === 0 ? END : ["end", matchesOf(line)];
      }
    },
  };
}

const END: Move = ["end"];

function numberSteps(order: readonly Line[], servers: readonly Server[]): void {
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

export function startOf(servers: readonly Server[]): Start {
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
