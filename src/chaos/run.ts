/** One run: it gives the client's lines to the plan, and writes them into the trace. */
import { counted } from "../support/counted.ts";
import { isObject } from "../support/unknown.ts";
import { Crossings } from "./obligations/crossings.ts";
import { describeError } from "./obligations/errors.ts";
import { OF_RUN } from "./obligations/of-run.ts";
import { type Lack, type NamedLack, type Review, review } from "./obligations/standing.ts";
import { StoppedServers } from "./obligations/stopped.ts";
import type { Step } from "./plan/cluster.ts";
import { shouldDrop } from "./plan/elections.ts";
import { Plan, type PlanOptions } from "./plan/plan.ts";
import type { Server } from "./plan/server.ts";
import { describeStep } from "./plan/tape-text.ts";
import { type Events, LineReader } from "./read-line.ts";
import { createHeader, Recording } from "./recording.ts";
import { ClientMistake } from "./settings.ts";

/** A process may take so long to start on a busy machine. With quick waits, fewer seconds are enough. */
const JOIN = { seconds: 60, waits: 6000, secondsWithWaits: 10 };
/** The first error often causes others. */
const MAX_MISHAPS = 10;

/** What a run plays. */
export interface Script extends Pick<PlanOptions, "seed" | "shape" | "items" | "rates"> {
  /** As the client knows it. */
  readonly id: number;
  /** The name of its files, without an ending. */
  readonly name: string;
  /** For a try to find a shorter run: where its faults end, and whether the calm phases follow. */
  readonly limit?: { readonly lines: number; readonly needsCalm: boolean };
}

export interface RunOptions extends Pick<PlanOptions, "settings"> {
  /** The entries of the user's mapping. */
  readonly mapping: readonly string[];
  /** The path of its files, without an ending. Null if it writes none. */
  readonly stem: string | null;
  /** Whether an earlier run of its test has used the network. */
  readonly isWired: boolean;
}

export class Run {
  readonly script: Script;
  readonly plan: Plan;
  readonly isWired: boolean;
  readonly recording: Recording | undefined;
  readonly crossings = new Crossings();
  readonly mishaps: NamedLack[] = [];
  readonly logged = { sent: 0, unread: 0, applied: 0 };
  /** The step that the test is in. */
  step: Step | undefined;
  hasTakenAll = false;
  isClosed = false;
  usesNetwork = false;
  usesStorage = false;
  doubt: Lack | undefined;
  readonly #reader: LineReader;
  readonly #stopped = new StoppedServers();
  /** The servers that have stopped, and whose next incarnation has no line `restarted` yet. */
  readonly #ended = new Set<Server>();
  /** The names of the lacks that the trace has. */
  readonly #written = new Set<string>();
  #lastActive: Server;
  #isReviewed = false;

  constructor(script: Script, { settings, mapping, stem, isWired }: RunOptions) {
    const header = createHeader(settings, script.shape);
    this.script = script;
    this.isWired = isWired;
    this.recording = stem === null ? undefined : new Recording(stem, header);
    this.plan = new Plan({
      ...script,
      settings,
      note: (text) => this.recording?.note(text),
      countLines: () => this.recording?.lines ?? 0,
      readSeconds: settings.clock === "real" ? () => process.uptime() : () => 0,
    });
    this.#reader = new LineReader(header, mapping);
    this.#lastActive = this.plan.cluster.leader;
  }

  get id(): number {
    return this.script.id;
  }

  get seed(): number {
    return this.script.seed;
  }

  get servers(): readonly Server[] {
    return this.plan.cluster.servers;
  }

  /** Where the test is, such as `in the step "stop n2"`. */
  get place(): string {
    if (this.step !== undefined) return `in the step "${this.#describe(this.step)}"`;
    return this.hasTakenAll ? "after its last step" : "before its first step";
  }

  /** The reply to the question `begin`. @param news what the client prints */
  describeBeginning(news = ""): string {
    return `${this.script.shape.voters}\t${this.seed}\t${news}`;
  }

