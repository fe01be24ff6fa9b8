/**
 * Looks for a behavior of SafeRaft that explains a wire trace. Nothing here is trusted: a mistake
 * costs a certificate, and the kernel accepts no wrong one.
 *
 * The messages show who has led each term, and with which log (history.ts). After that, a server
 * depends on the others only through what it receives. So each is explained by itself
 * (explain-server.ts), and the steps are merged (moves.ts).
 *
 * The search goes through the lines in windows. It explains a window and some lines after it, gives
 * the moves of the window to the kernel, and forgets its lines (forgetting.ts).
 */

import type { Move, Start } from "../../kernel/certificate.ts";
import type { Header } from "../../kernel/read/header.ts";
import type { Lines } from "../../kernel/read/lines.ts";
import { Rejection } from "../../kernel/verdict.ts";
import { Agenda } from "./agenda.ts";
import type { Send } from "./copies.ts";
import { explainServer } from "./explain-server.ts";
import { listFirstStates } from "./first-state.ts";
import { forgetLines, listSources } from "./forgetting.ts";
import { History } from "./history.ts";
import type { FindLimit } from "./limits.ts";
import type { Mentions } from "./mentions.ts";
import { describeStart, findNumber, MoveWriter } from "./moves.ts";
import { CausalOrder, listUnderWay } from "./order.ts";
import { Server, type Source, State } from "./server.ts";
import { Stuck } from "./stuck.ts";
import { type Line, Trace } from "./trace.ts";

/** How often a leader is explained anew, because a reply promises less than it has counted. */
const MAX_ROUNDS = 8;

/** The part of a certificate for one window. Take all its moves before you ask for the next part. */
export interface Part {
  readonly start: Start;
  /** Line by line. */
  readonly moves: Iterable<readonly Move[]>;
  /** The steps of earlier parts whose messages this part or a later one may need. */
  readonly needed: ReadonlySet<number>;
}

interface Searched extends Pick<Lines, "header" | "packed"> {
  /** The number of each server, by its name. */
  readonly servers: ReadonlyMap<string, number>;
  /** It gets the number of entries that the servers begin with. */
  readonly readLimits?: (start: number) => FindLimit;
}

/**
 * @param window how many lines a part usually has
 * @param proposed the first state, if the servers are not new
 * @throws Stuck
 */
