/**
 * Looks for a behavior of SafeRaft that explains a wire trace. Nothing here is trusted: a mistake
 * costs a certificate, and the kernel accepts no wrong one.
 *
 * The messages show who has led each term, and with which log (history.ts). After that, a server
 * depends on the others only through what it receives. So each is explained by itself
 * (explain-server.ts), and the steps are merged at the end (moves.ts).
 */
import type { Certificate, Numbering, Translation } from "../../kernel/certificate.ts";
import type { Execution } from "../../kernel/files.ts";
import type { Header } from "../../kernel/header.ts";
import { type NotCertified, Rejection } from "../../kernel/verdict.ts";
import { lenientNames } from "../names.ts";
import { Agenda } from "./agenda.ts";
import type { Send } from "./copies.ts";
import { explainServer } from "./explain-server.ts";
import { History } from "./history.ts";
import { movesOf, startOf } from "./moves.ts";
import { inCausalOrder } from "./order.ts";
import type { Server } from "./server.ts";
import { Stuck } from "./stuck.ts";
import { type Line, readTrace } from "./trace.ts";

/** How often a leader is explained anew, because a reply promises less than it has counted. */
const MAX_ROUNDS = 8;

/** How the rules have read a trace. Its indexes are as the trace numbers them. */
export type Reading = Pick<Certificate, "translations"> & Pick<Numbering, "uncounted">;

/** A certificate, or the line at which the search has given up. */
export function searchWire(
  execution: Execution,
  { translations = [], uncounted = [] }: Reading = {},
): Certificate | NotCertified {
  try {
    return firstThatWorks(numberingsOf(execution), (numbering) => {
      const shifted = uncounted.map((index) => index + numbering.positions);
      const whole = shifted.length > 0 ? { ...numbering, uncounted: shifted } : numbering;
      return searchWith(execution, whole, translations);
    });
  } catch (error) {
    if (!(error instanceof Stuck)) throw error;
    const [first] = execution;
    const header = { file: first?.file ?? "", number: first?.headerLine ?? 1 };
    const { file, number } = execution.flatMap(({ lines }) => lines)[error.position] ?? header;
    return { isCertified: false, file, line: number, reason: error.reason };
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

const INDEX_OF_MINUS_ONE = /(index|idx|commit)"\s*:\s*"?-1\b/i;

/** The ways in which the trace may count, the most likely first. A log from 0 is empty at -1. */
function numberingsOf(execution: Execution): readonly Numbering[] {
  const shifted = (positions: number, progress: number) => ({
    positions,
    progress,
    logFrom: 0,
    hasPlaceholder: false,
  });
  const hasMinusOne = execution.some(({ lines }) =>
    lines.some(({ text }) => text.includes("-1") && INDEX_OF_MINUS_ONE.test(text)),
  );
  return hasMinusOne ? [shifted(1, 1), shifted(1, 0), shifted(0, 0)] : [shifted(0, 0)];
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

/** @throws Stuck */
function searchWith(
  execution: Execution,
  numbering: Numbering,
  translations: readonly Translation[],
): Certificate {
  const trace = readTrace(execution, numbering, translations);
  const { header, otherServers } = trace;
  const order = inCausalOrder(trace);
  const servers = firstThatWorks(startsOf(header, order), (startIndex) =>
    explainAll(new History({ ...header, startIndex }, order), order),
  );
  return {
    isWire: true,
    otherServers,
    numbering,
    names: lenientNames,
    ...(translations.length > 0 && { translations }),
    start: startOf(servers),
    moves: movesOf(order, servers),
  };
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
  const acks: Send[] = [];
  for (const { action, source } of steps)
    if (action === "CountAck" && source !== undefined && "promise" in source) acks.push(source);
  return acks;
}

/** Notes what each acknowledgement of a server does promise. */
function settlePromises({ agenda, matches }: Server): void {
  for (const { send, isOptional } of agenda.decisions) if (isOptional) send.promise = 0;
  for (const { send, step } of matches)
    if (step.action === "Acknowledge") send.promise = step.args[1] as number;
}
