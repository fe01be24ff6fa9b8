/** Runs that random faults are too unlikely to make. Each bug takes them before its seeds. */
import { type Move, parseMove } from "../../src/fuzz/moves/move.ts";
import { faultFreeParameters } from "../../src/fuzz/moves/parameters.ts";
import type { Plan } from "./wire-run.ts";

function parse(texts: readonly string[]): readonly Move[] {
  return texts.map((text) => {
    const move = parseMove(text);
    if (move === null) throw new SyntaxError(`"${text}" is not a move`);
    return move;
  });
}

const deliver = (from: number, to: number, type: string) => `deliver s${from} to s${to} ${type}`;

/** The request arrives at each of these servers, and its reply comes back. */
const call = (from: number, servers: string, type: string) =>
  [...servers].flatMap((to) => [
    deliver(from, Number(to), `${type}Request`),
    deliver(Number(to), from, `${type}Response`),
  ]);

const elect = (server: number, voters: string) => [
  `timeout s${server}`,
  ...call(server, voters, "RequestVote"),
];

const replicate = (leader: number, servers: string) => call(leader, servers, "AppendEntries");

/** s2 acknowledges entry 2 in term 1. The reply reaches s1 in term 3, when it has another entry 2. */
const LATE_ACKNOWLEDGEMENT: Plan = {
  parameters: { ...faultFreeParameters, servers: 5 },
  moves: parse([
    ...elect(1, "34"),
    ...replicate(1, "2"),
    "ask c1 s1",
    deliver(1, 2, "AppendEntriesRequest"),
    ...elect(5, "34"),
    ...elect(5, "34"),
    ...replicate(5, "13"),
    ...elect(1, "34"),
    ...replicate(1, "3"),
    deliver(2, 1, "AppendEntriesResponse"),
  ]),
};

/** s1 has the uncommitted entries 2 to 4. The next leader commits its entry 2, and sends s1 entry 1. */
const REQUEST_BEFORE_CONFLICT: Plan = {
  parameters: { ...faultFreeParameters, clients: 3, maxEntriesPerRequest: 1 },
  moves: parse([
    ...elect(1, "2"),
    ...replicate(1, "23"),
    "ask c1 s1",
    "ask c2 s1",
    "ask c3 s1",
    ...elect(2, "3"),
    ...replicate(2, "3"),
    "heartbeat s2",
    ...replicate(2, "11"),
  ]),
};

/** s2 confirms a read of s1 in term 1. The reply reaches s1 during a read of term 2. */
const LATE_CONFIRMATION: Plan = {
  parameters: { ...faultFreeParameters, readRate: 1000 },
  moves: parse([
    ...elect(1, "2"),
    ...replicate(1, "23"),
    "ask c1 s1",
    ...replicate(1, "23"),
    "answer c1",
    "ask c1 s1",
    deliver(1, 2, "ConfirmLeadershipRequest"),
    "restart s1",
    ...elect(1, "3"),
    ...replicate(1, "3"),
    "ask c1 s1",
    deliver(2, 1, "ConfirmLeadershipResponse"),
  ]),
};

export const SCHEDULES: readonly Plan[] = [
  LATE_ACKNOWLEDGEMENT,
  REQUEST_BEFORE_CONFLICT,
  LATE_CONFIRMATION,
];
