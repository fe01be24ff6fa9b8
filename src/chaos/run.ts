/** One run: it gives the client's lines to the plan, and writes them into the trace. */
import type { RequestKind } from "../../trace-check/index.ts";
import { isObject } from "../support/unknown.ts";
import { Crossings } from "./crossings.ts";
import type { Step } from "./plan/cluster.ts";
import { shouldDrop } from "./plan/elections.ts";
import { Plan } from "./plan/plan.ts";
import type { Server } from "./plan/server.ts";
import { STARVED } from "./plan/stalls.ts";
import { type Events, LineReader } from "./read-line.ts";
import { Recording } from "./recording.ts";
import { ClientMistake, type Settings } from "./settings.ts";
import { StoppedServers } from "./stopped.ts";

/** A process may take so long to start on a busy machine. */
const JOIN_SECONDS = 60;

export interface RunOptions {
  readonly id: number;
  readonly seed: number;
  readonly settings: Settings;
  /** The entries of the user's mapping. */
  readonly mapping: readonly string[];
  /** The path of its files, without an ending. Null if it writes none. */
  readonly stem: string | null;
}

export class Run {
  /** As the client knows it. It differs from `seed` in a repeated run. */
  readonly id: number;
  readonly seed: number;
  readonly plan: Plan;
  readonly recording: Recording | undefined;
  /** The first thing that makes it red, besides its trace. It follows "The run with seed 7". */
  problem: string | undefined;
  /** The step that the test is in. */
  step: Step | undefined;
  hasTakenAll = false;
  usesStorage = false;
  /** Something real that the test has used in virtual time. It may explain a lack of progress. */
  doubt: string | undefined;
  /** How many requests of each kind have succeeded. */
  readonly answers = { propose: 0, read: 0, inspect: 0 };
  readonly #reader: LineReader;
  readonly #requests = new Map<string, { kind: RequestKind; server: Server }>();
  readonly #crossings = new Crossings();
  readonly #stopped = new StoppedServers();
  /** The servers that have stopped, and whose next incarnation has no line `restarted` yet. */
  readonly #ended = new Set<Server>();
  #hasLoggedStall = false;
  #hasApplied = false;
  /** The line of a restart after a SIGKILL. That may fall between a flush and its line. */
  readonly #restart: object;

  constructor({ id, seed, settings, mapping, stem }: RunOptions) {
    const note = (text: string) => this.recording?.note(text);
    this.id = id;
    this.seed = seed;
    const readSeconds = settings.clock === "real" ? () => process.uptime() : () => 0;
    this.plan = new Plan({ seed, settings, note, readSeconds });
    const header = {
      format: "lockstep-raft-wire",
      version: 1,
      servers: settings.loggedNames.slice(0, this.servers.length),
      ...(settings.offers.includes("members") && { votersChange: true }),
      ...settings.header,
    };
    this.#restart = { restarted: true, ...("stores" in header && { stored: { unlogged: true } }) };
    this.#reader = new LineReader(header, mapping);
    this.recording = stem === null ? undefined : new Recording(stem, header);
  }

  get servers(): readonly Server[] {
    return this.plan.cluster.servers;
  }

  /** Ends the test's step, and gives the next. Undefined after the last. */
  next(): Step | undefined {
    this.#requireJoined();
    const step = this.plan.next();
    this.step = step;
    this.hasTakenAll = step === undefined;
    if (step === undefined || this.plan.setback !== undefined) {
      this.#requireCuts();
      this.#requireNoDoubt();
    }
    this.#logStall();
    if (step?.server === undefined) return step;

    const { kind, server, command, member } = step;
    this.recording?.note(describeStep(step));
    if (kind === "stop" || kind === "unplug") {
      this.#stopped.reset(server);
      this.#ended.add(server);
    }
    if (command !== undefined) {
      this.#requests.set(command, { kind: kind as RequestKind, server });
      this.recording?.add(server.name, {
        chaos: member ? { [kind]: member.name, id: command } : { [kind]: command },
      });
    }
    return step;
  }

  /**
   * Takes a line of the trace.
   *
   * @param isAsked whether the client waits for the result, so that the plan may drop a message
   * @returns false if the line is left out
   */
  log(text: string, isAsked: boolean): boolean {
    const logged = parseObject(text, "line of the trace");
    if (logged.format !== undefined) return true;
    const server = this.#findServer(String(logged.server));
    const events = this.#reader.read(logged);
    this.#requireStopped(server, events);

    const { cluster } = this.plan;
    if (server.isUnplugged && events.sent.length + events.applied.length > 0) return false;
    if (isAsked && events.sent.some((it) => shouldDrop(cluster, server, it))) return false;
    if (this.recording?.addLogged(server.name, text) === false)
      throw new ClientMistake(`A line of the trace must begin with "server": ${text}`);

    if (events.isRestart) this.#ended.delete(server);
    for (const message of events.received) this.plan.noteReceived(server, message);
    for (const message of events.sent) this.plan.noteSent(server, message);
    for (const index of events.applied) this.plan.noteApplied(server, index);
    this.#followCuts(server, events);
    this.#hasApplied ||= events.applied.length > 0;
    return true;
  }

