/** One random calm behavior: one thing happens at a time, and most of its messages arrive at once. */
import type { Random } from "../../../../support/random.ts";
import { equal } from "../../../engine/compare.ts";
import { apply, asFunction, domain } from "../../../engine/functions.ts";
import { setOf } from "../../../engine/listed-set.ts";
import { elements } from "../../../engine/sets.ts";
import type { CompiledSpec, State } from "../../../engine/spec.ts";
import type { Value } from "../../../engine/values.ts";
import type { Mix } from "./mix.ts";
import {
  describeEffect,
  type Letter,
  listSuccessors,
  type Move,
  type MoveKind,
  readField,
  type Step,
  takeMove,
} from "./moves.ts";

/** Where a behavior has been. Another one can go on from there. */
export interface Past {
  readonly origin: State;
  readonly steps: readonly Step[];
  /** The messages that have not arrived. */
  readonly delayed: readonly Letter[];
}

/** An edit may let servers react, or answer each other, without end. */
const MAX_REACTIONS = 8;
const MAX_DELIVERIES = 24;

const WITH_PEER: readonly MoveKind[] = ["replicate", "slice", "resume", "handover", "toggle"];

export class Behavior implements Past {
  readonly origin: State;
  readonly steps: Step[];
  readonly delayed: Letter[];
  readonly #spec: CompiledSpec;
  readonly #mix: Mix;
  readonly #random: Random;
  readonly #servers: readonly Value[];
  /** The last one arrives next. So a response comes before the next request. */
  #inFlight: Letter[] = [];
  /** These servers hear only each other. */
  #cutOff: readonly Value[] = [];
  #lastActive: Value | undefined;

  constructor(spec: CompiledSpec, past: Past, mix: Mix, random: Random) {
    this.origin = past.origin;
    this.steps = [...past.steps];
    this.delayed = [...past.delayed];
    this.#spec = spec;
    this.#mix = mix;
    this.#random = random;
    this.#servers = elements(domain(past.origin.role as Value));
  }

  get state(): State {
    return this.steps.at(-1)?.state ?? this.origin;
  }