  /** Ends the test's step, and gives the next. Undefined after the last. */
  next(): Step | undefined {
    this.#requireJoined();
    this.#keepLimit();
    const step = this.plan.next();
    this.step = step;
    this.hasTakenAll = step === undefined;
    // The last lines before the stops show a stall best.
    if (this.plan.isEnding && !this.#isReviewed) this.#writeLacks();
    if (step?.server === undefined) return step;

    const { kind, server, command, member, isRetry } = step;
    this.recording?.note(this.#describe(step));
    if (kind === "stop" || kind === "unplug") {
      this.#stopped.reset(server);
      this.#ended.add(server);
    }
    const request = member
      ? { [kind]: member.name, id: command }
      : { [isRetry ? "retry" : kind]: command };
    if (command !== undefined) this.recording?.add(server.name, { chaos: request });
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
    const { sent, received, applied, stored, isRestart } = events;
    this.#requireStopped(server, events);

    const { plan } = this;
    // The test hears of the step a moment later, so its copy of the storage may have this write.
    if (server.isUnplugged && stored !== undefined)
      this.recording?.add(server.name, { stored: { unlogged: true } });
    if (server.isUnplugged && (sent.length + applied.length > 0 || stored !== undefined))
      return false;
    if (isAsked && sent.some((it) => shouldDrop(plan.cluster, server, it))) return false;
    if (this.recording?.addLogged(server.name, text) === false)
      throw new ClientMistake(`A line of the trace must begin with "server": ${text}`);

    if (isRestart) this.#ended.delete(server);
    if (stored !== undefined) plan.noteStored(server, stored);
    for (const message of received) plan.noteReceived(server, message);
    for (const message of sent) plan.noteSent(server, message, isAsked);
    for (const { index, command } of applied) plan.noteApplied(server, index, command);
    this.#followCuts(server, events);
    this.logged.sent += Number(logged.sent !== undefined);
    this.logged.unread += Number(
      logged.sent !== undefined && sent.every(({ kind }) => kind === "other"),
    );
    this.logged.applied += applied.length;
    this.#lastActive = server;
    return true;
  }

  /** Takes what a client has seen. */
  answer(text: string): void {
    const { id, state = null, refused = false, unknown = false } = parseObject(text, "answer");
    const { requests } = this.plan.cluster;
    const request = requests.find(String(id));
    if (request === undefined)
      throw new ClientMistake(`No step has the command ${JSON.stringify(id)}. ${HOW_TO_ANSWER}`);

    const { kind, server } = request;
    const hasState = kind === "read" || kind === "inspect";
    const isList = Array.isArray(state) && state.every((it) => typeof it === "string");
    const outcome = refused ? "refused" : unknown ? "unknown" : "answered";
    if (outcome === "answered" && (hasState ? !isList : state !== null))
      throw new ClientMistake(
        `The answer to ${id} has the state ${JSON.stringify(state)}. ${HOW_TO_ANSWER}`,
      );
    if (server.isUnplugged) return;

    requests.end(request, outcome);
    if (outcome === "answered" && (kind === "add" || kind === "remove")) return;
    // A rejected read, or one try of a command, promises nothing.
    const word = outcome === "refused" && (hasState || !request.isRefused) ? "unknown" : outcome;
    this.recording?.add(server.name, { chaos: { [word]: id, ...(isList && { state }) } });
    const newest = isList ? requests.noteState(server, state) : undefined;
    if (kind === "inspect" && newest !== undefined) server.shown = newest;
  }

  /** A server's process has connected. Its logger knows nothing of earlier incarnations. */
  join(server: Server): void {
    server.awaitedSince = undefined;
    this.plan.noteJoined(server);
    if (this.#ended.delete(server)) this.recording?.add(server.name, { restarted: true });
  }

  /** Takes an error of the Raft. @param server undefined if the client cannot tell */
  noteError(details: string, server: Server | undefined): void {
    const last = server ? "" : `, after a line of ${this.#lastActive.name}`;
    this.fail(describeError(details, server?.name, `The test reported it ${this.place}${last}`));
  }

  /** Takes something that must not happen. Unless that is allowed, the test then only stops its servers. */
  fail(mishap: NamedLack): void {
    const { allowed } = this.plan.cluster.settings;
    if (allowed.includes(mishap.name) || this.mishaps.length >= MAX_MISHAPS) return;
    if (!this.mishaps.some((it) => nameLack(it) === nameLack(mishap))) this.mishaps.push(mishap);
    this.plan.abandon();
    this.#writeLacks();
  }

  /** Holds the whole run against its obligations. No line may follow. */
  close(): Review {
    this.isClosed = true;
    this.plan.recorder.endStep();
    const result = this.#writeLacks();
    this.recording?.flush();
    return result;
  }

  #writeLacks(): Review {
    this.#isReviewed = true;
    const result = review(OF_RUN, this, this.plan.cluster.settings.allowed);
    for (const lack of result.lacks.filter((it) => !this.#written.has(nameLack(it)))) {
      this.#written.add(nameLack(lack));
      this.recording?.addLack(lack, this.#lastActive.name);
    }
    return result;
  }

  #keepLimit(): void {
    const { limit, items } = this.script;
    if (limit === undefined) return;
    const isLong = (this.recording?.lines ?? 0) > limit.lines;
    const isTapeOver = this.plan.recorder.calmAt !== undefined && items?.at(-1)?.kind !== "calm";
    if (limit.needsCalm && isLong) this.plan.endFaults();
    else if (!limit.needsCalm && (isLong || (items !== undefined && isTapeOver)))
      this.plan.abandon();
  }

  #describe({ server, member, ...step }: Step): string {
    const names = this.servers.map(({ name }) => name);
    return describeStep({ ...step, server: server?.number, member: member?.number }, names);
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
      const step = server.isUnplugged ? "unplug" : "stop";
      const text = `${server.name} ${work} after its step "${step}"`;
      this.fail({ name: "ServerStops", server: server.name, text });
    }
  }

  #requireJoined(): void {
    for (const server of this.servers) {
      if (server.awaitedSince === undefined || !server.isAwaited) continue;
      const seconds = process.uptime() - server.awaitedSince.seconds;
      const waits = this.plan.cluster.now - server.awaitedSince.waits;
      if (seconds < (waits < JOIN.waits ? JOIN.seconds : JOIN.secondsWithWaits)) continue;
      server.awaitedSince = undefined;
      const text = `The process of ${server.name} has not joined in ${counted(Math.floor(seconds), "second")}`;
      this.fail({ name: "ServerStarts", server: server.name, text });
    }
  }

  #followCuts(server: Server, { sent, received }: Events): void {
    const { network } = this.plan.cluster;
    for (const message of sent) {
      const peer = this.servers.find(({ name }) => name === message.peer);
      if (peer !== undefined) this.crossings.noteSent(network, server, peer, message);
    }
    for (const message of received) {
      const peer = this.servers.find(({ name }) => name === message.peer);
      if (peer !== undefined) this.crossings.noteReceived(network, peer, server, message);
    }
  }
}

const HOW_TO_ANSWER =
  "Answer a proposal with its step's command. Answer a read or an inspection with its step's command, and the list of the applied commands as texts.";

function nameLack({ name, cause }: NamedLack): string {
  return cause ?? name;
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