export function* searchWire(
  { header, packed, servers, readLimits }: Searched,
  window: number,
  proposed?: Start,
): Generator<Part> {
  const trace = new Trace(packed, servers);
  const order = new CausalOrder(trace, window);
  const lookahead = Math.ceil(window / 2);
  const lines = [...order.take(window + lookahead)];
  const { mentions } = trace;
  const getWindow = () => (order.hasEnded ? lines : lines.slice(0, -lookahead));
  const writer = new MoveWriter();
  try {
    const cluster = firstThatWorks(listStarts(header, mentions), (startIndex) => {
      const history = new History({ ...header, startIndex }, mentions, proposed);
      const guess = new Cluster(
        history,
        lines,
        window,
        proposed,
        readLimits?.(history.start.index),
      );
      guess.explain(lines, getWindow());
      return guess;
    });
    for (let needed = new Set<number>(); ;) {
      const moves = writer.write(
        getWindow(),
        cluster.servers,
        order.hasEnded ? [] : cluster.states,
      );
      yield { start: cluster.start, moves, needed };
      if (order.hasEnded) return;
      needed = cluster.forget(order);
      lines.splice(0, lines.length - lookahead);
      // Each window goes through all that is kept. So it must not be much smaller than that.
      for (const line of order.take(Math.max(window, needed.size >> 1))) {
        lines.push(line);
        cluster.add(line);
      }
      cluster.explain(lines, getWindow());
    }
  } catch (error) {
    if (!(error instanceof Stuck)) throw error;
    const [receipt] = lines.find(({ position }) => position === error.position)?.lost?.[3] ?? [];
    throw receipt === undefined ? error : Stuck.withoutSend(receipt);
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
      const stuck = error instanceof Rejection ? new Stuck(-1, error.message, error.cause) : error;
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
function listStarts({ startIndex, voters }: Header, { lowestPrevious: lowest }: Mentions) {
  if (startIndex !== undefined || voters.length > 1) return [startIndex];
  return lowest > 0 && Number.isFinite(lowest) ? [undefined, lowest] : [undefined];
}

/** All servers, from one window to the next. Each list is by server, from 0. */
class Cluster {
  readonly start: Start;
  /** Their steps in the present window and after it, and their states at its end. */
  readonly servers: Server[] = [];
  readonly states: State[];
  readonly #agendas: readonly Agenda[];
  readonly #history: History;
  readonly #window: number;
  readonly #findLimit: FindLimit | undefined;
  /** How many lines each has in the present window. */
  #counts: number[] = [];

  constructor(
    history: History,
    lines: readonly Line[],
    window: number,
    proposed?: Start,
    findLimit?: FindLimit,
  ) {
    const { header, start } = history;
    this.#findLimit = findLimit;
    this.#history = history;
    this.#window = window;
    this.#agendas = Array.from(
      { length: header.size },
      (_, at) => new Agenda(at + 1, history, window),
    );
    for (const line of lines) this.add(line);
    const beginNew = ({ decisions }: Agenda) => {
      // A server that joins has none of the entries from before the trace.
      const joins = decisions.some(({ claim }) => claim && (claim.index ?? 0) < start.index);
      return new State(joins ? start.upTo(0) : start);
    };
    this.states = proposed ? listFirstStates(proposed, history) : this.#agendas.map(beginNew);
    this.start = proposed ?? describeStart(start, this.states);
  }

  add(line: Line): void {
    for (const send of line.sent) send.limit = this.#findLimit?.(line.position);
    this.#agendas[line.server - 1]?.add(line);
  }

  /**
   * Some replies do not say how much they promise. A leader first counts the most that each could.
   * If its sender turns out to promise less, the leader is explained again.
   *
   * @param window the first of the lines
   * @throws Stuck at the first line that has no explanation
   */
  explain(lines: readonly Line[], window: readonly Line[]): void {
    this.#counts = this.#agendas.map(() => 0);
    for (const { server } of window) (this.#counts[server - 1] as number)++;
    for (const [at, { shownTerm }] of this.states.entries()) this.#agendas[at]?.sort(shownTerm);
    const before = [...this.states];
    const counted: (readonly (readonly [ack: Send, promise: number])[])[] = [];
    let open = this.#agendas;
    for (let round = 0; open.length > 0 && round < MAX_ROUNDS; round++) {
      const stuck = new Map<number, Stuck>();
      for (const agenda of open) {
        const at = agenda.server - 1;
        const server = new Server(agenda, this.#history, (before[at] as State).copy());
        const state = explainServer(server, this.#counts[at] as number);
        if (state instanceof Stuck) stuck.set(state.position, state);
        else {
          this.servers[at] = server;
          this.states[at] = state;
          counted[at] = countedBy(server).map((ack) => [ack, ack.promise]);
          settlePromises(server);
        }
      }
      const first = stuck.size > 0 && lines.find(({ position }) => stuck.has(position));
      if (first) throw stuck.get(first.position);
      open = this.#agendas.filter(({ server }) =>
        counted[server - 1]?.some(([ack, promise]) => ack.promise < promise),
      );
    }
  }

  /** Leaves the present window. @returns the steps whose messages are still needed */
  forget({ awaited }: CausalOrder): Set<number> {
    const needed = new Set<number>();
    const keep = (source: Source | undefined) => {
      if (source === undefined) return;
      needed.add(findNumber(source));
      if ("step" in source && source.commitStep > 0) needed.add(source.commitStep);
    };
    for (const [at, agenda] of this.#agendas.entries()) {
      const state = this.states[at] as State;
      forgetLines(agenda, this.#counts[at] as number, state, Math.ceil(this.#window / 8));
      listSources(agenda, state).forEach(keep);
    }
    for (const it of awaited)
      [it.first, ...(it.unreceived > 0 ? listUnderWay(it) : [])].forEach(keep);
    needed.delete(0);
    return needed;
  }
}

function countedBy({ steps }: Server): readonly Send[] {
  const sources = steps.filter(({ action }) => action === "CountAck").map(({ source }) => source);
  return sources.filter((it): it is Send => it !== undefined && "step" in it);
}

/** Notes what each acknowledgement of a server does promise. */
function settlePromises({ agenda, matches }: Server): void {
  for (const { send, isOptional } of agenda.decisions) if (isOptional) send.promise = 0;
  for (const { send, step } of matches)
    if (step.action === "Acknowledge") send.promise = step.args[1] as number;
}