  /**
   * Takes one initiative, and all that follows from it.
   *
   * @throws EvaluationError if an expression of the spec has no value
   */
  advance(): void {
    const kind = this.#random.pick(this.#mix.initiatives);
    if (typeof kind === "number") this.#takeNewAction(kind);
    else if (kind === "partition") this.#cutOff = this.#drawServers();
    else if (kind === "late") this.#deliverOneOf(this.delayed);
    else if (kind === "repeat") this.#deliverOneOf(this.#listLetters());
    else if (kind === "backlog") this.#deliverBacklog();
    else if (kind === "surprise") this.#surprise();
    else if (kind === "command") this.#takeCommands();
    // An edit may forbid a leader to send its whole log.
    else if (!this.#begin(kind) && kind === "replicate") this.#begin("resume");

    for (let count = 0; count < MAX_DELIVERIES; count++) {
      const letter = this.#inFlight.pop();
      if (letter === undefined) break;
      if (this.#isHeldUp(letter)) this.delayed.push(letter);
      else this.#deliver(letter);
    }
    this.delayed.push(...this.#inFlight.splice(0));
  }

  /** The servers try it in turn, until one can. */
  #begin(kind: MoveKind): boolean {
    const servers = this.#random.shuffled(this.#servers);
    if (this.#lastActive !== undefined && this.#random.happens(this.#mix.persists))
      servers.unshift(this.#lastActive);
    for (const server of new Set(servers)) {
      const step = this.#listMoves(kind, server).reduce<Step | null>(
        (taken, move) => taken ?? this.#take(move),
        null,
      );
      if (step === null) continue;
      this.#lastActive = server;
      if (kind === "replicate" && step.sent.length === 0) this.#sendAgain(step.move);
      this.#react(server);
      return true;
    }
    return false;
  }

  /** Often several, so that logs differ in more than their last entry. */
  #takeCommands(): void {
    if (!this.#begin("command")) return;
    const server = this.#lastActive as Value;
    for (let more = this.#random.pick([0, 0, 0, 1, 1, 2]); more > 0; more--)
      this.#take({ kind: "command", server, choice: this.#random.next() });
  }

  #listMoves(kind: MoveKind, server: Value): Move[] {
    const random = this.#random;
    const move = { kind, server, choice: random.next() };
    if (kind === "change") return [{ ...move, voters: setOf(this.#drawServers()) }];
    if (!WITH_PEER.includes(kind)) return [move];
    if (apply(this.state.role as Value, server) !== "Leader") return [];

    const peers = this.#random
      .shuffled(this.#servers)
      .filter((it) => it !== server || kind === "toggle");
    if (kind !== "slice") return peers.map((peer) => ({ ...move, peer }));
    const length = asFunction(apply(this.state.log as Value, server)).list().length;
    const index = random.between(0, length);
    const count = random.between(0, length - index);
    return peers.slice(0, 1).map((peer) => ({ ...move, peer, index, count }));
  }

  /** The network is a set, so it does not show a request that it already has. */
  #sendAgain({ server, peer }: Move): void {
    const letter = this.#listLetters().findLast(
      ({ message, sender }) =>
        sender?.server === server && sender.peer === peer && readField(message, "to") === peer,
    );
    if (letter !== undefined) this.#inFlight.push(letter);
  }

  /** Any step of the spec. It is drawn by its effect, or old messages would crowd out the rest. */
  #surprise(): void {
    const [spec, state, random] = [this.#spec, this.state, this.#random];
    const move: Move = {
      kind: "surprise",
      server: random.pick(this.#servers),
      choice: random.next(),
    };
    const successors = listSuccessors(spec, state, move);
    const effects = new Set(successors.map((next) => describeEffect(spec, state, next)));
    effects.delete("");
    if (effects.size === 0) return;
    this.#take({ ...move, effect: random.pick([...effects]) }, successors);
    for (const server of this.#servers) this.#react(server);
  }

  /** The move chooses among the steps of all servers. */
  #takeNewAction(index: number): void {
    const server = this.#random.pick(this.#servers);
    if (this.#take({ kind: "new", server, index, choice: this.#random.next() }) === null) return;
    for (const each of this.#servers) this.#react(each);
  }

  #deliverOneOf(letters: Letter[]): void {
    if (letters.length === 0) return;
    for (const letter of letters.splice(this.#random.below(letters.length), 1))
      this.#deliver(letter);
  }

  /** The server of the last initiative gets each message that was ever sent to it, and has an effect. */
  #deliverBacklog(): void {
    const server = this.#lastActive ?? this.#random.pick(this.#servers);
    const letters = this.#listLetters().filter(({ message }) =>
      equal(readField(message, "to"), server),
    );
    for (const letter of this.#random.shuffled(letters)) {
      const move: Move = { kind: "deliver", server, letter, choice: this.#random.next() };
      const successors = listSuccessors(this.#spec, this.state, move).filter(
        (next) => !/^(messages)?$/.test(describeEffect(this.#spec, this.state, next)),
      );
      if (this.#take(move, successors) !== null) this.#react(server);
    }
  }

  #deliver(letter: Letter): void {
    const server = readField(letter.message, "to");
    if (this.#take({ kind: "deliver", server, letter, choice: this.#random.next() }) !== null)
      this.#react(server);
  }

  /** The server does what follows from its state: it leads, commits, applies or answers. */
  #react(server: Value): void {
    const [mix, random] = [this.#mix, this.#random];
    const cause = this.steps.at(-1)?.move;
    const earlier = this.#inFlight.filter(
      ({ sender }) => sender !== cause && sender?.server === server,
    );
    const keeps = mix.leftOutReactions;
    let count = 0;
    while (count < MAX_REACTIONS && !random.happens(mix.hesitates)) {
      if (this.#take({ kind: "react", server, keeps, choice: random.next() }) === null) break;
      count++;
    }
    if (count === 0) return;
    if (mix.isEager) this.#take({ kind: "compact", server, choice: -1 });
    if (!random.happens(mix.cutsShort)) return;
    this.delayed.push(...earlier);
    this.#inFlight = this.#inFlight.filter((letter) => !earlier.includes(letter));
  }

  #take(move: Move, successors?: State[]): Step | null {
    const step = takeMove(this.#spec, this.state, move, successors);
    if (step === null) return null;
    this.steps.push(step);
    for (const message of this.#random.shuffled(step.sent))
      this.#inFlight.push({ message, sender: move });
    return step;
  }

  #isHeldUp({ message }: Letter): boolean {
    const isCutOff = (end: "from" | "to") =>
      this.#cutOff.some((server) => equal(server, readField(message, end)));
    return isCutOff("from") !== isCutOff("to") || this.#random.happens(this.#mix.delays);
  }

  #listLetters(): Letter[] {
    const letters: Letter[] = elements(this.origin.messages as Value).map((message) => ({
      message,
      sender: null,
    }));
    for (const { move, sent } of this.steps)
      for (const message of sent) letters.push({ message, sender: move });
    return letters;
  }

  /** One or more. */
  #drawServers(): Value[] {
    return this.#random.shuffled(this.#servers).slice(this.#random.below(this.#servers.length));
  }
}
