/**
 * Variations of a run that breaks a rule. Most rules protect against what the other servers do
 * meanwhile. So an interlude holds one server back, and lets the others elect a leader and commit.
 */

import { type AnchoredMove, anchoredMovesOf, type Calm } from "../sim/driver/anchored-moves.ts";
import type { Move } from "../sim/moves.ts";
import type { Random } from "../sim/random.ts";
import type { AdapterWorld } from "./world.ts";

/** No move of a run has this id. */
const ADDED = -2;

/** The moves of a failed run with interludes, and with an ending in which harm would show. */
export function withInterludes(cause: AdapterWorld, random: Random): AnchoredMove[] {
  const servers = cause.hosts.map(({ serverIndex }) => serverIndex);
  const last = cause.records.at(-1);
  const culprit = last?.host.serverIndex ?? 0;
  // If the rule breaks at a restart or before a write, the harm will need a slow disk too.
  const needsSlowDisk = last?.move?.type === "restart" || (last?.pendingWrites ?? 0) > 0;
  const slowRate = needsSlowDisk ? 700 : 200;
  const fault = (): Calm => {
    const server = random.happens(600) ? culprit : random.pick(servers);
    return random.happens(slowRate) ? { slow: server } : { cutOff: server };
  };
  const interlude = () => interludeWith(fault(), servers, random);
  const moves = anchoredMovesOf(cause.records);
  if (random.happens(700)) moves.splice(random.between(0, moves.length), 0, ...interlude());
  for (let count = random.between(1, 2); count > 0; count--) {
    // What is under way arrives first, such as the acknowledgements that a leader waits for.
    if (random.happens(400)) moves.push(calm(ask(random.pick([culprit, ...servers])), fault()));
    if (random.happens(300)) moves.push(...restart(random.pick([culprit, ...servers])));
    // A server that has forgotten a term does harm when it enters that term again.
    if (random.happens(slowRate)) moves.push(calm(timeout(culprit)), calm(ask(culprit)));
    else moves.push(...interlude());
  }
  const ending = servers.flatMap((server) => [read(server), heartbeat(server), ask(server)]);
  return [...moves, ...ending.map((move) => calm(move))];
}

/** The others elect a leader and commit, while one server is cut off or has a slow disk. */
function interludeWith(fault: Calm, servers: readonly number[], random: Random): AnchoredMove[] {
  // Now and then the present leader only goes on, even if it is the one that is held back.
  if (random.happens(200)) return servers.map((each) => calm(ask(each), fault));
  const others = servers.filter((each) => each !== (fault.cutOff ?? fault.slow));
  // With pre-votes or CheckQuorum, a server votes only after its own timeout.
  const candidates = [...others.filter(() => random.happens(500)), random.pick(servers)];
  const inElection = fault.slow === undefined ? fault : {};
  const election = candidates.map((each) => calm(timeout(each), inElection));
  return [...election, ...others.map((each) => calm(ask(each), fault))];
}

const timeout = (server: number): Move => ({ type: "timeout", server, held: false });
const ask = (server: number): Move => ({ type: "ask", clients: [0], server, held: false });
const read = (server: number): Move => ({ type: "read", client: 0, server, again: false });
const heartbeat = (server: number): Move => ({ type: "heartbeat", server, held: false });

function restart(server: number): AnchoredMove[] {
  const moves: Move[] = [
    { type: "crash", server, survive: 0 },
    { type: "restart", server },
  ];
  return moves.map((move) => ({ id: ADDED, move, hasSent: true }));
}

function calm(move: Move, exceptions: Calm = {}): AnchoredMove {
  return { id: ADDED, move, hasSent: true, calm: exceptions };
}
