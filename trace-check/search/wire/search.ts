/**
 * Looks for a behavior of SafeRaft that explains a wire trace. Nothing here is trusted: a mistake
 * costs a certificate, and the kernel accepts no wrong one.
 *
 * The messages show who has led each term, and with which log (history.ts). After that, a server
 * depends on the others only through what it receives. So each is explained by itself
 * (explain-server.ts), and the steps are merged at the end (moves.ts).
 */
import type { Header } from "../../kernel/header.ts";
import type { Lines } from "../../kernel/lines.ts";
import { Rejection } from "../../kernel/verdict.ts";
import { Agenda } from "./agenda.ts";
import type { Send } from "./copies.ts";
import { explainServer } from "./explain-server.ts";
import { History } from "./history.ts";
import { Moves } from "./moves.ts";
import { inCausalOrder } from "./order.ts";
import type { Server } from "./server.ts";
import { Stuck } from "./stuck.ts";
import { type Line, readTrace } from "./trace.ts";

/** How often a leader is explained anew, because a reply promises less than it has counted. */
const MAX_ROUNDS = 8;

/** The moves of a certificate, or the line at which the search has given up. */
export function searchWire({ header, packed }: Lines): Moves | Stuck {
  let order: readonly Line[] = [];
  try {
    order = inCausalOrder(header, readTrace(packed), packed);
    const servers = firstThatWorks(startsOf(header, order), (startIndex) =>
      explainAll(new History({ ...header, startIndex }, order), order),
    );
    return new Moves(order, servers);
  } catch (error) {
    if (!(error instanceof Stuck)) throw error;
    const [receipt] = order.find(({ position }) => position === error.position)?.lost?.[3] ?? [];
    return receipt === undefined ? error : new Stuck(receipt, "no earlier line sends this message");
  }
}

/** @throws Stuck from the guess that has got furthest */
function firstThatWorks<Guess, Result>(
  guesses: readonly Guess[],
  attempt: (guess: Guess) => Result,
): Result {
  let furthest: Stuck | undefined;
  for (const guess of guesses) {
    try {
      return attempt(guess);
    } catch (error) {
      const stuck = error instanceof Rejection ? new Stuck(-1, error.message) : error;
      if (!(stuck instanceof Stuck)) throw error;
      if (furthest === undefined || stuck.position > furthest.position) furthest = stuck;
    }
  }
  throw furthest;
}

/**
 * The values to try for `startIndex`. If a single voter's first request follows some entries, it
 * has written them alone, or all servers have begun with them.
 */
function startsOf({ startIndex, voters }: Header, order: readonly Line[]) {
  if (startIndex !== undefined || voters.length > 1) return [startIndex];
  let lowest = Number.POSITIVE_INFINITY;
  for (const { sent } of order)
    for (const { message } of sent)
      if (message.kind === "Entries") lowest = Math.min(lowest, message.index ?? 0);
  return lowest > 0 && Number.isFinite(lowest) ? [undefined, lowest] : [undefined];
}

/**
 * Some replies do not say how much they promise. A leader first counts the most that each could. If
 * its sender turns out to promise less, the leader is explained again.
 *
 * @throws Stuck at the first line that has no explanation
 */
function explainAll(history: History, order: readonly Line[]): readonly Server[] {
  const linesOf = Array.from({ length: history.header.size }, (): Line[] => []);
  for (const line of order) linesOf[line.server - 1]?.push(line);
  const agendas = linesOf.map((lines, offset) => new Agenda(offset + 1, lines, history));
  for (const agenda of agendas) agenda.fillInboxes();
  const servers: Server[] = [];
  const counted: (readonly (readonly [ack: Send, promise: number])[])[] = [];
  let open = agendas;
  for (let round = 0; open.length > 0 && round < MAX_ROUNDS; round++) {
    const stuck = new Map<number, Stuck>();
    for (const agenda of open) {
      const server = explainServer(agenda, history);
      if (server instanceof Stuck) stuck.set(server.position, server);
      else {
        servers[server.id - 1] = server;
        counted[server.id - 1] = countedBy(server).map((ack) => [ack, ack.promise]);
        settlePromises(server);
      }
    }
    const first = stuck.size > 0 && order.find(({ position }) => stuck.has(position));
    if (first) throw stuck.get(first.position);
    open = agendas.filter(({ server }) =>
      counted[server - 1]?.some(([ack, promise]) => ack.promise < promise),
    );
  }
  return servers;
}

function countedBy({ steps }: Server): readonly Send[] {
  return steps.listSources("CountAck").filter((it) => typeof it === "object") as Send[];
}

/** Notes what each acknowledgement of a server does promise. */
function settlePromises({ agenda, matches, steps }: Server): void {
  for (const { send, isOptional } of agenda.decisions) if (isOptional) send.promise = 0;
  for (const { send, step } of matches)
    if (steps.getAction(step) === "Acknowledge")
      send.promise = steps.getArgument(step, 1) as number;
}