  /** Takes what a client has seen. */
  answer(text: string): void {
    const { id, state = null, refused = false, unknown = false } = parseObject(text, "answer");
    const request = this.#requests.get(String(id));
    if (request === undefined)
      throw new ClientMistake(`No step has the command ${JSON.stringify(id)}. ${HOW_TO_ANSWER}`);

    const { kind, server } = request;
    if (unknown) return void this.recording?.add(server.name, { chaos: { unknown: id } });
    if (!Object.hasOwn(this.answers, kind))
      return void (refused && this.recording?.add(server.name, { chaos: { refused: id } }));
    const isList = Array.isArray(state) && state.every((it) => typeof it === "string");
    if (!refused && (kind === "propose" ? state !== null : !isList))
      throw new ClientMistake(
        `The answer to ${id} has the state ${JSON.stringify(state)}. ${HOW_TO_ANSWER}`,
      );
    if (server.isUnplugged || (refused && kind !== "propose")) return;

    const answer = refused ? { refused: id } : { answered: id, ...(isList && { state }) };
    this.recording?.add(server.name, { chaos: answer });
    if (!refused) this.answers[kind]++;
    if (kind === "inspect" && isList) this.plan.noteState(server, state);
  }

  /** A server's process has connected. Its logger knows nothing of earlier incarnations. */
  join(server: Server): void {
    server.awaitedSince = undefined;
    this.plan.noteJoined();
    if (this.#ended.delete(server)) this.recording?.add(server.name, this.#restart);
  }

  /** Makes the run red. The test then only stops its servers. */
  fail(problem: string): void {
    if (this.problem !== undefined) return;
    this.problem = problem;
    this.plan.abandon();
  }

  #findServer(name: string): Server {
    const server = this.servers.find((it) => it.name === name);
    if (server !== undefined) return server;
    const names = this.servers.map((it) => it.name).join(", ");
    throw new ClientMistake(`${name} is not among its servers, ${names}. See the option "names".`);
  }

  #requireStopped(server: Server, { sent }: Events): void {
    for (const message of sent) {
      const work = this.#stopped.findNewWork(server, message, this.plan.cluster.now);
      if (work === undefined) continue;
      const advice = "Let that step end the server's threads and timers, or no restart is tested.";
      this.fail(`did not stop a server: ${server.name} ${work} after its step "stop". ${advice}`);
    }
  }

  #requireJoined(): void {
    const isLate = ({ isAwaited, awaitedSince = 0 }: Server) =>
      isAwaited && process.uptime() - awaitedSince > JOIN_SECONDS;
    const late = this.servers.find(isLate);
    if (late !== undefined)
      this.fail(
        `had an error: the process of ${late.name} has not joined in ${JOIN_SECONDS} seconds.`,
      );
  }

  #followCuts(server: Server, { sent, received }: Events): void {
    const { network } = this.plan.cluster;
    for (const message of [...sent, ...received]) {
      const peer = this.servers.find(({ name }) => name === message.peer);
      if (peer === undefined) continue;
      if (sent.includes(message)) this.#crossings.noteSent(network, server, peer, message);
      else this.#crossings.noteReceived(peer, server, message);
    }
  }

  #requireCuts(): void {
    if (!this.plan.usesNetwork || !this.#crossings.areUsual) return;
    this.problem ??= `${MISTAKE} Messages have arrived over cut links. Deliver only what run.arrivals returns.`;
  }

  /** A starved run accuses nobody, so it needs no excuse. */
  #requireNoDoubt(): void {
    const { hasRecovered, setback } = this.plan;
    if (hasRecovered || setback === STARVED || this.doubt === undefined) return;
    this.problem ??= `${MISTAKE} It has made no progress, and ${this.doubt}`;
  }

  #logStall(): void {
    const { setback } = this.plan;
    if (setback === undefined || setback === STARVED || this.#hasLoggedStall) return;
    this.#hasLoggedStall = true;
    if (!this.#hasApplied && this.plan.cluster.logs.showsCommit) {
      this.problem ??= `${MISTAKE} It logs no applied command. Give each to run.trace.applied.`;
    }
    // A mistake of the test may be the cause.
    if (this.problem !== undefined) return;
    this.recording?.add(setback.server.name, {
      chaos: { stalled: setback.name, text: setback.text },
    });
  }
}

/** It follows "The run with seed 7". */
export const MISTAKE = "has a mistake in its test.";

/** What to do about work that a simulated clock cannot wait for. */
export const ADVICE_ON_REAL_WORK =
  "Virtual time cannot wait for that. Replace it in the test, or leave out the option virtual.";

const HOW_TO_ANSWER =
  "Answer a proposal with its step's command. Answer a read or an inspection with its step's command, and the list of the applied commands as texts.";

/** A step in words, such as "propose c7 at n1". */
export function describeStep({ kind, server, command, member }: Step): string {
  if (server === undefined) return kind;
  if (kind === "transfer") return `transfer from ${server.name} to ${member?.name}`;
  const what = member?.name ?? command;
  return what === undefined ? `${kind} ${server.name}` : `${kind} ${what} at ${server.name}`;
}

function parseObject(text: string, what: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    if (isObject(value)) return value;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new ClientMistake(`This ${what} is not an object of JSON: ${text}`);
}
